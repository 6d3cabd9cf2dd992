// @ts-check
// The Item type, and helpers for an item's title, tags and URLs.

import { addressOf } from './router.js';
import * as api from './api.js';
import { channel } from './channel.js';
import { known } from './conversions/formats.js';
import { toast } from './ui/frame.js';
import { t } from './i18n.js';

/**
 * @typedef {{type: string, codec: string, width?: number, height?: number, fps?: number, channels?: number, sample_rate?: number,
 *   bit_rate?: number, language?: string, title?: string}} Stream
 */

/**
 * An item as the API returns it. Empty fields are omitted.
 * @typedef {object} Item
 * @property {string} id
 * @property {string} name
 * @property {string} kind audio or video
 * @property {string} [type] MIME type of the file
 * @property {string} [codecs] in the format of canPlayType
 * @property {boolean} [use_hls] browsers would stop early or choose the wrong track of the file itself
 * @property {number} size bytes
 * @property {number} duration seconds
 * @property {string} created_at
 * @property {Stream[]} streams
 * @property {Record<string, string>} tags
 * @property {string} [title]
 * @property {string} [artist]
 * @property {string} [artist_id] set if the artist has a page
 * @property {string} [album_artist]
 * @property {string} [album]
 * @property {string} [album_id]
 * @property {string} [genre]
 * @property {number} [track]
 * @property {number} [disc]
 * @property {number} [year]
 * @property {string} [recorded] of a home video: the time on the camera's clock
 * @property {string[]} [parts] of a film in several files: ids of those that follow this one
 * @property {string} [poster] URL of its cover
 * @property {boolean} [portrait] that picture is a film's poster, not a scene
 * @property {string} [backdrop] URL of a video's wide image
 * @property {string} [landscape] the same, for lists
 * @property {boolean} [audiobook] it is an audiobook, or part of one
 * @property {string} [later_at] when it was added to Watch later
 * @property {string} [watched_at] when the user last played any of it
 * @property {string} [thumbs] URL of the WebVTT index of its seek bar thumbnails
 * @property {string} [waveform] URL of its waveform
 * @property {number} [position] resume position in seconds
 * @property {boolean} [seen] played to the end
 * @property {'film' | 'episode' | 'extra' | 'own'} [shelf] what a video is
 * @property {string} [series] of which it is an episode
 * @property {string} [series_id]
 * @property {number} [season] 0: specials
 * @property {number} [episode]
 * @property {string} [version] of a film
 * @property {string} [film_id] the same for all versions and parts of a film
 * @property {number} [versions] how many files can be played as this song or video, if there are several
 * @property {string} [version_of] id of the file that lists show instead of this one
 * @property {string} [favourite_at] since when it is a favourite
 * @property {number} [rating] 1 to 100
 * @property {number} [plays]
 * @property {string} [played_at] when it was played last
 * @property {string} [path] in the folders of its owner's library
 * @property {string} [words] URL of a song's lyrics, if it has a lyrics file
 * @property {string} [away_at] since when the disk or node with its file is offline
 * @property {'changes'} [waiting] the user's changes to it are waiting to sync with the other nodes
 * @property {string} [missing_at] since when its file is missing from an external folder
 * @property {number} [songs] for an album in one file: the number of tracks that replace it in lists
 * @property {string} [problem] why its cue sheet, its subtitles or its age rating could not be used
 * @property {boolean} [guest] uploaded by someone else, and not yet accepted by the owner
 * @property {string} [lost_at] since when it is damaged (parts of the file are missing)
 * @property {string} [owner] set if it belongs to another user
 * @property {string} [url] URL of its file, on the page of a public link
 */

/** Emitted with an item that has been deleted. */
export const mediaGone = channel();

/**
 * The file extension in lower case, without the dot; '' if it is not a known media extension.
 * @param {string} name
 */
export function extension(name) {
  const dot = name.lastIndexOf('.');
  const ext = name.slice(dot + 1).toLowerCase();
  return dot > 0 && known.value.extensions.includes(ext) ? ext : '';
}

/**
 * A tag of an item ("title", "artist"), or '' if it has none. The item's tag names may be in any case.
 * @param {Item | null} item
 * @param {string} name
 */
export function tag(item, name) {
  const direct = /** @type {Record<string, unknown> | null} */ (/** @type {unknown} */ (item))?.[name];
  if (typeof direct === 'string' && name !== 'name') return direct;
  const tags = item?.tags ?? {};
  const key = Object.keys(tags).find((k) => k.toLowerCase() === name);
  return key ? String(tags[key]) : '';
}

/**
 * The display title: the title tag, or the file name without its extension. An episode's title starts with its series.
 * @param {Item} item
 */
export function titleOf(item) {
  if (item.series) return [item.series, placeOf(item), item.title].filter(Boolean).join(' · ');
  const ext = extension(item.name);
  return tag(item, 'title') || (ext ? item.name.slice(0, -ext.length - 1) : item.name);
}

/** The season and episode number: S1 E2. @param {Item} item */
const placeOf = ({ season, episode }) => [season && t('series.s', { n: season }), episode && t('series.e', { n: episode })].filter(Boolean).join(' ');

/** The title of an episode, without the name of its series. @param {Item} item */
export const titleOfEpisode = (item) => item.title || (item.episode ? t('series.episodeN', { n: item.episode }) : item.name);

/** @type {[least: number, name: string][]} */
const resolutions = [[3600, '4K'], [1800, 'Full HD'], [1200, 'HD']]; // pixels of the longer side

/** The resolution label, such as "4K"; '' below HD. @param {Item} item */
export function resolutionOf({ streams }) {
  const { width = 0, height = 0 } = streams.find(({ type }) => type === 'video') ?? {};
  return resolutions.find(([least]) => Math.max(width, height) >= least)?.[1] ?? '';
}

/** The address of the page about an item: its own, or that of its series or album; '' for a song without an album. @param {Item} item */
export function pageOf({ id, kind, film_id: film, series_id: series, season, album_id: album, audiobook, shelf }) {
  if (series) return addressOf('library', { series, season: String(season ?? '') });
  if (kind === 'video') return addressOf('library', { show: shelf === 'own' ? 'own' : '', film: film ?? id, file: film ? id : '' });
  return album ? addressOf('library', { show: audiobook ? 'books' : '', album }) : '';
}

/** The address of the search for a name. @param {string} q */
export const searchFor = (q) => addressOf('library', { show: 'search', q });

/** The address of the page of a song's artist, or of the search for a guest on another's album; '' if it names none. @param {Item} item */
export const artistPageOf = ({ kind, artist, artist_id: id, url }) => (kind !== 'audio' || !artist || url
  ? ''
  : id ? addressOf('library', { artist: id }) : searchFor(artist));

/** Props for Cover that prefer an item's landscape image to its poster. @param {Item} item */
export const wide = (item) => ({ kind: item.kind, poster: item.landscape ?? item.poster });

/**
 * The URL of an item's or album's cover at about this size in pixels; '' if it has none yet.
 * @param {{poster?: string}} record
 * @param {160 | 320 | 640 | 1280} size
 */
export const posterOf = ({ poster }, size) => (poster ? `${poster}${poster.includes('?') ? '&' : '?'}size=${size}` : '');

/** Downloads a URL under the file name that the node sends, or else under `name`. @param {string} address */
export function saveFrom(address, name = '') {
  const link = Object.assign(document.createElement('a'), { href: address, download: name, hidden: true });
  document.body.append(link);
  link.click();
  link.remove();
}

/**
 * Downloads an item's file.
 * @param {Item} item
 */
export async function download(item) {
  try {
    const url = await api.mediaURL(item);
    saveFrom(`${url}${url.includes('?') ? '&' : '?'}download=1`);
  } catch (error) {
    toast(error.message, 'bad');
  }
}

/** The index of the episode or chapter that was played last; -1 if none was. @param {Item[]} items */
export function lastPlayed(items) {
  const times = items.map(({ seen, position, watched_at: at = '' }) => ((seen || position) && Date.parse(at)) || 0);
  return times.reduce((best, time, at) => (time > 0 && time >= (times[best] ?? 0) ? at : best), -1);
}

/** The image for an item without one. A module in a folder cannot name it, because its URL differs from that of the bundle. */
export const logoURL = new URL('../logo.svg', import.meta.url).href;
