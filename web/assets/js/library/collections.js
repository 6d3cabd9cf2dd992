// @ts-check
// Components shared by albums, artists and playlists: their cards, and the heading above their songs.
//
// For tests and scripts: #library [data-collection=NAME], #collection with [data-action=play|shuffle|more].

import { h } from '../../vendor/preact/preact.js';
import { useComputed } from '../../vendor/preact/signals.js';
import { offersForAll, playAt, playCollection } from './actions.js';
import { addressOf, asked } from '../router.js';
import * as api from '../api.js';
import { Cover } from '../ui/cover.js';
import { Keep } from './device.js';
import { toast } from '../ui/frame.js';
import { Heart } from './favourite.js';
import { t } from '../i18n.js';
import { Owner } from './items.js';
import { lastPlayed } from '../media.js';
import { contextMenu, MoreButton } from '../ui/menu.js';
import { Button, icon } from '../ui/components.js';
import { KeepCopy } from '../machines/pins.js';
import { hasEnded } from '../player/playback.js';
import { current, entries, isQueued, paused, queuedAlbum, shuffled, toggle, toggleShuffle } from '../player/queue.js';
import { useTone } from '../player/covercolour.js';
import { WaitingMark } from '../sync.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('../ui/components.js').Children} Children */
/** @typedef {'album' | 'artist' | 'series' | 'playlist'} Kind */

/** @param {{kind: Kind | 'book', poster?: string, posters?: string[], size?: 320 | 640}} props */
const Picture = ({ kind, poster, posters, size = 320 }) => h(Cover, { item: { kind: kind === 'playlist' ? 'mix' : kind, poster, posters }, size });

/** The index of the part where an audiobook resumes: the one played last, or the next one if that was finished. @param {Item[]} parts */
export function nextPartOf(parts) {
  const last = lastPlayed(parts);
  return parts[last]?.position ? last : (last + 1) % parts.length;
}

/** Fetches the items of a collection. @type {(kind: Kind, id: string) => Promise<Item[]>} */
async function itemsOf(kind, id) {
  const answer = await (kind === 'playlist' ? api.playlist(id) : api.list('media', { [kind]: id }));
  return answer.items ?? (answer.entries ?? []).map((/** @type {{item: Item}} */ entry) => entry.item);
}

/** Whether playback is within the items of a collection, so that Play must not start them again. @type {(kind: Kind, items: Item[]) => boolean} */
function isUnderWay(kind, items) {
  const album = kind === 'album' && items[0]?.album_id;
  const hasMost = album === queuedAlbum.value && entries.value.filter(({ item }) => item.album_id === album).length * 2 > items.length;
  return (hasMost || isQueued(items)) && !hasEnded();
}

/** The play button on a card. It pauses an album that plays. @param {{id: string, name: string, play: () => unknown}} props id: of what the card shows */
export function CardPlay({ id, name, play }) {
  const isOn = useComputed(() => queuedAlbum.value === id && !paused.value).value;
  const label = t(isOn ? 'action.pauseName' : 'action.playName', { name });
  return h('button', {
    class: 'card-play', type: 'button', tabIndex: -1, 'data-action': 'play', 'aria-label': label, title: label,
    onClick: isOn ? toggle : play,
  }, icon(isOn ? 'pause' : 'play'));
}

/** The contextmenu handler for the card of a collection. @type {(kind: Kind, id: string, from?: string) => (event: MouseEvent) => void} */
export const collectionMenu = (kind, id, from) => contextMenu(() => [
  { action: 'play', icon: 'play', text: t('audio.play'), run: () => playAll(kind, id, from) },
  ...offersForAll(() => itemsOf(kind, id), kind !== 'series'),
]);

/**
 * Plays all of a collection, or resumes it if it is under way.
 * @param {Kind} kind
 * @param {string} id
 * @param {string} [from] id of the item to start with
 */
export async function playAll(kind, id, from) {
  try {
    const items = await itemsOf(kind, id);
    const playing = current.peek();
    if (playing && isUnderWay(kind, items)) {
      if (paused.peek() || playing.kind === 'video') await playAt([playing], 0); // which also enlarges a minimised video
    } else if (items.length) {
      playCollection(items, items[0].audiobook ? nextPartOf(items) : Math.max(0, items.findIndex((item) => item.id === from)));
    }
  } catch (error) {
    toast(error.message, 'bad');
  }
}

/**
 * A card that links to a collection and has a play button.
 * @param {object} props
 * @param {Kind} props.kind
 * @param {{id: string, poster?: string, posters?: string[], owner?: string, favourite_at?: string, audiobook?: boolean, waiting?: boolean}} props.record
 * @param {string} props.name
 * @param {string} props.sub
 * @param {string} [props.from] id of the item to start with
 */
export function CollectionCard({ kind, record, name, sub, from }) {
  const { id, poster, posters, owner } = record;
  return h('div',
    { class: 'card-item collection', role: 'listitem', 'data-collection': name, 'data-kind': kind, onContextMenu: collectionMenu(kind, id, from) },
    h('a', { href: addressOf('library', { show: record.audiobook ? 'books' : '', [kind]: id }), tabIndex: -1 },
      h(Picture, { kind: record.audiobook ? 'book' : kind, poster, posters }),
      h('strong', { class: 'item-name', title: name }, h('bdi', null, name)),
      h('span', { class: 'item-sub muted small' }, h(WaitingMark, { record }), h(Owner, { name: owner }), h('bdi', null, sub))),
    kind !== 'playlist' && h(Heart, { kind: kind === 'series' ? kind : `${kind}s`, record, name, tabIndex: -1 }),
    h('div', { class: 'card-art over' }, h(CardPlay, { id, name, play: () => playAll(kind, id, from) })));
}

/**
 * The layout of a collection's page. On wide screens the heading is beside the songs.
 * @param {{poster?: string, heading: Children, below?: Children, children?: Children}} props
 */
export const CollectionPage = ({ poster, heading, below, children }) => h('div', { class: 'collection-page toned', style: useTone(poster) },
  h('div', { class: 'collection-top' }, heading, h('div', { class: 'collection-items' }, children)), below);

/**
 * The cover, name and action buttons of a collection.
 * @param {object} props
 * @param {Kind} props.kind
 * @param {string} props.name
 * @param {Children} props.sub
 * @param {Children} [props.by] the artist
 * @param {string} [props.poster]
 * @param {string[]} [props.posters]
 * @param {string} [props.owner]
 * @param {boolean} [props.waiting] changes are waiting to sync
 * @param {Item[]} props.items
 * @param {(items: Item[]) => number} [props.from] index to start at; 0 by default
 * @param {string} [props.start] label to use instead of Play; also hides the shuffle button
 * @param {(import('../ui/menu.js').Entry | false)[]} props.more
 * @param {Children} [props.heart]
 */
export function Heading({ kind, name, sub, by, poster, posters, owner, waiting, items, from = () => 0, start, more, heart }) {
  const isOn = !paused.value && isUnderWay(kind, items);
  const play = (/** @type {boolean} */ mixed) => {
    if (!mixed && isUnderWay(kind, items)) return toggle();
    if (mixed !== shuffled.peek()) toggleShuffle();
    if (items.length) playCollection(items, mixed ? Math.floor(Math.random() * items.length) : from(items));
  };
  return h('div', { class: 'heading', id: 'collection', 'data-kind': kind },
    h(Picture, { kind, poster, posters, size: 640 }),
    h('div', { class: 'heading-text' },
      h('h2', null, h('bdi', null, name)),
      by && h('p', { class: 'heading-by' }, by),
      h('p', { class: 'muted' }, h(WaitingMark, { record: { waiting } }), h(Owner, { name: owner }), h('span', null, sub)),
      h('div', { class: 'heading-actions' },
        h(Button, { icon: isOn ? 'pause' : 'play', class: 'primary', action: 'play', run: () => play(false) },
          isOn ? t('audio.pause') : start ?? t('audio.play')),
        !start && h(Button, { icon: 'shuffle', action: 'shuffle', run: () => play(true) }, t('action.shuffle')),
        heart,
        h(MoreButton, { name, entries: () => more })),
      (kind === 'album' || kind === 'playlist') && h(Keep, { kind, id: asked(kind), name }),
      kind === 'album' && h(KeepCopy, { target: { album: asked(kind) } })));
}
