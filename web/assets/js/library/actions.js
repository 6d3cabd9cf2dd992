// @ts-check
// Actions on one or more items: play, download, edit, add to a playlist, delete.

import { h } from '../../vendor/preact/preact.js';
import { addressOf, go } from '../router.js';
import * as api from '../api.js';
import { openConvert } from '../conversions/convert.js';
import { openDetails } from './details.js';
import { suitable } from './versions.js';
import { attempt, toast } from '../ui/frame.js';
import { openToOthers } from '../sharing/grants.js';
import { toggleFavourite } from './favourite.js';
import { t, tn } from '../i18n.js';
import { applyMediaEvent, dismiss, keepForLater, markSeen, refreshPlaylists } from './lists.js';
import { artistPageOf, download, pageOf, saveFrom, tag, titleOf } from '../media.js';
import { choosePoster } from './coverpicker.js';
import { beginAt } from '../player/playback.js';
import { begin, enqueue, now, paused, play, playNext } from '../player/queue.js';
import { rate } from './rating.js';
import { each, finish, namesOf, openRemove } from './remove.js';
import { mark } from './selection.js';
import { openShare } from '../sharing/share.js';
import { Field, openSheet } from '../ui/dialog.js';
import { isSmall } from '../player/videoplayer.js';
import { onlyPlays } from '../state.js';
import { keepText, restore } from './trash.js';
import { openWords } from '../player/lyrics.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('../ui/menu.js').Entry} Entry */

/** Plays a ladder as the visitors of its link see it: as a film, without a resume position or a play count. @param {{id: string}} ladder */
export async function playLadder({ id }) {
  const [item, url] = await Promise.all([api.media(id), api.mediaURL({ id })]);
  play([{ ...item, kind: 'video', use_hls: true, url }], 0);
}

/**
 * Plays an item and queues the rest of the list. An episode or audiobook chapter is followed by the next one in its series or book instead.
 * @param {Item[]} items
 * @param {number} at
 * @param {() => Promise<Item[]>} [all] fetches the whole list
 */
export async function playAt(items, at, all) {
  if (items[at].kind === 'ladder') return playLadder(items[at]);
  if (items[at].kind === 'video' && items[at].id === now.peek().id && isSmall.peek()) { // it is minimised
    isSmall.value = paused.value = false;
    return;
  }
  const { series_id: series, album_id: album, audiobook } = items[at];
  const whole = (series && { series }) || (audiobook && album && { album });
  if (whole && items[at].id !== now.peek().id) {
    /** @type {Item[]} */
    const inOrder = await api.list('media', whole).then((answer) => answer.items, () => []);
    const place = inOrder.findIndex(({ id }) => id === items[at].id);
    if (place >= 0) return playCollection(await withVersions(inOrder, place), place);
  }
  if (items[at].parts) return playCollection(await withVersions([items[at], ...await Promise.all(items[at].parts.map(api.media))], 0));
  if (items[at].versions && items[at].id !== now.peek().id) {
    const version = await suitable(items[at]);
    if (version !== items[at]) return play(items.with(at, version), at);
  }
  play(items, at, all);
}

const ahead = 12; // items of a queue for which the version is chosen

/**
 * Replaces the items that play next with their versions that suit this browser.
 * @param {Item[]} items
 * @param {number} from
 */
const withVersions = (items, from) => Promise.all(items.map((item, n) => (n >= from && n < from + ahead ? suitable(item) : item)));

/** What the list of an item's versions does with one of them. */
export const versionActions = {
  play: async (/** @type {Item} */ version) => playCollection([version, ...await Promise.all((version.parts ?? []).map(api.media))]),
  download: (/** @type {Item} */ version) => download(version),
};

/**
 * Plays an item from a position.
 * @param {Item} item
 * @param {number} seconds
 */
export async function playFrom(item, seconds) {
  const version = item.versions && item.id !== now.peek().id ? await suitable(item) : item;
  beginAt(Math.max(seconds, 0.01)); // 0 is where one stopped
  return version.id === now.peek().id ? playCollection([version]) : playAt([item], 0);
}

/**
 * Plays an album, an artist or a playlist.
 * @param {Item[]} items
 * @param {number} [from]
 */
export function playCollection(items, from = 0) {
  begin(items, from);
}

/**
 * Downloads items. Several come as one archive, unless the page uses another node's API.
 * @param {Item[]} items
 */
export function save(items) {
  if (items.length === 1 || api.remoteAPI) return each(items, download);
  return saveArchive(items.map((item) => ['media', item.id]));
}

/**
 * Downloads an album or a playlist, as one archive unless the page uses another node's API.
 * @param {'album' | 'playlist'} kind
 * @param {string} id
 * @param {() => Promise<Item[]>} all fetches its items
 */
export const saveCollection = async (kind, id, all) => (api.remoteAPI ? save(await all()) : saveArchive([[kind, id]]));

const longest = 4000; // URL length that every proxy accepts

/**
 * Downloads an archive.
 * @param {string[][]} question query parameters
 */
function saveArchive(question) {
  const address = `/archive?${new URLSearchParams(question)}`;
  if (address.length < longest) return saveFrom(address);
  // Without _blank, the page would warn about leaving its uploads.
  const form = Object.assign(document.createElement('form'), { method: 'post', action: '/archive', target: '_blank', hidden: true });
  for (const [name, value] of question) form.append(Object.assign(document.createElement('input'), { name, value }));
  document.body.append(form);
  form.submit();
  form.remove();
}

/** @param {Item[]} items */
export const remove = (items) => openRemove(items, keepText(), restore);

const fields = ['title', 'artist', 'album_artist', 'album', 'genre', 'year', 'track', 'disc']; // editable tags
const ofVideos = ['title', 'year', 'series', 'season', 'episode', 'genre', 'age_rating', 'collection'];
/** The dialog does not show what an .nfo file says for these tags, so an empty field restores that. @type {(name: string, text: string) => string | null} */
const editOf = (name, text) => (text || !['age_rating', 'collection'].includes(name) ? text : null);
/** Fields whose tag has another name. @type {Record<string, string>} */
const tagOf = { series: 'show', season: 'season_number', episode: 'episode_sort' };

/** @type {(item: Item, name: string) => string} */
const textOf = (item, name) => String(/** @type {Record<string, unknown>} */ (/** @type {unknown} */ (item))[name] ?? tag(item, name));

/**
 * Opens the dialog for editing names and tags.
 * @param {Item[]} items
 * @param {string} [series] the id of the series that they form, whose later episodes get the age rating too
 */
export function edit(items, series) {
  const [first] = items;
  const one = items.length === 1;
  const all = items.every(({ kind }) => kind === 'video') ? ofVideos : fields;
  const shown = one ? all : all.filter((name) => !['title', 'track', 'episode'].includes(name));
  const before = Object.fromEntries(shown.map((name) =>
    [name, items.every((item) => textOf(item, name) === textOf(first, name)) ? textOf(first, name) : null]));
  const shelf = all === ofVideos && items.every((item) => item.shelf === first.shelf) ? first.shelf : '';
  openSheet({
    title: t('edit.title'),
    name: namesOf(items),
    confirm: t('edit.confirm'),
    async run(typed) {
      const name = String(typed.get('name') ?? first.name).trim();
      const tags = Object.fromEntries(shown.map((field) => [field, String(typed.get(field)).trim()]).filter(([field, value]) => value !== (before[field] ?? ''))
        .map(([field, value]) => [tagOf[field] ?? field, editOf(field, value)]));
      const kind = String(typed.get('shelf') ?? '');
      if (kind !== (shelf ?? '')) tags.video_kind = kind === 'episode' ? '' : kind; // implied by its series
      if (one && name === first.name && Object.keys(tags).length === 0) return;
      const back = (/** @type {Item} */ item) => ({ ...(one && { name: first.name }), tags: Object.fromEntries(shown.map((field) => [
        tagOf[field] ?? field, editOf(field, textOf(item, field)),
      ]).filter(([field]) => String(field) in tags).concat('video_kind' in tags ? [['video_kind', item.shelf === 'episode' ? '' : item.shelf ?? '']] : [])) });
      const rateSeries = (/** @type {string} */ rating) => series && 'age_rating' in tags && api.rateSeries(series, rating);
      const rated = series && 'age_rating' in tags && (await api.list('series', { series })).series[0]?.age_rating;
      const undo = async () => {
        await rateSeries('');
        await change(items, back);
        if (rated) await rateSeries(rated);
      };
      const apply = async () => {
        await rateSeries(tags.age_rating ?? ''); // first, because it refuses a rating that is not understood
        await change(items, () => ({ ...(one && name !== first.name && { name }), tags }));
        toast(tn('edit.done', items.length), 'good', { label: t('delete.undo'), run: () => undo().catch(tell) });
      };
      await finish(items, apply());
    },
    children: [
      one && h(Field, { key: 'name', name: 'name', label: t('edit.name'), value: first.name }),
      h('div', { key: 'tags', class: 'fields' }, shown.map((name) => h(Field, {
        key: name, name, label: t('tag.' + name), value: before[name] ?? '', placeholder: before[name] === null ? t('edit.several') : '',
        inputMode: ['year', 'track', 'disc', 'season', 'episode'].includes(name) ? 'numeric' : undefined,
      }))),
      all === ofVideos && h('div', { key: 'shelf', class: 'field' }, h('label', { for: 'sheet-shelf' }, t('tag.shelf')),
        h('select', { class: 'select', id: 'sheet-shelf', name: 'shelf' }, [...(shelf ? [] : ['']), 'film', 'episode', 'own',
          'extra'].map((value) => h('option', { key: value, value, selected: value === shelf }, value && t('shelf.' + value))))),
    ],
  });
}

const atOnce = 200; // items per API call

/**
 * Saves names and tags, and updates the lists without waiting for an event.
 * @param {Item[]} items
 * @param {(item: Item) => {name?: string, tags: Record<string, string | null>}} to
 */
async function change(items, to) {
  /** @type {Map<string, Item[]>} */
  const same = new Map(); // the change as JSON -> items
  for (const item of items) {
    const text = JSON.stringify(to(item));
    const others = same.get(text);
    if (others) others.push(item);
    else same.set(text, [item]);
  }
  await each([...same], async ([text, some]) => {
    const { name, tags } = JSON.parse(text);
    if (some.length === 1) return applyMediaEvent(await api.editMedia(some[0].id, { name, tags }));
    for (let from = 0; from < some.length; from += atOnce) {
      const changed = await api.editMany(some.slice(from, from + atOnce).map(({ id }) => id), tags);
      for (const item of changed.items) applyMediaEvent(item);
    }
  });
}

/**
 * Opens the "Add to playlist" dialog.
 * @param {Item[]} items
 */
export async function collect(items) {
  /** @type {import('./lists.js').Playlist[]} */
  const lists = await api.list('playlists', {})
    .then((answer) => answer.playlists.filter((/** @type {import('./lists.js').Playlist} */ { owner, rules }) => !owner && !rules), () => []);
  const ids = items.map((item) => item.id);
  openSheet({
    title: t('playlists.add'),
    name: namesOf(items),
    confirm: t('playlists.addConfirm'),
    async run(typed) {
      const name = String(typed.get('name')).trim();
      const list = name ? await api.addPlaylist(name, ids) : await api.editPlaylist(String(typed.get('playlist')), { add: ids });
      refreshPlaylists();
      toast(t('playlists.added', { name: list.name }), 'good', { label: t('playlists.open'), run: () => go(addressOf('library', { playlist: list.id })) });
    },
    children: [
      lists.length > 0 && h('div', { key: 'playlist', class: 'field' }, h('label', { for: 'sheet-playlist' }, t('playlists.title')),
        h('select', { class: 'select', id: 'sheet-playlist', name: 'playlist' }, lists.map(({ id, name }) => h('option', { key: id, value: id }, name)))),
      h(Field, { key: 'name', name: 'name', label: t(lists.length ? 'playlists.orNew' : 'playlists.name') }),
    ],
  });
}

/**
 * The entries of an item's menu.
 * @param {Item} item
 * @returns {(Entry | false | undefined | '')[]}
 */
export function offersFor(item) {
  const mine = !item.owner && !onlyPlays.peek();
  return [
    item.kind === 'audio' && { action: 'next', icon: 'next', text: t('action.next'), run: () => playNext([item]) },
    item.kind === 'audio' && { action: 'enqueue', icon: 'queue', text: t('action.enqueue'), run: () => enqueue([item]) },
    { action: 'collect', icon: 'plus', text: t('playlists.add'), run: () => collect([item]) },
    { action: 'select', icon: 'check', text: t('selection.start'), run: () => mark([item], true) },
    { action: 'like', icon: 'heart', text: t(item.favourite_at ? 'favourite.remove' : 'favourite.add'), run: () => toggleFavourite('media', item) },
    item.kind === 'video' && {
      action: 'later', icon: 'clock', text: t(item.later_at ? 'later.remove' : 'show.later'),
      run: () => attempt(() => keepForLater(item, !item.later_at), t(item.later_at ? 'later.removed' : 'later.added')),
    },
    item.album_id && { action: 'album', icon: 'album', text: t('action.album'), run: () => go(pageOf(item)) },
    artistPageOf(item) && { action: 'artist', icon: 'user', text: t('action.artist'), run: () => go(artistPageOf(item)) },
    item.series_id && { action: 'series', icon: 'series', text: t('home.episodes'), run: () => go(pageOf(item)) },
    item.kind === 'video' &&
      { action: 'seen', icon: 'eye', text: t(item.seen ? 'action.unseen' : 'action.seen'), run: () => markSeen(item, !item.seen).catch(tell) },
    mine && item.guest && {
      action: 'takeIn', icon: 'check', text: t('action.takeIn'),
      run: () => attempt(() => api.editMedia(item.id, { guest: false }), t('action.takenIn')),
    },
    mine && { action: 'edit', icon: 'edit', text: t('action.edit'), run: () => edit([item]) },
    { action: 'rate', icon: 'star', text: t('rate.action'), run: () => rate(item) },
    mine && item.kind === 'video' && { action: 'picture', icon: 'film', text: t('action.picture'), run: () => choosePoster(item).catch(tell) },
    !onlyPlays.peek() && { action: 'convert', icon: 'convert', text: t('action.convert'), run: () => openConvert([item]) },
    mine && { action: 'share', icon: 'share', text: t('action.share'), run: () => openShare(item) },
    mine && {
      action: 'open', icon: 'people', text: t('grants.action'),
      run: () => openToOthers(item.name, [{ kind: 'media', id: item.id, video: item.kind === 'video' }]),
    },
    { action: 'download', icon: 'download', text: t('action.download'), run: () => save([item]) },
    item.kind === 'audio' && { action: 'words', icon: 'lyrics', text: t('words.title'), run: () => openWords(item) },
    { action: 'details', icon: 'info', text: t('details.title'), run: () => openDetails(item, versionActions) },
    mine && { action: 'delete', icon: 'trash', text: t('delete.confirm'), look: 'danger', run: () => remove([item]) },
  ];
}

/**
 * The entries of the menu of an album, an artist, a series or a playlist that apply to all its items.
 * @param {() => Promise<Item[]>} all fetches them
 * @param {boolean} [isMusic]
 * @returns {(Entry | false)[]}
 */
export function offersForAll(all, isMusic = true) {
  const onAll = (/** @type {(items: Item[]) => unknown} */ act) => () => all().then((items) => items.length && act(items)).catch(tell);
  const queued = (/** @type {(items: Item[]) => void} */ add) => onAll((items) => {
    add(items);
    toast(tn('action.queued', items.length), 'good');
  });
  return [
    isMusic && { action: 'next', icon: 'next', text: t('action.next'), run: queued(playNext) },
    isMusic && { action: 'enqueue', icon: 'queue', text: t('action.enqueue'), run: queued(enqueue) },
    { action: 'collect', icon: 'plus', text: t('playlists.add'), run: onAll(collect) },
    !onlyPlays.peek() && { action: 'convert', icon: 'convert', text: t('action.convert'), run: onAll(convertAll) },
  ];
}

/** Opens the Convert dialog for items, each of them once and with its later parts. @param {Item[]} items */
export async function convertAll(items) {
  const parts = await each(items.flatMap((item) => item.parts ?? []), api.media);
  return openConvert([...new Map([...items, ...parts].map((item) => [item.id, item])).values()]);
}

/**
 * The entry of a menu that removes an item from Continue.
 * @param {Item} item
 * @returns {Entry}
 */
export const dismissal = (item) => ({
  action: 'dismiss', icon: 'close', text: t('begun.remove'),
  run: () => dismiss(item, true).then(() =>
    toast(t('begun.removed', { name: titleOf(item) }), 'good', { label: t('delete.undo'), run: () => dismiss(item, false).catch(tell) }), tell),
});

/** @param {Error} error */
const tell = (error) => toast(error.message, 'bad');
