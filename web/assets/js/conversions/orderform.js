// @ts-check
// What the Convert dialog and the Convert view have in common.

import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { icon } from '../ui/components.js';
import { isLadder } from './formats.js';
import { t, tn } from '../i18n.js';
import { extension } from '../media.js';
import { showRefusedField, Unused } from './options.js';
import { openSavePreset, presets } from './presets.js';

/** @typedef {import('./order.js').Order} Order */
/** @typedef {import('../ui/components.js').Children} Children */

/** The presets that suit the files. @param {Order} order */
export const presetsFor = ({ kinds, own }) => [...own, ...kinds.flatMap((kind) => presets.value.filter((preset) => preset.kind === kind))];

/** Those of them that the mesh can make of the files. @param {Order} order */
export const offeredPresets = (order) =>
  presetsFor(order).filter(({ name }) => name === order.draft.preset.value?.name || order.draft.offers('purpose', name));

/** Says where the results go. @param {Order} order */
export function outputText({ items: { value: items }, draft, kind }) {
  const [{ name, temporary }, format] = [items[0], draft.format.value];
  const ending = extension(name);
  const output = `${items.length > 1 ? '…' : name.slice(0, ending ? -ending.length - 1 : undefined)}_converted.${format}${isLadder(format) ? '.zip' : ''}`;
  return [kind !== draft.about.value?.kind && t('convert.audioOnly'), temporary ? t('convert.temporary') : t('convert.output', { name: output })]
    .filter(Boolean).join(' ');
}

/** @param {{items: import('./submit.js').Input[]}} props */
export const Head = ({ items }) => h('div', { class: 'dialog-head' },
  h('div', null,
    h('h2', null, t('convert.title')),
    h('p', { id: 'convert-name' }, items.length === 1 ? h('bdi', null, items[0].name) : tn('convert.items', items.length))),
  h('button', { class: 'icon-button', type: 'button', 'data-close': '', 'aria-label': t('dialog.close'), title: t('dialog.close') }, icon('close')));

/** @param {{order: Order, tracks?: import('./view/samples.js').Track[]}} props */
export const SavePreset = ({ order: { draft }, tracks }) =>
  h('button', { id: 'convert-save', class: 'button quiet', type: 'button', onClick: () => openSavePreset(draft, tracks) }, t('presets.save'));

/**
 * The form. Its footer never scrolls, so a refusal is always seen. With needsButton, Enter in a field does not convert.
 * For tests and scripts, data-checked says whether the node has answered about the current settings; isPlanned is false while a plan is due.
 * @param {{order: Order, refusal: import('./order.js').Refusal | null, foot: Children, needsButton?: boolean, isPlanned?: boolean, children?: Children}} props
 */
export function OrderForm({ order, refusal, foot, needsButton, isPlanned = true, children }) {
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const [busy, refusals] = [useSignal(false), useSignal(0)];
  const request = order.draft.request.value;
  useEffect(() => { if (!order.refused.peek().length) order.refusal.value = null; }, [request]);
  useEffect(() => { if (refusals.value) showRefusedField(form.current); }, [refusals.value]);
  const submit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (busy.value) return;
    busy.value = true;
    if (await order.submit()) form.current?.closest('dialog')?.close();
    else refusals.value += 1;
    busy.value = false;
  };
  return h('form', { id: 'convert-form', ref: form, noValidate: true, onSubmit: submit, 'data-checked': isPlanned && order.draft.hasChoices.value },
    h(Head, { items: order.items.value }), children,
    h('div', { class: 'dialog-foot' },
      order.notice.value && h('p', { class: 'notice warn', id: 'convert-notice', role: 'alert' }, order.notice.value),
      h(Unused, { form: { draft: order.draft, id: 'convert' } }),
      refusal && h('p', { class: 'notice bad', id: 'convert-error', role: 'alert' }, refusal.text),
      order.refused.value.length > 0 && h('ul', { class: 'small refused', id: 'convert-refused', tabIndex: 0 },
        order.refused.value.map(({ item, why }) => h('li', { key: item.id }, h('strong', null, item.name), ` ${why}`))),
      foot,
      h('button', {
        class: 'button primary', id: 'convert-submit', 'aria-busy': busy.value || undefined, ...(needsButton && { type: 'button', onClick: submit }),
      }, t('convert.submit'))));
}
