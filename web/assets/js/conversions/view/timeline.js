// @ts-check
// The timeline of the Convert view. It chooses the frame to compare, and trims the film.
//
// For tests and scripts: #timeline with #timeline-position, #timeline-from and #timeline-to (range inputs), and #convert-option-from and -to.

import { h } from '../../../vendor/preact/preact.js';
import { clock } from '../../format.js';
import { optionText } from '../formats.js';
import { t } from '../../i18n.js';
import { attributesOf } from '../options.js';
import { thumbnailCount } from './samples.js';

/** @typedef {{currentTarget: HTMLInputElement}} Input */

/** Reads a time such as 90, 1:30 or 0:01:30.5; NaN if it is none. @param {string | undefined} text */
const secondsIn = (text) => (text?.trim() ? text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) : NaN);

/** @param {number} seconds */
function timeText(seconds) {
  const tenths = Math.round(seconds * 10);
  return clock(tenths / 10) + (tenths % 10 ? `.${tenths % 10}` : '');
}

/** @param {{form: import('../options.js').Form, samples: import('./samples.js').Samples}} props */
export function Timeline({ form, samples }) {
  const { draft } = form;
  const length = Math.floor((samples.plan.value?.input_seconds ?? 0) * 10) / 10;
  const ends = { from: secondsIn(draft.values.value.from) || 0, to: secondsIn(draft.values.value.to) || length };
  const position = samples.position.value ?? samples.preview.value?.at_seconds ?? 0;
  const share = (/** @type {number} */ seconds) => `${Math.min(100, (100 * seconds) / (length || 1))}%`;

  /** @type {(name: string, label: string, value: number, set: (seconds: number) => void) => import('../../ui/components.js').Children} */
  const handle = (name, label, value, set) => h('input', {
    type: 'range', id: `timeline-${name}`, min: 0, max: length, step: 0.1, value, disabled: !length, 'aria-label': label, 'aria-valuetext': timeText(value),
    onInput: (/** @type {Input} */ event) => set(Number(event.currentTarget.value)),
    onKeyDown: (/** @type {KeyboardEvent} */ event) => { // a tenth of a second would take too many presses
      const way = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
      if (!way || event.shiftKey) return;
      event.preventDefault();
      set(Math.min(Math.max(value + way * Math.max(1, Math.round(length / 200)), 0), length));
    },
  });
  /** @type {(name: 'from' | 'to') => (seconds: number) => void} */
  const trim = (name) => (seconds) => {
    const at = name === 'from' ? Math.max(0, Math.min(seconds, ends.to - 0.1)) : Math.max(seconds, ends.from + 0.1);
    draft.set({ [name]: at === (name === 'from' ? 0 : length) ? '' : timeText(at) });
    samples.position.value = at;
  };
  const field = (/** @type {'from' | 'to'} */ name) => h('label', null, optionText(name), h('input', {
    ...attributesOf(form, name), class: 'input compact number', value: draft.values.value[name] ?? '', autocomplete: 'off',
    placeholder: clock(name === 'from' ? 0 : length), onInput: (/** @type {Input} */ event) => draft.set({ [name]: event.currentTarget.value }),
  }));
  return h('div', { id: 'timeline', class: 'timeline' },
    h('div', { class: 'timeline-strip', style: { '--from': share(ends.from), '--to': share(ends.to) } },
      h('div', { class: 'timeline-pictures' }, Array.from({ length: thumbnailCount }, (_, n) =>
        (samples.thumbnails.value[n] ? h('img', { key: n, src: samples.thumbnails.value[n], alt: '' }) : h('span', { key: n })))),
      handle('position', t('timeline.position'), position, (seconds) => { samples.position.value = seconds; }),
      handle('from', t('timeline.from'), ends.from, trim('from')),
      handle('to', t('timeline.to'), ends.to, trim('to'))),
    h('div', { class: 'timeline-times' },
      field('from'), h('span', { class: 'number muted' }, length > 0 && `${clock(position)} / ${clock(length)}`), field('to')));
}
