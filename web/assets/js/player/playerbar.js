// @ts-check
// The player bar at the bottom, for video and audio. For audio, #audio-large expands it to fill the window.
//
// For tests and scripts: #audio-player and #audio-ahead (the <audio> elements) #audio-play #audio-next #audio-previous #audio-seek,
// and for long recordings #audio-back #audio-on.

import { h } from '../../vendor/preact/preact.js';
import { computed, effect, signal } from '../../vendor/preact/signals.js';
import { address } from '../router.js';
import { t } from '../i18n.js';
import { tag } from '../media.js';
import { Cover } from '../ui/cover.js';
import { icon } from '../ui/components.js';
import { muted, previous, seekBy, setVolume, volume } from './playback.js';
import { current, entries, hasNext, isLong, nextRepeat, paused, repeat, shuffled, start, step, toggle, toggleShuffle } from './queue.js';
import { Seek } from './seek.js';
import { film, isShown, toggleFull } from './videoplayer.js';
import { Artist, Title } from './title.js';
import { useTone } from './covercolour.js';

/** @typedef {import('../ui/components.js').Children} Children */

/**
 * A button that shows an icon.
 * @param {{icon: string, label: string, run: () => unknown, id?: string, class?: string} & Record<string, unknown>} props
 */
export const Press = ({ icon: name, label, run, class: look = '', ...attributes }) =>
  h('button', { type: 'button', class: `icon-button ${look}`.trim(), 'aria-label': label, title: label, onClick: run, ...attributes }, icon(name));

const wantsLarge = signal(false);
/** Whether the audio player fills the window. */
export const isLarge = computed(() => wantsLarge.value && current.value?.kind === 'audio');
/** @param {boolean} large */
export const setLarge = (large) => { wantsLarge.value = large; };

effect(() => {
  address.value; // collapse on navigation
  setLarge(false);
});
effect(() => {
  if (!isLarge.value && wantsLarge.value) setLarge(false); // do not expand again for the next song
  document.documentElement.classList.toggle('listening', isLarge.value);
});

/**
 * @param {object} props
 * @param {Children} [props.children] extra controls at the end
 * @param {Children} [props.heart]
 * @param {Children} [props.side] shown beside the cover while expanded
 */
export function Bar({ children, heart, side }) {
  const item = current.value;
  const large = isLarge.value;
  const tone = useTone(large ? item?.poster : '');
  const from = large && tag(item, 'album');
  return h('section', {
    class: `bar ${large ? 'large toned' : ''} ${film.value ? 'film' : ''} ${entries.value.length === 1 ? 'single' : ''} ${isShown.value ? 'wide' : ''}`,
    id: 'audio-bar', 'aria-label': t('audio.region'), style: tone,
    onKeyDown: (/** @type {KeyboardEvent} */ { key }) => { if (key === 'Escape' && !document.querySelector(':popover-open')) setLarge(false); },
  },
  from && h('p', { class: 'bar-from muted' }, h('bdi', null, from)),
  h('div', { class: 'bar-now' },
    h(Cover, { item, size: large ? 640 : 160 }),
    h('div', { class: 'bar-names' },
      h(large ? 'h2' : 'strong', { id: 'audio-title', title: item?.name }, item ? h(Title, { item }) : h('bdi', null, t('audio.nothing'))),
      h('span', { class: 'muted small', id: 'audio-artist' }, item ? h(Artist, { item }) : h('bdi', null, t('audio.nothingHint')))),
    heart),
  large && side,
  h('div', { class: 'bar-middle' }, h(Buttons, null), h(Seek, null)),
  h('div', { class: 'bar-end' },
    h(Volume, null),
    children,
    film.value && h(Press, { key: 'full', id: 'film-full', icon: 'screen', label: t('video.full'), run: toggleFull })),
  item?.kind === 'audio' && h(Press,
    { id: 'audio-large', icon: 'expand', label: t(large ? 'audio.less' : 'audio.more'), 'aria-expanded': large, run: () => setLarge(!large) }));
}

/** Skips back or forward in a long recording. @param {{by: 30 | -30}} props seconds */
const Leap = ({ by }) => (current.value && isLong(current.value) ? h(Press, {
  id: by < 0 ? 'audio-back' : 'audio-on', icon: by < 0 ? 'back-30' : 'on-30', label: t(by < 0 ? 'audio.back' : 'audio.on'),
  run: () => seekBy(by),
}) : null);

const Buttons = () => h('div', { class: 'bar-buttons' },
  h(Press, {
    id: 'audio-shuffle', icon: 'shuffle', label: t(shuffled.value ? 'audio.shuffle.on' : 'audio.shuffle.off'),
    'aria-pressed': shuffled.value, run: toggleShuffle,
  }),
  h(Press, { id: 'audio-previous', icon: 'previous', label: t('audio.previous'), run: previous }),
  h(Leap, { by: -30 }),
  h(Press, {
    id: 'audio-play', class: 'bar-play', icon: paused.value ? 'play' : 'pause', label: t(paused.value ? 'audio.play' : 'audio.pause'),
    run: () => (current.peek() ? toggle() : start(entries.peek()[0].key)),
  }),
  h(Leap, { by: 30 }),
  h(Press, { id: 'audio-next', icon: 'next', label: t('audio.next'), disabled: !hasNext.value, run: () => step() }),
  h(Press, {
    id: 'audio-repeat', class: repeat.value === 'off' ? '' : 'on', icon: repeat.value === 'track' ? 'repeat-one' : 'repeat',
    label: t('audio.repeat.' + repeat.value), 'data-mode': repeat.value, run: nextRepeat,
  }));

function Volume() {
  const silent = muted.value || volume.value === 0;
  const loud = muted.value ? 0 : volume.value;
  return [
    h(Press, {
      key: 'mute', id: 'audio-mute', class: 'bar-mute', icon: silent ? 'muted' : 'volume',
      label: t(silent ? 'audio.unmute' : 'audio.mute'), run: () => { muted.value = !muted.peek(); },
    }),
    h('input', {
      key: 'volume', class: 'bar-volume', type: 'range', id: 'audio-volume', min: 0, max: 1, step: 0.01,
      value: loud, 'aria-label': t('audio.volume'), style: { '--fill': `${loud * 100}%` },
      onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => setVolume(Number(currentTarget.value)),
    }),
  ];
}
