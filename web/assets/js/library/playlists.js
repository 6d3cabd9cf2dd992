// @ts-check
// The list of playlists, and the page of a playlist, where entries can be reordered and removed.
//
// For tests and scripts: #playlist-new #playlist-import (a file input); #library [data-entry=ID] with [data-action=move].

import { h } from '../../vendor/preact/preact.js';
import { offersForAll, saveCollection } from './actions.js';
import { saveFrom } from '../media.js';
import { addressOf, go } from '../router.js';
import * as api from '../api.js';
import { CollectionCard, CollectionPage, Heading } from './collections.js';
import { minutes } from '../format.js';
import { toast } from '../ui/frame.js';
import { openToOthers } from '../sharing/grants.js';
import { dragLook, Grip } from '../ui/draghandle.js';
import { t, tn } from '../i18n.js';
import { makeLink } from '../sharing/linkform.js';
import { Row } from './items.js';
import { keys } from '../ui/listkeys.js';
import { refreshPlaylists, usePlaylist, usePlaylists } from './lists.js';
import { PageHead } from './pagehead.js';
import { Button, icon } from '../ui/components.js';
import { importFile } from './playlistfile.js';
import { Rows } from '../ui/virtuallist.js';
import { changeRules, newRules } from './smartplaylist.js';
import { useSelectable } from './selectionbar.js';
import { Field, openSheet } from '../ui/dialog.js';
import { onlyPlays } from '../state.js';
import { Nothing } from '../ui/placeholders.js';
import { Wall } from '../ui/grid.js';

/** @typedef {import('./lists.js').Entry} Entry */
/** @typedef {import('./lists.js').Playlist} Playlist */
/** @typedef {import('../media.js').Item} Item */

/** @param {{count: number, duration: number, rules?: object}} playlist */
const about = ({ count, duration, rules }) => (rules && !count
  ? t('rules.about')
  : [tn('library.count', count), duration > 0 && minutes(duration)].filter(Boolean).join(' · '));

/**
 * Asks for the name of a playlist.
 * @param {string} title
 * @param {string} value
 * @param {(name: string) => Promise<unknown>} run
 */
const askName = (title, value, run) => openSheet({
  title, confirm: t('edit.confirm'), run: async (typed) => { await run(String(typed.get('name')).trim()); refreshPlaylists(); },
  children: h(Field, { name: 'name', label: t('playlists.name'), value }),
});

const Import = () => h('label', { class: 'button quiet choose-files' }, icon('upload', 'icon-small'), h('span', null, t('playlists.import')),
  h('input', {
    class: 'visually-hidden', id: 'playlist-import', type: 'file', accept: '.m3u,.m3u8,.pls,.xspf,.wpl,.asx', 'aria-label': t('playlists.import'),
    onChange: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: input }) => {
      for (const file of input.files ?? []) importFile(file);
      input.value = '';
    },
  }));

/** @param {{playlist?: import('../store.js').Signal<Playlist>}} props */
const PlaylistCard = ({ playlist }) =>
  playlist && h(CollectionCard, { kind: 'playlist', record: playlist.value, name: playlist.value.name, sub: about(playlist.value) });

/** All playlists. */
export function Playlists() {
  const list = usePlaylists();
  return [
    h(PageHead, { key: 'head', title: t('show.playlists') },
      h(Button, { id: 'playlist-new', icon: 'plus', run: () => askName(t('playlists.new'), '', (name) => api.addPlaylist(name, [])) }, t('playlists.new')),
      h(Button, { id: 'playlist-rules', icon: 'shuffle', class: 'quiet', run: () => newRules() }, t('rules.new')),
      h(Import, null)),
    h(Wall, {
      ...keys, key: 'wall', id: 'library', class: 'items', 'aria-label': t('playlists.title'), ids: list.ids.value,
      card: (key) => h(PlaylistCard, { key, playlist: list.of(key) }),
    }),
    h(Nothing, { key: 'nothing', list, shape: 'cards', icon: 'queue', title: t('playlists.none'), hint: t('playlists.noneHint') }),
  ];
}

/** The images of the first four albums or videos. @param {Item[]} items */
const postersOf = (items) =>
  [...new Map(items.slice(0, 50).flatMap(({ id, album_id: album, poster }) => (poster ? [[album ?? id, poster]] : []))).values()].slice(0, 4);

/** One playlist. @param {{id: string}} props */
export function PlaylistPage({ id }) {
  const playlists = usePlaylists();
  const list = usePlaylist(id);
  const playlist = playlists.ids.value.includes(id) ? playlists.of(id)?.value : undefined;
  const ids = list.ids.value;
  const items = () => list.records().map(({ item }) => item);
  useSelectable(async () => items(), items().map((item) => item.id));
  const mine = !playlist?.owner;
  const poster = playlist?.poster ?? items().find((item) => item.poster)?.poster;
  const byHand = mine && !playlist?.rules;

  /**
   * Shows the changed entries at once, then saves the change. Reloads the list if that fails.
   * @param {Entry[]} entries
   * @param {Record<string, unknown>} to
   */
  const change = async (entries, to) => {
    list.become(entries);
    try {
      await api.editPlaylist(id, to);
      refreshPlaylists();
    } catch (error) {
      toast(error.message, 'bad');
      await list.load();
    }
  };
  const move = (/** @type {number} */ from, /** @type {number} */ to) => {
    const entries = list.records();
    const [entry] = entries.splice(from, 1);
    entries.splice(to, 0, entry);
    return change(entries, { move: [entry.id], after: entries[to - 1]?.id ?? 'first' });
  };
  const takeOut = async (/** @type {Entry} */ entry) => {
    const entries = list.records();
    const before = entries[entries.findIndex(({ id: one }) => one === entry.id) - 1]?.id ?? 'first';
    await change(entries.filter(({ id: one }) => one !== entry.id), { remove: [entry.id] });
    toast(t('playlists.removed', { name: entry.item.name }), 'good', {
      label: t('delete.undo'), run: () => change(list.records(), { add: [entry.item.id], after: before }),
    });
  };

  return h(CollectionPage, { poster, heading: playlist && h(Heading, {
      key: 'heading', kind: 'playlist', name: playlist.name, sub: about(playlist.rules ? { ...playlist, count: ids.length,
        duration: items().reduce((sum, item) => sum + item.duration, 0) } : playlist),
      poster, posters: postersOf(items()), owner: playlist.owner, waiting: playlist.waiting, items: items(),
      more: [
        mine && { action: 'rename', icon: 'edit', text: t('playlists.rename'), run: () => rename(playlist) },
        mine && Boolean(playlist.rules) && { action: 'rules', icon: 'settings', text: t('rules.change'), run: () => changeRules(playlist) },
        ...offersForAll(async () => items()),
        { action: 'download', icon: 'download', text: t('action.download'), run: () => saveCollection('playlist', id, async () => items()) },
        !api.remoteAPI && { action: 'export', icon: 'file', text: t('playlists.export'), run: () => saveFrom(`/playlists/${id}/m3u`) },
        byHand && !onlyPlays.value && { action: 'share', icon: 'share', text: t('action.share'), run: () => makeLink(playlist.name, { playlist: id }) },
        byHand && !onlyPlays.value &&
          { action: 'open', icon: 'people', text: t('grants.action'), run: () => openToOthers(playlist.name, [{ kind: 'playlists', id }]) },
        mine && { action: 'delete', icon: 'trash', text: t('playlists.delete'), look: 'danger', run: () => remove(playlist, list.records()) },
      ],
    }) },
    h(Rows, {
      ...keys, key: 'rows', id: 'library', class: 'items', 'aria-label': playlist?.name, ids, height: 60,
      row: (key, place) => {
        const at = place['aria-posinset'] - 1;
        const entry = list.of(key);
        if (!entry) return null;
        return h(EntryRow, { key, entry, items, at, place, of: ids.length, move: byHand && move, takeOut: byHand && takeOut });
      },
    }),
    h(Nothing, { key: 'nothing', list, icon: 'queue', title: t('playlists.empty'), hint: t(playlist?.rules ? 'rules.emptyHint' : 'playlists.emptyHint') }));
}

/**
 * @param {object} props
 * @param {import('../store.js').Signal<Entry>} props.entry
 * @param {() => Item[]} props.items
 * @param {number} props.at
 * @param {number} props.of
 * @param {import('../ui/virtuallist.js').Place} props.place
 * @param {false | ((from: number, to: number) => void)} props.move
 * @param {false | ((entry: Entry) => void)} props.takeOut
 */
function EntryRow({ entry: record, items, at, of, place, move, takeOut }) {
  const entry = record.value;
  return h(Row, {
    record: { value: entry.item }, items, at, place, 'data-entry': entry.id,
    differs: () => ({
      look: dragLook(at), lead: move && h(Grip, { name: entry.item.name, at, of, move }),
      more: takeOut && [{ action: 'remove', icon: 'close', text: t('playlists.remove'), run: () => takeOut(entry) }],
    }),
  });
}

/** @param {Playlist} playlist */
const rename = ({ id, name: before }) => askName(t('playlists.rename'), before, async (name) => {
  const call = async (/** @type {string} */ to) => {
    await api.editPlaylist(id, { name: to });
    refreshPlaylists();
  };
  await call(name);
  toast(t('playlists.renamed', { name }), 'good', { label: t('delete.undo'), run: () => call(before).catch((error) => toast(error.message, 'bad')) });
});

/**
 * Deletes a playlist. Asks for confirmation first if it is shared.
 * @param {Playlist} playlist
 * @param {Entry[]} entries
 */
async function remove(playlist, entries) {
  if (!await isOpen(playlist)) return erase(playlist, entries).catch((error) => toast(error.message, 'bad'));
  return openSheet({
    title: t('playlists.delete'), name: playlist.name, confirm: t('delete.confirm'), danger: true,
    run: () => erase(playlist, entries), children: h('p', null, t('playlists.deleteOpen')),
  });
}

/**
 * Whether a playlist has public links or is shared with other users.
 * @param {Playlist} playlist
 */
async function isOpen({ id }) {
  try {
    const [links, { grants }] = await Promise.all([api.listShares(), api.list('grants', {})]);
    return [...links, ...grants].some((/** @type {{scope?: string, ref?: string}} */ { scope, ref }) => scope === 'playlist' && ref === id);
  } catch {
    return true;
  }
}

/**
 * Deletes a playlist. Undo recreates it with a new id.
 * @param {Playlist} playlist
 * @param {Entry[]} entries
 */
async function erase({ id, name, rules }, entries) {
  await api.deletePlaylist(id);
  refreshPlaylists();
  go(addressOf('library', { show: 'playlists' }));
  const again = async () => {
    await (rules ? api.addRules(name, rules) : api.addPlaylist(name, entries.map(({ item }) => item.id)));
    refreshPlaylists();
  };
  toast(t('delete.done', { name }), 'good', { label: t('delete.undo'), run: again });
}
