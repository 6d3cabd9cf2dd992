// @ts-check
// The tracks of a film, and what the conversion does with each.
//
// For tests and scripts: [data-track="video"], [data-track="audio:N"] and [data-track="subtitle:N"] with data-action-planned=copy|encode|burn|drop.

import { h } from '../../../vendor/preact/preact.js';
import { decimal } from '../../format.js';
import { currentLanguage, has, t } from '../../i18n.js';
import { attributesOf, OptionField } from '../options.js';

/** @typedef {import('./samples.js').Track} Track */
/** @typedef {import('../options.js').Form} Form */

/** @type {Record<string, string>} */
const codecs = {
  h264: 'H.264', mpeg2video: 'MPEG-2', mpeg4: 'MPEG-4', ac3: 'AC-3', eac3: 'E-AC-3', truehd: 'TrueHD', opus: 'Opus', vorbis: 'Vorbis', prores: 'ProRes',
  subrip: 'SRT', mov_text: 'MP4 Text', webvtt: 'WebVTT', hdmv_pgs_subtitle: 'PGS', dvd_subtitle: 'VobSub', dvb_subtitle: 'DVB',
};

/** @param {import('./samples.js').TrackFormat} format */
const formatOf = ({ codec = '', width, height, fps, channels = 0 }) => [
  codecs[codec] ?? codec.replace(/^(pcm)_.*/, '$1').toUpperCase(), width && height && `${width}×${height}`, fps && `${decimal(fps, 2)} fps`,
  channels > 0 && ({ 1: t('tracks.mono'), 2: t('tracks.stereo'), 6: '5.1', 8: '7.1' }[channels] ?? t('tracks.channels', { n: channels })),
].filter(Boolean).join(' ');

/** @param {string} code */
function languageOf(code) {
  try {
    const name = code === 'und' ? '' : new Intl.DisplayNames([currentLanguage()], { type: 'language' }).of(code) ?? code;
    return name.charAt(0).toUpperCase() + name.slice(1);
  } catch {
    return code; // files may have any text there
  }
}

/** @param {Track} track */
const nameOf = ({ language, title, number, forced }) => [
  [...new Set([language && languageOf(language), title])].filter(Boolean).join(' · ') || t('tracks.numbered', { n: number ?? '' }),
  forced && t('tracks.forced'),
].filter(Boolean).join(' ');

/** @param {Track} track */
function actionOf({ action, reason, source, output = {} }) {
  if (action === 'encode') return `→ ${formatOf({ ...output, fps: output.fps?.toFixed(2) === source.fps?.toFixed(2) ? 0 : output.fps })}`;
  return '· ' + (has('tracks.dropped.' + reason) && action === 'drop' ? t('tracks.dropped.' + reason) : t('tracks.action.' + action));
}

/** What happens to a track of the input, which may become several. @param {Track[]} all */
const fateOf = (all) => [formatOf(all[0].source), ...all.map(actionOf)].join(' ');

/** The tracks of a type by their number, in the order of the input. @type {(tracks: Track[], type: string) => [number, Track[]][]} */
const numbered = (tracks, type) => [...Map.groupBy(tracks.filter((track) => track.type === type), (track) => track.number ?? 0)].sort(([a], [b]) => a - b);

/** @param {Track} track */
const isKept = ({ action }) => action === 'copy' || action === 'encode';

/** Whether a track loses channels, or is left out against the user's will. @param {Track} track */
const isHarmed = ({ action, reason, source, output }) => (output?.channels ?? Infinity) < (source.channels ?? 0)
  || (action === 'drop' && ['unsupported', 'too_many', 'undecodable'].includes(reason));

/** @param {{tracks: Track[]}} props */
export function VideoTrack({ tracks }) {
  const video = tracks.find(({ type, action }) => type === 'video' && action !== 'drop') ?? tracks.find(({ type }) => type === 'video');
  return video && h('p', { class: 'small muted', 'data-track': 'video', 'data-action-planned': video.action }, fateOf([video]));
}

/** The audio or subtitle tracks, to choose from. @param {{form: Form, tracks: Track[], type: string, label: string}} props */
export function TrackList({ form: { draft }, tracks, type, label }) {
  const all = numbered(tracks, type);
  const { [type]: list = '', [`${type}_languages`]: languages } = draft.values.value;
  const isAudioOnly = draft.about.value?.kind === 'audio';
  if (!all.length || (isAudioOnly && type !== 'audio')) return null;
  // The list in the options counts at once, and also while the node refuses it.
  const entries = list.split(';').map((entry) => entry.trim()).filter(Boolean);
  const isByNumber = entries.length > 0 && entries.every((entry) => /^\d+\s*(:|$)/.test(entry));
  const planned = languages === 'none' ? [] : all.filter(([number, same]) => number && same.some(isKept)).map(([number]) => String(number));
  const kept = isByNumber ? entries : planned;
  const numberIn = (/** @type {string} */ entry) => Number.parseInt(entry, 10);

  /** @param {number} number @param {boolean} on */
  const choose = (number, on) => {
    const others = on && isAudioOnly ? [] : kept.filter((entry) => numberIn(entry) !== number);
    const next = (on ? [...others, String(number)] : others).sort((a, b) => numberIn(a) - numberIn(b));
    const main = next.indexOf(String(all.find(([, same]) => same.some((track) => track.default && isKept(track)))?.[0]));
    if (type === 'audio' && main > 0 && !next.some((entry) => entry.includes('default'))) next[main] += ':default'; // otherwise the first would be
    draft.set(next.length ? { [type]: next.join(';') } : { [`${type}_languages`]: 'none' });
  };
  return h('fieldset', { class: 'choices tracks' }, h('legend', { class: 'label' }, label),
    all.flatMap(([number, same]) => (number ? [same] : same.map((track) => [track])).map((one, at) => h('label', {
      key: `${number} ${at}`, class: 'checkbox', 'data-track': `${type}:${number}`, 'data-action-planned': one[0].action,
    },
    h('input', {
      type: isAudioOnly ? 'radio' : 'checkbox', name: type, disabled: !number,
      checked: number ? kept.some((entry) => numberIn(entry) === number) : isKept(one[0]),
      onChange: (/** @type {{currentTarget: HTMLInputElement}} */ event) => choose(number, event.currentTarget.checked),
    }),
    h('span', null, h('bdi', null, nameOf(one[0])), h('span', { class: 'small muted', 'data-lost': one.every(isHarmed) }, fateOf(one)))))));
}

/** Chooses the subtitles to burn in. @param {{form: Form, option: import('../formats.js').Option, tracks: Track[]}} props */
export function BurnField({ form, option, tracks }) {
  const value = form.draft.values.value[option.name] ?? '';
  const choices = new Map([['', t('convert.notSet')], ...numbered(tracks, 'subtitle').filter(([number]) => number)
    .map(([number, [track]]) => /** @type {[string, string]} */ ([String(number), `${nameOf(track)} (${formatOf(track.source)})`]))]);
  if (!choices.has(value)) choices.set(value, value);
  return h(OptionField, { form, option }, h('select', {
    ...attributesOf(form, option.name), class: 'select', value,
    onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) => form.draft.set({ [option.name]: event.currentTarget.value }),
  }, [...choices].map(([number, text]) => h('option', { key: number, value: number }, text))));
}
