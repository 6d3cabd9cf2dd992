// @ts-check
// Opens the Convert view for a film, and the short Convert dialog for songs and batches.
//
// For tests and scripts: #convert-dialog[data-layout=film|short] #convert-name #convert-format #convert-option-NAME #convert-priority #convert-save
// #convert-submit #convert-error #convert-refused. The short one has #convert-purposes [name=purpose][value=NAME] and #convert-options (a <details>).

import { h, render } from '../../vendor/preact/preact.js';
import { byId } from '../ui/dom.js';
import { known, learn, purposeText } from './formats.js';
import { t } from '../i18n.js';
import { FormatField, OptionGroups } from './options.js';
import { Order } from './order.js';
import { Head, OrderForm, outputText, presetsFor, SavePreset } from './orderform.js';
import { loadPresets, presetFacts, presets } from './presets.js';
import { PriorityField } from './priority.js';
import { FilmView } from './view/film.js';

/** @typedef {import('./submit.js').Input} Input */

const dialog = /** @type {HTMLDialogElement} */ (byId('convert-dialog'));
let opened = /** @type {Input[] | null} */ (null);

dialog.addEventListener('close', () => { if (!dialog.open) render(null, dialog); }); // which cancels the samples

/** @param {Input[]} items @param {string} [wanted] the name of a preset */
export async function openConvert(items, wanted = '') {
  const isFilm = items.length === 1 && items[0].kind === 'video';
  const show = (/** @type {import('../ui/components.js').Children} */ content) => { if (dialog.open && opened === items) render(content, dialog); };
  opened = items;
  dialog.dataset.layout = isFilm ? 'film' : 'short';
  if (isFilm) /** @type {HTMLVideoElement} */ (byId('video-player')).pause(); // the view covers it
  render(h(Head, { items }), dialog);
  dialog.showModal();
  try {
    await learn();
    await loadPresets().catch(() => { presets.value = known.value.purposes; }); // an older node has only these
    const order = new Order(items);
    order.draft.choosePreset(presets.value.find(({ name }) => name === wanted) ?? null);
    show(h(isFilm ? FilmView : ShortDialog, { order }));
    /** @type {HTMLElement | null} */ (dialog.querySelector('#convert-preset, [name="purpose"]:checked'))?.focus({ preventScroll: true });
  } catch (error) {
    show([h(Head, { items }), h('div', { class: 'dialog-body' }, h('p', { class: 'notice bad', id: 'convert-error', role: 'alert' }, error.message))]);
  }
}

/** @param {{order: Order}} props */
function ShortDialog({ order }) {
  const { draft, refusal: { value: refusal } } = order;
  const form = { draft, id: 'convert', wrong: refusal?.field };
  const chosen = draft.preset.value;
  /** @param {import('./formats.js').Purpose | null} preset */
  const choice = (preset) => h('label', { key: preset?.name, class: 'choice' },
    h('input', {
      type: 'radio', name: 'purpose', value: preset?.name ?? '', checked: preset?.name === chosen?.name, onChange: () => draft.choosePreset(preset),
    }),
    h('span', null, preset ? purposeText(preset) : t('convert.own')));
  const foot = [h(SavePreset, { order }), h('button', { class: 'button', type: 'button', 'data-close': '' }, t('dialog.cancel'))];
  return h(OrderForm, { order, refusal, foot },
    h('div', { class: 'dialog-body' },
      h('fieldset', { class: 'choices', id: 'convert-purposes' },
        h('legend', { class: 'label' }, t('convert.for')),
        h('div', { class: 'choice-list', id: 'convert-purpose-list' }, choice(null), presetsFor(order).map(choice)),
        h('span', { class: 'hint small muted', id: 'convert-purpose-hint', role: 'status' }, chosen && presetFacts(chosen))),
      h(FormatField, { form, kinds: order.kinds }),
      h('details', { class: 'convert-options', id: 'convert-options' },
        h('summary', null, t('convert.options')),
        h('div', { class: 'option-groups' }, h(OptionGroups, { form, isOpen: true, more: h(PriorityField, { priority: order.priority }) }))),
      h('p', { class: 'small muted', id: 'convert-output' }, outputText(order))));
}
