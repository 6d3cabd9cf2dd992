// @ts-check
// The video player. It fills the window, or plays in a corner while the user browses. Its controls are in the player bar, as for songs.
//
// For tests and scripts: #stage #video-player (the <video>) #video-close #video-size, #video-on of a film that waits, #video-why
// of one that stutters, and #video-failed with [data-action=retry].

import { h, render } from '../../vendor/preact/preact.js';
import { useEffect } from '../../vendor/preact/hooks.js';
import { computed, effect, signal, useSignal } from '../../vendor/preact/signals.js';
import { address } from '../router.js';
import { isCast } from './cast.js';
import { byId } from '../ui/dom.js';
import { clock } from '../format.js';
import { t } from '../i18n.js';
import { Button, icon } from '../ui/components.js';
import { failure, noteLongWait, position, stutters, waits } from './playback.js';
import { current, paused, picked, playingKey, stop, toggle } from './queue.js';
import { Title } from './title.js';
import { lower, quality, qualityText } from './tracks.js';

/**
 * A button shown over the video.
 * @typedef {{icon: string, label: string, own?: boolean, run: (item: import('../media.js').Item) => unknown}} Action own: only for the user's own items
 */

/** The buttons over the video. Each page sets its own. */
export const actions = signal(/** @type {Action[]} */ ([]));
/** Explains why a video stutters; null on pages that cannot. */
export const explain = signal(/** @type {Action['run'] | null} */ (null));

const stage = byId('stage');
const video = /** @type {HTMLVideoElement} */ (byId('video-player'));

/** The film that is shown. */
export const film = computed(() => (current.value?.kind === 'video' ? current.value : null));

/** Whether the video was restored after a reload, and waits in a corner until the user resumes it. */
export const rests = signal(false);
/** Whether the video plays in a corner. */
export const isSmall = signal(false);
const fillsWindow = Boolean(stage.closest('#app-view, .framed')); // on a public link's page, the video is inline above its title
/** Whether a video is shown at full size. */
export const isShown = computed(() => Boolean(film.value) && !rests.value && !isSmall.value);
const isWatched = computed(() => fillsWindow && isShown.value);

/** Toggles full screen, including the player bar. */
export async function toggleFull() {
  if (!film.peek()) return;
  try {
    isSmall.value = false;
    if (document.fullscreenElement) await document.exitFullscreen();
    else if (document.fullscreenEnabled) await document.documentElement.requestFullscreen();
    else /** @type {{webkitEnterFullscreen?: () => void}} */ (/** @type {unknown} */ (video)).webkitEnterFullscreen?.(); // iPhone
  } catch {
    // The browser requires a user gesture.
  }
}

/** Whether the browser supports picture-in-picture. */
export const hasSmallWindow = document.pictureInPictureEnabled;

export async function toggleSmallWindow() {
  if (!film.peek() || !hasSmallWindow) return;
  try {
    if (document.pictureInPictureElement) await document.exitPictureInPicture();
    else await video.requestPictureInPicture();
  } catch {
    // The video has no frame yet.
  }
}

const late = 6000; // ms of buffering before an explanation is shown

/** The overlay shown while the video is buffering, casting, waiting to be resumed, or cannot be played. */
function Over() {
  if (!film.value) return null;
  if (rests.value) return h('button', { class: 'button primary compact', type: 'button', id: 'video-on', onClick: toggle },
    icon('play', 'icon-small'), h('span', null, t('play.goOn', { at: clock(position.value) })));
  if (failure.value && isShown.value) {
    return h('div', { class: 'stage-wait', id: 'video-failed', role: 'alert' }, icon('alert'), h('strong', null, t('play.cannot')), h('p', null, failure.value),
      h(Button, { icon: 'refresh', class: 'compact', action: 'retry', run: toggle }, t('play.again')));
  }
  if (isCast.value) return h('p', { class: 'stage-wait', id: 'video-cast', role: 'status' }, icon('cast'), h('span', null, t('cast.there')));
  const item = film.value;
  return [
    waits.value && !paused.value && h(Wait, { key: 'wait' }),
    stutters.value && explain.value && h('button', {
      key: 'why', class: 'button compact', type: 'button', id: 'video-why', onClick: () => explain.peek()?.(item),
    }, icon('info', 'icon-small'), h('span', null, t('playback.why'))),
  ];
}

function Wait() {
  const isLate = useSignal(false);
  useEffect(() => {
    const timer = setTimeout(() => { isLate.value = true; noteLongWait(); }, late);
    return () => clearTimeout(timer);
  }, []);
  return h('div', { class: 'stage-wait', role: 'status' }, h('span', { class: 'stage-turn' }),
    isLate.value && [
      h('p', { key: 'why' }, t('play.late')),
      lower.value && h('button', {
        key: 'lower', class: 'button compact', type: 'button', id: 'video-lower', onClick: () => { quality.value = lower.peek(); },
      }, t('play.lower', { quality: qualityText(lower.value) })),
    ]);
}

function Top() {
  const item = film.value;
  if (!item) return null;
  const button = (/** @type {string} */ name, /** @type {string} */ label, /** @type {() => void} */ run, id = '') =>
    h('button', {
      class: 'icon-button', type: 'button', id: id || undefined, 'data-action': id ? undefined : name, 'aria-label': t(label),
      title: t(label), onClick: run,
    }, icon(name));
  const large = isWatched.value;
  const resize = () => {
    rests.value = false;
    isSmall.value = large;
  };
  return [
    button(large ? 'back' : 'close', 'video.close', stop, 'video-close'),
    h('strong', { class: 'stage-title', id: 'video-title' }, h(Title, { item })),
    large && actions.value.filter(({ own }) => !own || !item.owner).map(({ icon: name, label, run }) => button(name, label, () => run(item))),
    button(large ? 'small-window' : 'screen', large ? 'video.minimise' : 'video.enlarge', resize, 'video-size'),
  ];
}

let opener = /** @type {HTMLElement | null} */ (null); // what had the focus before

function show() {
  const open = Boolean(film.value);
  const { classList } = document.documentElement;
  const [was, is] = fillsWindow ? [classList.contains('watching'), isWatched.value] : [!stage.hidden, open];
  const hadFocus = stage.contains(document.activeElement) || document.activeElement === document.body;
  if (is && !was && !stage.contains(document.activeElement)) opener = /** @type {HTMLElement | null} */ (document.activeElement);
  classList.toggle('watching', isWatched.value);
  stage.classList.toggle('small', fillsWindow && !is);
  stage.hidden = !open;
  if (is && !was) {
    stage.focus({ preventScroll: true });
    if (!fillsWindow) stage.scrollIntoView({ block: 'start', behavior: 'smooth' });
    wake();
  }
  if (was && !is && document.fullscreenElement) document.exitFullscreen();
  if (!open && document.pictureInPictureElement) document.exitPictureInPicture();
  if (was && !is && hadFocus) opener?.focus({ preventScroll: true });
}

const idle = 3000; // ms
let still = 0; // timer that hides the pointer and the controls

function wake() {
  clearTimeout(still);
  stage.classList.remove('still');
  still = setTimeout(() => stage.classList.toggle('still', !paused.peek() && !document.querySelector(':popover-open, #audio-bar:hover')), idle);
}

let wasStill = false; // the controls were hidden at the touch, so it shows them instead of pausing
document.addEventListener('pointerdown', ({ pointerType }) => { wasStill = pointerType === 'touch' && stage.classList.contains('still'); }, true);
for (const type of ['pointerdown', 'pointermove', 'keydown']) document.addEventListener(type, wake);
video.addEventListener('click', () => {
  if (isSmall.peek()) isSmall.value = false;
  else if (!wasStill) toggle();
});
video.addEventListener('dblclick', toggleFull);
render(h(Top, null), byId('stage-top'));
render(h(Over, null), byId('stage-over'));
effect(() => {
  if (!paused.value || !film.value) rests.value = false;
  wake();
});
effect(() => {
  address.value; // minimise on navigation
  isSmall.value = fillsWindow && Boolean(film.peek());
});
effect(() => {
  playingKey.value; // the next episode keeps the current size
  if (picked.peek()) isSmall.value = false;
});
effect(show);
