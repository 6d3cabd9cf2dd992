// @ts-check
// Keeps the list of waiting uploads up to date. These are files that an offline node has received, and that are not in the library yet.

import { computed, effect, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { nodeOffline, user } from '../state.js';

/**
 * @typedef {{id: string, name: string, path?: string, size: number, owner: string, node: string, since: string, state: string,
 *   reason?: string, detail?: string}} Waiting
 */

// Other nodes send no events about their uploads, so the page polls while there are any.
const pollSyncing = 3000; // ms
const pollIdle = 30_000; // ms

/** The waiting uploads, oldest first. Administrators get those of all users. */
export const waiting = signal(/** @type {Waiting[]} */ ([]));
/** The names of nodes that may have more. */
export const unreachable = signal(/** @type {string[]} */ ([]));
/** The user's own waiting uploads, by id. */
export const ownWaiting = computed(() => new Map(waiting.value.filter(({ owner }) => owner === user.value?.username).map((one) => [one.id, one])));

let timer = 0;
let requests = 0;
let shown = 0; // the request whose response is shown

/** Fetches the list. If that fails, the old list stays. */
export async function loadWaiting() {
  const who = user.peek();
  if (!who) return;
  const request = ++requests;
  let isComplete;
  try {
    const list = await api.waitingUploads(who.role === 'admin');
    if (request < shown || !user.peek()) return;
    shown = request;
    unreachable.value = list.unreachable ?? [];
    waiting.value = list.uploads;
    isComplete = !list.unreachable;
  } catch (error) {
    isComplete = error.status === 404; // an older node has none
  }
  const isSyncing = !nodeOffline.peek() && waiting.peek().some(({ state, reason }) => state === 'waiting' && reason !== 'full');
  clearTimeout(timer);
  if (!isComplete || waiting.peek().length > 0) timer = setTimeout(loadWaiting, isSyncing ? pollSyncing : pollIdle);
}

/** Fetches the list once after a burst of calls. */
export const loadWaitingSoon = calm(loadWaiting);

effect(() => {
  if (user.value) loadWaitingSoon();
  else waiting.value = [];
});
