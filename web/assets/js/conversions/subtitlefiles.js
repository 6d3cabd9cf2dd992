// @ts-check
// Subtitle files from the user's computer that go with a film: those that were dropped with it, or added in the Convert view. They are not
// uploaded, but sent with each request.

import { signal } from '../../vendor/preact/signals.js';
import { bytes } from '../format.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';

/** @typedef {{media: string}} Film media: its id; an upload gets that when it has arrived */
/** @typedef {{film: Film, name: string, data: string}} SubtitleFile data: in Base64 */

const largest = 8 << 20; // bytes that the API takes

export const subtitleTypes = ['.srt', '.vtt', '.ass', '.ssa', '.sub', '.smi'];

const added = signal(/** @type {SubtitleFile[]} */ ([]));

/** @param {string} name */
export const isSubtitleFile = (name) => subtitleTypes.some((type) => name.toLowerCase().endsWith(type));

/** @param {Film} film */
export const subtitlesOf = (film) => added.value.filter((file) => file.film === film || (film.media && file.film.media === film.media));

/** @param {SubtitleFile} file */
export const removeSubtitles = (file) => { added.value = added.peek().filter((other) => other !== file); };

/** @param {File} file @returns {Promise<string>} */
const base64Of = (file) => new Promise((done, fail) => {
  const reader = new FileReader();
  reader.onload = () => done(String(reader.result).split(',').at(-1) ?? '');
  reader.onerror = () => fail(reader.error);
  reader.readAsDataURL(file);
});

/** Adds a file to a film, instead of one with the same name. Never rejects. @param {Film} film @param {File} file */
export async function addSubtitles(film, file) {
  const { name } = file;
  const skip = (/** @type {string} */ reason) => toast(t('skipped.file', { name, reason }), 'warn');
  if (file.size > largest) return skip(t('subtitles.tooLarge', { size: bytes(largest) }));
  if (!file.size) return skip(t('skipped.why.empty'));
  const data = await base64Of(file).catch(() => '');
  if (!data) return skip(t('skipped.why.unreadable'));
  const replaced = subtitlesOf(film).filter((other) => other.name === name);
  added.value = [...added.peek().filter((other) => !replaced.includes(other)), { film, name, data }];
  return undefined;
}

/**
 * The film that a subtitle file is named after, or else the only one.
 * @template {{name: string}} F
 * @param {string} name
 * @param {F[]} films
 * @returns {F | undefined}
 */
export function filmFor(name, films) {
  const stemOf = (/** @type {F} */ film) => film.name.replace(/\.[^.]*$/, '').toLowerCase();
  const named = films.filter((film) => name.toLowerCase().startsWith(stemOf(film)) && /^[._ -]/.test(name.slice(stemOf(film).length)));
  return films.length === 1 ? films[0] : named.sort((a, b) => stemOf(b).length - stemOf(a).length)[0];
}

/** The fields of a request that give a video its subtitle files, also those in the library. @param {{id: string}} input */
export function subtitleFields({ id }) {
  const subtitles = subtitlesOf({ media: id }).map(({ name, data }) => ({ name, data }));
  return { external_subtitles: true, ...(subtitles.length > 0 && { subtitles }) };
}
