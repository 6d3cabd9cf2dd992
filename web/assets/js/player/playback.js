// @ts-check
// Drives the media elements from the queue. Audio uses two elements for gapless playback: one plays while the other preloads the next song.
// Casting has its own element; see cast.js.

import { computed, effect, signal, untracked } from '../../vendor/preact/signals.js';
import { byAddress, element, isCast, isNear, isSearching, castChoice } from './cast.js';
import { channel } from '../channel.js';
import { byId } from '../ui/dom.js';
import { clock } from '../format.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { levelOf } from './loudness.js';
import { titleOf } from '../media.js';
import { keepPlace, placeOf } from './positions.js';
import { remember, remembered } from '../prefs.js';
import { entries, following, paused, picked, playingKey, start, step, stop } from './queue.js';
import { sourceOf } from './source.js';
import { speed } from './speed.js';
import './tabsync.js';
import { ready, shown, choice, choiceFor } from './tracks.js';
import { nodeChanged } from '../failover.js';

/** @typedef {import('./queue.js').Entry} Entry */
/**
 * @typedef {{media: HTMLMediaElement, entry: Entry | null, repairing: Entry | null, source: import('./source.js').Source}} Deck
 *   entry: the loaded entry; repairing: the entry being recovered after an error
 */

const loadAhead = 40; // seconds before the end
const lead = 0.01; // seconds that an element needs to start; the next song starts this much early
const restartAfter = 5; // seconds after which "previous" restarts the item
const keepEvery = 15; // seconds
const stuckAfter = 6000; // ms
const lendAfter = 3; // seconds of playback before looking for cast devices; skimming needs none

/**
 * Emitted when an entry cannot be played, with the entry, the reason ('format' or an error message), and whether the user picked it. An
 * entry that was not picked is skipped if its format is the reason.
 */
export const failed = channel();

/** Why the current entry could not be played, until it is tried again; '' if nothing is wrong. */
export const failure = signal('');

export const position = signal(0);
export const duration = signal(0);
export const volume = signal(Math.min(1, Math.max(0, Number(remembered('volume', '0.8')) || 0)));
export const muted = signal(false);
/** The volume multiplier during a fade-out, 0 to 1. */
export const fade = signal(1);
/** Whether playback is buffering. */
export const waits = signal(false);
const stalls = signal(0); // buffering stalls, not counting seeks
/** Whether playback has stalled more than once, or for a long time. */
export const stutters = computed(() => stalls.value > 1);
/** Records a long stall. */
export const noteLongWait = () => { stalls.value += 2; };

/** @type {(media: HTMLMediaElement, way?: import('./source.js').Way) => Deck} */
const deckOf = (media, way) => {
  const source = sourceOf(media, {
    shows: (quality) => { if (one === deck) shown.value = quality; },
    failed: (why) => settle(one, why),
  }, way);
  const one = /** @type {Deck} */ ({ media, entry: null, repairing: null, source });
  return one;
};
const [film, ...sounds] = ['video-player', 'audio-player', 'audio-ahead'].map((id) => deckOf(/** @type {HTMLMediaElement} */ (byId(id))));
const away = deckOf(element, byAddress);
const decks = [film, ...sounds, away];

/** @type {Deck | null} */
let deck = null; // the deck of the current entry
let failures = 0; // entries in a row that could not be played
let failedPreload = ''; // key of an entry that failed to preload
let unfit = ''; // key of an entry that cannot be cast
let cue = 0; // timer that starts the next song
let keptAt = 0; // last saved position
let aliveAt = 0; // when the element last advanced or received data
let from = 0; // start position of the next item; overrides its resume position
let broken = ''; // key of the entry that failed, and waits for the user to retry
let brokenAt = 0; // where the retry resumes

for (const one of decks) watch(one);
setInterval(() => { if (deck && isStuck(deck)) repair(deck); }, 2000);
addEventListener('pagehide', () => keep());
nodeChanged.on((/** @type {{lost: boolean}} */ { lost }) => {
  if (lost) decks.filter(({ media }) => left(media) > 0 && !isWhole(media)).forEach((one) => repair(one));
});
effect(() => {
  const key = playingKey.value;
  paused.value;
  untracked(() => follow(key));
});
effect(() => {
  for (const one of decks) {
    setLevel(one);
    one.media.muted = muted.value;
  }
});
effect(() => { for (const { media } of decks) media.defaultPlaybackRate = media.playbackRate = speed.value; });
effect(() => {
  const wanted = isCast.value ? castChoice.value : choice.value;
  untracked(() => {
    move();
    choose(wanted);
  });
});
element.addEventListener('volumechange', () => {
  if (deck !== away || fade.peek() < 1) return;
  volume.value = element.volume; // changed on the device itself
  muted.value = element.muted;
});

/** @param {Deck} one */
function setLevel({ media, entry }) {
  media.volume = Math.min(1, volume.value * (media === element ? 1 : levelOf(entry))) * fade.value;
}

/** @param {string} key */
function follow(key) {
  if (deck && deck.entry?.key === key) return obey();
  const entry = entries.peek().find((one) => one.key === key);
  keep(deck?.entry?.item.kind === 'video' && entries.peek().some((one) => one.key === deck?.entry?.key));
  if (entry && key === broken) {
    if (paused.peek()) return;
    from ||= brokenAt;
  }
  broken = failure.value = '';
  stalls.value = 0;
  if (entry) take(entry);
  else {
    deck = null;
    decks.forEach(release);
  }
  showPlace();
}

/** @param {Entry} entry */
function take(entry) {
  const before = deck;
  if (isCast.peek()) deck = away;
  else deck = entry.item.kind === 'video' ? film : sounds.find((one) => one.entry?.key === entry.key) ?? sounds.find((one) => one !== before) ?? sounds[0];
  if (before && before !== deck) leave(before);
  if (deck.entry?.key !== entry.key) load(deck, entry, from);
  else {
    if (from) deck.source.seek(from);
    begin(deck, from);
  }
  from = 0;
}

/**
 * Moves playback to the cast device or back, at the same position. It comes back paused: someone who turns off the TV does not want the
 * film to continue on the laptop.
 */
function move() {
  const before = deck;
  if (!before?.entry || (before === away) === isCast.peek()) return;
  keep();
  from = before.source.place();
  if (before === away) paused.value = true;
  take(before.entry);
}

/**
 * Loads the current item into the cast element, so that the browser looks for devices that can play it. Until one is found, the first item
 * is enough.
 */
async function lend() {
  const entry = deck?.entry;
  if (!entry || deck === away || !isSearching.peek() || entry.key === unfit || (!isNear.peek() && (away.entry || position.peek() < lendAfter))) return;
  const isSame = away.entry?.key === entry.key;
  away.entry = entry;
  try {
    if (isSame) await away.source.choose(castChoice.peek());
    else await away.source.open(entry.item, 0, castChoice.peek());
  } catch {
    settle(away, 'format');
  }
}

/**
 * @param {Deck} one
 * @param {Entry} entry
 * @param {number} place start position in seconds; 0 uses the resume position
 */
async function load(one, entry, place) {
  one.entry = entry;
  untracked(() => setLevel(one));
  one.source.close();
  if (one === deck) waits.value = !paused.peek();
  try {
    const [kept] = await Promise.all([place || placeOf(entry.item), ready(entry.item)]);
    if (one.entry !== entry) return;
    await one.source.open(entry.item, kept, one === away ? castChoice.peek() : choiceFor(entry.item));
    if (one === deck && one.entry === entry) begin(one, place, kept);
  } catch (error) {
    if (one.entry === entry) settle(one, error.message);
  }
}

/** Switches to another quality or other tracks. @param {import('./hls.js').Choice} wanted */
async function choose(wanted) {
  const one = deck;
  if (!one?.entry || one.entry.key !== playingKey.peek()) return;
  try {
    if (await one.source.choose(wanted)) settle(one, '');
  } catch (error) {
    settle(one, error.message);
  }
}

/**
 * Plays what an element has loaded. Shows a toast if it resumes from a saved position rather than a requested one.
 * @param {Deck} one
 * @param {number} asked
 * @param {number} [at] the start position in seconds
 */
function begin({ source, entry }, asked, at = source.place()) {
  keptAt = at;
  obey();
  if (keptAt && !asked && entry && !paused.peek()) {
    toast(t('play.goesOn', { name: titleOf(entry.item), at: clock(keptAt) }), '', { label: t('play.fromStart'), run: () => seek(0) });
  }
}

function obey() {
  if (!deck?.source.isOpen()) return; // still waiting for its URL
  const { media } = deck;
  if (paused.peek()) media.pause();
  else if (media.paused) media.play().catch((error) => { if (error.name === 'NotAllowedError' && media === deck?.media) notAllowed(deck); });
}

/**
 * Handles blocked autoplay. Some browsers need a user gesture for each element, so fall back to the other audio element, which has had one.
 * @param {Deck} one
 */
function notAllowed(one) {
  const other = sounds.find((sound) => sound !== one);
  if (picked.peek() || !sounds.includes(one) || !one.entry || !other) {
    paused.value = true;
    return;
  }
  picked.value = true; // so that this is tried once
  deck = other;
  load(other, one.entry, 0);
  release(one);
}

/**
 * Stops the previous element, but lets the last moment of a song play out during a gapless transition.
 * @param {Deck} one
 */
function leave(one) {
  if (one === film) release(film);
  else if (!(one.media.duration - one.media.currentTime < 0.2)) one.media.pause();
}

/** @param {Deck} one */
function release(one) {
  one.entry = null;
  one.source.close();
}

/**
 * Whether an element should be playing but neither advances nor receives data. Some browsers wait forever on a silently dropped connection.
 * @param {Deck} one
 */
function isStuck({ media }) {
  if (media === element || paused.peek() || media.paused || media.ended || performance.now() - aliveAt < stuckAfter) return false;
  aliveAt = performance.now();
  return true;
}

/** @param {Deck} one */
function watch(one) {
  const { media } = one;
  // Ignore events after an error: some browsers then report a pause, others the end.
  const on = (/** @type {string[]} */ types, /** @type {() => void} */ act) =>
    types.forEach((type) => media.addEventListener(type, () => { if (one === deck && !media.error) act(); }));
  on(['play', 'pause'], () => { if (!media.ended) paused.value = media.paused; }); // by the browser or the system
  on(['play', 'timeupdate', 'progress', 'loadstart'], () => { aliveAt = performance.now(); });
  on(['pause'], keep);
  on(['timeupdate', 'seeked', 'durationchange'], moved);
  on(['seeking'], showPlace);
  on(['playing'], () => { failures = 0; });
  on(['playing', 'pause'], () => { waits.value = false; });
  on(['waiting'], () => {
    waits.value = !media.paused;
    if (!media.paused && !media.seeking && media.played.length) stalls.value += 1;
  });
  on(['emptied'], () => { waits.value = true; }); // it is loading another source
  on(['ended'], ended);
  // Only its sound can be decoded.
  on(['loadedmetadata'], () => { if (one === film && film.media instanceof HTMLVideoElement && film.media.videoWidth === 0) repair(one, 'format'); });
  media.addEventListener('error', () => {
    if (one === deck) waits.value = !paused.peek();
    repair(one);
  });
}

function moved() {
  showPlace();
  if (Math.abs(position.peek() - keptAt) >= keepEvery) keep();
  prepare();
  lend();
}

function showPlace() {
  const { media, entry } = deck ?? {};
  position.value = deck?.source.place() ?? 0;
  duration.value = media && media.duration > 0 && Number.isFinite(media.duration) ? media.duration : entry?.item.duration ?? 0;
}

/** @param {boolean} [isLeft] another video of the same queue follows */
function keep(isLeft = false) {
  if (!deck?.entry || deck.media.readyState === HTMLMediaElement.HAVE_NOTHING) return;
  keptAt = deck.source.place();
  keepPlace(deck.entry.item, keptAt, deck.media.duration, isLeft);
}

/** @param {HTMLMediaElement} media seconds to its end */
const left = ({ duration: end, currentTime }) => end - currentTime;

/**
 * Whether the rest of the media is buffered.
 * @param {HTMLMediaElement} media
 */
function isWhole({ buffered, duration: end, currentTime }) {
  const last = buffered.length - 1;
  return last >= 0 && buffered.start(last) <= currentTime && buffered.end(last) > end - 0.05;
}

// prepare preloads the next song and starts it as the current one ends.
function prepare() {
  const next = following.peek();
  const now = deck;
  const ahead = sounds.find((one) => one !== now);
  if (!now || !sounds.includes(now) || !ahead || next?.item.kind !== 'audio' || next.key === now.entry?.key) return;
  if (!(left(now.media) < loadAhead)) return;
  if (ahead.entry?.key !== next.key && next.key !== failedPreload) load(ahead, next, 0);
  if (left(now.media) > 0.6 || !isWhole(now.media)) return; // the duration may only be an estimate
  const look = () => {
    if (deck !== now || now.media.paused || following.peek() !== next || ahead.media.readyState < HTMLMediaElement.HAVE_FUTURE_DATA) return;
    if (left(now.media) > lead) cue = setTimeout(look, (left(now.media) - lead) * 500);
    else start(next.key, false);
  };
  clearTimeout(cue);
  look();
}

function ended() {
  keep();
  const next = following.peek();
  if (!next) paused.value = true;
  else if (next.key !== playingKey.peek()) start(next.key, false);
  else {
    seek(0);
    obey();
  }
}

/**
 * Recovers from a playback error by reloading the entry, or by switching from the file to a stream.
 * @param {Deck} one
 * @param {string} [known] 'format' if the cause is known to be the format
 */
async function repair(one, known) {
  const { entry } = one;
  if (!entry || !one.source.isOpen() || (one.repairing === entry && !known)) return;
  one.repairing = entry;
  const isWanted = () => one.entry === entry;
  const why = await one.source.repair(isWanted, known);
  if (one.repairing === entry) one.repairing = null;
  if (isWanted()) settle(one, why);
}

/**
 * Handles the result of loading or recovering a deck.
 * @param {Deck} one
 * @param {string} why 'format' or an error message on failure, else ''
 */
function settle(one, why) {
  if (one === deck) return why ? fail(why) : obey();
  if (!why) return;
  if (one === away) unfit = one.entry?.key ?? '';
  else failedPreload = one.entry?.key ?? '';
  release(one); // it is loaded again when its turn comes, and any error is reported then
}

/** @param {string} why 'format' or an error message */
function fail(why) {
  const entry = deck?.entry;
  if (!deck || !entry) return;
  const chosen = picked.peek();
  failures += 1;
  broken = entry.key;
  brokenAt = why === 'format' ? 0 : deck.source.place() || position.peek();
  release(deck);
  deck = null;
  waits.value = false;
  failure.value = why === 'format' ? '' : why;
  failed.emit(entry, why, chosen);
  if (!chosen && why === 'format' && failures < entries.peek().length) step(1, false);
  else if (entry.item.kind === 'video' && why === 'format') stop();
  else paused.value = true;
}

/** Whether the queue has played to its end. */
export const hasEnded = () => Boolean(deck?.media.ended) && paused.peek() && !following.peek();

/** @param {number} seconds from the beginning */
export function seek(seconds) {
  if (!deck || !(duration.peek() > 0)) return;
  deck.source.seek(Math.min(duration.peek() - 0.05, Math.max(0, seconds)));
  showPlace();
}

/** @param {number} seconds back or ahead */
export const seekBy = (seconds) => seek((deck?.source.place() ?? 0) + seconds);

/** Restarts the current item if it has played for a few seconds; otherwise goes to the previous one. */
export function previous() {
  if (position.peek() > restartAfter) seek(0);
  else step(-1);
}

/** @param {number} to 0 to 1 */
export function setVolume(to) {
  volume.value = Math.min(1, Math.max(0, to));
  muted.value = false;
  remember('volume', String(volume.peek()));
}

/**
 * Sets the start position of the next item to be loaded.
 * @param {number} seconds
 */
export function beginAt(seconds) {
  from = seconds;
}
