// @ts-check
// Loads an item into a media element: its file if the browser can play that directly, otherwise its HLS stream.

import * as api from '../api.js';
import { addressOf } from './segments.js';
import { openStream } from './hls.js';
import { fileOf } from '../library/downloads.js';
import { masterOf, readOffer } from './masterplaylist.js';
import { recovery } from './recover.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./hls.js').Choice} Choice */
/**
 * @typedef {{item: Item, at: number, choice: Choice, where?: () => Promise<string>, stream?: import('./hls.js').Stream}} Open
 *   at: start position in seconds; where: returns the URL, if the element loads it natively; with neither where nor stream, it is
 *   still opening
 */

/** @typedef {ReturnType<typeof sourceOf>} Source */

/**
 * How an element gets its media, locally or for casting.
 * @typedef {object} Way
 * @property {(item: Item, choice: Choice) => boolean} plays whether the file can be played directly
 * @property {(item: Item) => unknown} markUnplayable records that direct play failed
 * @property {(item: Item) => Promise<string>} file
 * @property {((item: Item, choice: Choice) => Promise<string>) | null} playlist null if the element does not use native HLS
 */

const undecodable = /** @type {Set<string>} */ (new Set()); // ids of items whose files this browser has failed to play

/**
 * Alternative codec names, for browsers that reject the RFC 6381 name. For example, Firefox accepts "mp3" but not "mp4a.40.34".
 * @type {Record<string, string>}
 */
const otherNames = { 'mp4a.40.34': 'mp3', 'mp4a.40.2': 'aac', 'mp4a.40.5': 'aac' };

/**
 * Whether the browser claims to play the file. The type is tried alone first, because browsers reject codecs for types that imply them.
 * @param {HTMLMediaElement} media
 * @param {Item} item
 */
export function playsFile(media, { id, type = '', codecs = '', use_hls: useHLS }) {
  if (useHLS || undecodable.has(id)) return false;
  if (!codecs || media.canPlayType(type) === 'probably') return true;
  const renamed = codecs.split(', ').map((name) => otherNames[name] ?? name).join(', ');
  return [codecs, renamed].some((names) => media.canPlayType(`${type}; codecs="${names}"`) !== '');
}

/**
 * Whether to use native HLS instead of hls.js. In Safari, native HLS also works with AirPlay and on a locked phone.
 * @param {HTMLMediaElement} media
 */
export const takesPlaylists = (media) =>
  media.canPlayType('application/vnd.apple.mpegurl') !== '' && (!('MediaSource' in window) || 'webkitShowPlaybackTargetPicker' in media);

/**
 * Selects an audio track with native HLS. The element lists tracks in the playlist's order.
 * @param {HTMLMediaElement} media
 * @param {Item} item
 * @param {string} name
 */
async function hear(media, item, name) {
  const { sounds } = readOffer(await masterOf(item));
  const tracks = /** @type {{audioTracks?: Iterable<{enabled: boolean}>}} */ (media).audioTracks ?? [];
  [...tracks].forEach((track, i) => { track.enabled = sounds[i]?.name === name; });
}

/** Whether the selected quality or tracks require a stream. @param {Choice} choice */
const isOfStreams = ({ quality, sound, burn }) => Boolean(sound || burn) || quality.startsWith('v');

/** @type {(media: HTMLMediaElement) => Way} */
const here = (media) => ({
  plays: (item, choice) => playsFile(media, item) && !isOfStreams(choice),
  markUnplayable: ({ id }) => undecodable.add(id),
  file: async (item) => await fileOf(item) || api.mediaURL(item),
  playlist: takesPlaylists(media) ? (item, { burn }) => addressOf(item, 'master.m3u8', burn) : null,
});

/**
 * @param {HTMLMediaElement} media
 * @param {import('./hls.js').Listener} listener
 * @param {Way} [way]
 */
export function sourceOf(media, listener, way = here(media)) {
  const recover = recovery(media, loadAt);
  let now = /** @type {Open | null} */ (null);
  let last = 0; // position in seconds; after an error, WebKit reports 0 and Firefox the end of its buffer
  let isLoading = false; // the element does not know the duration of its file yet, and has not been given the position
  const knowsPlace = () => !media.error && !isLoading;
  media.addEventListener('timeupdate', () => { if (knowsPlace()) last = media.currentTime || last; });
  media.addEventListener('seeking', () => { if (knowsPlace()) last = media.currentTime; });
  media.addEventListener('loadedmetadata', () => {
    if (isLoading && last) media.currentTime = last;
    isLoading = false;
  });

  /**
   * Loads a URL, and seeks once the duration is known. Some browsers drop a position that is set earlier, and WebKit with GStreamer goes
   * there but never starts to play.
   * @param {string} url
   * @param {number} seconds
   */
  function loadAt(url, seconds) {
    last = seconds;
    isLoading = true;
    media.src = url;
  }

  /**
   * Loads an item at a position in seconds. Throws on failure, with the message 'format' if the item cannot be played at all.
   * @type {(item: Item, at: number, choice: Choice) => Promise<void>}
   */
  async function open(item, at, choice) {
    close();
    last = at;
    const mine = /** @type {Open} */ ({ item, at, choice });
    now = mine;
    const isFile = way.plays(item, choice);
    const { playlist } = way;
    if (isFile || playlist) {
      const where = () => (isFile || !playlist ? way.file(item) : playlist(item, choice));
      isLoading = true;
      const url = await where();
      if (now !== mine) return;
      mine.where = where;
      loadAt(url, last);
      if (!isFile && choice.sound) media.addEventListener('loadedmetadata', () => { if (now === mine) hear(media, item, choice.sound); }, { once: true });
      return;
    }
    const master = await masterOf(item, choice.burn).catch((error) => { throw error.status === 422 || error.status === 501 ? new Error('format') : error; });
    if (now !== mine) return;
    const from = last;
    const stream = await openStream(media, item, { ...listener, at: from, choice, master });
    if (now !== mine) return stream.close();
    mine.stream = stream;
    if (last !== from) seek(last); // the user has sought meanwhile
  }

  /** Unloads the item and closes the connection. */
  function close() {
    now?.stream?.close();
    now = null;
    isLoading = false;
    media.removeAttribute('src');
    media.load(); // otherwise it keeps playing its buffer
    media.currentTime = 0; // otherwise a pending seek would apply to the next item
  }

  /** The position in seconds, or the pending position while loading. */
  const place = () => (knowsPlace() ? media.currentTime : 0) || (now && last) || 0;

  /** Seeks. An element that is loading, or has failed and would jump to the end, gets the position once it has loaded. @param {number} seconds */
  function seek(seconds) {
    last = seconds;
    if (now?.stream && !now.stream.hasStarted()) reopen(now, seconds);
    else if (knowsPlace()) media.currentTime = seconds;
  }

  /** Opens a stream again at another position, and tells the listener the result. @type {(was: Open, seconds: number) => Promise<void>} */
  async function reopen({ item, choice }, seconds) {
    const opening = open(item, seconds, choice);
    const mine = now;
    const why = await opening.then(() => '', (error) => error.message);
    if (now === mine) listener.failed(why);
  }

  /** Switches quality or tracks at the current position. Returns whether it had to reload. @type {(choice: Choice) => Promise<boolean>} */
  async function choose(choice) {
    if (!now || JSON.stringify(now.choice) === JSON.stringify(choice)) return false;
    const { item, stream, choice: before } = now;
    if (stream && before.burn === choice.burn && !way.plays(item, choice)) {
      now.choice = choice;
      stream.choose(choice);
      return false;
    }
    await open(item, place(), choice);
    return true;
  }

  /** Recovers a stream from a decoding error. Streams handle node failures by themselves. @param {() => boolean} isWanted */
  async function repairStream(isWanted) {
    await new Promise((done) => { setTimeout(done); }); // let a pause event caused by the error fire first, so that it is not taken for the user's
    return isWanted() && media.error && now?.stream ? now.stream.repair() : '';
  }

  /**
   * Recovers after the element or its node has failed. Pass 'format' as `why` if the file is known to be unplayable. Returns the same
   * values as recover.js.
   * @type {(isWanted: () => boolean, why?: string) => Promise<string>}
   */
  async function repair(isWanted, why = '') {
    if (!now?.where) return repairStream(isWanted);
    const { item, choice, where } = now;
    const isFile = way.plays(item, choice);
    const answer = why || await recover(where, isWanted, place);
    if (answer !== 'format' || !isFile || !isWanted()) return answer;
    way.markUnplayable(item);
    try {
      await open(item, place(), choice);
      return '';
    } catch (error) {
      return error.message;
    }
  }

  return { open, close, choose, repair, place, seek, isOpen: () => Boolean(now?.where || now?.stream) };
}
