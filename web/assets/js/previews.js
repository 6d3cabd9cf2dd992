// @ts-check
// Fetches and caches previews: covers, seek bar thumbnails and waveforms.

import { signal } from '../vendor/preact/signals.js';
import * as api from './api.js';
import { nodeChanged } from './failover.js';
import { keptPicture } from './library/downloads.js';
import { alone } from './state.js';

/** @typedef {import('../vendor/preact/signals.js').Signal<string>} Text */

const most = 1000; // cache size
const askAgain = 30_000; // ms before retrying a missing preview

const texts = /** @type {Map<string, Text>} */ (new Map()); // URL -> text
const pictures = /** @type {Map<string, Text>} */ (new Map()); // URL -> blob URL

const isRemote = signal(Boolean(api.remoteAPI)); // a signal, so that images that still point to a failed node are drawn again
nodeChanged.on(() => {
  for (const kept of [texts, pictures]) for (const [address, found] of kept) if (!found.peek()) kept.delete(address); // the new node may have it
  isRemote.value = Boolean(api.remoteAPI);
});

/**
 * @param {Map<string, Text>} kept
 * @param {string} address
 * @param {(answer: Response) => Promise<string>} read
 */
function once(kept, address, read) {
  const known = kept.get(address);
  if (known) return known.value;
  const found = signal('');
  kept.set(address, found);
  (alone.peek() ? keptPicture(address) : api.fetchPreview(address)).then(async (answer) => {
    if (answer) found.value = await read(answer);
    else setTimeout(() => kept.delete(address), askAgain);
  });
  if (kept.size > most) for (const [old, { value }] of [...kept].slice(0, most / 2)) {
    URL.revokeObjectURL(value);
    kept.delete(old);
  }
  return found.value;
}

/**
 * Returns the text at a URL, fetched once; '' until it has loaded.
 * @param {string | undefined} address
 */
export const textOf = (address) => (address ? once(texts, address, (answer) => answer.text()) : '');

/**
 * Returns a URL that an image element can load; '' until it is ready. The cookie works only on the page's own node, so with another node or
 * offline this is a blob URL.
 * @param {string | undefined} address
 */
export const pictureOf = (address) => (address && (isRemote.value || alone.value)
  ? once(pictures, address, async (answer) => URL.createObjectURL(await answer.blob()))
  : address ?? '');
