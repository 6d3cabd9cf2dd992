// @ts-check
// The controls for conversion options. They are built from the API's descriptions, so a new option needs no change here.
//
// For tests and scripts: #FORM-format, #FORM-option-NAME, details[data-group=NAME].

import { h } from '../../vendor/preact/preact.js';
import { formatText, known, optionAbout, optionHint, optionText, valueMeaning } from './formats.js';
import { t } from '../i18n.js';

/** @typedef {import('./formats.js').Option} Option */
/** @typedef {import('../ui/components.js').Children} Children */
/** @typedef {{draft: import('./draft.js').Draft, id: string, wrong?: string}} Form id: the prefix of its ids; wrong: the field that was refused */
/** @typedef {{currentTarget: HTMLInputElement}} Input */

const soundRates = ['64k', '96k', '128k', '160k', '192k', '256k', '320k', '384k', '448k'];
const pictureRates = ['500k', '1000k', '2000k', '4000k', '6000k', '8000k', '12000k', '20000k'];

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

/** Formats an option's value for display. @param {string} name @param {unknown} value */
export function valueText(name, value) {
  const text = String(value);
  return valueMeaning(name, text) || (/bitrate$/.test(name) ? `${text.replace(/k$/i, '')} kbit/s` : text);
}

/** The choices of a select. @param {Option} option @param {string} value */
function choicesOf({ type, values, min = 0, max = Infinity, default: usual }, value) {
  const bits = (/** @type {string} */ rate) => Number.parseInt(rate, 10) * 1000;
  const rates = (max > 1e6 ? pictureRates : soundRates).filter((rate) => bits(rate) >= min && bits(rate) <= max);
  const all = [...new Set([...(values ?? (type === 'bitrate' ? rates : [])), usual, value])].filter(Boolean);
  if (type === 'bitrate') all.sort((a, b) => bits(a) - bits(b));
  return usual ? all : ['', ...all];
}

/** A slider whose right end is better. @param {{option: Option, value: string, set: (value: string) => void, text?: string} & Record<string, unknown>} props */
export function Slider({ option: { name, type, min = 0, max = 0, default: usual }, value, set, text, ...attributes }) {
  const now = Number(value || usual);
  const isReversed = name === 'crf';
  const said = text ?? (now === Number(usual) ? t('convert.default', { value: now }) : String(now));
  return h('div', { class: 'slider' },
    h('input', {
      ...attributes, type: 'range', min, max, step: type === 'integer' ? 1 : 0.1, value: now, dir: isReversed ? 'rtl' : undefined, 'aria-valuetext': said,
      style: { '--fill': `${(100 * (isReversed ? max - now : now - min)) / (max - min)}%` },
      onInput: (/** @type {Input} */ event) => set(event.currentTarget.value),
    }),
    h('span', { class: 'small', 'aria-hidden': 'true' }, said));
}

/** @param {{option: Option, value: string, set: (value: string) => void} & Record<string, unknown>} props */
function Control({ option, value, set, ...attributes }) {
  const { name, type, default: usual } = option;
  const take = (/** @type {Input} */ event) => set(event.currentTarget.value === usual ? '' : event.currentTarget.value);
  if ((type === 'integer' || type === 'number') && usual && option.max) return h(Slider, { ...attributes, option, value, set });
  if (type === 'bitrate' || option.values?.length) {
    const textOf = (/** @type {string} */ choice) => {
      const text = choice ? option.labels?.[choice] ?? valueText(name, choice) : unsetText(name);
      return choice && choice === usual ? t('convert.default', { value: text }) : text;
    };
    return h('select', { ...attributes, class: 'select', value: value || usual, onChange: take },
      choicesOf(option, value).map((choice) => h('option', { key: choice, value: choice }, textOf(choice))));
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
    children ?? h(Control, {
      ...own, 'aria-describedby': hint ? `${own.id}-hint` : undefined, option, value: form.draft.values.value[name] ?? '',
      set: (value) => form.draft.set({ [name]: value }),
    }),
    hint && h('span', { class: 'hint', id: `${own.id}-hint` }, hint));
}

/** The options of a draft, and those that only its preset has. @param {Form['draft']} draft */
function optionsOf(draft) {
  const listed = draft.options.value;
  const others = Object.keys(draft.values.value).filter((name) => !listed.some((option) => option.name === name));
  return [...listed, ...others.map((name) => ({ name, type: 'text', default: '' }))];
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
export const FormatField = ({ form: { draft, id, wrong }, kinds }) => h('div', { class: 'field' },
  h('label', { for: `${id}-format` }, t('convert.format')),
  h('select', {
    class: 'select', id: `${id}-format`, value: draft.format.value, 'aria-invalid': wrong === 'output_format' || undefined,
    onChange: (/** @type {Input} */ event) => draft.chooseFormat(event.currentTarget.value),
  }, kinds.map((kind) => h('optgroup', { key: kind, label: t(kind === 'audio' ? 'details.audio' : 'details.video') },
    known.value.formats.filter((format) => format.kind === kind).map((format) => h('option', { key: format.name, value: format.name }, formatText(format)))))));

/** Opens the groups around a field that was refused, and focuses it. @param {Element | null} form */
export function showRefusedField(form) {
  const field = form?.querySelector('[aria-invalid="true"]');
  for (let group = field?.closest('details'); group; group = group.parentElement?.closest('details')) group.open = true;
  if (field instanceof HTMLElement) field.focus();
}
