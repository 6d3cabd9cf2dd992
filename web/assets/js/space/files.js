// @ts-check
// The table of a folder's videos.
//
// For tests and scripts: #space-files [data-file=NAME][data-state][data-reason] with [data-action=sample|compare|undo|more], #menu [data-action=check].

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { checkFile, checking } from './checks.js';
import { openCompare } from '../conversions/view/compare.js';
import { Button } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { bytes } from '../format.js';
import { toast } from '../ui/frame.js';
import { currentLanguage, t } from '../i18n.js';
import { MoreButton } from '../ui/menu.js';
import { translated } from '../nodetext.js';
import { nameOf } from './report.js';
import { afterwardsText, codecText, stateText } from './texts.js';

/** @typedef {import('./report.js').File} File */

const columns = ['name', 'now', 'afterwards', 'state'];

/** @param {File} file */
const pathOf = ({ id }) => `/space/${encodeURIComponent(id)}`;

/** @param {{report: import('./report.js').Report, changed: () => unknown}} props */
export const Files = ({ report, changed }) => h('table', { id: 'space-files', class: 'space-files', 'aria-label': t('space.files') },
  h('thead', null, h('tr', null,
    columns.map((name) => h('th', { key: name, scope: 'col', class: `space-${name}` }, t('space.column.' + name))),
    h('th', { scope: 'col', class: 'space-buttons' }, h('span', { class: 'visually-hidden' }, t('space.column.actions'))))),
  h('tbody', null, report.files.map((file) => h(Row, { key: file.id, file, changed }))));

/** @param {{file: File, changed: () => unknown}} props */
function Row({ file, changed }) {
  const { state, original_size_bytes: original, checked_at: checkedAt } = file;
  const name = nameOf(file);
  const entries = () => [{ action: 'check', icon: 'search', text: t('space.check'), run: () => checkFile(file) }];
  return h('tr', { 'data-file': name, 'data-state': state, 'data-reason': file.reason },
    h('th', { scope: 'row', class: 'space-name', title: file.path }, h('bdi', null, name)),
    h('td', { class: 'space-now' }, bytes(original ?? file.size_bytes), ' ',
      h('span', { class: 'muted' }, original ? t('space.before') : codecText(file.codec))),
    h('td', { class: 'space-afterwards' }, afterwardsText(file), original && h('span', { class: 'muted' }, ` ${codecText(file.codec)}`)),
    h('td', { class: 'space-state' }, stateText(file),
      state === 'converting' && !file.reason && h('progress', { max: 100, value: file.progress ?? 0, 'aria-label': name }),
      checkedAt && state !== 'damaged' && h('p', { class: 'small muted' }, t(file.damaged ? 'space.damaged' : 'space.checked')),
      file.reason_text && h(Details, { text: file.reason_text })),
    h('td', { class: 'space-buttons' }, h('div', null, h(Buttons, { file, changed }), !checking.value && h(MoreButton, { name, entries }))));
}

/** The node's own words. @param {{text: string}} props */
function Details({ text }) {
  const translation = translated(text);
  return h('details', { class: 'small muted' }, h('summary', null, t('rules.details')),
    h('p', { lang: translation ? currentLanguage() : 'en' }, translation || text));
}

/** @param {{file: File, changed: () => unknown}} props */
function Buttons({ file, changed }) {
  const subject = { name: nameOf(file), seconds: file.duration_seconds };
  const facts = `${bytes(file.original_size_bytes)} → ${bytes(file.size_bytes)}`;
  /** @type {(action: string, run: () => unknown) => import('../ui/components.js').Children} */
  const button = (action, run) =>
    h(Button, { key: action, action, run, class: 'compact quiet', label: `${t('space.do.' + action)}: ${subject.name}` }, t('space.do.' + action));
  if (file.sample) return button('sample', () => openCompare({ ...subject, path: '/convert/preview', json: file.sample }));
  return file.undo_until && [
    button('compare', () => openCompare({ ...subject, facts, path: `${pathOf(file)}/comparison` })),
    button('undo', () => openUndo(file, changed)),
  ];
}

/** @param {File} file @param {() => unknown} changed */
const openUndo = (file, changed) => openSheet({
  title: t('space.undo.title'),
  name: nameOf(file),
  confirm: t('space.undo.confirm'),
  async run() {
    await api.call(`${pathOf(file)}/undo`, { method: 'POST' });
    toast(t('space.undo.done', { name: nameOf(file) }), 'good');
    await changed();
  },
  children: h('p', null, t('space.undo.text', { size: bytes(file.original_size_bytes) })),
});
