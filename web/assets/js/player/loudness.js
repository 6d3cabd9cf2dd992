// @ts-check
// Volume normalisation from file tags: ReplayGain (https://wiki.hydrogenaud.io/?title=ReplayGain_2.0_specification), or R128 gain for Opus
// (RFC 7845, section 5.2.1). An album played in order uses album gain, so that its quiet songs stay quiet.

import { signal } from '../../vendor/preact/signals.js';
import { tag } from '../media.js';
import { remember, remembered } from '../prefs.js';
import { entries, shuffled } from './queue.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./queue.js').Entry} Entry */

/** Whether volume normalisation is on. */
export const evens = signal(remembered('loudness', 'even') === 'even');

/** @param {boolean} to */
export function setEvens(to) {
  evens.value = to;
  remember('loudness', to ? 'even' : 'as it is');
}

const opusUnit = 256; // of a decibel
const opusLess = 5; // decibels: R128 targets -23 LUFS, ReplayGain -18

/** @param {Item} item @param {string} name */
const number = (item, name) => Number.parseFloat(tag(item, name)); // "-7.50 dB"

/**
 * The track or album gain in decibels; NaN if the file has no such tag.
 * @param {Item} item
 * @param {'track' | 'album'} of
 */
export function gainOf(item, of) {
  const gain = number(item, `replaygain_${of}_gain`);
  return Number.isNaN(gain) ? number(item, `r128_${of}_gain`) / opusUnit + opusLess : gain;
}

/**
 * The volume multiplier for the track or album gain. Falls back to the other gain if that one is missing.
 * @param {Item} item
 * @param {'track' | 'album'} of
 */
export function factorOf(item, of) {
  const kind = Number.isNaN(gainOf(item, of)) ? (of === 'album' ? 'track' : 'album') : of;
  const gain = gainOf(item, kind);
  if (Number.isNaN(gain)) return 1;
  const peak = number(item, `replaygain_${kind}_peak`);
  return Math.min(10 ** (gain / 20), peak > 0 ? 1 / peak : Infinity); // limited by the peak, to avoid clipping
}

/** Whether an entry is next to another song of its album in an unshuffled queue. @param {Entry} entry */
function isInAlbum({ key, item }) {
  const all = entries.value;
  const at = all.findIndex((one) => one.key === key);
  return Boolean(item.album_id) && !shuffled.value && [all[at - 1], all[at + 1]].some((one) => one?.item.album_id === item.album_id);
}

/** The volume multiplier for a queue entry. @param {Entry | null} entry */
export const levelOf = (entry) => (entry && evens.value && entry.item.kind === 'audio' ? factorOf(entry.item, isInAlbum(entry) ? 'album' : 'track') : 1);
