// @ts-check
// Tracks whether the page's node can reach the others, and shows the banners for a missing quorum and for a device without a network.
// In offline mode, a node that stays without a quorum has its own banner; see sync.js.

import { batch, computed, effect, signal, untracked } from '../vendor/preact/signals.js';
import * as api from './api.js';
import { byId } from './ui/dom.js';
import { follow } from './live.js';
import { nodeOffline, user, waitingChanges } from './state.js';

const askEvery = 2000; // ms; also the time allowed for a leader election, which should not flash a banner and shift the page

const isMissing = signal(false); // the quorum was last reported missing
const isUnexplained = computed(() => isMissing.value && !nodeOffline.value);
const needsEvents = computed(() => !user.value && (isMissing.value || nodeOffline.value)); // signed-in users already get them

/** Shows the banners of the page while there is no quorum, or no network. */
export function startQuorum() {
  api.noQuorum.on((/** @type {boolean} */ missing) => { isMissing.value = missing; });
  effect(() => (isUnexplained.value ? pollQuorum() : undefined));
  effect(() => (needsEvents.value ? followMesh() : undefined));
  const show = () => { byId('offline').hidden = navigator.onLine; };
  for (const type of ['online', 'offline']) addEventListener(type, show);
}

/** Applies a mesh event. @param {{stale?: string, offline?: boolean, waiting?: number}} status */
export function applyMeshEvent({ stale, offline = false, waiting = 0 }) {
  batch(() => {
    isMissing.value = Boolean(stale);
    nodeOffline.value = offline;
    waitingChanges.value = waiting;
  });
}

/** Subscribes to the public mesh events. Returns a function that unsubscribes. */
function followMesh() {
  const live = untracked(() => follow(['mesh'], { everybody: true }));
  live.event.on((/** @type {string} */ _, /** @type {object} */ status) => applyMeshEvent(status));
  return live.stop;
}

/** Polls until the mesh has a leader again, and shows the banner meanwhile. Returns a function that stops both. */
function pollQuorum() {
  const timer = setInterval(() => api.ready().then(() => { isMissing.value = false; }, () => { byId('banner').hidden = !isUnexplained.peek(); }), askEvery);
  return () => {
    clearInterval(timer);
    byId('banner').hidden = true;
  };
}
