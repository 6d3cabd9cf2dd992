// @ts-check
// The chapters of the current item.

import { computed, effect, signal } from '../../vendor/preact/signals.js';
import { textPart } from './segments.js';
import { position } from './playback.js';
import { current } from './queue.js';
import { offer } from './tracks.js';
import { cuesOf } from './vtt.js';

/** @typedef {{from: number, to: number, text: string}} Chapter from and to are in seconds; text is the title */

export const chapters = signal(/** @type {Chapter[]} */ ([]));

/** @param {number} seconds */
export const chapterAt = (seconds) => chapters.value.findLast(({ from }) => from <= seconds);

/** The current chapter. */
export const chapter = computed(() => chapterAt(position.value + 0.01));

effect(() => {
  const { hasChapters } = offer.value;
  const item = current.peek();
  chapters.value = [];
  if (!hasChapters || !item) return;
  textPart(item, 'chapters.vtt').then((text) => { if (current.peek()?.id === item.id) chapters.value = cuesOf(text); }, () => {}); // chapters are optional
});
