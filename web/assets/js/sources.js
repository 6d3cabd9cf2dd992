// @ts-check
// External folders, for administrators: folders on a node's machine that are served in place.
//
// For tests and scripts: #sources [data-source=DIR][data-state=ok|away|first] with [data-action=change|gone|remove|skipped]; #source-add.

import { h } from '../vendor/preact/preact.js';
import * as api from './api.js';
import { dateTime, decimal } from './format.js';
import { t, tn } from './i18n.js';
import { Button } from './components.js';
import { Field, openSheet } from './dialog.js';
import { showSkipped } from './skipped.js';

/** @typedef {{id: string, node: string, dir: string, owner: string, as?: string, copies: number, follow: boolean, looked_at?: string, away_at?: string, problem?: string, files: number, missing: number, scanning?: boolean, read?: number, to_read?: number, unhashed?: number, hashing_paused?: boolean, asks_at?: string, trashed?: number, trashed_at?: string, skipped?: import('./skipped.js').Skipped[]}} Source */

/** @param {{sources: Source[], nodes: string[], done: () => unknown}} props */
export const Sources = ({ sources, nodes, done }) => h('section', { class: 'card dash-card', id: 'sources', 'aria-labelledby': 'sources-title' },
  h('h2', { id: 'sources-title' }, t('sources.title')),
  sources.length === 0 && h('p', { class: 'muted small' }, t('sources.none')),
  h('ul', null, sources.map((source) => h(Row, { key: source.id, source, nodes: nodes.length, done }))),
  h(Button, { id: 'source-add', class: 'compact', run: () => add(nodes, done) }, t('sources.add')));

/** @param {{source: Source, nodes: number, done: () => unknown}} props */
function Row({ source, nodes, done }) {
  const { dir, node, away_at: away, looked_at: looked, files, missing, problem, copies, trashed, trashed_at: trashedAt, skipped } = source;
  const scan = source.to_read ? t('sources.progress', { read: decimal(source.read ?? 0), all: decimal(source.to_read) }) : (source.scanning || !looked) && t('sources.scanning');
  const left = away ? 0 : source.unhashed ?? 0;
  const hashing = left > 0 && (source.hashing_paused ? tn('sources.hashingPaused', left, { n: decimal(left) }) : tn('sources.hashing', left, { n: decimal(left) }));
  const state = (away && 'away') || (looked ? 'ok' : 'first');
  return h('li', { 'data-source': dir, 'data-state': state },
    h('bdi', null, dir), h('span', { class: 'muted small' }, node),
    h(Button, { icon: 'edit', action: 'change', label: t('sources.changeName', { name: dir }), run: () => change(source, nodes, done) }),
    h(Button, { icon: 'trash', action: 'remove', label: t('sources.removeName', { name: dir }), run: () => remove(source, done) }),
    h('span', { class: `small ${away ? 'bad' : 'muted'}` },
      [away && t('sources.away', { when: dateTime(away) }), !away && looked && t('sources.looked', { files: tn('sources.files', files, { n: decimal(files) }), when: dateTime(looked) }), scan, hashing, !away && missing > 0 && tn('sources.missing', missing), copies > 0 && tn('sources.copied', copies), trashed && trashedAt && tn('sources.trashed', trashed, { when: dateTime(trashedAt) }), problem].filter(Boolean).join(' · ')),
    h('span', null, h(Button, { action: 'scan', class: 'compact', run: () => api.changeSource(source.id, { scan: true }).then(done) }, t('sources.scan'))),
    skipped && h('span', null, h(Button, { action: 'skipped', class: 'compact', run: () => showSkipped(skipped) }, tn('skipped.count', skipped.length))),
    source.follow && source.asks_at && h('span', { class: 'small bad' }, tn('sources.asks', missing), ' ', h(Button, { action: 'gone', class: 'compact', run: () => api.changeSource(source.id, { gone: true }).then(done) }, t('sources.gone'))));
}

/** The fields for the number of copies and for handling deleted files. @param {{source?: Source, nodes: number}} props */
const Kept = ({ source, nodes }) => [
  h(Field, { key: 'copies', name: 'copies', type: 'number', label: t('sources.copies'), value: String(source?.copies ?? 0), min: 0, max: nodes, required: true, hint: t('sources.copiesHint') }),
  h('label', { key: 'follow', class: 'check' }, h('input', { type: 'checkbox', name: 'follow', defaultChecked: source?.follow }), ' ', t('sources.follow')),
];

/** Reads those fields from the form. @param {FormData} typed */
const kept = (typed) => ({ copies: Number(typed.get('copies')), follow: typed.get('follow') !== null });

/** @type {(source: Source, nodes: number, done: () => unknown) => void} */
const change = (source, nodes, done) => openSheet({
  title: t('sources.change'),
  name: source.dir,
  confirm: t('sources.changeConfirm'),
  async run(typed) {
    await api.changeSource(source.id, kept(typed));
    await done();
  },
  children: h(Kept, { source, nodes }),
});

/** @type {(nodes: string[], done: () => unknown) => void} */
const add = (nodes, done) => openSheet({
  title: t('sources.add'),
  confirm: t('sources.addConfirm'),
  async run(typed) {
    await api.addSource({ dir: String(typed.get('dir')).trim(), node: String(typed.get('node')), ...kept(typed) });
    await done();
  },
  children: [
    h(Field, { key: 'dir', name: 'dir', label: t('sources.dir'), placeholder: '/mnt/nas/films', required: true, hint: t('sources.dirHint') }),
    h('div', { key: 'node', class: 'field' }, h('label', { for: 'sheet-node' }, t('sources.node')), h('select', { class: 'select', id: 'sheet-node', name: 'node' }, nodes.map((name) => h('option', { key: name, value: name }, name)))),
    h(Kept, { key: 'kept', nodes: nodes.length }),
  ],
});

/** @type {(source: Source, done: () => unknown) => void} */
const remove = ({ id, dir, copies }, done) => openSheet({
  title: t('sources.remove'),
  name: dir,
  confirm: t('sources.removeConfirm'),
  danger: true,
  async run() {
    try {
      await api.removeSource(id, false);
    } catch (error) {
      if (error.status !== 409) throw error;
      const lost = await api.uncopied(id);
      setTimeout(() => force(id, dir, done, lost)); // after this dialog has closed
      return;
    }
    await done();
  },
  children: h('p', null, t(copies ? 'sources.removeKeeps' : 'sources.removeText')),
});

/**
 * Asks whether to remove a folder although no other node has copies of all its files.
 * @param {string} id
 * @param {string} dir
 * @param {() => unknown} done
 * @param {{files: number, copying: number, paths?: string[]}} lost what other nodes lack
 */
const force = (id, dir, done, { files, copying, paths = [] }) => openSheet({
  title: t('sources.remove'),
  name: dir,
  confirm: t('sources.forceConfirm'),
  danger: true,
  async run() {
    await api.removeSource(id, true);
    await done();
  },
  children: [
    h('p', { key: 'why', class: 'notice warn' }, files > 0 ? tn('sources.lost', files) : tn('sources.copying', copying)),
    h('ul', { key: 'paths' }, paths.map((path) => h('li', { key: path }, path))),
    h('p', { key: 'text' }, t('sources.forceText')),
  ],
});
