// @ts-check
// The Folders view, which browses the library by folder.
//
// For tests and scripts: #folder-path, #folder-new, #folder-save, #folder-convert, #libraries [data-library=NAME], #folders
// [data-folder=NAME] with [data-action=more],
// #folder-files [data-file=NAME], with [data-action=more] for a ladder.

import { h } from '../../vendor/preact/preact.js';
import { addressOf, asked, go } from '../router.js';
import * as api from '../api.js';
import { openConvert } from '../conversions/convert.js';
import { bytes } from '../format.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { localised } from '../nodetext.js';
import { Items } from './itemlist.js';
import { asideOf, folderList, refresh, useFolder, useLatest } from './lists.js';
import { download, saveFrom } from '../media.js';
import { contextMenu, MoreButton } from '../ui/menu.js';
import { PageHead } from './pagehead.js';
import { Button, icon } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { KeepCopy, PinMark, pinOffer } from '../machines/pins.js';
import { openNewRule } from '../conversions/ruleform.js';
import { playLadder, remove as removeItems } from './actions.js';
import { openShare } from '../sharing/share.js';
import { onlyPlays } from '../state.js';

/** @typedef {{name: string, path: string, kind?: string}} Folder */
/** @typedef {{id: string, name: string, path: string, kind: string, size: number, problem?: string}} PlacedFile */


const addressOfFolder = (/** @type {string} */ path, of = asked('of')) => addressOf('library', { show: 'folders', of, folder: path });
const archiveOf = (/** @type {string} */ folder) => `/archive?${new URLSearchParams({ folder, ...(asked('of') && { owner: asked('of') }) })}`;
const pinTarget = (/** @type {string} */ folder) => ({ folder, owner: asked('of') });
const mayChange = () => !asked('of') && !onlyPlays.value;
const lastOf = (/** @type {string} */ path) => path.slice(path.lastIndexOf('/') + 1);

/** The view. */
export function Folders() {
  const path = asked('folder');
  const list = useLatest(useFolder(path, asked('of')));
  const { folders, files, libraries = [] } = asideOf(path, asked('of')).value;
  return [
    h(PageHead, { key: 'head', title: t('show.folders') }),
    h('div', { key: 'path', class: 'folder-head' },
      h(Path, { path }),
      mayChange() && h(Button, { id: 'folder-new', icon: 'plus', label: t('folder.new'), run: () => make(path) }),
      path && !onlyPlays.value && h(Button, { id: 'folder-convert', icon: 'convert', label: t('folder.convert'), run: () => convert(path) }),
      path && !api.remoteAPI && h(Button, { id: 'folder-save', icon: 'download', label: t('folder.save'), run: () => saveFrom(archiveOf(path)) }),
      h('a', { class: 'button quiet', href: addressOf('library', { show: 'everything' }), 'data-show': 'everything' }, t('folder.everything'))),
    h('div', { key: 'pin', class: 'folder-pin' }, h(KeepCopy, { target: pinTarget(path) })),
    libraries.length > 0 && h('ul', { key: 'libraries', id: 'libraries', class: 'folders', 'aria-label': t('folder.others') },
      libraries.map((name) => h('li', { key: name, class: 'folder', 'data-library': name },
        h('a', { href: addressOfFolder('', name) }, icon('people'), h('bdi', null, t('folder.of', { name })))))),
    folders.length > 0 && h('ul', { key: 'folders', id: 'folders', class: 'folders', 'aria-label': t('show.folders') },
      folders.map((folder) => h(Row, { key: folder.path, folder }))),
    (list.ids.value.length > 0 || folders.length + files.length + libraries.length === 0) && h(Items,
      { key: 'items', list, look: 'list', nothing: { icon: 'folder', title: t('folder.empty'), hint: t('folder.emptyHint') } }),
    files.length > 0 && h('ul', { key: 'files', id: 'folder-files', class: 'folders', 'aria-label': t('folder.files') },
      files.map((file) => h(File, { key: file.id, file }))),
  ];
}

/** The breadcrumbs from the root to this folder. @param {{path: string}} props */
function Path({ path }) {
  const names = path.split('/').filter(Boolean);
  return h('nav', { id: 'folder-path', class: 'folder-path', 'aria-label': t('folder.path') },
    h('a', { href: addressOfFolder('', ''), 'aria-current': path || asked('of') ? undefined : 'location' }, t('folder.top')),
    asked('of') && [
      h('span', { key: 'of/', 'aria-hidden': 'true' }, '/'),
      h('a', { key: 'of', href: addressOfFolder(''), 'aria-current': path ? undefined : 'location' }, h('bdi', null, t('folder.of', { name: asked('of') }))),
    ],
    names.map((name, at) => [
      h('span', { key: `${at}/`, 'aria-hidden': 'true' }, '/'),
      h('a', { key: at, href: addressOfFolder(names.slice(0, at + 1).join('/')), 'aria-current': at === names.length - 1 ? 'location' : undefined },
        h('bdi', null, name)),
    ]));
}

/** @param {{folder: Folder}} props */
function Row({ folder: { name, path, kind = '' } }) {
  const entries = () => [
    mayChange() && { action: 'move', icon: 'edit', text: t('folder.move'), run: () => move(path) },
    !api.remoteAPI && { action: 'download', icon: 'download', text: t('folder.save'), run: () => saveFrom(archiveOf(path)) },
    pinOffer(pinTarget(path)),
    !onlyPlays.value && { action: 'convert', icon: 'convert', text: t('action.convert'), run: () => convert(path) },
    mayChange() && { action: 'rule', icon: 'convert', text: t('rules.forFolder'), run: () => openNewRule(path) },
    mayChange() && { action: 'space', icon: 'node', text: t('space.title'), run: () => go(addressOf('space', { folder: path })) },
    mayChange() && { action: 'kind', icon: 'info', text: t('folder.kind'), run: () => chooseKind(path, kind) },
    mayChange() && { action: 'delete', icon: 'trash', text: t('delete.confirm'), look: 'danger', run: () => remove(path) },
  ];
  return h('li', { class: 'folder', 'data-folder': name, onContextMenu: contextMenu(entries) },
    h('a', { href: addressOfFolder(path) }, icon('folder'), h('bdi', null, name)),
    h(PinMark, { target: pinTarget(path) }),
    h(MoreButton, { name, entries }));
}

/** Opens the Convert dialog for the audio and video files in a folder and below it. @param {string} path */
async function convert(path) {
  const [owner, files] = [asked('of'), /** @type {PlacedFile[]} */ ([])];
  try {
    let cursor = '';
    do {
      const part = await api.list(folderList(path), { tree: 'true', versions: 'false', owner, cursor });
      files.push(...part.files.filter((/** @type {{kind: string}} */ { kind }) => kind === 'audio' || kind === 'video'));
      cursor = part.next;
    } while (cursor);
  } catch (error) {
    return toast(error.message, 'bad');
  }
  return files.length ? openConvert(files) : toast(t('folder.convertNone'));
}

/**
 * Lets the user override the detected content type of a folder.
 * @param {string} path
 * @param {string} kind
 */
const chooseKind = (path, kind) => openSheet({
  title: t('folder.kind'),
  name: path,
  confirm: t('edit.confirm'),
  async run(typed) {
    await api.setFolderKind(path, String(typed.get('kind')));
    toast(t('folder.kindSaved'), 'good');
    await refresh();
  },
  children: h('fieldset', { class: 'choices' },
    h('div', { class: 'choice-list' }, ['', 'series', 'films', 'videos', 'album', 'audiobook'].map((name) => h('label', { key: name, class: 'choice' },
      h('input', { type: 'radio', name: 'kind', value: name, defaultChecked: name === kind }), h('span', null, t('folder.kind.' + (name || 'auto'))))))),
});

/** @param {{file: PlacedFile}} props */
function File({ file }) {
  const [name, item, isLadder] = [lastOf(file.path), /** @type {any} */ (file), file.kind === 'ladder'];
  const entries = () => [
    { action: 'play', icon: 'play', text: t('jobs.play'), run: () => playLadder(item).catch((error) => toast(error.message, 'bad')) },
    { action: 'download', icon: 'download', text: t('action.download'), run: () => download(item) },
    mayChange() && { action: 'share', icon: 'share', text: t('action.share'), run: () => openShare(item) },
    mayChange() && { action: 'delete', icon: 'trash', text: t('delete.confirm'), look: 'danger', run: () => removeItems([item]) },
  ];
  return h('li', { class: 'folder', 'data-file': name, onContextMenu: isLadder ? contextMenu(entries) : undefined },
    h('button', { class: 'folder-file', type: 'button', title: t('action.downloadName', { name }), onClick: () => download(item) },
      icon(isLadder ? 'film' : 'file'),
      h('span', null, h('bdi', null, name),
        isLadder && h('span', { class: 'folder-problem small muted' }, t('folder.ladder')),
        file.problem && h('span', { class: 'folder-problem small bad' }, localised(file.problem)))),
    h('span', { class: 'number small muted' }, bytes(file.size)),
    isLadder && h(MoreButton, { name, entries }));
}

/** @param {string} path of the parent folder */
const make = (path) => openSheet({
  title: t('folder.new'),
  confirm: t('folder.create'),
  async run(typed) {
    await api.makeFolder([path, String(typed.get('name')).trim()].filter(Boolean).join('/'));
    await refresh();
  },
  children: h(Field, { name: 'name', label: t('folder.name'), required: true }),
});

/** @param {string} path */
const move = (path) => openSheet({
  title: t('folder.move'),
  name: path,
  confirm: t('edit.confirm'),
  async run(typed) {
    await api.moveFolder(path, String(typed.get('path')).trim());
    await refresh();
  },
  children: h(Field, { name: 'path', label: t('folder.newPath'), value: path, required: true, hint: t('folder.newPathHint') }),
});

/** @param {string} path */
const remove = (path) => openSheet({
  title: t('folder.remove'),
  name: path,
  confirm: t('delete.confirm'),
  danger: true,
  async run() {
    await api.removeFolder(path);
    toast(t('folder.removed', { name: lastOf(path) }), 'good');
    await refresh();
  },
  children: h('p', null, t('folder.removeText')),
});
