// @ts-check
// The sleep timer. Playback fades out and pauses after some minutes, at the end of the chapter, or at the end of the item.

import { batch, signal } from '../../vendor/preact/signals.js';
import { chapterAt, chapters } from './chapters.js';
import { duration, fade, position } from './playback.js';
import { endsHere, paused } from './queue.js';
import { speed } from './speed.js';

export const minutes = ['15', '30', '45', '60', '90'];

/** The timer setting: a number of minutes, 'chapter', 'item', or '' for off. */
export const sleep = signal('');
/** The end time in ms since the epoch; 0 unless the timer is set in minutes. */
export const endsAt = signal(0);

const fades = 30; // seconds
const fadesAtEnd = 4; // seconds; short, so that the last words are heard
const often = 250; // ms

let timer = 0;
let chapterEnd = 0; // seconds from the beginning of the item

/** The end of the current chapter, in seconds. */
function endOfChapter() {
  const now = chapterAt(position.peek() + 0.01);
  return chapters.peek().find(({ from }) => from > (now?.from ?? 0))?.from ?? duration.peek();
}

/** @param {string} choice as in sleep */
export function sleepAfter(choice) {
  clearInterval(timer);
  chapterEnd = endOfChapter();
  batch(() => {
    sleep.value = choice;
    endsAt.value = minutes.includes(choice) ? Date.now() + Number(choice) * 60_000 : 0;
    endsHere.value = choice === 'item';
    fade.value = 1;
  });
  if (choice) timer = setInterval(look, often);
}

/** Seconds that are left. */
function left() {
  if (endsAt.peek()) return (endsAt.peek() - Date.now()) / 1000;
  return ((sleep.peek() === 'chapter' ? chapterEnd : duration.peek()) - position.peek()) / speed.peek();
}

function look() {
  const seconds = left();
  if (sleep.peek() === 'chapter' && seconds < -2) chapterEnd = endOfChapter(); // the user skipped to a later chapter
  else if (sleep.peek() === 'item' ? seconds < 1 && paused.peek() : seconds <= 0) { // an item that ends pauses by itself
    paused.value = true; // before the volume is restored
    sleepAfter('');
  } else fade.value = Math.min(1, Math.max(0, seconds / (endsAt.peek() ? fades : fadesAtEnd))) ** 2;
}
