// @ts-check
// The languages with which videos start. They belong to the account, so Jellyfin apps use them too. This browser keeps a copy, which is all
// that the visitor of a link has.

import { effect, signal, untracked } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { remember, remembered } from '../prefs.js';
import { user } from '../state.js';

/** @typedef {import('./masterplaylist.js').Track} Track */
/** @typedef {{audio_language: string, subtitle_language: string, subtitle_mode: string}} Languages */

export const subtitleModes = ['forced', 'foreign', 'always', 'never'];

/** The preferences; '' means none. */
export const languages = signal(/** @type {Languages} */ ({
  audio_language: remembered('sound', ''),
  subtitle_language: remembered('language of captions', ''),
  subtitle_mode: remembered('subtitle mode', remembered('captions', '') ? 'always' : 'forced'),
}));

/** @param {Partial<Languages>} change */
function keep(change) {
  const now = { ...languages.peek(), ...change };
  languages.value = now;
  remember('sound', now.audio_language);
  remember('language of captions', now.subtitle_language);
  remember('subtitle mode', now.subtitle_mode);
}

let requests = Promise.resolve(); // one at a time, so that an old answer cannot undo a change
let changes = 0;
let isUnsaved = false; // the account has no preferences yet, so this browser's apply

/** Fetches the account's preferences, which another device may have changed. It never fails. */
export function refreshLanguages() {
  if (!user.peek()) return requests;
  const before = changes;
  requests = requests.then(api.preferences).then((saved) => {
    isUnsaved = !saved.subtitle_mode;
    if (!isUnsaved && changes === before) keep({ audio_language: '', subtitle_language: '', ...saved });
  }, () => {});
  return requests;
}

/** Changes the preferences. The promise fails if the account did not get them. @param {Partial<Languages>} change */
export function setLanguages(change) {
  keep(change);
  changes += 1;
  if (!user.peek()) return Promise.resolve();
  const saved = requests.then(() => api.setPreferences(isUnsaved ? languages.peek() : change)).then(() => { isUnsaved = false; });
  requests = saved.catch(() => {});
  return saved;
}

effect(() => {
  const name = user.value?.username;
  if (!name) return;
  if (remembered('languages of', name) !== name) keep({ audio_language: '', subtitle_language: '', subtitle_mode: 'forced' });
  remember('languages of', name);
  untracked(refreshLanguages);
});

/**
 * 2 if two tags name the same language and region, 1 if only the same language, and else 0.
 * @param {string} a
 * @param {string} b
 */
const fit = (a, b) => (a && a.split('-')[0] === b.split('-')[0] ? 1 + Number(a === b) : 0);

/**
 * The first track with the highest score above 0.
 * @param {Track[]} tracks
 * @param {(track: Track) => number} score
 */
function best(tracks, score) {
  const highest = Math.max(...tracks.map(score));
  return highest > 0 ? tracks.find((track) => score(track) === highest) : undefined;
}

/** The audio track in the preferred language, but no commentary. @param {Track[]} tracks */
export const preferredSound = (tracks) => best(tracks, ({ language, isExtra }) => (isExtra ? 0 : fit(language, languages.peek().audio_language)));

/**
 * The subtitles to start with, by the rules of the server's library.Languages.
 * @param {Track[]} tracks
 * @param {string} heard the language of the audio
 * @param {string} [mode] instead of the preferred one
 */
export function preferredCaptions(tracks, heard, mode = languages.peek().subtitle_mode) {
  const wanted = languages.peek().subtitle_language || languages.peek().audio_language;
  const isFull = mode === 'always' || (mode === 'foreign' && Boolean(heard && wanted) && !fit(heard, wanted));
  return best(tracks, ({ language, isForced }) => {
    if (mode === 'never' || (!isForced && !isFull)) return 0;
    if (!isForced) return !wanted || fit(language, wanted) ? 5 + fit(language, wanted) : 0;
    if (fit(language, heard)) return 2 + fit(language, heard);
    return fit(language, wanted) ? 2 : Number(!language || !heard);
  });
}
