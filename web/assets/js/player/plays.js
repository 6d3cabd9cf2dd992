// @ts-check
// Reports plays to the mesh at every pause and end. The mesh decides whether enough was played to count.

import { effect, untracked } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { become } from '../library/lists.js';
import { position } from './playback.js';
import { current, paused, playingKey } from './queue.js';

/**
 * @typedef {{key: string, id: string, isFilm: boolean, at: string, seconds: number, place: number, reported: number}} Play
 *   seconds: time listened for a song, or the furthest position for a video
 */

const step = 5; // seconds; a larger jump is a seek, not playback
const most = 100; // unsent plays to keep

let play = /** @type {Play | null} */ (null);
let untold = /** @type {Play[]} */ ([]);
let telling = false;

effect(() => {
  const place = position.value;
  const key = playingKey.value;
  const isPaused = paused.value;
  untracked(() => follow(key, place, isPaused));
});
addEventListener('pagehide', end);

/**
 * @param {string} key
 * @param {number} place
 * @param {boolean} isPaused
 */
function follow(key, place, isPaused) {
  const isAgain = play?.key === key && place < 1 && play.place > step && play.seconds > step; // from the start
  if (play?.key !== key || isAgain) {
    end();
    const item = current.peek();
    play = item && !item.url ? { key, id: item.id, isFilm: item.kind === 'video', at: new Date().toISOString(), seconds: 0, place, reported: 0 } : null;
  }
  if (!play) return;
  const way = place - play.place;
  play.place = place;
  if (way > 0 && way < step) play.seconds = play.isFilm ? Math.max(play.seconds, place) : play.seconds + way; // a jump may be the previous item's position
  if (isPaused) end();
}

/** Reports the current play so far. If it continues, it is reported again later. */
function end() {
  if (!play || play.seconds - play.reported < 1) return;
  play.reported = play.seconds;
  untold = [...untold.filter((one) => one.at !== play?.at), { ...play }].slice(-most);
  tell();
}

async function tell() {
  if (telling) return;
  telling = true;
  while (untold.length) {
    const [one] = untold;
    try {
      become(one.id, await api.addPlay(one.id, { at: one.at, seconds: one.seconds }));
    } catch (error) {
      if (error.status === 0 || error.status === 429 || error.status >= 500) break; // retried with the next report
    }
    untold = untold.filter((other) => other !== one);
  }
  telling = false;
}
