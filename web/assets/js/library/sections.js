// @ts-check
// Which sections of the library have content; see GET /sections. The navigation leaves out the others.

import { effect, signal, untracked } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { outdated } from './lists.js';
import { remember, remembered } from '../prefs.js';
import { minute, user } from '../state.js';

/** The names of the sections with content; null if the node cannot tell. */
const filled = signal(/** @type {string[] | null} */ ([]));
let requests = 0;

/** @param {string} name of a section, as in ?show=NAME */
export const hasContent = (name) => filled.value?.includes(name) ?? true;

/** The last answer is remembered, so that the navigation does not jump while the page loads. @param {string} username */
const keyOf = (username) => `sections.${username}`;

async function load() {
  const username = user.peek()?.username;
  if (!username) return;
  requests += 1;
  const turn = requests;
  const answer = await api.list('sections', {}).catch(() => null);
  if (turn !== requests || username !== user.peek()?.username) return;
  if (!answer) {
    if (!filled.peek()?.length) filled.value = null;
    return;
  }
  remember(keyOf(username), answer.sections.join(' '));
  if (answer.sections.join() !== filled.peek()?.join()) filled.value = answer.sections;
}

const loadSoon = calm(load, 50, 1000);
outdated.on(loadSoon);
minute.subscribe((ticks) => { if (ticks && !document.hidden) loadSoon(); }); // no event tells of playlists and favourites from other devices

let shownFor = ''; // username
effect(() => {
  const username = user.value?.username ?? '';
  if (username === shownFor) return;
  shownFor = username;
  filled.value = remembered(keyOf(username), '').split(' ').filter(Boolean);
  untracked(load);
});

/** @type {Record<string, string>} */
const ofShelf = { film: 'films', episode: 'series', own: 'own' };

/** Shows the section of a first item at once. Other changes wait until the lists are refetched. @param {import('./lists.js').MediaEvent} item */
export function revealSectionOf({ kind, shelf = 'extra', audiobook, deleted }) {
  const ofAudio = audiobook ? 'books' : 'songs';
  const name = kind === 'audio' ? ofAudio : ofShelf[shelf] ?? 'folders';
  if (!deleted && !hasContent(name)) loadSoon();
}
