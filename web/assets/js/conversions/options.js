// @ts-check
// The controls for conversion options. They are built from the API's descriptions, so a new option needs no change here.
//
// For tests and scripts: #FORM-format, #FORM-option-NAME, details[data-group=NAME], #FORM-unused.

import { h } from '../../vendor/preact/preact.js';
import { Button } from '../ui/components.js';
import { listed } from '../format.js';
import { choicesOf, codecText, formatText, known, optionAbout, optionHint, optionText, valueMeaning } from './formats.js';
import { currentLanguage, t } from '../i18n.js';
import { parseTracks, settingText } from './tracklist.js';

/** @typedef {import('./formats.js').Option} Option */
/** @typedef {import('../ui/components.js').Children} Children */
/** @typedef {{draft: import('./draft.js').Draft, id: string, wrong?: string}} Form id: the prefix of its ids; wrong: the field that was refused */
/** @typedef {{currentTarget: HTMLInputElement}} Input */

/** The keys of the texts for options that are not set. Any other is "None". @type {Record<string, string[]>} */
const unset = {
  'convert.unset': ['resolution', 'fps', 'channels', 'sample_rate', 'bit_depth', 'loudness'],
  'convert.automatic': [
    'audio_codec', 'audio_bitrate', 'bitrate', 'video_bitrate', 'video_bit_depth', 'profile', 'level', 'keyframe_interval', 'audio', 'subtitle',
  ],
  'convert.allTracks': ['audio_languages', 'subtitle_languages'],
};

/** @param {string} name */
const unsetText = (name) => t(Object.keys(unset).find((key) => unset[key].includes(name)) ?? 'convert.notSet');

/** The name of a language, or '' for und. @param {string} code */
export function languageText(code) {
  try {
    const name = code === 'und' ? '' : new Intl.DisplayNames([currentLanguage()], { type: 'language' }).of(code) ?? code;
    return name.charAt(0).toUpperCase() + name.slice(1);
  } catch {
    return code; // files may have any text there
  }
}

/** A list of tracks in words. @param {string} list */
const tracksInWords = (list) => parseTracks(list).map(({ source, settings }) => {
  const said = Object.entries(settings).map(([name, value]) => (name === 'codec' ? valueText('audio_codec', value) : settingText(name, value)));
  const name = /^[a-z]{2,3}$/.test(source) ? languageText(source) || source : source;
  return said.length ? `${name} (${said.join(', ')})` : name;
}).join(', ');

/** Formats an option's value for display. @type {(name: string, value: unknown) => string} */
export function valueText(name, value) {
  const text = String(value);
  const { type, unit } = optionAbout(name) ?? {};
  const meaning = valueMeaning(name, text);
  if (meaning) return meaning;
  if (type === 'switch') return t(text === 'true' ? 'convert.on' : 'convert.off');
  if (type === 'list') return tracksInWords(text);
  if (type === 'bitrate') return `${text.replace(/k$/i, '')} kbit/s`;
  if (name.endsWith('_codec')) return known.value.formats.flatMap(({ codecs = [] }) => codecs).find((one) => one.name === text)?.label ?? codecText(text);
  if (name.endsWith('_languages') || name === 'burn_subtitles') return languagesInWords(text);
  return unit ? `${text} ${unit}` : text;
}

/** @param {string} text */
function languagesInWords(text) {
  if (text === 'none') return t('convert.notSet');
  if (text === 'forced') return t('tracks.forcedOnly');
  return /^[a-z]{2,3}(,[a-z]{2,3})*$/.test(text) ? text.split(',').map((code) => languageText(code) || code).join(', ') : text;
}

/** A slider whose right end is better. @param {{option: Option, value: string, set: (value: string) => void, text?: string} & Record<string, unknown>} props */
export function Slider({ option: { name, type, min = 0, max = 0, default: usual }, value, set, text, ...attributes }) {
  const now = Number(value || usual);
  const isReversed = name === 'crf';
  const said = text ?? (now === Number(usual) ? t('convert.default', { value: now }) : String(now));
  return h('div', { class: 'slider' },
    h('input', {
      step: type === 'integer' ? 1 : 0.1, ...attributes, type: 'range', min, max, value: now, dir: isReversed ? 'rtl' : undefined, 'aria-valuetext': said,
      style: { '--fill': `${(100 * (isReversed ? max - now : now - min)) / (max - min || 1)}%` },
      onInput: (/** @type {Input} */ event) => set(event.currentTarget.value),
    }),
    h('span', { class: 'small', 'aria-hidden': 'true' }, said));
}

/** @param {{option: Option, draft: Form['draft']} & Record<string, unknown>} props */
function Control({ option, draft, ...attributes }) {
  const { name, type, default: usual } = option;
  const [value, set] = [draft.values.value[name] ?? '', (/** @type {string} */ text) => draft.set({ [name]: text })];
  const take = (/** @type {Input} */ event) => set(event.currentTarget.value === usual ? '' : event.currentTarget.value);
  if ((type === 'integer' || type === 'number') && usual && option.max) return h(Slider, { ...attributes, option, value, set });
  if (type === 'bitrate' || option.values?.length) {
    const textOf = (/** @type {string} */ choice) => {
      const text = choice ? option.labels?.[choice] ?? valueText(name, choice) : unsetText(name);
      return choice && choice === usual ? t('convert.default', { value: text }) : text;
    };
    return h('select', { ...attributes, class: 'select', value: value || usual, onChange: take },
      choicesOf(option, value).filter((choice) => [value, usual].includes(choice) || draft.offers(name, choice))
        .map((choice) => h('option', { key: choice, value: choice }, textOf(choice))));
  }
  const input = h('input', {
    ...attributes, class: 'input', value, autocomplete: 'off', spellcheck: false, placeholder: usual || (type === 'time' ? '0:00:00' : unsetText(name)),
    inputMode: (type === 'integer' || type === 'number') && (option.min ?? 0) >= 0 ? 'decimal' : 'text',
    onInput: (/** @type {Input} */ event) => set(type === 'number' ? event.currentTarget.value.replace(',', '.') : event.currentTarget.value),
  });
  const unit = optionAbout(name)?.unit;
  return unit ? h('div', { class: 'with-unit' }, input, h('span', { class: 'muted' }, unit)) : input;
}

/** The attributes of the control for an option. @param {Form} form @param {string} name */
export const attributesOf = ({ id, wrong }, name) => ({ id: `${id}-option-${name}`, 'aria-invalid': wrong === `options.${name}` || undefined });

/** A control with its label and hint. Children replace the usual control. @param {{form: Form, option: Option, children?: Children}} props */
export function OptionField({ form, option, children }) {
  const { name } = option;
  const own = attributesOf(form, name);
  const hint = children ? '' : optionHint(name);
  return h('div', { class: 'field' }, h('label', { for: own.id }, optionText(name)),
    children ?? h(Control, { ...own, 'aria-describedby': hint ? `${own.id}-hint` : undefined, option, draft: form.draft }),
    hint && h('span', { class: 'hint', id: `${own.id}-hint` }, hint));
}

/** The options of a draft, and those that only its preset has. @param {Form['draft']} draft */
function optionsOf(draft) {
  const [all, values] = [draft.options.value, draft.values.value];
  const others = Object.keys(values).filter((name) => !all.some((option) => option.name === name));
  const isOffered = (/** @type {Option} */ { name }) => !name.startsWith('target_') || name in values || draft.offers(name, optionAbout(name)?.example ?? '');
  return [...all.filter(isOffered), ...others.map((name) => ({ name, type: 'text', default: '' }))];
}

/**
 * The options under their headings. own replaces the fields of some options; null leaves one out. more is added to the last group.
 * With isOpen, the first group starts open.
 * @param {{form: Form, own?: Record<string, Children>, more?: Children, isOpen?: boolean}} props
 */
export function OptionGroups({ form, own = {}, more, isOpen }) {
  const groupOf = (/** @type {Option} */ { name }) => {
    const group = optionAbout(name)?.group ?? 'expert';
    return group === 'video' ? form.draft.about.value?.kind ?? group : group; // audio formats have a maximum size too
  };
  const groups = Map.groupBy(optionsOf(form.draft).filter(({ name }) => own[name] !== null), groupOf);
  return ['video', 'picture', 'audio', 'subtitles', 'trim', 'expert'].filter((name) => groups.has(name)).map((name, at) => {
    const options = groups.get(name) ?? [];
    const changed = options.filter((option) => option.name in form.draft.values.value).map((option) => optionText(option.name));
    return h('details', { key: name, class: 'option-group', 'data-group': name, open: isOpen && at === 0 },
      h('summary', null, h('strong', null, t('convert.group.' + name)), h('span', { class: 'small muted' }, changed.join(', '))),
      h('div', { class: 'fields' }, options.map((option) => own[option.name] ?? h(OptionField, { key: option.name, form, option })),
        name === 'expert' && more));
  });
}

/** @param {{form: Form, kinds: string[]}} props kinds: video or audio, in order */
export function FormatField({ form: { draft, id, wrong }, kinds }) {
  const offered = known.value.formats.filter(({ name }) => name === draft.format.value || draft.offers('output_format', name));
  const byKind = Map.groupBy(offered, ({ kind }) => kind);
  return h('div', { class: 'field' },
    h('label', { for: `${id}-format` }, t('convert.format')),
    h('select', {
      class: 'select', id: `${id}-format`, value: draft.format.value, 'aria-invalid': wrong === 'output_format' || undefined,
      onChange: (/** @type {Input} */ event) => draft.chooseFormat(event.currentTarget.value),
    }, kinds.filter((kind) => byKind.has(kind)).map((kind) => h('optgroup', { key: kind, label: t(kind === 'audio' ? 'details.audio' : 'details.video') },
      byKind.get(kind)?.map((format) => h('option', { key: format.name, value: format.name }, formatText(format)))))));
}

/** Names the settings that wait, because they do not go with the file or with newer ones. @param {{form: Pick<Form, 'draft' | 'id'>}} props */
export function Unused({ form: { draft, id } }) {
  const names = Object.entries(draft.unused.value).map(([name, value]) => t('convert.quoted', { text: `${optionText(name)}: ${valueText(name, value)}` }));
  return names.length > 0 && h('div', { id: `${id}-unused`, class: 'notice warn unused-settings', role: 'status' },
    h('span', null, t('convert.unused', { names: listed(names) })), h(Button, { class: 'compact', run: () => draft.forgetUnused() }, t('convert.forget')));
}

/** Opens the groups around a field that was refused, and focuses it. @param {Element | null} form */
export function showRefusedField(form) {
  const field = form?.querySelector('[aria-invalid="true"]');
  for (let group = field?.closest('details'); group; group = group.parentElement?.closest('details')) group.open = true;
  if (field instanceof HTMLElement) field.focus();
}
