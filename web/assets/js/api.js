// @ts-check
// The API client: one function for each call that the page makes.

import { apiOrigin, findNode, lost, originOf, remoteAPI } from './failover.js';
import { t } from './i18n.js';
import { problemText } from './problem.js';
import { ApiError, ask, bearer, call, credentials, longestWait, noted, readJSON, unauthorized } from './request.js';
import { nodeOffline } from './state.js';

export { delayed, keepToken, newestIndex, noQuorum } from './request.js';
export { ApiError, apiOrigin, bearer, call, credentials, originOf, problemText, remoteAPI, unauthorized };

const enc = encodeURIComponent;

// Accounts

export const me = () => call('/auth/me', { quiet: true });
/** Creates an account. invitation is the token from an invitation link, if any. */
export const signUp = (/** @type {string} */ username, /** @type {string} */ password, /** @type {string | undefined} */ invitation = undefined) =>
  call('/auth/signup', {
    method: 'POST', json: { username, password, invitation }, quiet: true,
    meanings: { conflict: 'auth.error.taken', denied: 'auth.error.closed' },
  });
/** Signs in. An account with two-factor authentication also needs the code; see isAboutCode. */
export const logIn = (/** @type {string} */ username, /** @type {string} */ password, /** @type {string | undefined} */ code = undefined) =>
  call('/auth/login', { method: 'POST', json: { username, password, code }, quiet: true, meanings: { invalid: 'auth.error.wrong' } });
/** Whether a sign-in failed only because the two-factor code is missing or wrong. @param {unknown} error */
export const isAboutCode = (error) => error instanceof ApiError && error.body.field === 'code';
export const setUp = (/** @type {string} */ setupToken, /** @type {string} */ username, /** @type {string} */ password) =>
  call('/auth/setup', { method: 'POST', json: { token: setupToken, username, password }, quiet: true });
/**
 * Changes the user's password and ends their other sessions. Also revokes their API tokens, unless keepTokens is set.
 * @type {(password: string, next: string, keepTokens: boolean) => Promise<{access_token: string}>}
 */
export const changePassword = (password, next, keepTokens) =>
  call('/auth/password', { method: 'PUT', json: { password, new_password: next, keep_tokens: keepTokens || undefined } });
const aboutProvider = { 502: 'provider.unreachable' };
/** Returns the URL of the single sign-on provider's login page. @type {(invitation?: string) => Promise<{url: string}>} */
export const signInByProvider = (invitation) => call('/auth/provider', { method: 'POST', json: { invitation }, quiet: true, meanings: aboutProvider });
/** Like signInByProvider, but links the current account to the provider. @type {(password: string) => Promise<{url: string}>} */
export const connectProvider = (password) => call('/auth/provider', { method: 'PUT', json: { password }, meanings: aboutProvider });
export const disconnectProvider = () => call('/auth/provider', { method: 'DELETE' });
/** Sets a new password with the token from a reset link. */
export const resetPassword = (/** @type {string} */ resetToken, /** @type {string} */ password, /** @type {string | undefined} */ code = undefined) =>
  call('/auth/reset', { method: 'POST', json: { token: resetToken, password, code }, quiet: true });
/** Fetches a one-hour token for use on other nodes if the page's node fails. */
export const pass = () => call('/auth/pass', { method: 'POST', quiet: true });
/** Ends this session, or all of the user's sessions if the mesh does not track them separately yet. */
export const logOut = () => call('/auth/sessions/current', { method: 'DELETE', quiet: true })
  .catch((error) => (error.status === 404 || error.status === 429 ? call('/auth/logout', { method: 'POST', quiet: true }) : Promise.reject(error)));
export const endSession = (/** @type {string} */ id) => call(`/auth/sessions/${enc(id)}`, { method: 'DELETE' });
/** Ends all sessions but this one. @type {() => Promise<{access_token: string}>} */
export const endOthers = () => call('/auth/sessions', { method: 'DELETE' });
/** Creates an API token: {name, scopes, days}. The password is needed too, unless the user has just signed in. */
export const addToken = (/** @type {object} */ what) => call('/auth/tokens', { method: 'POST', json: what });
/**
 * Creates an app password, which only this response reveals. files: the app may also change files. no_trash: its deletions are permanent.
 * @type {(app: {name: string, files: boolean, no_trash?: boolean, password?: string}) => Promise<{id: string, name: string,
 *   username: string, app_password: string, api_key: string}>}
 */
export const addApp = (app) => call('/auth/apps', { method: 'POST', json: app });

/** Signs in the Jellyfin app that shows a code. @param {string} code @param {string} [password] @returns {Promise<{name: string}>} */
export const quickConnect = (code, password) => call('/auth/quick-connect', { method: 'POST', json: { code, password } });
export const removeToken = (/** @type {string} */ id) => call(`/auth/tokens/${enc(id)}`, { method: 'DELETE' });

/** @typedef {{id: string, title: string, original_title?: string, year?: number, plot?: string}} Match a film or series at TMDB */
/**
 * Searches TMDB for a film, or for an episode's series. A page may repeat matches of earlier pages.
 * @type {(id: string, title: string, page: number) => Promise<{matches: Match[], next_page?: number}>}
 */
export const matches = (id, title, page) =>
  call(`/media/${enc(id)}/matches?q=${enc(title)}&page=${page}`, { quiet: true, repeats: false });
/** An empty match removes it. @param {string} id @param {string} match */
export const chooseMatch = (id, match) => call(`/media/${enc(id)}/match`, { method: 'PUT', json: { id: match } });

/** @type {() => Promise<{secret: string, url: string}>} */
export const beginSecond = () => call('/auth/second-factor', { method: 'POST' });
/**
 * Enables two-factor authentication, or disables it if no secret is given.
 * @type {(password: string, secret?: string, code?: string) => Promise<{recovery_codes: string[]}>}
 */
export const setSecond = (password, secret, code) => call('/auth/second-factor', { method: 'PUT', json: { password, secret, code } });

// User management, for administrators

export const addUser = (/** @type {string} */ username, /** @type {string} */ role) => call('/users', { method: 'POST', json: { username, role } });
/** Changes an account: {role}, {locked}, {waiting}. */
export const changeUser = (/** @type {string} */ id, /** @type {object} */ to) => call(`/users/${enc(id)}`, { method: 'PATCH', json: to });
/** Deletes an account. Its files go to another user, or into the trash if `to` is ''. */
export const removeUser = (/** @type {string} */ id, /** @type {string} */ to) => call(`/users/${enc(id)}?to=${enc(to)}`, { method: 'DELETE' });
export const eraseUser = (/** @type {string} */ id) => call(`/users/${enc(id)}/erase`, { method: 'POST' });
export const restoreUser = (/** @type {string} */ id, /** @type {string} */ username) =>
  call(`/users/${enc(id)}/restore`, { method: 'POST', json: { username } });
/** Creates a password reset link for a user. */
export const resetUser = (/** @type {string} */ id) => call(`/users/${enc(id)}/reset`, { method: 'POST' });
/**
 * @type {(fields: {note?: string, role?: string, hours?: number, library?: boolean, people?: number}) => Promise<{url: string,
 *   expires_at: string, people?: number}>}
 */
export const invite = (fields) => call('/invitations', { method: 'POST', json: fields });
export const uninvite = (/** @type {string} */ id) => call(`/invitations/${enc(id)}`, { method: 'DELETE' });

// Media

/** Fetches one page of a list (media, albums, artists, playlists, trash and so on). Empty query parameters are left out. */
export const list = (/** @type {string} */ path, /** @type {Record<string, string | number | undefined>} */ question) =>
  call(`/${path}?${new URLSearchParams(Object.entries(question).flatMap(([name, value]) => (value ? [[name, String(value)]] : [])))}`);

// Folders

const folder = (/** @type {string} */ path) => `/folders/${path.split('/').map(enc).join('/')}`;
export const makeFolder = (/** @type {string} */ path) => call(folder(path), { method: 'POST' });
export const moveFolder = (/** @type {string} */ path, /** @type {string} */ to) => call(folder(path), { method: 'PATCH', json: { path: to } });
export const setFolderKind = (/** @type {string} */ path, /** @type {string} */ kind) => call(folder(path), { method: 'PATCH', json: { kind } });
export const removeFolder = (/** @type {string} */ path) => call(folder(path), { method: 'DELETE' });

/** An item, by its id or its name. */
export const media = (/** @type {string} */ ref) => call(`/media/${enc(ref)}/info`);

/** The lyrics of a song. */
export const words = (/** @type {string} */ id) => call(`/media/${enc(id)}/words`);
/** The parts of a video that can be skipped. */
export const segments = async (/** @type {string} */ id) => (await call(`/media/${enc(id)}/segments`, { quiet: true })).segments;

/** Changes an item's name and tags: {name, tags}. '' hides a tag; null restores the value from the file. */
export const editMedia = (/** @type {string} */ ref, /** @type {object} */ to) => call(`/media/${enc(ref)}`, { method: 'PATCH', json: to });
export const rateSeries = (/** @type {string} */ id, /** @type {string} */ rating) =>
  call(`/series/${enc(id)}`, { method: 'PATCH', json: { age_rating: rating }, meanings: { invalid: 'edit.unknownRating' } });

/**
 * Changes the tags of several items, 1000 at most.
 * @param {string[]} ids
 * @param {Record<string, string>} tags
 * @returns {Promise<{items: import('./media.js').Item[]}>}
 */
export const editMany = (ids, tags) => call('/media', { method: 'PATCH', json: { media: ids, tags } });

/** Deletes an item, by its id or its name. */
export const deleteMedia = (/** @type {string} */ ref) => call(`/media/${enc(ref)}`, { method: 'DELETE' });

/** Saves the playback position, or marks an item as watched or dismissed. Also works while the page unloads. */
export const keepPlace = (/** @type {string} */ ref, /** @type {{seconds: number} | {seen: boolean} | {dismissed: boolean}} */ place) =>
  call(`/media/${enc(ref)}/position`, { method: 'PUT', json: place, quiet: true, keepalive: true, repeats: true });

export const preferences = () => call('/preferences', { quiet: true });
export const setPreferences = (/** @type {object} */ to) => call('/preferences', { method: 'PATCH', json: to, quiet: true });

/** Sets the favourite, rating or watch-later state, and returns the user's updated data for the item. */
export const setRating = (/** @type {string} */ kind, /** @type {string} */ id, /** @type {{favourite?: boolean, rating?: number, later?: boolean}} */ to) =>
  call(`/${kind}/${enc(id)}/taste`, { method: 'PUT', json: to, repeats: true });

/** Reports the seconds played of the play that started at `at`. Repeated reports count once. Also works while the page unloads. */
export const addPlay = (/** @type {string} */ id, /** @type {{at: string, seconds: number}} */ play) =>
  call(`/media/${enc(id)}/plays`, { method: 'POST', json: play, quiet: true, keepalive: true, repeats: true });

/**
 * Fetches a preview (text or image) of an item. Returns null if it is unavailable.
 * @param {string} path
 */
export async function fetchPreview(path) {
  const response = await ask(path, () => ({ headers: credentials(), cache: 'default' }), true).catch(() => null);
  return response?.ok ? response : null;
}

export const restoreMedia = (/** @type {string} */ id) => call(`/trash/${enc(id)}/restore`, { method: 'POST' });
export const purgeMedia = (/** @type {string} */ id) => call(`/trash/${enc(id)}`, { method: 'DELETE' });

/** Permanently deletes the items that were in the trash when the list with this index was fetched. */
export const emptyTrash = (/** @type {number} */ index) => call(`/trash?confirm=true&index=${index}`, { method: 'DELETE' });

/**
 * Returns the URL of an item's file, for a media element or a download.
 * @param {{id: string, url?: string}} item
 */
export async function mediaURL(item) {
  if (item.url) return item.url;
  if (!remoteAPI) return `/media/${enc(item.id)}`;
  const { url } = await call(`/media/${enc(item.id)}/url?minutes=240`, { method: 'POST', repeats: true });
  return new URL(url, remoteAPI).href;
}

/**
 * Returns the URL of an item's file for a cast device, which has no cookie and cannot reach the node as "localhost".
 * @param {{id: string}} item
 */
export async function deviceURL(item) {
  const { url, device_url: address = url } = await call(`/media/${enc(item.id)}/url`, { method: 'POST', repeats: true });
  return new URL(address, apiOrigin).href;
}

/** Whether a request for media failed because the node is offline and does not have the file. @param {number} status */
export const isElsewhere = (status) => nodeOffline.peek() && (status === 503 || status === 409);

/**
 * Throws ApiError if an item's file is unavailable. This distinguishes a missing file from one that cannot be decoded.
 * @param {string} url
 */
export async function checkMedia(url) {
  if (url.startsWith('blob:')) return; // it is on this device
  const send = (/** @type {RequestInit} */ how) => fetch(url, { ...how, credentials: remoteAPI ? 'omit' : 'same-origin', signal: lost() });
  let response;
  try {
    response = await send({ method: 'HEAD' });
  } catch {
    findNode();
    throw new ApiError(0, t('error.network'));
  }
  if (response.status === 401 && !remoteAPI) unauthorized.emit();
  if (isElsewhere(response.status)) throw new ApiError(response.status, t('sync.elsewhere'));
  if (response.status === 404) throw new ApiError(response.status, t('error.gone'));
  if (response.ok) return;
  const problem = await send({ headers: { Range: 'bytes=0-0' } }).then(readJSON, () => null); // the answer to HEAD gives no reason
  throw new ApiError(response.status, problemText(response.status, problem));
}

const silence = 3000; // ms without data before checking that the node is alive

/**
 * Fetches a URL from mediaURL, or one below it. Throws ApiError, with `wait` in ms if the node sent Retry-After.
 * @param {string} url
 * @param {AbortSignal} [signal]
 * @param {(bytes: number) => void} [came] called with 0 for the headers, then with the size of each part received
 */
export async function bytes(url, signal, came = () => {}) {
  let isQuiet = true;
  const watch = setInterval(() => {
    if (isQuiet) findNode();
    isQuiet = true;
  }, silence);
  try {
    const response = await fetch(url, { credentials: remoteAPI ? 'omit' : 'same-origin', signal: AbortSignal.any(signal ? [signal, lost()] : [lost()]) });
    if (!response.ok || !response.body) {
      const body = await readJSON(response);
      const wait = Math.min(longestWait, Number(response.headers.get('Retry-After'))) * 1000 || undefined;
      throw Object.assign(new ApiError(response.status,
        isElsewhere(response.status) ? t('sync.elsewhere') : problemText(response.status, body), body), { wait });
    }
    came(0);
    const parts = [];
    const reader = response.body.getReader();
    for (;;) {
      isQuiet = false;
      const { done, value } = await reader.read();
      if (done) return new Blob(parts);
      parts.push(value);
      came(value.length);
    }
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(0, t('error.network'));
  } finally {
    clearInterval(watch);
  }
}

// Uploads use resumable.js and the tus library. These helpers give them the handling that all other calls get.

/** The tus endpoint. Upload URLs are below it. */
export const filesURL = () => `${apiOrigin}/files/`;


/**
 * Processes a response to a request that was not made by this module.
 * @param {number} status
 * @param {string} method
 * @param {string | null} index
 */
export function seen(status, method, index) {
  noted(status, method, index);
  if (status === 401) unauthorized.emit();
}

/** The header that lets an upload wait on an offline node. */
export const mayWait = { Prefer: 'respond-async' };

/** @typedef {{name: string, media: string, waiting: string}} Uploaded the name and id of the new item, or the id of the waiting upload; '' if there is none */

/** Reads the result of an upload from a response. @type {(header: (name: string) => string | null) => Uploaded} */
export const uploadResult = (header) => ({
  name: decodeURIComponent(header('Malla-Media-Name') ?? ''), media: header('Malla-Media-Id') ?? '',
  waiting: header('Malla-Waiting-Id') ?? '',
});

/** Fetches the status of an upload. */
export const uploadOffset = (/** @type {string} */ url) => aboutUpload(url, 'HEAD', {});

/** Asks for the result of an upload whose bytes have all arrived. */
export const nameUpload = (/** @type {string} */ url, /** @type {number} */ size) =>
  aboutUpload(url, 'PATCH', { 'Content-Type': 'application/offset+octet-stream', 'Upload-Offset': String(size) });

/** @type {(url: string, method: string, headers: Record<string, string>) => Promise<Uploaded & {sent: number}>} */
async function aboutUpload(url, method, headers) {
  const response = await ask(new URL(url).pathname, () => ({ method, headers: { 'Tus-Resumable': '1.0.0', ...mayWait, ...headers, ...credentials() } }), true);
  seen(response.status, method, response.headers.get('X-Malla-Index'));
  if (!response.ok) {
    const body = await readJSON(response);
    throw new ApiError(response.status, problemText(response.status, body), body);
  }
  return { sent: Number(response.headers.get('Upload-Offset')) || 0, ...uploadResult((name) => response.headers.get(name)) };
}

// Waiting uploads

export const waitingUploads = (/** @type {boolean} */ ofAllUsers) => call(`/waiting-uploads${ofAllUsers ? '?all=true' : ''}`, { quiet: true });
export const waitingUpload = (/** @type {string} */ id) => call(`/waiting-uploads/${enc(id)}`, { quiet: true });
export const retryUpload = (/** @type {string} */ id) => call(`/waiting-uploads/${enc(id)}/retry`, { method: 'POST' });
export const discardUpload = (/** @type {string} */ id) => call(`/waiting-uploads/${enc(id)}`, { method: 'DELETE' });

/** Returns a URL for downloading a waiting upload. With another node it is a blob URL, because a link cannot send the token. @param {string} id */
export async function waitingFileURL(id) {
  const path = `/waiting-uploads/${enc(id)}/file`;
  if (!remoteAPI) return path;
  const response = await ask(path, () => ({ headers: credentials() }), true);
  if (!response.ok) throw new ApiError(response.status, problemText(response.status, await readJSON(response)));
  return URL.createObjectURL(await response.blob());
}

// Playlists

/** One playlist with its entries: {id, item} each. */
export const playlist = (/** @type {string} */ id) => call(`/playlists/${enc(id)}`);
export const addPlaylist = (/** @type {string} */ name, /** @type {string[]} */ ids) => call('/playlists', { method: 'POST', json: { name, media: ids } });
/** Creates a smart playlist. */
export const addRules = (/** @type {string} */ name, /** @type {object} */ rules) => call('/playlists', { method: 'POST', json: { name, rules } });

/** Changes a playlist: {name}, {add, after}, {remove} or {move, after}; answers with it and its entries. */
export const editPlaylist = (/** @type {string} */ id, /** @type {object} */ to) => call(`/playlists/${enc(id)}`, { method: 'PATCH', json: to });
export const deletePlaylist = (/** @type {string} */ id) => call(`/playlists/${enc(id)}`, { method: 'DELETE' });
/**
 * Imports a playlist file such as M3U. `missing` lists the songs that are not in the library.
 * @param {File} file
 * @returns {Promise<{id: string, name: string, missing?: string[]}>}
 */
export async function importPlaylist(file) {
  const [beforeSongs] = (await file.text()).split(/<(?:tracklist|body|entry)\b/i);
  const tellsName = /^#PLAYLIST:|<title>/im.test(beforeSongs);
  return call(`/playlists${tellsName ? '' : `?name=${enc(file.name.replace(/\.(?:m3u8?|pls|xspf|wpl|asx)$/i, ''))}`}`,
    { method: 'POST', file: new Blob([file], { type: 'audio/x-mpegurl' }) });
}

// Sharing with other users

/**
 * Shares something with a user, or with everyone.
 * @param {string} user
 * @param {string} [kind] media, albums or playlists, together with id; omit it to share the whole library
 * @param {string} [id]
 * @param {boolean} [anyVersion] for a video: go on to another version when its file is replaced
 */
export const openTo = (user, kind, id = '', anyVersion = false) =>
  call(`${kind ? `/${kind}/${enc(id)}` : ''}/grants`, { method: 'POST', json: { user, ...(anyVersion && { any_version: true }) } });
/** Stops sharing by deleting the grant. */
export const closeGrant = (/** @type {string} */ id) => call(`/grants/${enc(id)}`, { method: 'DELETE' });

// Conversions

export const formats = () => call('/formats');
export const presets = async () => (await call('/presets')).presets;
export const savePreset = (/** @type {object} */ preset) => call('/presets', { method: 'POST', json: preset, repeats: true });
export const deletePreset = (/** @type {string} */ name, /** @type {boolean} */ everybody) =>
  call(`/presets/${enc(name)}?everybody=${everybody}`, { method: 'DELETE' });
export const rules = async () => (await call('/rules', { quiet: true })).rules;
export const rule = (/** @type {string} */ id) => call(`/rules/${enc(id)}`);
export const previewRule = (/** @type {object} */ fields) => call('/rule-previews', { method: 'POST', json: fields, repeats: true });
export const addRule = (/** @type {object} */ fields) => call('/rules', { method: 'POST', json: fields, repeats: true });
export const changeRule = (/** @type {string} */ id, /** @type {object} */ change) =>
  call(`/rules/${enc(id)}`, { method: 'PATCH', json: change, repeats: true });
export const retryRule = (/** @type {string} */ id) => call(`/rules/${enc(id)}/retry`, { method: 'POST', repeats: true });
export const deleteRule = (/** @type {string} */ id) => call(`/rules/${enc(id)}`, { method: 'DELETE' });
export const webhooks = async () => (await call('/webhooks', { quiet: true })).webhooks;
export const addWebhook = (/** @type {object} */ fields) => call('/webhooks', { method: 'POST', json: fields });
export const deleteWebhook = (/** @type {string} */ id) => call(`/webhooks/${enc(id)}`, { method: 'DELETE' });
export const testWebhook = (/** @type {string} */ id) => call(`/webhooks/${enc(id)}/test`, { method: 'POST' });
export const deliveries = async (/** @type {string} */ id) => (await call(`/webhooks/${enc(id)}/deliveries`, { quiet: true })).deliveries;
export const repeatDelivery = (/** @type {string} */ id, /** @type {number} */ n) =>
  call(`/webhooks/${enc(id)}/deliveries/${n}/repeat`, { method: 'POST', repeats: true });
/** Requests a conversion. fields is the request body. */
export const convert = (/** @type {object} */ fields) => call('/convert', { method: 'POST', json: fields });
/** One job with its tasks. */
export const job = (/** @type {string} */ id) => call(`/jobs/${enc(id)}`);
/** A job's log as plain text. */
export const jobLog = (/** @type {string} */ id) => call(`/jobs/${enc(id)}/log`, { text: true });
export const cancelJob = (/** @type {string} */ id) => call(`/jobs/${enc(id)}`, { method: 'DELETE' });
export const retryJob = (/** @type {string} */ id) => call(`/jobs/${enc(id)}/retry`, { method: 'POST' });
export const setPriority = (/** @type {string} */ id, /** @type {string} */ priority) => call(`/jobs/${enc(id)}`, { method: 'PATCH', json: { priority } });
export const queueStats = () => call('/queue/stats');
export const batches = async () => (await call('/batches', { quiet: true })).batches;
export const cancelBatch = (/** @type {string} */ id) => call(`/batches/${enc(id)}`, { method: 'DELETE', repeats: true });
export const tempFiles = async () => (await call('/temp-files', { quiet: true })).files;
/** @type {(id: string) => Promise<{id: string, name: string}>} */
export const keepTempFile = (id) => call(`/temp-files/${enc(id)}/keep`, { method: 'POST', repeats: true });
export const deleteTempFile = (/** @type {string} */ id) => call(`/temp-files/${enc(id)}`, { method: 'DELETE', repeats: true });

/** A URL that needs no cookie, and so works on any node. Asking for it also shows whether the file still exists. @param {string} path */
const signedURL = async (path) => new URL((await call(`${path}/url`, { method: 'POST', repeats: true })).url, apiOrigin).href;
export const tempFileURL = (/** @type {string} */ id) => signedURL(`/temp-files/${enc(id)}`);
/** The URL of a zip file with the results of a batch. */
export const batchURL = (/** @type {string} */ id) => signedURL(`/batches/${enc(id)}`);

// Shares

/** Makes a public link to an item, by its id or its name. */
export const share = (/** @type {string} */ ref, /** @type {number} */ minutes) => call(`/share/${enc(ref)}?minutes=${minutes}`, { method: 'POST' });
export const listShares = async () => (await call('/shares')).shares ?? [];
/** Makes a public link of any kind. @param {object} wanted */
export const makeShare = (wanted) => call('/shares', { method: 'POST', json: wanted });
export const changeShare = (/** @type {string} */ id, /** @type {object} */ terms) => call(`/shares/${enc(id)}`, { method: 'PATCH', json: terms });
export const revokeShare = (/** @type {string} */ id) => call(`/shares/${enc(id)}`, { method: 'DELETE' });

// The mesh

export const version = () => call('/version', { quiet: true });
export const ready = () => call('/ready', { quiet: true });
/** The nodes, and how many failures the mesh can tolerate (strength). */
export const listNodes = async () => ({ nodes: [], strength: null, ...(await call('/nodes', { quiet: true })) });
export const zones = async () => (await call('/zones', { quiet: true })).zones;
export const pins = async () => (await call('/pins', { quiet: true })).pins;
/** Keeps a copy in the zone of the page's node: {folder, owner}, {album} or {series}. */
export const addPin = (/** @type {object} */ target) => call('/pins', { method: 'POST', json: target, repeats: true });
export const removePin = (/** @type {string} */ id) => call(`/pins/${enc(id)}`, { method: 'DELETE' });
export const sources = async () => (await call('/sources', { quiet: true })).sources;
export const addSource = (/** @type {object} */ source) => call('/sources', { method: 'POST', json: source });
export const changeSource = (/** @type {string} */ id, /** @type {object} */ change) => call(`/sources/${enc(id)}`, { method: 'PATCH', json: change });
/** The files of an external folder that have no copies on other nodes. */
export const uncopied = (/** @type {string} */ id) => call(`/sources/${enc(id)}/uncopied`);
/** Stops serving an external folder. force: even if files are lost. */
export const removeSource = (/** @type {string} */ id, /** @type {boolean} */ force) => call(`/sources/${enc(id)}?force=${force}`, { method: 'DELETE' });
export const changeNode = (/** @type {string} */ id, /** @type {object} */ to) => call(`/nodes/${enc(id)}`, { method: 'PATCH', json: to });
export const listCards = (/** @type {string} */ id) => call(`/nodes/${enc(id)}/cards`);
export const drainNode = (/** @type {string} */ id) => call(`/nodes/${enc(id)}/drain`, { method: 'POST' });
export const undrainNode = (/** @type {string} */ id) => call(`/nodes/${enc(id)}/drain`, { method: 'DELETE' });
/** Removes a node from the mesh permanently. force: even if files are lost. */
export const forgetNode = (/** @type {string} */ id, /** @type {boolean} */ force) =>
  call(`/nodes/${enc(id)}${force ? '?force=true' : ''}`, { method: 'DELETE' });
export const usage = () => call('/usage');
export const freeTrash = (/** @type {string} */ id) => call(`/users/${enc(id)}/trash`, { method: 'DELETE' });
export const settings = (query = '') => call(`/settings${query}`);
export const changeSettings = (/** @type {object} */ to) => call('/settings', { method: 'PATCH', json: to });
/** Running and queued work per user, for administrators. */
export const work = async () => (await call('/cluster/work', { quiet: true })).users;
/** @type {() => Promise<{last_at?: string, with_files?: boolean, overdue: boolean}>} */
export const backupStatus = () => call('/cluster/backup/status', { quiet: true });
/** @type {() => Promise<import('./machines/raft.js').RaftStatus>} */
export const raftStatus = () => call('/cluster/raft', { quiet: true });
export const lostFiles = () => call('/cluster/lost');
const aboutJoining = { no_leader: 'join.noMajority', unavailable: 'join.noMajority' };
export const joinCodes = async () => (await call('/cluster/join-codes', { quiet: true })).codes;
/** Does not retry if the mesh is busy, because a held upgrade does not end by itself. */
export const createJoinCode = (/** @type {boolean} */ convertOnly) =>
  call('/cluster/join-codes', { method: 'POST', json: { convert_only: convertOnly }, quiet: true, meanings: aboutJoining });
export const revokeJoinCode = (/** @type {string} */ id) => call(`/cluster/join-codes/${enc(id)}`, { method: 'DELETE', meanings: aboutJoining });
export const secret = () => call('/cluster/secret');
export const replaceSecret = (/** @type {boolean} */ endSessions) =>
  call('/cluster/secret/rotate', { method: 'POST', json: { sessions: endSessions ? 'end' : 'keep' } });
/** The statistics of the last hours. */
export const history = async () => (await call('/workers/history', { quiet: true })).moments;
export const workerStats = () => call('/workers/stats', { quiet: true });
/** The newest jobs of all users. Names are masked even if the caller is signed in. */
export const publicJobs = async (limit = 20) => (await call(`/jobs?limit=${limit}`, { quiet: true, anonymous: true })).jobs ?? [];
