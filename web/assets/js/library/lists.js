// @ts-check
// Cached lists for the library's views. A list stays cached after its view closes, and events keep it up to date, so going back is instant.

import { useLayoutEffect, useRef } from '../../vendor/preact/hooks.js';
import { batch, effect, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm, channel } from '../channel.js';
import { mediaGone } from '../media.js';
import { changed, current, isLong, paused } from '../player/queue.js';
import { folded, search } from './search.js';
import { mark, selected } from './selection.js';
import { waitsFor } from '../startup.js';
import { List } from '../store.js';

/** @typedef {import('../media.js').Item} Item */
/**
 * @typedef {{id: string, title: string, artist: string, artist_id: string, year?: number, count: number, duration: number,
 *   poster?: string, folder?: string, owner?: string, favourite_at?: string, created_at: string, audiobook?: boolean}} Album
 */
/** @typedef {{id: string, name: string, albums: number, songs: number, poster?: string, owner?: string, favourite_at?: string}} Artist */
/**
 * @typedef {{id: string, title: string, year?: number, seasons: number[], specials?: number, episodes: number, seen?: number,
 *   next?: Item, poster?: string, portrait?: boolean, backdrop?: string, folder?: string, owner?: string, created_at: string,
 *   favourite_at?: string}} Series
 */
/**
 * @typedef {{id: string, name: string, count: number, duration: number, poster?: string, posters?: string[], owner?: string, rules?: Rules, waiting?: boolean,
 *   created_at: string, updated_at: string}} Playlist
 */
/** @typedef {Record<string, string | number | boolean>} Rules the rules of a smart playlist, in the API's format */
/** @typedef {{id: string, item: Item}} Entry a playlist entry; an item may appear more than once */
/** @typedef {{album?: Album, series?: Series, media?: Item, artist?: Artist, playlist?: Playlist}} Card a card on a shelf; exactly one field is set */
/** @typedef {{name: string, cards: Card[], total?: number}} Shelf */
/**
 * @typedef {{plot?: string, tagline?: string, genres?: string[], age_rating?: string, ratings?: {source?: string,
 *   value: number}[], people?: {name: string, job: string, role?: string}[], logo?: string, similar?: Item[],
 *   ids?: Record<string, string>, collection?: string, in_collection?: Item[], poster?: string, backdrop?: string,
 *   match?: string}} Description
 */
/** @typedef {Record<string, string>} Question the query parameters of a list; '' counts as unset */

/** Emitted when lists are refetched because the library has changed. */
export const outdated = channel();

const most = 12; // lists to cache
const firstPart = 100; // entries: enough to fill a screen
const laterParts = 500;

/** @typedef {{list: List<any>, path: string, question: Question, users: number, asked: boolean}} Kept */
/** @type {Map<string, Kept>} */
const entries = new Map(); // least recently used first

/**
 * A list, which is fetched when it is first shown.
 * @param {string} path the API path, which is also the name of the list in the response
 * @param {Question} question
 */
function useList(path, question) {
  const set = Object.entries(question).filter(([, value]) => value);
  const key = `${path}?${new URLSearchParams(set)}`;
  const entry = entries.get(key) ?? { list: listOf(path, Object.fromEntries(set)), path, question: Object.fromEntries(set), users: 0, asked: false };
  useLayoutEffect(() => {
    entries.delete(key);
    entries.set(key, entry);
    entry.users += 1;
    // Events do not cover other users' actions or smart playlists.
    if (!entry.asked || isMeshs(question) || isShelves(path) || isOne(path) || path.startsWith('playlists/')) waitsFor(entry.list.load());
    entry.asked = true;
    for (const [old, { users }] of entries) if (entries.size > most && users === 0) entries.delete(old);
    return () => { entry.users -= 1; };
  }, [entry]);
  return entry.list;
}

/**
 * Returns the list to show: the previous one, until the new one has loaded or failed.
 * @template T
 * @param {List<T>} list
 */
export function useLatest(list) {
  const latest = useRef(list);
  if (list.ready.value || list.failure.value) latest.current = list;
  return latest.current;
}

/** @type {(question: Question) => List<Item>} */
export const useMedia = (question) => useList('media', question);
/** @type {(question: Question) => List<Album>} */
export const useAlbums = (question) => useList('albums', question);
/** @type {(question: Question) => List<Artist>} */
export const useArtists = (question) => useList('artists', question);
/** @type {(question: Question) => List<Series>} */
export const useSeries = (question) => useList('series', question);
/** @type {() => List<Playlist>} */
export const usePlaylists = () => useList('playlists', {});
/** @type {(whose: string, kind: string) => List<{name: string, count: number}>} */
export const useGenres = (whose, kind) => useList('genres', { whose, kind });
/** The shelves of the home page. @type {() => List<Shelf>} */
export const useHome = () => useList('home', {});
/** @type {(q: string) => List<Shelf>} */
export const useSearch = (q) => useList('search', { q });
/** A list of one video: a file or, if that is gone, another version of its film. @type {(file: string, film: string) => List<Item>} */
export const useFilm = (file, film) => useList(`media/${encodeURIComponent(file)}/info`, { film });
/** A list of one description: of an item, or of the series, season, album or artist that it is in. @type {(id: string, of?: string) => List<Description>} */
export const useDescription = (id, of = '') => useList(`media/${encodeURIComponent(id)}/description`, { of });
/** @param {string} path */
const isShelves = (path) => path === 'home' || path === 'search';
/** @param {string} path */
const isOne = (path) => path.startsWith('media/');

/**
 * Returns the loaded entries of a list. The calling component redraws when any of them changes.
 * @template T
 * @param {List<T>} list
 */
export const allOf = (list) => list.ids.value.map((id) => list.of(id)?.value).filter((record) => record !== undefined);
/** @type {(id: string) => List<Entry>} */
export const usePlaylist = (id) => useList(`playlists/${id}`, {});

/** The API path of a folder's list. @param {string} path */
export const folderList = (path) => `folders/${path.split('/').map(encodeURIComponent).join('/')}`;
/** @type {(path: string, owner: string) => List<Item>} */
export const useFolder = (path, owner) => useList(folderList(path), { owner });

/**
 * @typedef {{folders: import('./folderview.js').Folder[], files: import('./folderview.js').PlacedFile[],
 *   libraries?: string[]}} Aside a folder's contents other than media items
 */
/** @type {Map<string, import('../store.js').Signal<Aside>>} */
const asides = new Map();

/** A folder's subfolders and other files. They are filled in when its items are fetched. @param {string} path @param {string} [owner] */
export function asideOf(path, owner = '') {
  const key = `${owner}/${path}`;
  let aside = asides.get(key);
  if (!aside) asides.set(key, aside = signal({ folders: [], files: [] }));
  return aside;
}

/**
 * @param {string} path
 * @param {Question} question
 * @returns {List<any>}
 */
function listOf(path, question) {
  /** @type {List<any>} */
  const list = new List({
    id: (record) => record.id ?? record.name ?? 'only',
    order: orderOf(path, question),
    fits: path === 'media' ? fitting(question, (id) => Boolean(list.of(id))) : undefined,
    async fetch(cursor) {
      const parts = isWhole(path, question) ? {} : { limit: cursor ? laterParts : firstPart, cursor };
      const answer = await api.list(path, { ...question, ...parts });
      if (isOne(path)) return { items: [answer] };
      if (path.startsWith('folders/')) {
        const aside = asideOf(answer.path, question.owner);
        const before = cursor ? aside.peek() : { folders: [], files: [] };
        aside.value = { folders: [...before.folders, ...answer.folders], files: [...before.files, ...answer.files], libraries: answer.libraries };
      }
      return { next: answer.next, total: answer.total, items: answer.items ?? answer[path] ?? answer.entries ?? answer.shelves ?? [] };
    },
  });
  return list;
}

/** @typedef {(a: Item, b: Item) => number} Order */

/** @type {(a: string | number, b: string | number) => number} */
const compare = (a, b) => (a < b ? -1 : Number(a > b));
/** @type {Order} */
const byName = (a, b) => compare(a.name, b.name);
/** @type {(key: (item: Item) => string | number) => Order} */
const by = (key) => (a, b) => compare(key(a), key(b)) || byName(a, b);
/** @type {Order} */
const byTrack = (a, b) => compare(a.disc ?? 0, b.disc ?? 0) || compare(a.track ?? 0, b.track ?? 0) || byName(a, b);

/** @type {Record<string, Order>} */
const orders = { // the same as the server's
  name: byName,
  created: by((item) => Date.parse(item.created_at)),
  size: by((item) => item.size),
  duration: by((item) => item.duration),
  title: by((item) => folded(item.title || item.name)),
  year: by((item) => item.year ?? 0),
  recorded: by((item) => item.recorded ?? ''),
  artist: (a, b) => compare(folded(a.album_artist || a.artist || ''), folded(b.album_artist || b.artist || '')) ||
    compare(folded(a.album ?? ''), folded(b.album ?? '')) || byTrack(a, b),
};

/**
 * The comparator for a list. If only the server knows the order, entries keep their positions.
 * @param {string} path
 * @param {Question} question
 * @returns {Order}
 */
function orderOf(path, { sort = 'name', ...question }) {
  const order = orders[sort.replace('-', '')];
  if (path !== 'media' || !order || isMeshs(known(question))) return () => 0;
  return sort.startsWith('-') ? (a, b) => order(b, a) : order;
}

/** Whether only the server can decide which items match a query. It also finds films by their people. @param {Question} question */
const isMeshs = ({
  q, shelf, album, artist, series, whose, owner, favourite, genre, continue: unfinished, later, history, age_problem: problem, letter,
  unwatched,
}) => (
  Boolean((q && shelf) || album || artist || series || whose || owner || favourite || genre || unfinished || later || history || problem ||
    letter || unwatched));

/** Whether a list shows a song or video once, and not each of its versions. @param {Question} question */
const isOnce = ({ shelf, versions }) => Boolean(shelf) || versions === 'false';

/**
 * Drops whose=all from a query. The page can evaluate it, because events also cover items shared by others.
 * @param {Question} question
 * @returns {Question}
 */
const known = ({ whose, ...question }) => (whose === 'all' ? question : { ...question, whose });

/** Whether a list is fetched without pagination. @type {(path: string, question: Question) => boolean} */
const isWhole = (path, { album, artist, series, continue: unfinished }) =>
  isShelves(path) || isOne(path) || path.startsWith('playlists') || (path === 'media' && Boolean(album || artist || series || unfinished));

/**
 * Whether an item belongs to a list.
 * @param {Question} question
 * @param {(id: string) => boolean} isThere
 * @returns {(item: Item) => boolean}
 */
function fitting(question, isThere) {
  if (isMeshs(known(question))) return (item) => isThere(item.id);
  const found = search(question.q ?? '');
  return (item) => !(item.version_of && isOnce(question))
    && (question.whose === 'all' || !item.owner) && (!question.kind || item.kind === question.kind) && (!question.shelf || item.shelf === question.shelf) &&
    (!question.audiobook || question.audiobook === String(Boolean(item.audiobook))) &&
    (!question.lost || Boolean(item.lost_at)) &&
    found([item.name, ...Object.entries(item.tags).flatMap(([name, text]) => (/^(replaygain|r128)_/.test(name) ? [] : [text]))].join('\n'));
}

/** Refetches the visible lists and drops the others. Used when events may have been missed. */
export function refresh() {
  outdated.emit();
  return Promise.all([...entries].map(([key, { users, list }]) => {
    if (users > 0) return list.load();
    return entries.delete(key);
  }));
}

// Only the server knows how item events affect the other lists, so refetch those, debounced.
const refreshOthers = calm(() => reload(({ path, question }) => path !== 'media' || isMeshs(question)), 1000, 5000);

// When a version comes or goes, another one may take its place without an event of its own.
const refreshVersions = calm(() => reload(({ path, question }) => path === 'media' && isOnce(question)), 1000, 5000);

/** @param {(list: List<Item>) => void} change */
function eachMediaList(change) {
  for (const { path, list } of entries.values()) if (path === 'media') change(list);
}

/** @typedef {Item & {deleted?: boolean}} MediaEvent the payload of a media event */
/** @type {Map<string, MediaEvent>} */
const pendingEvents = new Map(); // events not applied yet; batched, because thousands may arrive at once

/**
 * Applies a media event to the cached lists.
 * @param {MediaEvent} item
 */
export function applyMediaEvent(item) {
  if (!pendingEvents.size) setTimeout(applyPending, 20);
  pendingEvents.delete(item.id);
  pendingEvents.set(item.id, item);
}

function applyPending() {
  const items = [...pendingEvents.values()];
  pendingEvents.clear();
  batch(() => {
    forget(items.filter(({ deleted }) => deleted));
    for (const item of items) if (!item.deleted) take(item);
  });
}

/** @param {Item} item */
function take(item) {
  if (item.kind === 'ladder') return refreshFolders(); // only folders show it
  if (item.songs) { // an album in one file: its tracks have their own events
    eachMediaList((list) => list.drop(item.id));
    return refreshOthers();
  }
  if (item.versions || item.version_of || item.parts) refreshVersions();
  if (selected.peek().has(item.id)) mark([item], true);
  eachMediaList((list) => list.put(item, personal));
  refreshOthers();
}

/** The fields of an item that depend on the user. Events do not carry them. @param {Item} item */
const personal = ({ position, seen, owner, favourite_at, later_at, watched_at, rating, plays, played_at, path, waiting }) =>
  ({ position, seen, owner, favourite_at, later_at, watched_at, rating, plays, played_at, path, waiting: waiting === 'changes' ? waiting : undefined });

/**
 * Removes items from all lists.
 * @param {Item[]} items
 */
export function forget(items) {
  if (!items.length) return;
  const ids = items.map(({ id }) => id);
  batch(() => {
    if (ids.some((id) => selected.peek().has(id))) mark(items, false);
    eachMediaList((list) => {
      if (ids.some((id) => list.of(id)?.peek().versions || list.of(id)?.peek().parts)) refreshVersions();
      list.drop(ids);
    });
    for (const item of items) mediaGone.emit(item);
  });
  refreshOthers();
}

/**
 * Updates an item's playback position in all lists.
 * @param {string} id
 * @param {Pick<Item, 'position' | 'seen' | 'waiting'>} place
 */
function place(id, { position, seen, waiting }) {
  const watched_at = new Date().toISOString();
  eachMediaList((list) => list.update((item) => item.id === id && { position, seen, watched_at, waiting: waiting ?? item.waiting }));
  refreshContinue();
}

const refreshContinue = () => reload(({ path, question }) => isShelves(path) || path === 'series' || path.endsWith('/info') ||
  Boolean(question.continue || question.later || question.history || question.unwatched));

/**
 * Marks an item as watched or unwatched.
 * @param {Item} item
 * @param {boolean} seen
 */
export async function markSeen({ id }, seen) {
  await api.keepPlace(id, { seen });
  place(id, { seen });
}

/**
 * Removes an item from Continue, or puts it back.
 * @param {Item} item
 * @param {boolean} dismissed
 */
export async function dismiss({ id }, dismissed) {
  await api.keepPlace(id, { dismissed });
  refreshContinue();
}

/**
 * Adds an item to Watch later, or removes it.
 * @param {Item} item
 * @param {boolean} later
 */
export async function keepForLater({ id }, later) {
  become(id, await api.setRating('media', id, { later }));
  refreshContinue();
}

/** @typedef {'media' | 'albums' | 'artists' | 'series'} Liked what can be a favourite */
/**
 * @typedef {{favourite_at?: string, later_at?: string, rating?: number, plays?: number, played_at?: string}} UserData the user's
 *   own data about an item, album or artist
 */

/**
 * Updates the user's favourite, rating and play data in all lists and in the queue.
 * @param {string} id
 * @param {UserData} userData
 */
export function become(id, { favourite_at, later_at, rating, plays, played_at }) {
  const userData = { favourite_at, later_at, rating, plays, played_at };
  /** @param {{id?: string, item?: Item, cards?: Card[]}} record */
  const fields = ({ id: own, item, cards }) => {
    if (own === id) return userData;
    if (item?.id === id) return { item: { ...item, ...userData } };
    return Boolean(cards?.some(({ media }) => media?.id === id)) &&
      { cards: cards?.map((card) => (card.media?.id === id ? { media: { ...card.media, ...userData } } : card)) };
  };
  batch(() => {
    for (const { list } of entries.values()) list.update(fields);
    changed(/** @type {Item} */ (/** @type {unknown} */ ({ id, ...userData })));
  });
}

/**
 * Adds or removes a favourite. A removed one stays in the favourites list until that is reopened, in case it was a mistake.
 * @param {Liked} kind
 * @param {string} id
 * @param {boolean} favourite
 */
export async function setFavourite(kind, id, favourite) {
  become(id, await api.setRating(kind, id, { favourite }));
  if (favourite) reload(({ question }) => Boolean(question.favourite));
}

// There is no event for playback positions, so fetch them when playback stops.
/** @type {Set<string>} */
const stopped = new Set();
const askPlaces = calm(async () => {
  const ids = [...stopped];
  stopped.clear();
  for (const id of ids) await api.media(id).then((item) => place(id, item), () => {}); // it may be gone
}, 700);
let played = '';
effect(() => {
  const item = current.value;
  if (played && (paused.value || item?.id !== played)) {
    stopped.add(played);
    askPlaces();
  }
  played = item && (item.kind === 'video' || isLong(item)) ? item.id : ''; // ordinary songs have no resume position
});

/** Refetches the visible folder lists. */
export const refreshFolders = calm(() => reload(({ path }) => path.startsWith('folders/')), 300, 2000);

/** Refetches the visible playlists. There are no events for playlists. */
export const refreshPlaylists = () => reload(({ path }) => path.startsWith('playlists'));

/**
 * Refetches the matching lists that are visible, and drops the other matching ones.
 * @param {(kept: Kept) => boolean} which
 */
function reload(which) {
  outdated.emit();
  for (const [key, kept] of entries) {
    if (!which(kept)) continue;
    if (kept.users > 0) kept.list.load();
    else entries.delete(key);
  }
}
