// @ts-check
// Resume positions for videos and long recordings. The mesh stores them, so that playback resumes on any device.

import * as api from '../api.js';
import { isBook } from '../library/audiobook.js';
import { remember, remembered } from '../prefs.js';
import { isLong } from './queue.js';
import { alone } from '../state.js';

/** @typedef {import('./queue.js').Item} Item */

const nearEnd = 0.95; // share of the duration that counts as watched; the rest is credits
const nearEndIfLeft = 0.9; // the same, for someone who goes on to the next video
const earliestCredits = 0.75; // share of the duration; earlier credits are opening credits
const least = 5; // seconds; less counts as not started

const known = /** @type {Map<string, number>} */ (new Map()); // item id -> position that the mesh has, in seconds, or atEnd
const atEnd = -1;
let telling = Promise.resolve(); // requests run in order, so that the last one wins

/** @typedef {{seconds: number} | {seen: boolean}} Place */

const untoldName = 'places';
/** Positions not yet sent to the mesh, by item id. They survive a page reload. @returns {Record<string, Place>} */
const untold = () => JSON.parse(remembered(untoldName, '{}'));

/** @param {string} id @param {Place} [place] omit it to remove the pending position */
function note(id, place) {
  const all = untold();
  if (place) all[id] = place;
  else delete all[id];
  remember(untoldName, JSON.stringify(all));
}

/**
 * Sends a position to the mesh, unless a newer one has replaced it.
 * @param {string} id
 * @param {Place} place
 */
async function tell(id, place) {
  if (JSON.stringify(untold()[id]) !== JSON.stringify(place)) return;
  try {
    await api.keepPlace(id, place);
  } catch (error) {
    known.delete(id);
    if (error.status === 0) return; // offline: retried later
  }
  if (JSON.stringify(untold()[id]) === JSON.stringify(place)) note(id);
}

/** Sends the positions that were saved while offline. */
export function tellPlaces() {
  for (const [id, place] of Object.entries(untold())) telling = telling.then(() => tell(id, place));
  return telling;
}
addEventListener('online', tellPlaces);

/** Discards unsent positions, on sign-out. */
export const forgetPlaces = () => remember(untoldName, '{}');

/** @param {Item} item */
const isKept = (item) => !item.url && (item.kind === 'video' || isLong(item) || isBook(item));

/**
 * Returns an item's resume position in seconds. Asks the mesh, because another device may have played it since.
 * @param {Item} item
 * @returns {Promise<number>}
 */
export async function placeOf(item) {
  if (!isKept(item)) return 0;
  const here = untold()[item.id];
  const last = { position: here ? ('seconds' in here ? here.seconds : 0) : Math.max(0, known.get(item.id) ?? item.position ?? 0) };
  if (!alone.peek()) await telling;
  const { position = 0 } = alone.peek() ? last : await api.media(item.id).catch(() => last);
  known.set(item.id, position);
  return position;
}

const credits = /** @type {Map<string, number>} */ (new Map()); // item id -> start of its closing credits, in seconds

/**
 * Notes where the credits of a video start. From its closing credits on, it counts as watched.
 * @param {Item} item
 * @param {number[]} starts in seconds
 * @returns {number} the start of the closing credits; Infinity if it has none
 */
export function noteCredits({ id, duration }, starts) {
  const closing = Math.min(...starts.filter((start) => start >= duration * earliestCredits));
  credits.set(id, closing);
  return closing;
}

/**
 * Saves the position of a video or long recording, if it has changed.
 * @param {Item} item
 * @param {number} seconds
 * @param {number} whole length in seconds
 * @param {boolean} [isLeft] the user goes on to the next video
 */
export function keepPlace(item, seconds, whole, isLeft = false) {
  if (!isKept(item) || !(whole > 0)) return;
  const isSeen = seconds >= Math.min(whole * (isLeft ? nearEndIfLeft : nearEnd), credits.get(item.id) ?? Infinity);
  const place = isSeen ? atEnd : seconds < least ? 0 : seconds;
  if (Math.abs(place - (known.get(item.id) ?? 0)) < 1) return;
  known.set(item.id, place);
  const change = isSeen ? { seen: true } : { seconds: place };
  note(item.id, change);
  if (!alone.peek()) telling = telling.then(() => tell(item.id, change));
}
