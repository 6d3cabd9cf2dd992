// @ts-check
// The timeline of a comparison. It chooses the frame, and in the Convert view it trims the film.
//
// For tests and scripts: #timeline with #timeline-position, #timeline-from and #timeline-to (range inputs), and #convert-option-from and -to.

import { h } from '../../../vendor/preact/preact.js';
import { clock } from '../../format.js';
import { optionText } from '../formats.js';
import { t } from '../../i18n.js';
import { attributesOf } from '../options.js';
import { thumbnailCount } from './pictures.js';

/** @typedef {{currentTarget: HTMLInputElement}} Input */

/** Reads a time such as 90, 1:30 or 0:01:30.5; NaN if it is none. @param {string | undefined} text */
const secondsIn = (text) => (text?.trim() ? text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) : NaN);

/** @param {number} seconds */
function timeText(seconds) {
  const tenths = Math.round(seconds * 10);
  return clock(tenths / 10) + (tenths % 10 ? `.${tenths % 10}` : '');
}

/** @param {{name: string, value: number, length: number, set: (seconds: number) => void}} props */
const Handle = ({ name, value, length, set }) => h('input', {
  type: 'range', id: `timeline-${name}`, min: 0, max: length, step: 0.1, value, disabled: !length,
  'aria-label': t('timeline.' + name), 'aria-valuetext': timeText(value), onInput: (/** @type {Input} */ event) => set(Number(event.currentTarget.value)),
  onKeyDown: (/** @type {KeyboardEvent} */ event) => { // a tenth of a second would take too many presses
    const way = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!way || event.shiftKey) return;
    event.preventDefault();
    set(Math.min(Math.max(value + way * Math.max(1, Math.round(length / 200)), 0), length));
  },
});

/** @param {{pictures: import('./pictures.js').Pictures<any>, seconds?: number, form?: import('../options.js').Form}} props form: has the trim */
export function Timeline({ pictures, seconds = 0, form }) {
  const length = Math.floor(seconds * 10) / 10;
  const values = form?.draft.values.value ?? {};
  const ends = { from: secondsIn(values.from) || 0, to: secondsIn(values.to) || length };
  const position = pictures.at.value;
  const share = (/** @type {number} */ at) => `${Math.min(100, (100 * at) / (length || 1))}%`;

  const trim = (/** @type {'from' | 'to'} */ name) => form && h(Handle, {
    name, length, value: ends[name],
    set(wanted) {
      const at = name === 'from' ? Math.max(0, Math.min(wanted, ends.to - 0.1)) : Math.max(wanted, ends.from + 0.1);
      form.draft.set({ [name]: at === (name === 'from' ? 0 : length) ? '' : timeText(at) });
      pictures.position.value = at;
    },
  });
  const field = (/** @type {'from' | 'to'} */ name) => form && h('label', null, optionText(name), h('input', {
    ...attributesOf(form, name), class: 'input compact number', value: values[name] ?? '', autocomplete: 'off',
    placeholder: clock(name === 'from' ? 0 : length), onInput: (/** @type {Input} */ event) => form.draft.set({ [name]: event.currentTarget.value }),
  }));
  return h('div', { id: 'timeline', class: 'timeline' },
    h('div', { class: 'timeline-strip', style: { '--from': share(ends.from), '--to': share(ends.to) } },
      h('div', { class: 'timeline-pictures' }, Array.from({ length: thumbnailCount }, (_, n) =>
        (pictures.thumbnails.value[n] ? h('img', { key: n, src: pictures.thumbnails.value[n], alt: '' }) : h('span', { key: n })))),
      h(Handle, { name: 'position', value: position, length, set: (at) => { pictures.position.value = at; } }), trim('from'), trim('to')),
    h('div', { class: 'timeline-times' },
      field('from'), h('span', { class: 'number muted' }, length > 0 && `${clock(position)} / ${clock(length)}`), field('to')));
}
