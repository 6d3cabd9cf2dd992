// @ts-check
// Subtitle settings: size, delay, and adding subtitles from a file.

import { effect, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { byId } from '../ui/dom.js';
import { remember, remembered } from '../prefs.js';
import { changed, current } from './queue.js';
import { learnAgain } from './tracks.js';

export const sizes = ['75', '', '130', '170']; // percent; '' is the browser's default
export const size = signal(remembered('size of captions', ''));

/** @param {string} to */
export function setSize(to) {
  size.value = to;
  remember('size of captions', to);
}

effect(() => { byId('video-player').style.setProperty('--caption-size', `${size.value || '100'}%`); });

export const delays = [-10, -5, -3, -2, -1.5, -1, -0.5, 0, 0.5, 1, 1.5, 2, 3, 5, 10]; // seconds
/** The subtitle delay for the current video, in seconds. */
export const delay = signal(0);
let of = '';
effect(() => {
  const film = current.value;
  if (film?.id === of) return;
  of = film?.id ?? '';
  delay.value = 0;
  // A newly added video gets its path a little later.
  if (film?.kind === 'video' && !film.path && !film.owner && !film.url) api.media(film.id).then(changed, () => {});
});

const texts = /((?:\.[a-z]{2,3}(?:-[a-z\d]+)?)?(?:\.(?:forced|sdh|cc))?\.(?:srt|vtt|ass|ssa|sub|smi))$/i;

/**
 * The path for a subtitle file that is uploaded while one of the user's own videos is playing: next to the video, with the same base name.
 * Returns '' in all other cases.
 * @param {{file: File, path: string}} found
 */
export function placeOfText({ file, path }) {
  const film = current.peek();
  const ending = texts.exec(file.name)?.[1];
  if (path || !ending || film?.kind !== 'video' || film.owner || !film.path) return '';
  return (film.path.includes('/') ? '' : '/') + stemOf(film) + ending; // a leading slash means the root folder
}

/** @param {import('../media.js').Item} film */
const stemOf = ({ path = '' }) => path.replace(/\.[^./]*$/, '');

/** Shows newly uploaded subtitles, if their video is still playing. @param {string} path */
export function showText(path) {
  const film = current.peek();
  if (film?.path && path.replace(/^\//, '').startsWith(stemOf(film))) learnAgain();
}
