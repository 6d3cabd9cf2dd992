// @ts-check
// Presets: their list, and the dialogs that add and edit them.
//
// For tests and scripts: #presets [data-preset=NAME] [data-action=edit|copy|delete], #preset-add; #sheet-name, #preset-format, #preset-option-NAME,
// #preset-saved.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button, Checkbox } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { Draft } from './draft.js';
import { keepFitted } from './fitting.js';
import { learn, optionText, purposeText } from './formats.js';
import { t } from '../i18n.js';
import { FormatField, OptionGroups, Unused, valueText } from './options.js';
import { refusalOf } from './order.js';
import { portable } from './portable.js';
import { user } from '../state.js';

/** @typedef {import('./formats.js').Purpose} Preset */

/** The presets that the user can use, as last fetched. */
export const presets = signal(/** @type {Preset[]} */ ([]));

/** Fetches the presets. Rejects with the API's error. */
export async function loadPresets() {
  presets.value = await api.presets();
}

const isAdmin = () => user.value?.role === 'admin';

/** @param {{format: string, options: Record<string, unknown>}} preset */
const factsOf = ({ format, options }) =>
  [format.toUpperCase(), ...Object.entries(options).map(([name, value]) => `${optionText(name)}: ${valueText(name, value)}`)];

/** The format and the options of a preset, in words. @param {Parameters<typeof factsOf>[0]} preset */
export const presetFacts = (preset) => factsOf(preset).join(' · ');

/**
 * Opens the dialog that saves a draft as a preset.
 * @param {object} about
 * @param {string} about.title
 * @param {Draft} about.draft
 * @param {() => Record<string, string>} about.options those to save
 * @param {(saved: Preset) => void} [about.done]
 * @param {Preset} [about.old] the preset that it replaces
 * @param {import('../ui/components.js').Children} [about.children]
 */
const openPresetSheet = ({ title, draft, options, done, old, children }) => openSheet({
  title,
  confirm: t('presets.saveConfirm'),
  async run(fields) {
    const [name, everybody] = [String(fields.get('name')), old ? old.source === 'everybody' : fields.has('everybody')];
    /** @type {Preset} */
    const saved = await api.savePreset({ name, format: draft.format.peek(), options: options(), everybody, renames: old?.name })
      .catch((/** @type {Error} */ error) => { throw Object.assign(error, { message: refusalOf(error).text }); });
    await loadPresets();
    done?.(saved);
  },
  children: [
    h(Field, { key: 'name', name: 'name', label: t('presets.name'), value: old?.name, hint: old ? '' : t('presets.name.hint'), required: true, maxLength: 40 }),
    children,
    isAdmin() && !old && h(Checkbox, { key: 'everybody', name: 'everybody' }, t('presets.everybody')),
  ],
});

/**
 * Lists the settings of the Convert dialog, and saves them under a name.
 * @param {Draft} draft
 * @param {import('./view/samples.js').Track[]} [tracks] of the film
 */
export function openSavePreset(draft, tracks) {
  const { options, inexact, isTrimmed } = portable(draft.values.peek(), tracks);
  const lost = [...inexact.map((name) => t('presets.inexact.' + name)), ...(isTrimmed ? [t('presets.noTrim')] : [])];
  openPresetSheet({
    title: t('presets.save'), draft, options: () => options,
    done: (saved) => { if (!inexact.length) draft.choosePreset(saved); }, // otherwise this film would get other tracks
    children: h('div', { key: 'saved', id: 'preset-saved', class: 'field' },
      h('span', { class: 'label' }, t('presets.saved')),
      h('ul', { class: 'small muted' }, factsOf({ format: draft.format.peek(), options }).map((text) => h('li', { key: text }, text))),
      lost.map((text) => h('p', { key: text, class: 'notice warn' }, text))),
  });
}

/** @param {Preset} preset */
const mayChange = ({ source }) => source === 'own' || (source === 'everybody' && isAdmin());

/** Opens the editor for a preset, for a copy of one, or for a new one. @param {Preset} [preset] @param {boolean} [copies] */
function openEditor(preset, copies = false) {
  const draft = new Draft('mp4', true);
  draft.choosePreset(preset ?? null);
  const old = copies ? undefined : preset;
  openPresetSheet({
    title: t(old ? 'presets.edit' : 'presets.add'), draft, old, options: () => draft.values.peek(), children: h(Editor, { key: 'editor', draft }),
  });
}

/** @param {{draft: Draft}} props */
function Editor({ draft }) {
  const form = { draft, id: 'preset' };
  useEffect(() => keepFitted(draft), [draft]);
  return [
    h(FormatField, { key: 'format', form, kinds: ['video', 'audio'] }),
    h('div', { key: 'options', class: 'option-groups' }, h(OptionGroups, { form })),
    h(Unused, { key: 'unused', form }),
  ];
}

/** @param {Preset} preset */
const openDelete = ({ name, source }) => openSheet({
  title: t('presets.delete'), name, confirm: t('automation.delete'), danger: true, children: h('p', null, t('presets.delete.text')),
  run: () => api.deletePreset(name, source === 'everybody').then(loadPresets),
});

/** @param {{preset: Preset}} props */
const Row = ({ preset }) => h('li', { class: 'node-row', 'data-preset': preset.name },
  h('div', { class: 'grow' },
    h('div', { class: 'name' }, h('bdi', null, purposeText(preset)), h('span', { class: 'badge' }, t('presets.source.' + preset.source))),
    h('p', { class: 'small muted' }, presetFacts(preset))),
  mayChange(preset) && h(Button, { icon: 'edit', action: 'edit', label: `${t('presets.edit')} ${preset.name}`, run: () => openEditor(preset) }),
  h(Button, { icon: 'copy', action: 'copy', label: `${t('presets.copy')} ${purposeText(preset)}`, run: () => openEditor(preset, true) }),
  mayChange(preset) && h(Button, { icon: 'trash', action: 'delete', label: `${t('presets.delete')} ${preset.name}`, run: () => openDelete(preset) }));

/** The section. */
export function Presets() {
  const failure = useSignal('');
  useEffect(() => { learn().then(loadPresets).catch((/** @type {Error} */ error) => { failure.value = error.message; }); }, []);
  return h('section', { class: 'card automation' },
    h('div', { class: 'card-head' }, h('h2', null, t('presets.title')),
      h(Button, { id: 'preset-add', icon: 'plus', class: 'push compact primary', run: () => openEditor() }, t('presets.add'))),
    h('p', { class: 'muted' }, t('presets.lead')),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    h('ul', { class: 'node-list', id: 'presets' }, presets.value.toReversed().map((preset) => h(Row, { key: preset.name, preset }))));
}
