// @ts-check
// Opens the Convert view for a film, and the short Convert dialog for songs and batches.
//
// For tests and scripts: #convert-dialog[data-layout=film|short] #convert-name #convert-format #convert-option-NAME #convert-priority #convert-save
// #convert-submit #convert-error #convert-refused. The short one has #convert-purposes [name=purpose][value=NAME] and #convert-options (a <details>),
// and #convert-notes.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h, render } from '../../vendor/preact/preact.js';
import { byId } from '../ui/dom.js';
import { known, learn, purposeText } from './formats.js';
import { t } from '../i18n.js';
import { FormatField, OptionGroups } from './options.js';
import { Order } from './order.js';
import { Head, offeredPresets, OrderForm, outputText, presetsFor, SavePreset } from './orderform.js';
import { LossList, lossTexts, useOutcomes } from './outcomes.js';
import { loadPresets, presetFacts, presets } from './presets.js';
import { PriorityField } from './priority.js';
import { FilmView } from './view/film.js';

/** @typedef {import('./submit.js').Input} Input */

const dialog = /** @type {HTMLDialogElement} */ (byId('convert-dialog'));
let opened = /** @type {Input[] | null} */ (null);

dialog.addEventListener('close', () => { if (!dialog.open) render(null, dialog); }); // which cancels the samples

/**
 * The preset that a film opens with. It keeps all tracks, HDR, and the container of phones and cameras.
 * @param {Input} film
 * @returns {import('./formats.js').Purpose}
 */
const smaller = ({ name }) => ({
  name: '/smaller', label: t('convert.smaller'), kind: 'video', format: /\.(mp4|m4v|mov)$/i.test(name) ? 'mp4' : 'mkv', // no other has such a name
  options: { video_codec: 'libx265', crf: 26, hdr: 'keep', preserve: 'true' },
});

/**
 * @param {Input[]} items
 * @param {string | {format: string, options: Record<string, unknown>}} [wanted] the name of a preset, or settings
 */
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
    const order = new Order(items, isFilm ? [smaller(items[0])] : []);
    const all = presetsFor(order);
    if (typeof wanted === 'object') order.draft.restore(wanted.format, wanted.options);
    else if (wanted || !order.resume(all)) order.draft.choosePreset(all.find(({ name }) => name === wanted) ?? order.own[0] ?? null);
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
  useEffect(() => order.start({ presets: () => presetsFor(order) }), [order]);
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
        h('div', { class: 'choice-list', id: 'convert-purpose-list' }, choice(null), offeredPresets(order).map(choice)),
        h('span', { class: 'hint small muted', id: 'convert-purpose-hint', role: 'status' }, chosen && presetFacts(chosen))),
      h(FormatField, { form, kinds: order.kinds }),
      h('details', { class: 'convert-options', id: 'convert-options' },
        h('summary', null, t('convert.options')),
        h('div', { class: 'option-groups' }, h(OptionGroups, { form, isOpen: true, more: h(PriorityField, { priority: order.priority }) }))),
      h(Losses, { order }),
      h('p', { class: 'small muted', id: 'convert-output' }, outputText(order))));
}

/** What the files will lose. @param {{order: Order}} props */
function Losses({ order: { items: { value: items }, draft } }) {
  const [outcome] = useOutcomes(items, draft.isFitted.value ? [draft.request.value] : []);
  const texts = lossTexts(outcome, items.length);
  return h('div', { id: 'convert-notes', role: 'status' }, texts.length > 0 && h(LossList, { texts }));
}
