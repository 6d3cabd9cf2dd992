// @ts-check
// The formats, presets and options that the mesh supports, and their labels. Nodes send English labels; translations come from the page's
// dictionaries.

import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { has, t } from '../i18n.js';
import { fieldLabels } from '../nodetext.js';

/** @typedef {{name: string, type: string, default: string, min?: number, max?: number, values?: string[], labels?: Record<string, string>}} Option */
/** @typedef {{name: string, kind: string, text?: string, options: Option[], codecs?: {name: string, label: string, options: Option[]}[]}} Format */
/** @typedef {{name: string, kind: string, format: string, options: Record<string, unknown>, text?: string, label?: string, source?: string}} Purpose */
/**
 * @typedef {{name: string, label: string, type?: string, group?: string, conflicts?: string[], hint?: string, unit?: string, example?: string,
 *   meaning?: Record<string, string>}} OptionText
 */
/** @typedef {{formats: Format[], purposes: Purpose[], extensions: string[], options: OptionText[]}} Conversions */

/** The response of GET /formats; empty until it has loaded. */
export const known = signal(/** @type {Conversions} */ ({ formats: [], purposes: [], extensions: [], options: [] }));

/** @type {Promise<void> | undefined} */
let asked;

/** Fetches the formats, unless they are already loaded. Rejects with the API's error. */
export function learn() {
  asked ??= api.formats().then(
    (/** @type {Conversions} */ answer) => {
      known.value = { ...known.peek(), ...answer };
      for (const { name, label } of known.value.options) fieldLabels.set(`options.${name}`, label);
    },
    (/** @type {Error} */ error) => { asked = undefined; throw error; },
  );
  return asked;
}

/**
 * Returns 'audio' or 'video', or '' if the mesh cannot produce the format.
 * @param {string} format
 */
export const kindOf = (format) => known.value.formats.find(({ name }) => name === format)?.kind ?? '';

/** Whether a format makes a video for a web site: a zip file that only a link can play, and that has no estimate. @param {string} [format] */
export const isLadder = (format) => format === 'hls';

/**
 * The translation of a key if there is one, else the node's English text.
 * @param {string} key
 * @param {string} words
 */
const say = (key, words) => (has(key) ? t(key) : words);

/** What all formats have in common about an option. @param {string} name */
export const optionAbout = (name) => known.value.options.find((option) => option.name === name);

/** @param {Format} format */
export const formatText = ({ name, text = '' }) => [name.toUpperCase(), say('format.' + name, text)].filter(Boolean).join(' – ');

/** A saved preset has only its name, also if a built-in one has that too. @param {Purpose} purpose */
export const purposeText = ({ name, label, text }) => (label || text ? say('purpose.' + name, label || text || name) : name);

/** @param {string} name of an option */
export const optionText = (name) => say('option.' + name, optionAbout(name)?.label ?? name);

/** @param {string} name of an option */
export const optionHint = (name) => say('option.hint.' + name, optionAbout(name)?.hint ?? '');

/**
 * The description of an option's value, or '' if it needs none.
 * @param {string} name
 * @param {string} value
 */
export const valueMeaning = (name, value) => say('option.value.' + `${name}.${value}`, optionAbout(name)?.meaning?.[value] ?? '');

const soundRates = ['64k', '96k', '128k', '160k', '192k', '256k', '320k', '384k', '448k'];
const pictureRates = ['500k', '1000k', '2000k', '4000k', '6000k', '8000k', '12000k', '20000k'];

/** The choices of a select. @param {Option} option @param {string} value */
export function choicesOf({ type, values, min = 0, max = Infinity, default: usual }, value) {
  const bits = (/** @type {string} */ rate) => Number.parseInt(rate, 10) * 1000;
  const rates = (max > 1e6 ? pictureRates : soundRates).filter((rate) => bits(rate) >= min && bits(rate) <= max);
  const all = [...new Set([...(values ?? (type === 'bitrate' ? rates : [])), usual, value])].filter(Boolean);
  if (type === 'bitrate') all.sort((a, b) => bits(a) - bits(b));
  return usual ? all : ['', ...all];
}

/** @type {Record<string, string>} */
const codecNames = {
  h264: 'H.264', mpeg2video: 'MPEG-2', mpeg4: 'MPEG-4', ac3: 'AC-3', eac3: 'E-AC-3', truehd: 'TrueHD', opus: 'Opus', vorbis: 'Vorbis', prores: 'ProRes',
  subrip: 'SRT', mov_text: 'MP4 Text', webvtt: 'WebVTT', hdmv_pgs_subtitle: 'PGS', dvd_subtitle: 'VobSub', dvb_subtitle: 'DVB',
};

/** The usual spelling of FFmpeg's name for a codec. @param {string} codec */
export const codecText = (codec) => codecNames[codec] ?? codec.replace(/^(pcm)_.*/, '$1').toUpperCase();
