// @ts-check
// TV mode: large text and buttons for a screen across the room. Browsers cannot detect this, so it is a setting. early.js applies it before
// the first paint.

import { signal } from '../../vendor/preact/signals.js';
import { remember, remembered } from '../prefs.js';

/** Whether the screen is a television. */
export const isFar = signal(remembered('screen', 'near') === 'far');

/** @param {boolean} to */
export function setFar(to) {
  remember('screen', to ? 'far' : 'near');
  if (to) document.documentElement.dataset.screen = 'far';
  else delete document.documentElement.dataset.screen;
  isFar.value = to;
}
