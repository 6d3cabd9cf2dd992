// @ts-check
// The playback speed of videos and long recordings. Songs always play at normal speed.

import { computed, signal } from '../../vendor/preact/signals.js';
import { remember, remembered } from '../prefs.js';
import { current, isLong } from './queue.js';

export const speeds = [0.5, 0.75, 1, 1.25, 1.5, 1.75, 2];

/** @param {string} kind */
const chosen = (kind) => signal(speeds.find((one) => String(one) === remembered(`speed.${kind}`, '')) ?? 1);
/** @type {Record<string, import('../../vendor/preact/signals.js').Signal<number>>} */
const byKind = { audio: chosen('audio'), video: chosen('video') };

/** Whether the current item's speed can be changed. */
export const hasSpeed = computed(() => Boolean(current.value && (current.value.kind === 'video' || isLong(current.value))));
export const speed = computed(() => (hasSpeed.value && current.value ? byKind[current.value.kind].value : 1));

/** @param {number} to */
export function setSpeed(to) {
  const { kind } = current.peek() ?? {};
  if (!kind || !hasSpeed.peek()) return;
  byKind[kind].value = to;
  remember(`speed.${kind}`, String(to));
}

/** @param {1 | -1} by */
export const changeSpeed = (by) => setSpeed(speeds[speeds.indexOf(speed.peek()) + by] ?? speed.peek());
