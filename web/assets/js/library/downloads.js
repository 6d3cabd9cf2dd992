// @ts-check
// Offline downloads of albums, playlists, films and seasons. Their files, covers and an index are stored in the browser's Cache Storage, which is available
// only over HTTPS or on localhost.

import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { posterOf, titleOf } from '../media.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {'album' | 'playlist' | 'film' | 'season'} Kind the id of a season is that of its series, a slash, and its number */
/** @typedef {{kind: Kind, id: string, name: string, items: Item[], bytes: number}} Kept */

export const canKeep = 'caches' in window && 'serviceWorker' in navigator;

export const kept = signal(/** @type {Kept[]} */ ([]));
/** The download in progress, and how many of its items are done. */
export const coming = signal(/** @type {{kind: Kind, id: string, done: number, of: number} | null} */ (null));

const store = 'malla.kept';
const listAt = '/kept/list';
let owner = ''; // name of the user who owns the downloads

/** @param {string} id of an item */
const fileAt = (id) => `/kept/files/${encodeURIComponent(id)}`;

/** The cache key of a cover, which is the same for all sizes. @param {string} address */
function pictureAt(address) {
  const { pathname } = new URL(address, location.href);
  return `/kept/pictures${pathname}`;
}

/** @type {(one: {kind: Kind, id: string}, other: {kind: Kind, id: string}) => boolean} */
const isSame = (one, other) => one.kind === other.kind && one.id === other.id;

const saveList = async () => (await caches.open(store)).put(listAt, Response.json({ owner, kept: kept.peek() }));

let loading = /** @type {Promise<void> | null} */ (null);

/** Loads the index of downloads, once. */
export const load = () => (loading ??= read());

async function read() {
  if (!canKeep) return;
  const list = await caches.match(listAt).catch(() => undefined); // storage is blocked
  if (list) ({ owner, kept: kept.value } = await list.json());
}

/** Deletes the downloads if they belong to a different user. @param {string} username */
export async function belongTo(username) {
  await load();
  if (owner && owner !== username) await clear();
  owner = username;
}

/** Removes everything. */
export async function clear() {
  kept.value = [];
  coming.value = null;
  if (canKeep) await caches.delete(store).catch(() => {});
}

/** @type {(kind: Kind, id: string) => Promise<Item[]>} */
async function itemsOf(kind, id) {
  if (kind === 'playlist') return (await api.playlist(id)).entries.map((/** @type {{item: Item}} */ { item }) => item);
  if (kind === 'film') return [await api.list(`media/${encodeURIComponent(id)}/info`, {})];
  const [series, season] = id.split('/');
  return (await api.list('media', kind === 'season' ? { series, season } : { album: id })).items;
}

const leastWidth = 480; // pixels; a narrower version is a preview

/** @type {(item: Item) => boolean} */
const hasSound = ({ streams = [] }) => streams.some(({ type }) => type === 'audio');

/** @type {(item: Item) => number} */
const widthOf = ({ streams = [] }) => streams.find(({ type }) => type === 'video')?.width ?? 0;

/**
 * The file of an item to save: for a video its smallest version that this browser plays, and for a song one only if it must.
 * @param {Item} item
 * @param {(item: Item) => boolean} plays
 * @returns {Promise<Item[]>} empty if there is none
 */
async function fileFor(item, plays) {
  if (!item.versions || (item.kind !== 'video' && plays(item))) return plays(item) ? [item] : [];
  /** @type {Item[]} */
  const versions = (await api.list(`media/${encodeURIComponent(item.id)}/versions`, {})).items;
  const isSameCut = (/** @type {Item} */ { duration }) => Math.abs(duration - item.duration) <= Math.max(0.5, 0.02 * duration);
  const keepsEnough = (/** @type {Item} */ one) => hasSound(one) >= hasSound(item) && widthOf(one) >= Math.min(leastWidth, widthOf(item));
  const usable = versions.filter((one) => plays(one) && isSameCut(one) && keepsEnough(one) && !one.missing_at && !one.lost_at);
  return usable.toSorted((a, b) => a.size - b.size).slice(0, 1).map((one) => ({ ...one, title: titleOf(item) }));
}

/** @type {(all: Item[], plays: (item: Item) => boolean) => Promise<Item[]>} */
async function filesFor(all, plays) {
  const files = [];
  for (const item of all) files.push(...await fileFor(item, plays));
  return files;
}

/** @param {Cache} cache @param {Item} item */
async function fetchItem(cache, item) {
  if (await cache.match(fileAt(item.id))) return;
  const answer = await fetch(await api.mediaURL(item), { credentials: api.remoteAPI ? 'omit' : 'same-origin' });
  if (!answer.ok) throw new api.ApiError(answer.status, api.problemText(answer.status, null));
  await cache.put(fileAt(item.id), new Response(answer.body, { headers: { 'Content-Type': item.type ?? '' } }));
  const poster = posterOf(item, 320);
  const picture = poster && await api.fetchPreview(poster);
  if (picture) await cache.put(pictureAt(poster), picture);
}

/**
 * Downloads the items, skipping files that are already stored. Returns the number of items left out because this browser cannot
 * play them directly. Throws if storage is full or the network fails.
 * @param {Kind} kind
 * @param {string} id
 * @param {string} name
 * @param {(item: Item) => boolean} plays whether this browser plays the file of an item
 */
export async function keep(kind, id, name, plays) {
  const all = await itemsOf(kind, id);
  const items = await filesFor(all, plays);
  const mine = { kind, id, done: 0, of: items.length };
  coming.value = mine;
  try {
    navigator.storage?.persist?.(); // otherwise the browser may evict the files
    const cache = await caches.open(store);
    for (const item of items) {
      await fetchItem(cache, item);
      if (!coming.peek() || !isSame(coming.peek() ?? mine, mine)) return 0; // cancelled
      coming.value = { ...mine, done: mine.done += 1 };
    }
    const titled = items.map((item) => ({ ...item, title: titleOf(item) })); // titleOf needs the list of formats, which is unavailable offline
    const one = { kind, id, name, items: titled, bytes: items.reduce((sum, { size }) => sum + size, 0) };
    if (items.length) kept.value = [...kept.peek().filter((other) => !isSame(other, one)), one];
    await saveList();
  } finally {
    coming.value = null;
    await sweep();
  }
  return all.length - items.length;
}

/** Deletes a download from this device. @param {{kind: Kind, id: string}} one */
export async function drop(one) {
  kept.value = kept.peek().filter((other) => !isSame(other, one));
  await saveList();
  await sweep();
}

// sweep deletes cached files that are not in the index.
async function sweep() {
  const items = kept.peek().flatMap((one) => one.items);
  const wanted = new Set([listAt, ...items.map(({ id }) => fileAt(id)), ...items.flatMap(({ poster }) => (poster ? [pictureAt(poster)] : []))]);
  const cache = await caches.open(store);
  for (const request of await cache.keys()) if (!wanted.has(new URL(request.url).pathname)) await cache.delete(request);
}

/** Updates the downloads to match changes in the library. @param {(item: Item) => boolean} plays */
export async function renew(plays) {
  for (const one of kept.peek()) {
    try {
      const ids = (await filesFor(await itemsOf(one.kind, one.id), plays)).map(({ id }) => id);
      if (ids.join() !== one.items.map(({ id }) => id).join()) await keep(one.kind, one.id, one.name, plays);
    } catch (error) {
      if (error.status === 404) await drop(one); // deleted, or no longer shared with this user
    }
  }
}

const most = 4; // blob URLs kept open; gapless playback needs two
const open = /** @type {Map<string, string>} */ (new Map()); // item id -> blob URL

/** Returns a blob URL for a downloaded item, or '' if it is not downloaded. @param {{id: string}} item */
export async function fileOf({ id }) {
  if (!kept.peek().some(({ items }) => items.some((item) => item.id === id))) return '';
  const there = open.get(id);
  if (there) return there;
  const file = await caches.match(fileAt(id)).catch(() => undefined);
  if (!file) return '';
  const url = URL.createObjectURL(await file.blob());
  open.set(id, url);
  for (const [old, address] of [...open].slice(0, -most)) {
    URL.revokeObjectURL(address);
    open.delete(old);
  }
  return url;
}

/** Returns the cached cover for a URL, or null. @param {string} address */
export const keptPicture = async (address) => (await caches.match(pictureAt(address)).catch(() => undefined)) ?? null;
