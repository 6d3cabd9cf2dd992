// @ts-check
// The light or dark theme. It follows the system unless the user has chosen one. early.js applies it before the first paint.

import { signal } from '../../vendor/preact/signals.js';
import { remember, remembered } from '../prefs.js';

export const themes = ['auto', 'light', 'dark'];
const kept = remembered('theme', 'auto');

/** The chosen one. */
export const theme = signal(themes.includes(kept) ? kept : 'auto');

/** @param {string} name */
export function setTheme(name) {
  remember('theme', name);
  if (name === 'auto') delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = name;
  theme.value = name;
  document.dispatchEvent(new Event('themechange'));
}
