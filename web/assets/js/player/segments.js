// @ts-check
// Fetches HLS playlists and segments, which are used when the browser cannot play a file directly. Any node can serve them, so if one fails
// during playback, the next segment comes from another without interruption.

import * as api from '../api.js';
import { findNode, nodeChanged, patience } from '../failover.js';

/** @typedef {import('../media.js').Item} Item */

const most = 20; // attempts that got an error response
const mostOffline = 2; // the same while the node is offline, which may last for days
const mostFailures = 3; // responses with status 500

const ofPlaylists = ['v', 'visit']; // parameters that only playlists carry: the file version, for caching, and the visit of a public link

const files = /** @type {Map<string, Promise<string>>} */ (new Map()); // item id -> URL of its file
nodeChanged.on(() => files.clear());

/**
 * Returns the current URL of a playlist or segment. The credentials in the file's URL are valid for these too.
 * @param {Item} item
 * @param {string} part such as v720/17.m4s
 * @param {string} burn the subtitle track to burn in
 * @param {string} [query] the query string of its URL in the playlist
 */
export async function addressOf(item, part, burn, query) {
  let file = files.get(item.id);
  if (!file) {
    file = api.mediaURL(item);
    files.set(item.id, file);
    file.catch(() => files.delete(item.id)); // let the next call try again
  }
  const url = new URL(await file, location.href);
  url.pathname += `/hls/${part}`;
  for (const [name, value] of new URLSearchParams(query)) if (ofPlaylists.includes(name)) url.searchParams.set(name, value);
  if (burn) url.searchParams.set('burn', burn);
  return url.href;
}

/** Whether a retry would get the same status. @param {number} status */
const isFinal = (status) => status >= 400 && status < 500 && status !== 429;

/**
 * Fetches a playlist or segment, with retries. Throws ApiError on a permanent error or after too many attempts.
 * @param {Item} item
 * @param {string} part
 * @param {object} [how]
 * @param {string} [how.burn]
 * @param {string} [how.query] see addressOf
 * @param {AbortSignal} [how.signal]
 * @param {(bytes: number) => void} [how.came] progress callback, see api.bytes
 * @returns {Promise<Blob>}
 */
export async function clip(item, part, { burn = '', query, signal, came } = {}) {
  let renewed = false;
  let failures = 0;
  let refusals = 0;
  for (let turn = 1; ; turn += 1) {
    try {
      return await api.bytes(await addressOf(item, part, burn, query), signal, came);
    } catch (error) {
      const { status = 0 } = error;
      if (status === 0 || status === 401 || status === 403) files.delete(item.id);
      if (status === 500) failures += 1;
      if (status !== 0) refusals += 1; // network errors are retried without limit
      if (signal?.aborted || refusals >= (api.isElsewhere(status) ? mostOffline : most) || failures === mostFailures) throw error;
      if (isFinal(status) || status === 501) {
        if (status === 401 && renewed && !item.url) api.unauthorized.emit();
        if (renewed || (status !== 401 && status !== 403)) throw error;
        renewed = true; // signed URLs expire after some hours
        continue;
      }
      const before = api.apiOrigin;
      if (status === 0) await findNode();
      if (api.apiOrigin !== before) continue;
      await (error.wait ? new Promise((done) => { setTimeout(done, error.wait); }) : patience(turn));
    }
  }
}

/** Like clip, but returns text. @type {(...wanted: Parameters<typeof clip>) => Promise<string>} */
export const textPart = async (...wanted) => (await clip(...wanted)).text();
