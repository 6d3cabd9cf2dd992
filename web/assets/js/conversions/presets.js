// @ts-check
// Presets: their list, and the dialog that saves one.
//
// For tests and scripts: #presets [data-preset=NAME] [data-action=delete]; #convert-save, #sheet-name.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { learn, optionText } from './formats.js';
import { t } from '../i18n.js';
import { valueText } from './options.js';
import { user } from '../state.js';

/** @typedef {import('./formats.js').Purpose} Preset */

/** The presets that the user can use, as last fetched. */
export const presets = signal(/** @type {Preset[]} */ ([]));

/** Fetches the presets. Rejects with the API's error. */
export async function loadPresets() {
  presets.value = await api.presets();
}

const isAdmin = () => user.value?.role === 'admin';

/** The format and the options of a preset, in words. @param {{format: string, options: Record<string, unknown>}} preset */
export const presetFacts = ({ format, options }) =>
  [format.toUpperCase(), ...Object.entries(options).map(([name, value]) => `${optionText(name)}: ${valueText(name, value)}`)].join(' · ');

/**
 * Asks for a name, and saves the settings of the Convert dialog under it.
 * @param {{output_format: string, options: object, purpose?: string}} request
 * @param {(saved: Preset) => void} done
 */
export const openSavePreset = ({ output_format: format, options, purpose }, done) => openSheet({
  title: t('presets.save'),
  confirm: t('presets.saveConfirm'),
  async run(fields) {
    const saved = await api.savePreset({ name: fields.get('name'), format, options, based_on: purpose, everybody: fields.has('everybody') });
    await loadPresets();
    done(saved);
  },
  children: [
    h(Field, { key: 'name', name: 'name', label: t('presets.name'), hint: t('presets.name.hint'), required: true, maxLength: 40 }),
    isAdmin() && h('div', { key: 'everybody' },
      h('label', { class: 'choice' }, h('input', { type: 'checkbox', name: 'everybody' }), h('span', null, t('presets.everybody')))),
  ],
});

/** @param {Preset} preset */
const openDelete = ({ name, source }) => openSheet({
  title: t('presets.delete'), name, confirm: t('automation.delete'), danger: true, children: h('p', null, t('presets.delete.text')),
  run: () => api.deletePreset(name, source === 'everybody').then(loadPresets),
});

/** @param {{preset: Preset}} props */
const Row = ({ preset }) => h('li', { class: 'node-row', 'data-preset': preset.name },
  h('div', { class: 'grow' },
    h('div', { class: 'name' }, preset.name, h('span', { class: 'badge' }, t('presets.source.' + preset.source))),
    h('p', { class: 'small muted' }, presetFacts(preset))),
  (preset.source === 'own' || (preset.source === 'everybody' && isAdmin()))
    && h(Button, { icon: 'trash', action: 'delete', label: `${t('presets.delete')} ${preset.name}`, run: () => openDelete(preset) }));

/** The section. */
export function Presets() {
  const failure = useSignal('');
  useEffect(() => { learn().then(loadPresets).catch((/** @type {Error} */ error) => { failure.value = error.message; }); }, []);
  return h('section', { class: 'card automation' },
    h('div', { class: 'card-head' }, h('h2', null, t('presets.title'))),
    h('p', { class: 'muted' }, t('presets.lead')),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    h('ul', { class: 'node-list', id: 'presets' }, presets.value.toReversed().map((preset) => h(Row, { key: preset.name, preset }))));
}
