// @ts-check
// Resumable uploads with tus. Nothing is sent twice after a pause, a network or node failure, or a page reload. The tus library stores
// upload URLs in the browser, but never a token.

import * as api from '../api.js';
import { findNode, home, nodeChanged } from '../failover.js';
import { t } from '../i18n.js';
import { nodeOffline } from '../state.js';

/**
 * The callbacks of an upload.
 * @typedef {object} Hears
 * @property {(bytes: number) => void} sent progress; once all bytes are sent, only the response is pending
 * @property {(bytes: number) => void} incomplete the node has only that much of an earlier upload, so the file is needed again
 * @property {() => void} broken a request failed and will be retried
 * @property {(bytes: number) => void} limited a proxy refused a request of that size, and smaller ones follow
 * @property {(result: api.Uploaded) => void} done the file is in the library, or waits on the node
 * @property {(error: api.ApiError, how: {lasting: boolean, signIn: boolean}) => void} failed lasting: retrying will not help
 */
/** @typedef {(api.Uploaded & {error?: undefined}) | {error: api.ApiError}} Named the result of an upload */
/** @typedef {{url: string, key: string, size: number, name: string}} Before an upload started before the page was last loaded */
/**
 * @typedef {{uploadUrl: string, urlStorageKey: string, metadata?: {filename?: string, temporary?: string}, size: number, creationTime: string}} Kept
 *   the same, as the tus library stores it
 */

/** @type {any} */
let tus; // tus-js-client
let loads = 0;
let loading = /** @type {Promise<void> | null} */ (null);

/** Loads the tus library, which everything else here needs. After a failure it uses another URL, because browsers cache a failed module. */
export function loadLibrary() {
  const address = `../vendor/tus-js-client/tus.min.js${loads ? `?again=${Date.now()}` : ''}`;
  loading ??= import(address).then(() => { tus = Reflect.get(globalThis, 'tus'); }, () => {
    [loading, loads] = [null, loads + 1];
    throw new api.ApiError(0, api.problemText(0));
  });
  return loading;
}

// Proxies limit the request size without announcing the limit, so chunks grow until one is refused.
const mostOfPiece = 64 << 20; // bytes
const leastOfPiece = 64 << 10;
let fits = 1 << 20; // largest chunk size known to work, or the first to try, in bytes
let refused = Infinity; // smallest chunk size that a proxy refused, in bytes

const delays = [0, 1000, 2000, 4000, 8000, 15000, 30000, 30000, 30000, 30000]; // ms before each retry; any progress restarts the sequence
const askName = 2000; // ms between polls for the result of a complete upload
const askTabs = 150; // ms that other tabs get to say what they are sending

const mine = /** @type {Set<string>} */ (new Set()); // paths of the uploads that this tab sends or holds
const tabs = new BroadcastChannel('malla.uploads');
tabs.addEventListener('message', ({ data }) => { if (data.ask) tabs.postMessage({ held: [...mine] }); });

const lasting = (/** @type {number} */ status) => status >= 400 && status < 500 && ![401, 408, 409, 423, 429].includes(status);
/** Whether an upload was refused because the node is offline, which may last for days. @param {number} status */
export const needsMesh = (status) => status === 503 && nodeOffline.peek();
const passing = (/** @type {number} */ status) =>
  status === 0 || status === 408 || status === 409 || status === 423 || status === 429 || (status >= 500 && status !== 507 && !needsMesh(status));

// An upload has the same path on every node.
const pathOf = (/** @type {string} */ url) => new URL(url, location.href).pathname;
const here = (/** @type {string} */ url) => new URL(pathOf(url), api.apiOrigin).href;

const statusOf = (/** @type {any} */ error) => /** @type {number} */ ( error.originalResponse?.getStatus() ?? error.causingError?.status ?? 0);

// byProxy reports whether a 413 came from a proxy. A node's own responses have the X-Malla-Index header.
const byProxy = (/** @type {any} */ error) => statusOf(error) === 413 && error.originalResponse?.getHeader('X-Malla-Index') === null;

// options returns the settings shared by all tus requests.
function options() {
  return {
    endpoint: api.filesURL(),
    retryDelays: delays,
    headers: api.mayWait,
    onBeforeRequest(/** @type {any} */ request) {
      for (const [name, value] of Object.entries(api.credentials())) request.setHeader(name, value);
    },
    onAfterResponse(/** @type {any} */ request, /** @type {any} */ response) {
      const status = response.getStatus();
      api.seen(status, request.getMethod(), response.getHeader('X-Malla-Index'));
      // Restart only if the upload is gone. By default, tus would restart after any failed HEAD request.
      if (request.getMethod() === 'HEAD' && (status < 200 || status >= 300) && ![404, 410, 423].includes(status)) {
        throw new api.ApiError(status, api.problemText(status));
      }
    },
  };
}

const own = home || location.origin; // stays the same after a failover

/**
 * Returns a fingerprint of a user's file. It samples the content too, because another memory card may hold a file with the same name, size
 * and time.
 * @param {File} file
 * @param {string} user
 */
export async function printOf(file, user) {
  const part = 64 << 10;
  let sum = 0x811c9dc5; // FNV-1a
  for (const from of [0, Math.floor(file.size / 2), Math.max(0, file.size - part)]) {
    const bytes = await file.slice(from, from + part).arrayBuffer().catch(() => new ArrayBuffer(0)); // the upload will fail too, and report why
    for (const byte of new Uint8Array(bytes)) sum = Math.imul(sum ^ byte, 0x01000193);
  }
  return [`malla|${own}|${user}`, file.name, file.size, file.lastModified, sum >>> 0].join('|');
}

/** One file that is being sent. */
export class Sending {
  #tus;
  #ended = false;
  #runs = false;
  #starts = 0;
  #print;
  #unfollow;
  #size;
  #broke = Infinity; // size of a growing chunk on which the connection broke; some proxies give no other sign

  /**
   * @param {any} file a File
   * @param {string} user
   * @param {Hears} hears
   * @param {string} [path] the file's relative path, used as a fallback for missing tags
   * @param {{beside?: boolean, replace?: boolean, temporary?: boolean}} [how] beside: it is not a media file; replace: overwrite any file at that
   *   path; temporary: it stays out of the library
   */
  constructor(file, user, hears, path = '', { beside = false, replace = false, temporary = false } = {}) {
    this.#size = file.size;
    this.#print = printOf(file, user);
    // A mesh refuses temporary files until all its nodes are upgraded.
    const isUnsupported = (/** @type {any} */ error) => temporary && statusOf(error) === 409 && error.originalRequest?.getMethod() === 'POST';
    this.#tus = new tus.Upload(file, {
      ...options(),
      chunkSize: fits,
      metadata: {
        filename: file.name, written: new Date(file.lastModified).toISOString(), ...(path && { relativePath: path }),
        ...(beside && { beside: 'true' }), ...(replace && { replace: 'true' }), ...(temporary && { temporary: 'true', held: 'true' }),
      },
      fingerprint: () => this.#print,
      onUploadUrlAvailable: () => mine.add(pathOf(this.#tus.url)),
      onProgress: (/** @type {number} */ sent) => hears.sent(sent),
      onChunkComplete: (/** @type {number} */ size) => {
        fits = Math.max(fits, size);
        this.#setPiece(fits * 4);
      },
      onShouldRetry: (/** @type {any} */ error) => {
        if (byProxy(error)) return this.#takeLess(hears);
        const again = passing(statusOf(error)) && !isUnsupported(error);
        if (statusOf(error) === 0) findNode();
        if (statusOf(error) === 0 && this.#tus.options.chunkSize > fits) {
          this.#broke = this.#tus.options.chunkSize;
          this.#setPiece(fits);
        }
        if (again) hears.broken();
        return again;
      },
      onSuccess: async (/** @type {any} */ { lastResponse }) => {
        this.#leave();
        const result = api.uploadResult((name) => lastResponse.getHeader(name));
        // If the last response was lost, all bytes have arrived but the file may not be in the library yet.
        /** @type {Named | null} */
        const named = result.media || result.waiting ? result : await nameOf(this.#tus.url, file.size, hears, () => this.#ended);
        if (!named) return;
        await this.#forget();
        if (named.error) hears.failed(named.error, { lasting: true, signIn: false });
        else hears.done(named);
      },
      onError: (/** @type {any} */ error) => {
        this.#runs = false;
        const status = statusOf(error);
        if (isUnsupported(error)) return hears.failed(new api.ApiError(status, t('temp.unsupported')), { lasting: true, signIn: false });
        if (lasting(status)) this.#forget();
        hears.failed(reason(error), { lasting: lasting(status), signIn: status === 401 });
      },
    });
    this.#unfollow = nodeChanged.on(() => this.#follow());
  }

  // follow continues the upload on the node that the page now uses.
  async #follow() {
    this.#tus.options.endpoint = api.filesURL();
    if (this.#tus.url) this.#tus.url = here(this.#tus.url);
    if (!this.#runs) return;
    await this.#tus.abort();
    if (this.#runs) this.start();
  }

  #leave() {
    this.#runs = false;
    this.#unfollow();
  }

  /** Sets the chunk size. If that size has failed before, uses the largest size known to work. @param {number} size */
  #setPiece(size) {
    const next = Math.min(size, mostOfPiece);
    this.#tus.options.chunkSize = next < Math.min(refused, this.#broke) ? next : fits;
  }

  /** Reduces the chunk size after a proxy's refusal. Returns whether a retry is worthwhile. @param {Hears} hears */
  #takeLess(hears) {
    const size = Math.min(this.#tus.options.chunkSize, this.#size);
    if (size <= leastOfPiece) return false;
    refused = Math.min(refused, size);
    if (fits >= refused) fits = Math.max(leastOfPiece, Math.floor(refused / 4));
    this.#setPiece(fits);
    hears.limited(size);
    return true;
  }

  /** Resumes an upload that was started before the page was last loaded. @param {Before} before */
  goOnWith(before) {
    mine.add(pathOf(before.url));
    this.#tus.resumeFromPreviousUpload({ uploadUrl: here(before.url), urlStorageKey: before.key });
  }

  /** Starts the upload, or resumes it after a pause or failure, with the current credentials. */
  async start() {
    this.#runs = true;
    const start = ++this.#starts;
    await this.#print; // tus would wait for it too, but forgets an abort meanwhile
    if (!this.#runs || start !== this.#starts) return;
    this.#setPiece(fits);
    this.#tus.start();
  }

  pause() {
    this.#runs = false;
    this.#tus.abort();
  }

  /** Cancels the upload, here and on the node. */
  async cancel() {
    this.#ended = true;
    this.#leave();
    if (this.#tus.url) mine.delete(pathOf(this.#tus.url));
    try {
      await this.#tus.abort(true);
    } catch {
      await this.#forget(); // the node drops it by itself after a day
    }
  }

  async #forget() {
    if (!this.#tus.url) return;
    const path = pathOf(this.#tus.url);
    mine.delete(path);
    for (const kept of await this.#tus.findPreviousUploads()) {
      if (pathOf(kept.uploadUrl) === path) await storage().removeUpload(kept.urlStorageKey);
    }
  }
}

/** Converts a tus error to an ApiError. @param {any} error */
function reason(error) {
  if (error.causingError instanceof api.ApiError) return error.causingError;
  const response = error.originalResponse;
  if (!response) return new api.ApiError(0, error.originalRequest ? api.problemText(0) : error.message);
  let body = null;
  try {
    body = JSON.parse(response.getBody());
  } catch {
    // Not JSON: use only the status.
  }
  return new api.ApiError(response.getStatus(), api.problemText(response.getStatus(), body), body);
}

/**
 * Polls for the result of an upload whose bytes have all arrived. Returns null if it was cancelled, or if hears already knows why there is
 * no result.
 * @param {string} url
 * @param {number} size
 * @param {Hears} hears
 * @param {() => boolean} ended
 * @returns {Promise<Named | null>}
 */
async function nameOf(url, size, hears, ended) {
  hears.sent(size);
  while (!ended()) {
    try {
      const status = await api.uploadOffset(url);
      if (status.media || status.waiting) return status;
      if (status.sent >= size) return await api.nameUpload(url, size);
      if (!ended()) hears.incomplete(status.sent);
      return null;
    } catch (error) {
      if (ended()) return null;
      if (lasting(error.status)) return { error };
      if (!passing(error.status)) {
        hears.failed(error, { lasting: false, signIn: error.status === 401 });
        return null;
      }
    }
    await new Promise((resolve) => setTimeout(resolve, askName));
  }
  return null;
}

/**
 * Waits for the result of an upload that unfinished() found fully sent.
 * @param {Before} before
 * @param {Hears} hears
 * @param {() => boolean} ended returns true to stop waiting
 */
export async function waitForName({ url, key, size }, hears, ended) {
  const named = await nameOf(url, size, hears, ended);
  if (!named) return;
  await storage().removeUpload(key);
  if (named.error) hears.failed(named.error, { lasting: true, signIn: false });
  else hears.done(named);
}

const storage = () => tus.defaultOptions.urlStorage;

/**
 * Returns this user's unfinished uploads to this node: {name, temporary, size, sent, url, key, is(file)}. Leaves out those that another tab is
 * sending and those that the node no longer knows. result is set if the upload has ended; saving, if all bytes may have arrived but there is no
 * result yet.
 * @param {string} user
 */
export async function unfinished(user) {
  const prefix = `tus::malla|${own}|${user}|`;
  /** @type {Kept[]} */
  const kept = (await storage().findAllUploads()).filter((/** @type {Kept} */ one) => one.urlStorageKey.startsWith(prefix) && one.uploadUrl);
  if (kept.length === 0) return [];
  const held = await heldByTabs();
  const found = await Promise.all(kept.filter((one) => !held.has(pathOf(one.uploadUrl))).map(look));
  return found.filter((one) => one !== null)
    .map((one) => ({ ...one, is: async (/** @type {File} */ file) => one.key.startsWith(`tus::${await printOf(file, user)}::`) }));
}

/** @param {Kept} kept */
async function look({ uploadUrl: url, urlStorageKey: key, metadata, size, creationTime }) {
  const one = {
    name: metadata?.filename ?? '', temporary: metadata?.temporary === 'true', size, sent: 0, url, key, startedAt: Date.parse(creationTime) || 0,
    result: null, saving: false,
  };
  try {
    const { sent, ...result } = await api.uploadOffset(url);
    if (!result.media && !result.waiting) return { ...one, sent, saving: sent >= size };
    await storage().removeUpload(key);
    return { ...one, sent, result };
  } catch (error) {
    // A node reports no offset for an upload that it cannot import yet.
    if ([423, 503].includes(error.status) && !needsMesh(error.status)) return { ...one, saving: true };
    if (!lasting(error.status)) return one; // it may still exist; picking the file again will tell
    await storage().removeUpload(key);
    return null;
  }
}

// heldByTabs asks the other tabs which uploads they have.
async function heldByTabs() {
  const held = new Set(mine);
  const listen = (/** @type {MessageEvent} */ { data }) => { for (const path of data.held ?? []) held.add(path); };
  tabs.addEventListener('message', listen);
  tabs.postMessage({ ask: true });
  await new Promise((resolve) => setTimeout(resolve, askTabs));
  tabs.removeEventListener('message', listen);
  return held;
}

/** Cancels an earlier upload whose file this page does not have. @param {{url: string, key: string}} before */
export async function giveUp({ url, key }) {
  await storage().removeUpload(key);
  try {
    await tus.Upload.terminate(here(url), { ...options(), retryDelays: null });
  } catch {
    // The node drops it by itself after a day.
  }
}
