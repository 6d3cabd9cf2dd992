// @ts-check
// External folders, for administrators: folders on a node's machine that are served in place.
//
// For tests and scripts: #sources [data-source=DIR][data-state=ok|away|first] with [data-action=change|gone|remove|skipped]; #source-add.

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { FolderBrowser, listDirectory } from './folderbrowser.js';
import { dateTime, decimal } from '../format.js';
import { t, tn } from '../i18n.js';
import { Button, Checkbox } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { localised } from '../nodetext.js';
import { showSkipped } from '../uploads/skipped.js';

/**
 * @typedef {{id: string, node: string, dir: string, owner: string, as?: string, copies: number, follow: boolean,
 *   looked_at?: string, away_at?: string, problem?: string, files: number, missing: number, scanning?: boolean, read?: number,
 *   to_read?: number, unhashed?: number, hashing_paused?: boolean, asks_at?: string, trashed?: number, trashed_at?: string,
 *   allow_replace?: boolean,
 *   skipped?: import('../uploads/skipped.js').Skipped[]}} Source
 */

/** The folders, as last fetched. */
export const sources = signal(/** @type {Source[]} */ ([]));
let newest = 0; // an answer to an older request is out of date

/** Fetches the folders. Never rejects: on failure the old ones stay. */
export async function loadSources() {
  const mine = ++newest;
  const all = await api.sources().catch(() => null);
  if (all && mine === newest) sources.value = all;
}

/** @param {{nodes: number}} props */
export const Sources = ({ nodes }) => h('section', { class: 'card dash-card', id: 'sources', 'aria-labelledby': 'sources-title' },
  h('h2', { id: 'sources-title' }, t('sources.title')),
  sources.value.length === 0 && h('p', { class: 'muted small' }, t('sources.none')),
  h('ul', null, sources.value.map((source) => h(Row, { key: source.id, source, nodes, done: loadSources }))),
  h(Button, { id: 'source-add', class: 'compact', run: addSource }, t('sources.add')));

/** @param {{source: Source, nodes: number, done: () => unknown}} props */
function Row({ source, nodes, done }) {
  const { dir, node, away_at: away, looked_at: looked, files, missing, problem, copies, trashed, trashed_at: trashedAt, skipped } = source;
  const scan = source.to_read
    ? t('sources.progress', { read: decimal(source.read ?? 0), all: decimal(source.to_read) })
    : !away && (source.scanning || !looked) && t('sources.scanning');
  const left = away ? 0 : source.unhashed ?? 0;
  const hashing = left > 0 &&
    (source.hashing_paused ? tn('sources.hashingPaused', left, { n: decimal(left) }) : tn('sources.hashing', left, { n: decimal(left) }));
  const state = (away && 'away') || (looked ? 'ok' : 'first');
  return h('li', { 'data-source': dir, 'data-state': state },
    h('bdi', null, dir), h('span', { class: 'muted small' }, node),
    h(Button, { icon: 'edit', action: 'change', label: t('sources.changeName', { name: dir }), run: () => change(source, nodes, done) }),
    h(Button, { icon: 'trash', action: 'remove', label: t('sources.removeName', { name: dir }), run: () => remove(source, done) }),
    h('span', { class: `small ${away ? 'bad' : 'muted'}` },
      [away && t('sources.away', { when: dateTime(away) }),
        !away && looked && t('sources.looked', { files: tn('sources.files', files, { n: decimal(files) }), when: dateTime(looked) }),
        scan, hashing, !away && missing > 0 && tn('sources.missing', missing), copies > 0 && tn('sources.copied', copies),
        source.allow_replace && t('sources.replacing'),
        trashed && trashedAt && tn('sources.trashed', trashed, { when: dateTime(trashedAt) }),
        problem && localised(problem)].filter(Boolean).join(' · ')),
    h('span', null, h(Button, { action: 'scan', class: 'compact', run: () => api.changeSource(source.id, { scan: true }).then(done) }, t('sources.scan'))),
    skipped && h('span', null, h(Button, { action: 'skipped', class: 'compact', run: () => showSkipped(skipped) }, tn('skipped.count', skipped.length))),
    source.follow && source.asks_at && h('span', { class: 'small bad' }, tn('sources.asks', missing), ' ',
      h(Button, { action: 'gone', class: 'compact', run: () => api.changeSource(source.id, { gone: true }).then(done) }, t('sources.gone'))));
}

/** The fields for the number of copies and for handling deleted files. @param {{source?: Source, nodes: number}} props */
const Kept = ({ source, nodes }) => [
  h(Field, {
    key: 'copies', name: 'copies', type: 'number', label: t('sources.copies'), value: String(source?.copies ?? 0), min: 0, max: nodes,
    required: true, hint: t('sources.copiesHint'),
  }),
  h(Checkbox, { key: 'follow', name: 'follow', defaultChecked: source?.follow }, t('sources.follow')),
];

/** Reads those fields from the form. @param {FormData} typed */
const kept = (typed) => ({ copies: Number(typed.get('copies')), follow: typed.get('follow') !== null });

/** @type {(source: Source, nodes: number, done: () => unknown) => void} */
const change = (source, nodes, done) => openSheet({
  title: t('sources.change'),
  name: source.dir,
  confirm: t('sources.changeConfirm'),
  async run(typed) {
    const allow = typed.get('allow_replace') !== null;
    const changed = allow !== Boolean(source.allow_replace); // another administrator may have changed it since
    await api.changeSource(source.id, { ...kept(typed), ...(changed && { allow_replace: allow }) });
    await done();
  },
  children: [
    h(Kept, { key: 'kept', source, nodes }),
    h(Checkbox, { key: 'replace', name: 'allow_replace', defaultChecked: source.allow_replace }, t('sources.allowReplace')),
    h('p', { key: 'hint', class: 'muted small' }, t('sources.allowReplaceHint', { name: source.owner })),
  ],
});

/** Opens the dialog that adds a folder. @param {(added: Source) => unknown} [done] */
export async function addSource(done) {
  const { nodes: all } = await api.listNodes().catch(() => ({ nodes: [] })); // without a choice, the node that answers serves it
  /** @type {string[]} */
  const nodes = all.filter((/** @type {{convert_only?: boolean}} */ node) => !node.convert_only).map((/** @type {{name: string}} */ node) => node.name);
  openSheet({
    title: t('sources.add'),
    confirm: t('sources.addConfirm'),
    async run(typed) {
      const { node, path, refusal } = await listDirectory(String(typed.get('node') ?? ''), String(typed.get('dir')).trim());
      if (refusal || !path) throw new Error(refusal ? localised(refusal) : t('browse.places'));
      const added = await api.addSource({ dir: path, node, ...kept(typed) });
      await loadSources();
      done?.(added);
    },
    children: [
      h(FolderBrowser, { key: 'folder', nodes }),
      h('details', { key: 'kept', class: 'convert-options' }, h('summary', null, t('convert.options')),
        h('div', { class: 'convert-more' }, h(Kept, { nodes: Math.max(1, nodes.length) }))),
    ],
  });
}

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
