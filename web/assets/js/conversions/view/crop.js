// @ts-check
// Chooses the crop: none, automatic, or pixels for each side.
//
// For tests and scripts: #convert-option-crop with the values '', auto and custom; #crop-top, #crop-bottom, #crop-left, #crop-right.

import { h } from '../../../vendor/preact/preact.js';
import { t } from '../../i18n.js';
import { attributesOf, OptionField } from '../options.js';

/** @typedef {{currentTarget: HTMLInputElement}} Input */

const sides = ['top', 'bottom', 'left', 'right'];

/** @param {{form: import('../options.js').Form, option: import('../formats.js').Option, found?: unknown}} props found: the crop of the plan */
export function CropField({ form, option, found }) {
  const value = form.draft.values.value.crop ?? '';
  const mode = value.includes(':') ? 'custom' : value;
  const pixels = String((mode === 'custom' ? value : found) ?? '0:0:0:0');
  const set = (/** @type {string} */ crop) => form.draft.set({ crop });
  return h(OptionField, { form, option },
    h('select', {
      ...attributesOf(form, 'crop'), class: 'select', value: mode,
      onChange: (/** @type {Input} */ { currentTarget: { value: next } }) => set(next === 'custom' ? pixels : next),
    }, [['', 'convert.notSet'], ['auto', 'crop.auto'], ['custom', 'convert.own']].map(([name, key]) => h('option', { key, value: name }, t(key)))),
    mode && h('div', { class: 'crop-sides' }, sides.map((side, at) => h('label', { key: side, class: 'hint' }, t('crop.side.' + side), h('input', {
      id: `crop-${side}`, class: 'input compact', type: 'number', min: 0, step: 2, placeholder: '0', value: Number(pixels.split(':')[at]) || '',
      onInput: (/** @type {Input} */ event) => set(pixels.split(':').with(at, event.currentTarget.value || '0').join(':')),
    })))));
}
