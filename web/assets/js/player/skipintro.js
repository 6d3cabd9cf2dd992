// @ts-check
// The button that skips the intro, the credits, a recap or a preview. Enter also presses it while the video has the focus, as OK on a
// remote control does.
//
// For tests and scripts: #video-skip.

import { h, render } from '../../vendor/preact/preact.js';
import { computed, effect, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { icon } from '../ui/components.js';
import { byId } from '../ui/dom.js';
import { has, t } from '../i18n.js';
import { NextEpisode } from './nextepisode.js';
import { position, seek } from './playback.js';
import { noteCredits } from './positions.js';
import { remember, remembered } from '../prefs.js';
import { film, isShown } from './videoplayer.js';

/** @typedef {{type: string, start: number, end: number}} Segment start and end are in seconds */

/** Whether the user wants the button. */
export const offersSkip = signal(remembered('skip', 'yes') === 'yes');

/** @param {boolean} to */
export function setOffersSkip(to) {
  offersSkip.value = to;
  remember('skip', to ? 'yes' : 'no');
}

const stage = byId('stage');
const margin = 1; // seconds before the end at which the button goes, because a seek may land slightly early

const filmID = computed(() => film.value?.id);
const segments = signal(/** @type {Segment[]} */ ([]));
const credits = signal(Infinity); // start of the closing credits, in seconds
const playing = computed(() => (isShown.value && offersSkip.value
  ? segments.value.find(({ start, end }) => start <= position.value && position.value < end - margin)
  : undefined));

function skip() {
  const segment = playing.peek();
  if (!segment) return;
  stage.focus({ preventScroll: true });
  seek(segment.end);
}

const SkipButton = () => playing.value && h('button', { class: 'button', type: 'button', id: 'video-skip', 'aria-keyshortcuts': 'Enter', onClick: skip },
  h('span', null, t('skip.' + playing.value.type)), icon('next', 'icon-small'));

effect(() => {
  const id = filmID.value;
  const item = film.peek();
  segments.value = [];
  credits.value = Infinity;
  if (!item) return;
  api.segments(item.id).then((/** @type {Segment[]} */ all) => {
    if (filmID.peek() !== id) return;
    segments.value = all.filter(({ type }) => has('skip.' + type));
    credits.value = noteCredits(item, all.filter(({ type }) => type === 'credits').map(({ start }) => start));
  }, () => {}); // the video plays without the button
});

document.addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' || event.repeat || !playing.peek() || (event.target !== stage && event.target !== document.body)) return;
  event.preventDefault();
  skip();
});

render([h(NextEpisode, { key: 'next', credits }), h(SkipButton, { key: 'skip' })], byId('stage-skip'));
