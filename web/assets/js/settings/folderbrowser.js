// @ts-check
// The folder browser, in which an administrator chooses a folder on a node's machine.
//
// For tests and scripts: #sheet-dir #sheet-node, #directories[data-path] [data-directory=NAME], [data-action=up], #directory-about.

import { useEffect, useMemo, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { icon } from '../ui/components.js';
import { t, tn } from '../i18n.js';
import { keys } from '../ui/listkeys.js';
import { localised } from '../nodetext.js';

/**
 * @typedef {{node: string, path: string, parent?: string, folders: {name: string, path: string}[], media: number, more?: boolean,
 *   refusal?: string}} Directory
 */

/** Lists a folder. Rejects if it is not there. @type {(node: string, path: string) => Promise<Directory>} */
export const listDirectory = (node, path) => api.list('directories', { node, path });

/** The state of one browser. */
class Browsing {
  node = signal(''); // '' until it is known which node answers
  typed = signal('');
  shown = signal(/** @type {Directory | null} */ (null));
  failure = signal('');
  isBusy = signal(false);
  #newest = 0; // an answer to an older request is out of date

  /** Lists the folder whose path is typed, without complaining about half a path. */
  loadSoon = calm(() => this.load(true), 300, 1500);

  /** @param {string} path '' for the usual places */
  open(path) {
    this.typed.value = path;
    return this.load();
  }

  async load(isQuiet = false) {
    const mine = ++this.#newest;
    this.isBusy.value = true;
    const [found, why] = await listDirectory(this.node.peek(), this.typed.peek().trim()).then((one) => [one, ''], (error) => [null, error.message]);
    if (mine !== this.#newest) return;
    if (found) this.node.value = found.node;
    if (found || !isQuiet) this.shown.value = found;
    this.failure.value = isQuiet ? '' : why;
    this.isBusy.value = false;
  }
}

/** What is in a folder, or why it cannot be chosen. @param {Directory} shown */
function aboutText({ path, folders, media, more, refusal }) {
  if (!path) return t('browse.places');
  if (refusal) return folders.length ? t('browse.below') : localised(refusal);
  const found = [folders.length > 0 && tn('browse.folders', folders.length), media > 0 && tn('browse.media', media), more && t('browse.more')];
  return found.filter(Boolean).join(' · ') || t('browse.empty');
}

/** The form gets the fields dir and node. @param {{nodes: string[]}} props nodes: the names of those that can serve a folder */
export function FolderBrowser({ nodes }) {
  const model = useMemo(() => new Browsing(), []);
  const list = useRef(/** @type {HTMLUListElement | null} */ (null));
  useEffect(() => { model.load(); }, []);
  const [shown, node, failure] = [model.shown.value, model.node.value, model.failure.value];
  const open = async (/** @type {string} */ path) => {
    await model.open(path);
    list.current?.scrollTo(0, 0);
    if (document.activeElement === document.body) list.current?.focus(); // the pressed row is gone
  };
  /** @type {(path: string, image: string, text: string, data: object) => import('../ui/components.js').Children} */
  const row = (path, image, text, data) => h('li', { key: path, class: 'folder' },
    h('button', { ...data, class: 'folder-file', type: 'button', tabIndex: -1, onClick: () => open(path) }, icon(image), h('bdi', null, text)));
  const chooseNode = (/** @type {{currentTarget: HTMLSelectElement}} */ { currentTarget }) => {
    model.node.value = currentTarget.value;
    model.load(Boolean(model.typed.peek()));
  };
  return h('div', { class: 'browser' },
    h('div', { class: 'field' }, h('label', { for: 'sheet-dir' }, t('sources.dir')),
      h('input', {
        class: 'input', id: 'sheet-dir', name: 'dir', required: true, autocomplete: 'off', autocapitalize: 'none',
        spellcheck: false, placeholder: '/mnt/nas/films', value: model.typed.value,
        onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { model.typed.value = currentTarget.value; model.loadSoon(); },
      }),
      h('span', { class: 'hint' }, t('sources.dirHint'))),
    h('div', { class: 'field', hidden: nodes.length < 2 }, h('label', { for: 'sheet-node' }, t('sources.node')),
      h('select', { class: 'select', id: 'sheet-node', name: 'node', value: node, onChange: chooseNode },
        nodes.map((name) => h('option', { key: name, value: name }, name)))),
    h('ul', { ...keys, ref: list, id: 'directories', 'aria-label': t('show.folders'), 'aria-busy': model.isBusy.value, 'data-path': shown?.path },
      (shown ? shown.path : model.typed.value) && row(shown?.parent ?? '', 'back', t(shown?.parent ? 'browse.up' : 'browse.start'), { 'data-action': 'up' }),
      shown?.folders.map(({ name, path }) => row(path, 'folder', shown.path ? name : path, { 'data-directory': name }))),
    h('p', { id: 'directory-about', class: `small ${failure ? 'bad' : 'muted'}`, role: 'status' }, failure || (shown ? aboutText(shown) : t('state.loading'))));
}
