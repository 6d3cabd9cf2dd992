// @ts-check
// Turns the settings for one film into those of a preset. Tracks are chosen by number, which means nothing in the next film, so they become
// languages.

import { isByNumber, mainOf, parseTracks, tracksText } from './tracklist.js';

/** @typedef {import('./draft.js').Values} Values */
/** @typedef {import('./view/samples.js').Track} Track */
/** @typedef {{values: Values, isExact: boolean}} Translation isExact: it would choose the same tracks in this film */

/** @param {Track | undefined} track */
const languageOf = (track) => (track?.language === 'und' ? '' : track?.language ?? '');

/** @type {(type: string, list: string, all: Track[]) => Translation} */
function listAsLanguages(type, list, all) {
  const entries = parseTracks(list);
  const main = type === 'audio' ? mainOf(entries) : undefined;
  const chosen = entries.toSorted((a, b) => Number(b === main) - Number(a === main)) // the first language is the default
    .map(({ source, settings }) => ({
      track: all.find(({ number }) => number === Number(source)),
      settings: Object.fromEntries(Object.entries(settings).filter(([name]) => name !== 'default')),
    }));
  const languages = [...new Set(chosen.map(({ track }) => languageOf(track)))];
  const isChosen = (/** @type {Track} */ track) => entries.some(({ source }) => Number(source) === track.number);
  const settings = new Set(chosen.map((one) => JSON.stringify(one.settings)));
  const { codec, ...others } = chosen[0].settings;
  const isUniform = settings.size === 1 && !Object.keys(others).length;
  const shared = /** @type {Values} */ (isUniform && codec ? { audio_codec: codec } : {});
  if (languages.includes('')) return { values: shared, isExact: isUniform && all.every(isChosen) };
  const dropsTheSame = all.every((track) => isChosen(track) || !languages.includes(languageOf(track)));
  if (isUniform) return { values: { ...shared, [`${type}_languages`]: languages.join(',') }, isExact: dropsTheSame };
  const byLanguage = new Set(chosen.map((one) => tracksText([{ source: languageOf(one.track), settings: one.settings }])));
  const isOnly = (/** @type {string} */ language) => all.filter((track) => languageOf(track) === language).length === 1;
  return { values: { [type]: [...byLanguage].join(';') }, isExact: languages.every(isOnly) };
}

/** @type {(number: string, all: Track[]) => Translation} */
function burnAsLanguage(number, all) {
  const track = all.find((one) => one.number === Number(number));
  const value = track?.forced ? 'forced' : languageOf(track);
  const rivals = all.filter((one) => one !== track && (track?.forced ? one.forced : !one.forced && languageOf(one) === value));
  return { values: value ? { burn_subtitles: value } : {}, isExact: Boolean(value) && !rivals.length };
}

/**
 * Returns the options of a preset, and the names of those that it does not keep as they are.
 * @param {Values} values
 * @param {Track[]} [tracks] of the film; without them, numbers stay
 */
export function portable({ from, to, ...values }, tracks) {
  const options = { ...values };
  const inexact = [];
  for (const name of ['audio', 'subtitle', 'burn_subtitles']) {
    if (!tracks || !isByNumber(values[name])) continue;
    const type = name === 'audio' ? 'audio' : 'subtitle';
    const all = [...new Map(tracks.filter((track) => track.type === type && track.number).map((track) => [track.number, track])).values()];
    const translation = name === type ? listAsLanguages(type, values[name], all) : burnAsLanguage(values[name], all);
    delete options[name];
    Object.assign(options, translation.values);
    if (!translation.isExact) inexact.push(name);
  }
  return { options, inexact, isTrimmed: Boolean(from || to) };
}
