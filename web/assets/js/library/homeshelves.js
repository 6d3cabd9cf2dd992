// @ts-check
// Which shelves the home page shows in this browser.

import { signal } from '../../vendor/preact/signals.js';
import { remember, remembered } from '../prefs.js';

export const homeShelves = ['continue', 'later', 'new', 'played', 'films', 'series', 'albums', 'forgotten', 'shared'];

const hidden = signal(remembered('hidden shelves', '').split(' '));

/** @param {string} name of a shelf, as in GET /home */
export const isOnHome = (name) => !hidden.value.includes(name === 'recent' ? 'new' : name);

/**
 * @param {string} name
 * @param {boolean} on
 */
export function setOnHome(name, on) {
  hidden.value = homeShelves.filter((one) => (one === name ? !on : !isOnHome(one)));
  remember('hidden shelves', hidden.peek().join(' '));
}
