// @ts-check
// Lets only one tab play at a time: when another tab starts playing, this one pauses.

import { effect } from '../../vendor/preact/signals.js';
import { paused } from './queue.js';

// Tabs compare their start times. Browsers round clocks to 0.1 ms, so add a random part: in a tie, neither tab would pause.
const now = () => performance.timeOrigin + performance.now() + Math.random() / 10;

let startedAt = 0;
const others = new BroadcastChannel('malla.playing');
others.onmessage = (/** @type {MessageEvent<number>} */ { data }) => { if (data > startedAt) paused.value = true; };

effect(() => {
  if (paused.value) return;
  startedAt = now();
  others.postMessage(startedAt);
});
