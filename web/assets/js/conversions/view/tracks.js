// @ts-check
// The tracks of a film, and what the conversion does with each.
//
// For tests and scripts: [data-track="video"], [data-track="audio:N"] and [data-track="subtitle:N"] with data-action-planned=copy|encode|burn|drop;
// an audio track has a select for its codec. #subtitle-input adds a subtitle file, and [data-subtitle-file=NAME] has one.

import { h } from '../../../vendor/preact/preact.js';
import { Button, icon, Select } from '../../ui/components.js';
import { decimal } from '../../format.js';
import { codecText } from '../formats.js';
import { has, t } from '../../i18n.js';
import { attributesOf, languageText, OptionField } from '../options.js';
import { addSubtitles, removeSubtitles, subtitlesOf, subtitleTypes } from '../subtitlefiles.js';
import { isByNumber, mainOf, parseTracks, tracksText } from '../tracklist.js';

/** @typedef {import('./samples.js').Track} Track */
/** @typedef {import('../options.js').Form} Form */

/** @param {import('./samples.js').TrackFormat} format */
const formatOf = ({ codec = '', width, height, fps, channels = 0 }) => [
  codecText(codec), width && height && `${width}×${height}`, fps && `${decimal(fps, 2)} fps`,
  channels > 0 && ({ 1: t('tracks.mono'), 2: t('tracks.stereo'), 6: '5.1', 8: '7.1' }[channels] ?? t('tracks.channels', { n: channels })),
].filter(Boolean).join(' ');

/** @param {Track} track */
const nameOf = ({ language, title, number, forced, file }) => [
  [...new Set([language && languageText(language), title])].filter(Boolean).join(' · ') || t('tracks.numbered', { n: number ?? '' }),
  forced && t('tracks.forced'), file && t('tracks.fromFile'),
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

/** The codecs that an audio track of a video can get. @param {Form['draft']} draft */
const audioCodecs = (draft) => (draft.about.value?.kind === 'video' && draft.options.value.find(({ name }) => name === 'audio_codec')?.values) || [];

/** The options and values that the controls for tracks offer. @param {Form['draft']} draft @param {Track[]} tracks */
export function trackChoices(draft, tracks) {
  const numbers = (/** @type {string} */ type) => numbered(tracks, type).flatMap(([number]) => (number ? String(number) : []));
  return /** @type {[string, string][]} */ ([
    ...numbers('audio').flatMap((number) => [number, ...audioCodecs(draft).map((codec) => `${number}:codec=${codec}`)]).map((value) => ['audio', value]),
    ...numbers('subtitle').flatMap((number) => [['subtitle', number], ['burn_subtitles', number]]),
  ]);
}

/** The audio or subtitle tracks, to choose from. @param {{form: Form, tracks: Track[], type: string, label: string}} props */
export function TrackList({ form: { draft }, tracks, type, label }) {
  const all = numbered(tracks, type);
  const { [type]: list, [`${type}_languages`]: languages } = draft.values.value;
  const isAudioOnly = draft.about.value?.kind === 'audio';
  if (!all.length || (isAudioOnly && type !== 'audio')) return null;
  const planned = languages === 'none' ? [] : all.filter(([number, same]) => number && same.some(isKept)).map(([number, [track]]) => {
    const named = parseTracks(list).find(({ source }) => languageText(source) === languageText(track.language ?? 'und')); // by a preset
    return { source: String(number), settings: named?.settings ?? {} };
  });
  const kept = isByNumber(list) ? parseTracks(list) : planned; // the list counts at once, and also while the node refuses it
  const usual = String(all.find(([, same]) => same.some((track) => track.default && isKept(track)))?.[0]);

  /** @param {typeof kept} entries */
  const keep = (entries) => {
    const sorted = entries.toSorted((a, b) => Number(a.source) - Number(b.source));
    const losesDefault = type === 'audio' && mainOf(sorted)?.settings.default !== 'true' && sorted[0]?.source !== usual; // the first would get it
    const main = losesDefault && sorted.find(({ source }) => source === usual);
    const next = sorted.map((entry) => (entry === main ? { ...entry, settings: { ...entry.settings, default: 'true' } } : entry));
    draft.set(next.length ? { [type]: tracksText(next) } : { [`${type}_languages`]: 'none' });
  };
  /** @type {(source: string, on: boolean) => void} */
  const tick = (source, on) => keep([...kept.filter((entry) => entry.source !== source), ...(on ? [{ source, settings: {} }] : [])]);
  /** @type {typeof tick} */
  const choose = (source, on) => (isAudioOnly ? draft.chooseOnlyTrack(source) : tick(source, on));

  return h('fieldset', { class: 'choices tracks' }, h('legend', { class: 'label' }, label),
    all.flatMap(([number, same]) => (number ? [same] : same.map((track) => [track])).map((one, at) => {
      const [source, name] = [String(number), nameOf(one[0])];
      const entry = kept.find((other) => other.source === source);
      const { codec = '' } = entry?.settings ?? {};
      const choices = type === 'audio' && entry ? audioCodecs(draft).filter((other) => other === codec || draft.offers(type, `${source}:codec=${other}`)) : [];
      return h('div', { key: `${number} ${at}`, class: 'track', 'data-track': `${type}:${number}`, 'data-action-planned': one[0].action },
        h('label', { class: 'checkbox' },
          h('input', {
            type: isAudioOnly ? 'radio' : 'checkbox', name: type, checked: number ? Boolean(entry) : isKept(one[0]),
            disabled: !number || (!entry && !draft.offers(type, source)),
            onChange: (/** @type {{currentTarget: HTMLInputElement}} */ event) => choose(source, event.currentTarget.checked),
          }),
          h('span', null, h('bdi', null, name), h('span', { class: 'small muted', 'data-lost': one.every(isHarmed) }, fateOf(one)))),
        choices.length > 0 && h(Select, {
          label: t('tracks.codecOf', { name }), value: codec, choices: ['', ...choices],
          text: (other) => (other === 'copy' ? t('tracks.copy') : codecText(other) || t('convert.automatic')),
          choose: (next) => keep(kept.map((other) => (other === entry ? { source, settings: { ...other.settings, codec: next } } : other))),
        }));
    })));
}

/** The subtitle files from this computer, and the button that adds one. @param {{film: import('../submit.js').Input}} props */
export function SubtitleFiles({ film: { id: media } }) {
  /** @param {{currentTarget: HTMLInputElement}} event */
  const add = async ({ currentTarget: input }) => {
    for (const file of [...(input.files ?? [])]) await addSubtitles({ media }, file);
    input.value = ''; // so that the same file can be chosen again
  };
  return h('div', { class: 'subtitle-files' },
    subtitlesOf({ media }).map((file) => h('div', { key: file.name, class: 'track', 'data-subtitle-file': file.name },
      icon('captions', 'icon-small'), h('bdi', { class: 'small' }, file.name),
      h(Button, { icon: 'close', label: t('subtitles.remove', { name: file.name }), run: () => removeSubtitles(file) }))),
    h(Button, { icon: 'plus', class: 'compact quiet', run: () => document.getElementById('subtitle-input')?.click() }, t('subtitles.add')),
    h('input', { id: 'subtitle-input', type: 'file', accept: subtitleTypes.join(), multiple: true, hidden: true, onChange: add }));
}

/** Chooses the subtitles to burn in. @param {{form: Form, option: import('../formats.js').Option, tracks: Track[]}} props */
export function BurnField({ form, option, tracks }) {
  const value = form.draft.values.value[option.name] ?? '';
  const choices = new Map([['', t('convert.notSet')], ...numbered(tracks, 'subtitle')
    .filter(([number]) => number && (String(number) === value || form.draft.offers(option.name, String(number))))
    .map(([number, [track]]) => /** @type {[string, string]} */ ([String(number), `${nameOf(track)} (${formatOf(track.source)})`]))]);
  if (!choices.has(value)) choices.set(value, value);
  return h(OptionField, { form, option }, h('select', {
    ...attributesOf(form, option.name), class: 'select', value,
    onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) => form.draft.set({ [option.name]: event.currentTarget.value }),
  }, [...choices].map(([number, text]) => h('option', { key: number, value: number }, text))));
}
