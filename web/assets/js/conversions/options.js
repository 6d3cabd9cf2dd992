// The controls for a format's conversion options. They are built from the API's descriptions, so a new option needs no change here.

import { h, paintRange, setText } from '../ui/dom.js';
import { optionHint, optionText, optionUnit, valueMeaning } from './formats.js';
import { t } from '../i18n.js';

const steps = { integer: '1', number: '0.1' }; // type of an option -> step of its slider
const soundRates = ['64k', '96k', '128k', '160k', '192k', '256k', '320k', '384k', '448k'];
const pictureRates = ['500k', '1000k', '2000k', '4000k', '6000k', '8000k', '12000k', '20000k'];

const ofEncoder = /^(target_|max_|tune$|level$|film_grain$|keyframe_interval$|encoder_params$)/; // options that take nothing from the original

/** @param {string} name of an option that is not set */
const unsetText = (name) => t(name === 'audio_codec' ? 'convert.byFormat' : ofEncoder.test(name) ? 'convert.notSet' : 'convert.unset');

/** Formats an option's value for display. */
export function valueText(name, value, type = '') {
  const meaning = valueMeaning(name, value);
  if (meaning) return meaning;
  return type === 'bitrate' || /bitrate$/.test(name) ? `${String(value).replace(/k$/i, '')} kbit/s` : String(value);
}

/**
 * Creates the control for one option. usual, if given, is the preset's value, which replaces the format's default. read() returns the
 * chosen value, or undefined if it is the default; '' clears the preset's value.
 */
export function makeField(option, usual) {
  const id = `convert-option-${option.name}`;
  const fallback = String(usual ?? option.default ?? '');
  const make = (steps[option.type] && option.default && option.max !== undefined && makeSlider)
    || ((option.type === 'choice' || option.type === 'bitrate' || option.values?.length) && makeSelect) || makeInput;
  const { control, input, read } = make(option, id, fallback);
  const text = optionHint(option.name);
  const hint = text ? h('span', { class: 'hint', id: `${id}-hint`, text }) : null;
  if (hint) input.setAttribute('aria-describedby', hint.id);
  return { option, read, input, el: h('div', { class: 'field' }, h('label', { htmlFor: id, text: optionText(option.name) }), control, hint) };
}

function makeSelect(option, id, fallback) {
  let values = (option.values ?? []).map(String);
  if (option.type === 'bitrate' && !values.length) values = (option.max > 1e6 ? pictureRates : soundRates).filter((rate) => within(rate, option));
  if (fallback && !values.includes(fallback)) values = [fallback, ...values];
  if (!option.default) values = ['', ...values]; // an option without a default can stay unset
  const name = (value) => {
    if (value === '') return unsetText(option.name);
    const text = option.labels?.[value] ?? valueText(option.name, value, option.type);
    return value === fallback ? t('convert.default', { value: text }) : text;
  };
  const select = h('select', { class: 'select', id, name: option.name }, ...values.map((value) => h('option', { value, text: name(value) })));
  select.value = fallback;
  return { control: select, input: select, read: () => (select.value === fallback ? undefined : select.value) };
}

// within reports whether a bitrate is within the format's limits. Limits may be numbers in bit/s or strings like "32k".
function within(rate, { min, max }) {
  const bits = (value) => (typeof value === 'number' ? value : Number.parseInt(value, 10) * (/k$/i.test(value) ? 1000 : 1));
  return (min === undefined || bits(rate) >= bits(min)) && (max === undefined || bits(rate) <= bits(max));
}

function makeSlider(option, id, fallback) {
  const usual = Number(fallback);
  const output = h('output', { class: 'number', htmlFor: id });
  const input = h('input', { type: 'range', id, name: option.name, min: String(option.min ?? 0), max: String(option.max), step: steps[option.type] });
  input.value = String(usual);
  const show = () => {
    paintRange(input);
    setText(output, Number(input.value) === usual ? t('convert.default', { value: input.value }) : input.value);
  };
  input.addEventListener('input', show);
  show();
  return { control: h('div', { class: 'slider' }, input, output), input, read: () => (Number(input.value) === usual ? undefined : Number(input.value)) };
}

// makeInput creates a plain input, for numbers without a default, times, and unknown option types.
function makeInput(option, id, fallback) {
  const number = option.type in steps;
  const placeholder = option.type === 'time' ? '0:00:00' : unsetText(option.name);
  const input = h('input', { class: 'input', id, name: option.name, autocomplete: 'off', inputMode: number ? 'decimal' : 'text', placeholder });
  if (number) Object.assign(input, { type: 'number', step: option.type === 'number' ? 'any' : '1', min: option.min ?? '', max: option.max ?? '' });
  input.value = fallback;
  const unit = optionUnit(option.name);
  const control = unit ? h('div', { class: 'with-unit' }, input, h('span', { class: 'muted', text: unit })) : input;
  return { control, input, read: () => (input.value.trim() === fallback ? undefined : input.value.trim()) };
}
