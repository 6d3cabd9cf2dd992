// @ts-check
// The times at which home videos were recorded, as texts and as headings.

import { fullDate, month } from '../format.js';

const perMonth = 3; // with fewer videos in a month, on average, the headings are years

/** The date of a recording, or its month or year if no more is known. @param {string} recorded */
export function recordedText(recorded) {
  if (!recorded.endsWith('-01T00:00:00')) return fullDate(recorded);
  return recorded.endsWith('-01-01T00:00:00') ? recorded.slice(0, 4) : month(recorded);
}

/**
 * The headings for videos in the order of their recording, by the index of the first video below each.
 * @param {import('../media.js').Item[]} items
 */
export function periodsOf(items) {
  const times = items.map(({ recorded = '' }) => recorded);
  const first = times.slice(0, 100); // later pages must not change the layout
  const byMonth = first.length >= perMonth * new Set(first.map((time) => time.slice(0, 7))).size;
  const periods = times.map((time) => time.slice(0, byMonth ? 7 : 4));
  return new Map(periods.flatMap((period, at) => (period && period !== periods[at - 1] ? [[at, byMonth ? month(times[at]) : period]] : [])));
}
