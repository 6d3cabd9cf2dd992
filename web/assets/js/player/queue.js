// @ts-check
// The play queue. This module only holds state: playback.js drives the media elements from it, and views render it.

import { batch, computed, effect, signal } from '../../vendor/preact/signals.js';
import { isBook, isOnce } from '../library/audiobook.js';
import { remember, remembered } from '../prefs.js';

/** @typedef {import('../media.js').Item} Item */

/**
 * An item may be in the queue twice, so each entry has its own key. `order` is its position before shuffling.
 * @typedef {{key: string, item: Item, order: number}} Entry
 */

/** @typedef {{entries: Entry[], key: string}} Queue */

export const repeats = /** @type {const} */ (['off', 'list', 'track']);
/** @typedef {typeof repeats[number]} Repeat */

export const entries = signal(/** @type {Entry[]} */ ([]));
/** The key of the current entry; '' if there is none. */
export const playingKey = signal('');
export const paused = signal(true);
export const shuffled = signal(remembered('shuffle', 'no') === 'yes');
/** Whether the user picked the current entry, as opposed to the queue advancing to it. */
export const picked = signal(true);

const at = computed(() => entries.value.findIndex(({ key }) => key === playingKey.value));

/** The item that plays, or is paused. */
export const current = computed(() => entries.value[at.value]?.item ?? null);
/** The current item's id and pause state, for lists that highlight it. */
export const now = computed(() => ({ id: current.value?.id ?? '', paused: paused.value }));

/** Whether an item is an audiobook or longer than ten minutes. Such items resume where they stopped. @param {Item} item */
export const isLong = (item) => (item.duration ?? 0) > 600 || isBook(item);

const repeatOfSongs = signal(repeats.find((one) => one === remembered('repeat', 'off')) ?? 'off');
const repeatOfOthers = signal(/** @type {Repeat} */ ('off')); // reset for each new queue, so that an audiobook does not loop every night
const repeating = computed(() => (current.value && isOnce(current.value) ? repeatOfOthers : repeatOfSongs));
/** The repeat mode for the current item. */
export const repeat = computed(() => repeating.value.value);

/** If true, playback stops after the current item. */
export const endsHere = signal(false);

/** Whether playback stops after an item, as it does after a long video that is not an episode. @param {Item} item */
const isLast = (item) => item.kind === 'video' && isLong(item) && !item.series_id;

/** The entry that begins when this one ends. */
export const following = computed(() => {
  if (endsHere.value) return undefined;
  if (repeat.value === 'track') return entries.value[at.value];
  const next = entries.value[at.value + 1];
  if (current.value && isLast(current.value) && !current.value.parts?.includes(next?.item.id)) return undefined;
  return next ?? (repeat.value === 'list' && current.value?.kind === 'audio' ? entries.value[0] : undefined);
});

/** @type {Queue | null} */
let interrupted = null; // the song queue that a video interrupted

let generation = 0; // queues so far
let made = 0;
/** @type {(items: Item[], order: number) => Entry[]} */
const enter = (items, order) => items.map((item) => ({ key: String(made += 1), item, order }));

/**
 * Plays an item and queues the list's other items of the same kind. If the item is already current, toggles pause instead.
 * @param {Item[]} items as they are on the screen
 * @param {number} from
 * @param {() => Promise<Item[]>} [all] fetches the whole list
 */
export function play(items, from, all) {
  if (now.peek().id === items[from].id) return toggle();
  begin(items, from);
  if (all && !isLast(items[from])) goOn(items, all);
}

/** Resolves when playback starts, or after half a second. Other fetches wait for this. */
const sounding = () => new Promise((done) => {
  setTimeout(done, 500);
  document.addEventListener('playing', done, { capture: true, once: true });
});

/**
 * Resolves when few entries are left, shuffle is on, or the queue has been replaced.
 * @param {number} turn
 * @returns {Promise<void>}
 */
const nearEnd = (turn) => new Promise((done) => {
  const end = effect(() => {
    if (entries.value.length - at.value > 20 && !shuffled.value && turn === generation) return;
    done();
    queueMicrotask(() => end());
  });
});

/**
 * Appends the rest of a list to a queue that started with its first page, unless the queue has been replaced meanwhile.
 * @param {Item[]} items
 * @param {() => Promise<Item[]>} all
 */
async function goOn(items, all) {
  const turn = generation;
  const { kind } = /** @type {Item} */ (current.peek());
  const there = new Set(items.map(({ id }) => id));
  await sounding();
  await nearEnd(turn);
  if (turn !== generation) return;
  const rest = (await all()).filter((item) => item.kind === kind && !there.has(item.id));
  if (turn !== generation || !rest.length) return;
  batch(() => {
    entries.value = [...entries.peek(), ...enter(rest, 0).map((entry, order) => ({ ...entry, order: items.length + order }))];
    if (shuffled.peek()) mix();
  });
}

/**
 * Replaces the queue with a whole list, such as an album. Unlike play, it does so even if the chosen item is already playing.
 * @param {Item[]} items
 * @param {number} from
 */
export function begin(items, from) {
  const chosen = items[from];
  const all = enter(items, 0).map((entry, order) => ({ ...entry, order }));
  if (chosen.kind === 'video' && current.peek()?.kind === 'audio') interrupted = { entries: entries.peek(), key: playingKey.peek() };
  if (chosen.kind === 'audio') interrupted = null;
  generation += 1;
  batch(() => {
    repeatOfOthers.value = 'off';
    entries.value = all.filter(({ item }) => item.kind === chosen.kind);
    start(all[from].key);
    if (shuffled.peek() && !isBook(chosen) && !chosen.series_id && !chosen.parts) mix(); // books, series and multi-part films keep their order
  });
}

/**
 * Whether the queue began as exactly these items, and is at one of them.
 * @param {Item[]} items
 */
export function isQueued(items) {
  const ids = items.filter(({ kind }) => kind === current.value?.kind).map(({ id }) => id);
  const first = entries.value.toSorted((a, b) => Number(a.key) - Number(b.key)).slice(0, ids.length);
  return first.length === ids.length && first.every(({ item }, n) => item.id === ids[n]) && first.some(({ key }) => key === playingKey.value);
}

/** The id of the album that the queue is playing, as opposed to one of its songs among others; '' if there is none. */
export const queuedAlbum = computed(() => {
  const album = current.value?.album_id ?? '';
  return [-1, 1].some((by) => entries.value[at.value + by]?.item.album_id === album) ? album : '';
});

/**
 * Inserts items after the current one.
 * @param {Item[]} items
 */
export function playNext(items) {
  add(items, (queue) => queue.entries.findIndex(({ key }) => key === queue.key) + 1);
}

/**
 * Appends items to the queue.
 * @param {Item[]} items
 */
export function enqueue(items) {
  add(items, (queue) => queue.entries.length);
}

/**
 * @param {Item[]} items
 * @param {(queue: Queue) => number} placeIn
 */
function add(items, placeIn) {
  const waits = isFilms() && items.every(({ kind }) => kind === 'audio'); // a video's queue ends with it, so songs go to the interrupted queue
  const queue = waits ? interrupted ?? { entries: [], key: '' } : { entries: entries.peek(), key: playingKey.peek() };
  const place = placeIn(queue);
  const more = enter(items, queue.entries[place - 1]?.order ?? 0);
  if (!more.length) return;
  const all = queue.entries.toSpliced(place, 0, ...more);
  if (waits) interrupted = { entries: all, key: queue.key || more[0].key };
  else batch(() => {
    entries.value = all;
    if (!playingKey.peek()) start(more[0].key);
  });
}

/** Whether a video is playing and the queue contains only videos. */
const isFilms = () => current.peek()?.kind === 'video' && entries.peek().every(({ item }) => item.kind === 'video');

/**
 * Plays an entry of the queue.
 * @param {string} key
 * @param {boolean} [byHand] false if the queue advanced automatically
 */
export function start(key, byHand = true) {
  batch(() => {
    picked.value = byHand;
    playingKey.value = key;
    paused.value = false;
  });
}

export function toggle() {
  if (playingKey.peek()) paused.value = !paused.peek();
}

/**
 * Moves to the next or previous entry, wrapping around at the ends.
 * @param {number} [by]
 * @param {boolean} [byHand]
 */
export function step(by = 1, byHand = true) {
  const all = entries.peek();
  if (all.length) start(all[(at.peek() + by + all.length) % all.length].key, byHand);
}

/** Whether Next leads anywhere. Songs go round, but the first episode does not follow the last. */
export const hasNext = computed(() => current.value?.kind !== 'video' || repeat.value !== 'off' || at.value < entries.value.length - 1);

/**
 * Removes an entry. If it is the current one, the next one takes over.
 * @param {string} key
 */
export function remove(key) {
  batch(() => {
    const was = paused.peek();
    if (key === playingKey.peek()) {
      if (entries.peek().length > 1) step();
      else stop();
      paused.value = was;
    }
    entries.value = entries.peek().filter((entry) => entry.key !== key);
  });
}

/**
 * Moves an entry to another index.
 * @param {string} key
 * @param {number} place
 */
export function move(key, place) {
  const entry = entries.peek().find((one) => one.key === key);
  if (!entry || place < 0 || place >= entries.peek().length) return;
  entries.value = entries.peek().filter((one) => one !== entry).toSpliced(place, 0, entry);
}

/** Stops playback and clears the queue. After a video, restores the songs that it interrupted. */
export function stop() {
  generation += 1;
  batch(() => {
    paused.value = true;
    entries.value = interrupted?.entries ?? [];
    playingKey.value = interrupted?.key ?? '';
    interrupted = null;
  });
}

export function toggleShuffle() {
  batch(() => {
    shuffled.value = !shuffled.peek();
    if (shuffled.peek()) mix();
    else entries.value = entries.peek().toSorted((a, b) => a.order - b.order);
  });
  remember('shuffle', shuffled.peek() ? 'yes' : 'no');
}

// mix moves the current entry to the front and shuffles the rest.
function mix() {
  const others = entries.peek().filter(({ key }) => key !== playingKey.peek());
  for (let i = others.length - 1; i > 0; i -= 1) {
    const j = Math.floor(Math.random() * (i + 1));
    [others[i], others[j]] = [others[j], others[i]];
  }
  entries.value = [...entries.peek().filter(({ key }) => key === playingKey.peek()), ...others];
}

export function nextRepeat() {
  setRepeat(repeats[(repeats.indexOf(repeat.peek()) + 1) % repeats.length]);
  if (repeating.peek() === repeatOfSongs) remember('repeat', repeat.peek());
}

/** @param {Repeat} to */
export function setRepeat(to) {
  repeating.peek().value = to;
}

/**
 * Updates the queue's copies of an item.
 * @param {Item} item
 */
export function changed(item) {
  if (!entries.peek().some((entry) => entry.item.id === item.id)) return;
  entries.value = entries.peek().map((entry) => (entry.item.id === item.id ? { ...entry, item: { ...entry.item, ...item } } : entry));
}

/**
 * Removes a deleted item from the queue.
 * @param {string} id
 */
export function gone(id) {
  for (const { key, item } of entries.peek()) if (item.id === id) remove(key);
}

/**
 * Restores a saved queue, paused.
 * @param {Queue} queue
 */
export function restore(queue) {
  made = Math.max(0, ...queue.entries.map(({ key }) => Number(key)));
  batch(() => {
    paused.value = true;
    picked.value = true;
    entries.value = queue.entries;
    playingKey.value = queue.key;
  });
}
