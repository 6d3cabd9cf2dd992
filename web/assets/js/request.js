// @ts-check
// Sends requests to the API, for api.js. Uploads (resumable.js) and events (stream.js) make their own requests.
//
// Normally the page uses the API of the node that served it, and the session is an HttpOnly cookie. With another node (see failover.js),
// calls carry a bearer token, and media are loaded from signed URLs, because media elements can send neither the cookie nor a header there.
// The token for a node named by ?api=URL is stored for this tab only.

import { channel } from './channel.js';
import { t } from './i18n.js';
import { problemText } from './problem.js';
import { currentPass, findNode, home, isAway, keepPass, lost, remoteAPI } from './failover.js';

/** Emitted when the session has expired and the user must sign in again. */
export const unauthorized = channel();
/** Emitted with true when the mesh has no quorum (most changes are refused and reads may be stale), and with false when it has one again. */
export const noQuorum = channel();
/** Emitted with the number of seconds when a rate-limited call waits before retrying. */
export const delayed = channel();

const tokenKey = `malla.token.${home}`;
let token = home ? readToken() : ''; // of the page's own node
let newest = 0; // highest X-Malla-Index seen, so that reads include our own writes

/** A refused or failed call. status is 0 if there was no response; message is suitable for users. */
export class ApiError extends Error {
  /**
   * @param {number} status
   * @param {string} message
   * @param {any} [body]
   */
  constructor(status, message, body) {
    super(message);
    this.status = status;
    this.body = body ?? {};
  }
}

function readToken() {
  try {
    return sessionStorage.getItem(tokenKey) ?? '';
  } catch {
    return '';
  }
}

/** The bearer token, or '' if the session cookie is used. */
export const bearer = () => (isAway() ? currentPass() : token);

/** The authorization headers. The browser sends the session cookie by itself. */
export const credentials = () => /** @type {Record<string, string>} */ (bearer() ? { Authorization: `Bearer ${bearer()}` } : {});

/**
 * Stores the bearer token for another node's API. Does nothing for the node that served the page, which uses the cookie.
 * @param {string | undefined} value
 */
export function keepToken(value) {
  if (isAway()) return keepPass(value ?? '');
  if (!home) return;
  token = value ?? '';
  try {
    if (token) sessionStorage.setItem(tokenKey, token);
    else sessionStorage.removeItem(tokenKey);
  } catch {
    // Without storage, the token lasts until the page is closed.
  }
}

/**
 * Tracks the state index and the quorum status from a response.
 * @param {number} status
 * @param {string} method
 * @param {string | null} index
 * @param {string | null} [stale]
 */
export function noted(status, method, index, stale) {
  const isBehind = status === 503 && stale && Number(index) > 0; // a node that restarted offline cannot catch up, and would refuse every call
  newest = isBehind ? Number(index) : Math.max(newest, Number(index) || 0);
  const changes = method !== 'GET' && method !== 'HEAD';
  if (stale || (changes && status === 503)) noQuorum.emit(true);
  else if (changes && status >= 200 && status < 300) noQuorum.emit(false);
}

/**
 * Sends a request to the current node. On a network error it looks for another node, and retries if the request is safe to repeat
 * (repeats).
 * @param {string} path
 * @param {() => RequestInit} options
 * @param {boolean} repeats
 */
export async function ask(path, options, repeats) {
  const send = () => fetch(remoteAPI + path, {
    credentials: remoteAPI ? 'omit' : 'same-origin', cache: 'no-store', ...options(), signal: AbortSignal.any([lost(), options().signal ?? lost()]),
  });
  try {
    return await send();
  } catch {
    options().signal?.throwIfAborted();
    await findNode();
  }
  try {
    if (repeats) return await send();
  } catch {
    // No node is reachable.
  }
  throw new ApiError(0, t('error.network'));
}

export const longestWait = 60; // seconds; rate limits are per minute
const tries = 3;

/**
 * Like ask, but waits and retries after a 429. That is safe, because the node has not executed a rate-limited request.
 * @type {typeof ask}
 */
async function askInTurn(path, options, repeats) {
  for (let turn = 1; ; turn += 1) {
    const response = await ask(path, options, repeats);
    const seconds = Number(response.headers.get('Retry-After'));
    if (response.status !== 429 || !(seconds > 0 && seconds <= longestWait) || turn === tries) return response;
    delayed.emit(seconds);
    await new Promise((done) => { setTimeout(done, seconds * 1000); });
  }
}

/**
 * Calls the API. Returns the parsed JSON, or null if there is none; throws ApiError. Options: file is sent instead of JSON; text returns
 * the response as text; quiet leaves 401 and 429 to the caller; anonymous sends no credentials; repeats retries after a network error;
 * reads says that it changes nothing; cancelled aborts it; meanings maps error kinds to messages, see problem.js.
 * @param {string} path
 * @param {{method?: string, json?: unknown, file?: Blob | null, text?: boolean, quiet?: boolean, anonymous?: boolean,
 *   keepalive?: boolean, repeats?: boolean, reads?: boolean, cancelled?: AbortSignal, meanings?: Record<string, string>}} [options]
 * @returns {Promise<any>}
 */
export async function call(path, {
  method = 'GET', json, file = null, text = false, quiet = false, anonymous = false, keepalive = false, repeats = method === 'GET',
  reads = false, cancelled, meanings = {},
} = {}) {
  const isPatient = !quiet && !path.startsWith('/auth/'); // sign-in reports a rate limit at once
  const response = await (isPatient ? askInTurn : ask)(path, () => /** @type {RequestInit} */ ({
    method,
    headers: {
      Accept: text ? 'text/plain' : 'application/json',
      ...(file ? { 'Content-Type': file.type } : json !== undefined && { 'Content-Type': 'application/json' }),
      ...(!anonymous && credentials()),
      ...(newest && { 'X-Malla-Index': String(newest) }),
    },
    body: file ?? (json === undefined ? undefined : JSON.stringify(json)),
    ...(anonymous && { credentials: 'omit' }),
    keepalive,
    signal: cancelled,
  }), repeats);
  noted(response.status, reads ? 'GET' : method, response.headers.get('X-Malla-Index'), response.headers.get('X-Malla-Stale'));
  if (text && response.ok) return response.text();
  const body = await readJSON(response);
  cancelled?.throwIfAborted();
  if (response.ok) return body;
  if (response.status === 401 && !quiet) unauthorized.emit();
  throw new ApiError(response.status, problemText(response.status, body, meanings), body);
}

/** @param {Response} response */
export async function readJSON(response) {
  if (!/\bjson\b/.test(response.headers.get('Content-Type') ?? '')) return null;
  try {
    return await response.json();
  } catch {
    return null;
  }
}

/** The newest state index seen. Later reads are at least this fresh; see live.js. */
export const newestIndex = () => newest;
