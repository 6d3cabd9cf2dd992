// @ts-check
// The dialog that adds a rule. It shows what the rule would do while it is filled in.
//
// For tests and scripts: #rule-form with [data-choice=folder|playlist|next_episodes], #sheet-NAME for each field, and #rule-preview.

import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Checkbox, Choice } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { bytes, span } from '../format.js';
import { isLadder, purposeText } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { FolderPicker } from '../library/folderpicker.js';
import { loadPresets, presets } from './presets.js';
import { addressOf, go } from '../router.js';

/** @typedef {{files: number, files_over_limit?: number, input_size_bytes: number, expected_size_bytes: number, expected_seconds: number}} Preview */
/** @typedef {{id: string, name: string, rules?: object, owner?: string}} Playlist */

const typing = 300; // ms without input until the preview is fetched

/** What a rule has yet to do, in words. @param {Preview} preview */
export const previewText = ({ files, files_over_limit: over, input_size_bytes: input, expected_size_bytes: size, expected_seconds: seconds }) => [
  files ? tn('rules.preview', files, { input: bytes(input), size: bytes(size), span: span(Math.max(1, seconds)) }) : t('rules.preview.none'),
  over && tn('rules.overLimit', over),
].filter(Boolean).join(' ');

/** The body of POST /rules. @param {FormData} fields */
function requestOf(fields) {
  const text = (/** @type {string} */ name) => String(fields.get(name) ?? '').trim();
  const whole = (/** @type {string} */ name, unit = 1) => Math.round(Number(text(name)) * unit);
  const list = (/** @type {string} */ name) => text(name).split(/[\s,]+/).filter(Boolean);
  return {
    folder: fields.get('folder')?.toString(), playlist: text('playlist'), next_episodes: whole('next_episodes'), preset: text('preset'),
    codecs: list('codecs'), not_codecs: list('not_codecs'), min_height: whole('min_height'), max_height: whole('max_height'),
    min_bit_rate: whole('min_bit_rate', 1e6), min_age_days: whole('min_age_days'), max_bytes: whole('max_bytes', 1e9),
    replace: fields.has('replace'), min_ssim: Number(text('min_ssim')), allow_convert_only: fields.has('allow_convert_only') || undefined,
  };
}

/** Opens the dialog. @param {string} [folder] */
export async function openNewRule(folder = '/') {
  try {
    const [{ playlists }] = await Promise.all([api.list('playlists', {}), loadPresets()]);
    openSheet({
      title: t('rules.add'),
      confirm: t('rules.add'),
      run: (fields) => api.addRule(requestOf(fields)).then(() => go(addressOf('conversions', { part: 'rules' }))),
      children: h(RuleForm, { folder, playlists: playlists.filter((/** @type {Playlist} */ one) => !one.rules && !one.owner) }),
    });
  } catch (error) {
    toast(error.message, 'bad');
  }
}

/** @param {{name: string, label: string, choices: string[][]}} props each choice is a value and its text */
const SelectField = ({ name, label, choices }) => h('div', { class: 'field' },
  h('label', { for: `sheet-${name}` }, label),
  h('select', { class: 'select', id: `sheet-${name}`, name }, choices.map(([value, text]) => h('option', { key: value, value }, text))));

/** @type {(name: string, label: string, more?: object) => import('../ui/components.js').Children} */
const numberField = (name, label, more) => h(Field, { key: name, name, label: t(label), type: 'number', min: 0, ...more });

/** @param {{folder: string, playlists: Playlist[]}} props */
function RuleForm({ folder, playlists }) {
  const files = useSignal('folder');
  const isReplacing = useSignal(false);
  const edits = useSignal(0);
  const preview = useSignal({ text: '', look: '' });
  const box = useRef(/** @type {HTMLElement | null} */ (null));
  const replaces = isReplacing.value && files.value === 'folder';
  useEffect(() => {
    let isCurrent = true;
    const show = (/** @type {string} */ text, /** @type {string} */ look) => { if (isCurrent) preview.value = { text, look }; };
    const timer = setTimeout(() => api.previewRule(requestOf(new FormData(box.current?.closest('form') ?? undefined)))
      .then((/** @type {Preview} */ answer) => show(previewText(answer), ''), (/** @type {Error} */ error) => show(error.message, 'warn')), typing);
    return () => { isCurrent = false; clearTimeout(timer); };
  }, [edits.value, files.value]);
  const kinds = ['folder', ...(playlists.length ? ['playlist'] : []), 'next_episodes'];
  return h('div', { id: 'rule-form', class: 'join-part', ref: box, onInput: () => { edits.value += 1; } },
    h(Choice, {
      label: t('rules.files'), value: files.value, choices: kinds, text: (name) => t('rules.files.' + name),
      choose: (name) => { files.value = name; },
    }),
    files.value === 'folder' && h(FolderPicker,
      { key: 'folder', label: t('rules.files.folder'), hint: t('rules.folder.hint'), start: folder, picked: () => { edits.value += 1; } }),
    files.value === 'playlist' && h(SelectField, { name: 'playlist', label: t('rules.files.playlist'), choices: playlists.map(({ id, name }) => [id, name]) }),
    files.value === 'next_episodes' &&
      numberField('next_episodes', 'rules.files.next_episodes', { value: '3', min: 1, max: 50, hint: t('rules.episodes.hint') }),
    h(SelectField, {
      name: 'preset', label: t('rules.preset'), choices: presets.value.filter((one) => !isLadder(one.format)).map((one) => [one.name, purposeText(one)]),
    }),
    h('details', { class: 'convert-options' },
      h('summary', null, t('rules.conditions')),
      h('div', { class: 'convert-more' }, h('div', { class: 'fields' },
        h(Field, { name: 'codecs', label: t('rules.codecs'), placeholder: 'h264, mpeg4' }),
        h(Field, { name: 'not_codecs', label: t('rules.notCodecs'), placeholder: 'hevc, av1' }),
        numberField('min_height', 'rules.minHeight'), numberField('max_height', 'rules.maxHeight'),
        numberField('min_bit_rate', 'rules.minBitRate', { step: 'any' }), numberField('min_age_days', 'rules.minAge'),
        replaces
          ? numberField('min_ssim', 'rules.minSSIM', { min: 0.9, max: 1, step: 'any', hint: t('rules.minSSIM.hint') })
          : numberField('max_bytes', 'rules.storageLimit', { step: 'any' })))),
    files.value === 'folder' && h('div', null, h('label', { class: 'choice' },
      h('input', { type: 'checkbox', id: 'sheet-replace', name: 'replace', checked: replaces, onInput: () => { isReplacing.value = !replaces; } }),
      h('span', null, t('rules.replace')))),
    replaces && h('p', { class: 'small muted' }, t('rules.replace.hint')),
    replaces && h('div', null,
      h(Checkbox, { id: 'sheet-allow_convert_only', name: 'allow_convert_only' }, t('rules.allowConvertOnly')),
      h('p', { class: 'small muted' }, t('rules.allowConvertOnly.hint'))),
    h('p', { id: 'rule-preview', class: `notice ${preview.value.look}`, role: 'status' }, preview.value.text || '…'));
}
