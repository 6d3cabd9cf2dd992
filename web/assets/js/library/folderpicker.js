// @ts-check
// A form field for a folder of the user's library: type its path, or browse to it. settings/folderbrowser.js does that for a node's disks.
//
// For tests and scripts: #sheet-folder, #directories[data-path] [data-directory=NAME], [data-action=up].

import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { t } from '../i18n.js';
import { icon } from '../ui/components.js';
import { keys } from '../ui/listkeys.js';
import { folderList } from './lists.js';

/** @typedef {{path: string, folders: import('./folderview.js').Folder[], failed?: boolean}} Listing */

const typing = 300; // ms without input until a typed path is listed

/** Lists the subfolders of a folder. The API lists them before its files. @param {string} path @returns {Promise<Listing>} */
async function listFolders(path) {
  const folders = [];
  let cursor = '';
  do {
    const part = await api.list(folderList(path), { cursor });
    folders.push(...part.folders);
    cursor = part.items.length + part.files.length > 0 ? '' : part.next;
  } while (cursor);
  return { path, folders };
}

/**
 * The form gets the field folder, which is / for the whole library.
 * @param {{label: string, hint: string, start: string, picked: () => void}} props picked is called when a folder is chosen in the list
 */
export function FolderPicker({ label, hint, start, picked }) {
  const typed = useSignal({ text: start, wait: 0 });
  const shown = useSignal(/** @type {Listing | null} */ (null));
  const list = useRef(/** @type {HTMLUListElement | null} */ (null));
  const path = typed.value.text.replace(/^\/+|\/+$/g, '');
  useEffect(() => {
    let isCurrent = true;
    const timer = setTimeout(async () => {
      const found = await listFolders(path).catch(() => ({ path, folders: [], failed: true }));
      if (isCurrent) shown.value = found;
    }, typed.peek().wait);
    return () => { isCurrent = false; clearTimeout(timer); };
  }, [path]);
  useEffect(() => {
    list.current?.scrollTo(0, 0);
    if (document.activeElement === document.body) list.current?.focus(); // the pressed row is gone
  }, [shown.value]);
  const open = (/** @type {string} */ to) => {
    typed.value = { text: to || '/', wait: 0 };
    picked();
  };
  /** @type {(to: string, image: string, text: string, data: object) => import('../ui/components.js').Children} */
  const row = (to, image, text, data) => h('li', { key: to, class: 'folder' },
    h('button', { ...data, class: 'folder-file', type: 'button', tabIndex: -1, onClick: () => open(to) }, icon(image), h('bdi', null, text)));
  const { path: at = '', folders = [], failed } = shown.value ?? {};
  return h('div', { class: 'browser short' },
    h('div', { class: 'field' }, h('label', { for: 'sheet-folder' }, label),
      h('input', {
        class: 'input', id: 'sheet-folder', name: 'folder', required: true, autocomplete: 'off', spellcheck: false, value: typed.value.text,
        onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { typed.value = { text: currentTarget.value, wait: typing }; },
      }),
      h('span', { class: 'hint' }, hint)),
    h('ul', { ...keys, ref: list, id: 'directories', 'aria-label': t('show.folders'), 'aria-busy': shown.value?.path !== path, 'data-path': shown.value?.path },
      at && row(at.split('/').slice(0, -1).join('/'), 'back', t('browse.up'), { 'data-action': 'up' }),
      folders.map((folder) => row(folder.path, 'folder', folder.name, { 'data-directory': folder.name })),
      shown.value && folders.length === 0 && h('li', { class: 'small muted' }, t(failed ? 'browse.unlisted' : 'browse.noFolders'))));
}
