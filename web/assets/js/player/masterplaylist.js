// @ts-check
// Reads a video's qualities and tracks from its HLS master playlist. This also works for visitors with only a public link.

import { textPart } from './segments.js';

/** @typedef {import('../media.js').Item} Item */
/**
 * An audio or subtitle track. `name` is the name of its playlist, or the track number for image subtitles, which are burned in. `title` is
 * its title in the file, such as Commentary.
 * @typedef {{name: string, language: string, title: string, isPicture?: boolean, isForced?: boolean, isExtra?: boolean}} Track
 */
/**
 * @typedef {{qualities: string[], height: number, sounds: Track[], captions: Track[], hasChapters: boolean}} Offer
 *   qualities: best first; 'copy' is the original, others are v plus the maximum height. height: of the video. sounds: the first
 *   is the default
 */

/** @type {Offer} */
export const nothing = { qualities: [], height: 0, sounds: [], captions: [], hasChapters: false };

/**
 * The attributes of a line of a playlist, see https://datatracker.ietf.org/doc/html/rfc8216#section-4.2.
 * @param {string} line
 */
const attributesOf = (line) =>
  Object.fromEntries([...line.matchAll(/([A-Z0-9-]+)=(?:"([^"]*)"|([^,]*))/g)].map(([, name, quoted, plain]) => [name, quoted ?? plain]));

/**
 * The name of a playlist, from its URL: v720, copy, a1, s3. The suffix for burned-in subtitles is removed. In a ladder it is the
 * name of the folder, such as audio-1, and 720p or 720p-hdr becomes v720.
 * @param {string} address
 */
export const nameOf = (address) =>
  /([^/?]+)(?:\/index)?\.m3u8/.exec(address)?.[1].replace(/^(copy|v\d+)s\d+$/, '$1').replace(/^(\d+)p(-hdr)?$/, 'v$1') ?? '';

/** Whether a master playlist is that of a ladder, whose segments need no encoding. @param {string} master */
export const isLadder = (master) => /^\d+p\/index\.m3u8/m.test(master);

/** The canonical language tag, such as "es" for "spa"; '' if the text is not a valid tag. @param {string} text */
function languageOf(text) {
  try {
    return Intl.getCanonicalLocales(text)[0] ?? '';
  } catch {
    return '';
  }
}

/**
 * The title of a track; '' if its name is just its language and number, or if it comes from an external file.
 * @param {Record<string, string>} track
 */
function titleOf({ NAME = '', LANGUAGE = '', URI = '' }) {
  const number = /^(?:a|s|audio-|subtitles-)(\d+)$/.exec(nameOf(URI))?.[1];
  const language = languageOf(LANGUAGE);
  const ownName = language && new Intl.DisplayNames([language], { type: 'language' }).of(language)?.toLowerCase(); // a ladder says Español
  const untitled = [`${LANGUAGE || 'Track'} ${number}`.toLowerCase(), ownName, `${ownName} ${number}`];
  return !number || untitled.includes(NAME.toLowerCase()) ? '' : NAME;
}

/** The maximum height of a quality; Infinity for the original. @param {string} name */
export const heightOf = (name) => (name === 'copy' ? Infinity : Number(name.slice(1)));

/** Whether the browser can decode a quality. hls.js skips the others. @param {Record<string, string>} quality */
const isShown = ({ CODECS }) => !CODECS || !('MediaSource' in window) || MediaSource.isTypeSupported(`video/mp4; codecs="${CODECS}"`);

/**
 * @param {string} master the playlist
 * @returns {Offer}
 */
export function readOffer(master) {
  const lines = master.split(/\r?\n/);
  /** @type {(tag: string) => Record<string, string>[]} */
  const all = (tag) => lines.filter((line) => line.startsWith(`#EXT-X-${tag}:`)).map(attributesOf);
  /** @type {(type: string) => Track[]} */
  const tracks = (type) => all('MEDIA').filter(({ TYPE, URI }) => TYPE === type && URI)
    .toSorted((a, b) => Number(b.DEFAULT === 'YES') - Number(a.DEFAULT === 'YES'))
    .map((track) => ({
      name: nameOf(track.URI), language: languageOf(track.LANGUAGE ?? ''), title: titleOf(track),
      ...(track.FORCED === 'YES' && { isForced: true }), ...(track.CHARACTERISTICS === 'public.auxiliary-content' && { isExtra: true }),
    }));
  const qualities = lines.filter((line, i) => line && !line.startsWith('#') && isShown(attributesOf(lines[i - 1] ?? ''))).map(nameOf);
  const sessionData = all('SESSION-DATA').map(({ 'DATA-ID': id = '', VALUE = '' }) => ({ id, value: VALUE }));
  return {
    qualities: [...new Set(qualities)].filter((name) => /^(copy|v\d+)$/.test(name)).sort((a, b) => heightOf(b) - heightOf(a)),
    height: Math.max(0, ...all('STREAM-INF').map(({ RESOLUTION = '0' }) => Math.min(...RESOLUTION.split('x').map(Number)))),
    sounds: tracks('AUDIO'),
    captions: [
      ...tracks('SUBTITLES'),
      ...sessionData.filter(({ id }) => id.startsWith('malla.burn.')).map(({ id, value }) => ({
        name: id.slice('malla.burn.'.length), language: languageOf(value),
        title: sessionData.find((one) => one.id === id.replace('burn', 'title'))?.value ?? '', isPicture: true,
      })),
    ],
    hasChapters: sessionData.some(({ id, value }) => id === 'malla.chapters' && value !== '0'),
  };
}

const known = /** @type {Map<string, Promise<string>>} */ (new Map()); // id and burn -> playlist
const most = 30; // cache size
const refusals = /** @type {Map<string, string>} */ (new Map()); // item id -> why it cannot be streamed, as a message

/** Why the mesh refused to stream an item on the last request; '' if it did not. @param {Item} item */
export const refusalOf = (item) => refusals.get(item.id) ?? '';

/** Drops an item's cached master playlists, so that new tracks are picked up. @param {Item} item */
export const forget = ({ id }) => { for (const key of known.keys()) if (key.startsWith(id)) known.delete(key); };

/**
 * The master playlist of an item's stream, fetched once.
 * @param {Item} item
 * @param {string} [burn] the subtitle track to burn in
 */
export function masterOf(item, burn = '') {
  const key = `${item.id} ${burn}`;
  const there = known.get(key);
  if (there) return there;
  const master = textPart(item, 'master.m3u8', { burn });
  known.set(key, master);
  master.then(() => refusals.delete(item.id), (error) => {
    known.delete(key);
    if (error.status === 422 || error.status === 501) refusals.set(item.id, error.message);
  });
  if (known.size > most) known.delete([...known.keys()][0]);
  return master;
}
