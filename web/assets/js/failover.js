// @ts-check
// Chooses the node that the page talks to: the one that served it, or the one named by ?api=URL. If that node fails, the page uses another
// until it is back.
//
// The session cookie is valid only on the page's own node. For other nodes the page has a pass: a one-hour token, which failoversetup.js fetches
// while the own node is up. It is kept only in memory.

import { signal } from '../vendor/preact/signals.js';
import { channel } from './channel.js';

const limit = 2500; // timeout of a health check, in ms
const lookEvery = 3000; // ms between checks whether the page's own node is back

/**
 * The origin of a node address as a user would type it; '' if it is invalid.
 * @param {string | null | undefined} text
 */
export function originOf(text) {
  let trimmed = (text ?? '').trim();
  if (!trimmed) return '';
  if (!/^[a-z][a-z0-9+.-]*:\/\//i.test(trimmed)) trimmed = `http://${trimmed}`;
  try {
    const url = new URL(trimmed);
    return url.protocol === 'http:' || url.protocol === 'https:' ? url.origin : '';
  } catch {
    return '';
  }
}

const named = originOf(new URLSearchParams(location.search).get('api'));

/** Origin of the page's own node; '' is the one that served it. */
export const home = named === location.origin ? '' : named;

/** Origin of the node that the page talks to, or '' for the one that served it. */
export let remoteAPI = home;
export let apiOrigin = home || location.origin;

/** Emitted with {lost} when the page switches nodes. If lost is true, the previous node failed and its requests were aborted. */
export const nodeChanged = channel();

/** True while no node responds, so that whatever the page shows may be out of date. */
export const unreachable = signal(false);

let pass = '';
let others = /** @type {string[]} */ ([]); // origins of nodes
let leaving = new AbortController(); // aborts the requests to a lost node

/** Returns an AbortSignal that fires when the current node is lost. */
export const lost = () => leaving.signal;

export const isAway = () => remoteAPI !== home;
/** The token for a node that is not the page's own; '' while there is none. */
export const currentPass = () => pass;

/** @param {string} token */
export const keepPass = (token) => { pass = token; };

/**
 * Stores the addresses of the other nodes. An HTTPS page can use only HTTPS addresses. Returns whether any is usable.
 * @param {string[]} addresses
 */
export function keepNodes(addresses) {
  others = addresses.map(originOf)
    .filter((origin) => origin && origin !== (home || location.origin) && (location.protocol === 'http:' || origin.startsWith('https:')));
  return others.length > 0;
}

/** Whether a node answers a request for a path in time. @param {string} origin @param {string} path */
export async function answers(origin, path) {
  try {
    return (await fetch(origin + path, { cache: 'no-store', credentials: 'omit', signal: AbortSignal.timeout(limit) })).ok;
  } catch {
    return false;
  }
}

const longest = 2000; // maximum ms between retries

/**
 * Waits before a retry. The delay grows with each turn, but ends at once when the browser comes back online.
 * @param {number} turn from 1
 * @returns {Promise<void>}
 */
export const patience = (turn) => new Promise((done) => {
  const end = () => {
    clearTimeout(timer);
    removeEventListener('online', end);
    done();
  };
  const timer = setTimeout(end, Math.min(longest, 200 * turn));
  addEventListener('online', end);
});

let looking = /** @type {Promise<void> | null} */ (null);

/** Switches to a reachable node if the current one is down. Call it after a request got no response. */
export const findNode = () => (looking ??= look().finally(() => { looking = null; }));

async function look() {
  if (await answers(remoteAPI, '/health')) {
    unreachable.value = false;
    return;
  }
  const found = (pass ? [home, ...others] : []).filter((origin) => origin !== remoteAPI).map(async (origin) => {
    if (!await answers(origin, '/health')) throw new Error(origin);
    return origin;
  });
  const next = await Promise.any(found).catch(() => null);
  if (next === null) unreachable.value = true;
  else go(next, true);
}

/** @param {string} origin @param {boolean} isLost */
function go(origin, isLost) {
  remoteAPI = origin;
  apiOrigin = origin || location.origin;
  unreachable.value = false;
  if (isLost) {
    leaving.abort();
    leaving = new AbortController();
  }
  nodeChanged.emit({ lost: isLost });
}

setInterval(async () => {
  if (isAway() && await answers(home, '/ready') && isAway()) go(home, false);
}, lookEvery);
