// @ts-check
// An item as a list row or as a grid card.
//
// For tests and scripts: #library [data-name=NAME][data-kind] with [data-action=play|favourite|collect|more] and
// .item-check; #menu [data-action=NAME] is what "more" opens.

import { h } from '../../vendor/preact/preact.js';
import { collect, offersFor, playAt } from './actions.js';
import { Cover } from '../ui/cover.js';
import { clock, dateTime, minutes } from '../format.js';
import { Heart } from './favourite.js';
import { t, tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { longPress } from '../ui/longpress.js';
import { artistPageOf, pageOf, tag, titleOf, wide } from '../media.js';
import { contextMenu, MoreButton } from '../ui/menu.js';
import { icon } from '../ui/components.js';
import { now } from '../player/queue.js';
import { select, selected } from './selection.js';
import { selectionOffers } from './selectionbar.js';
import { isWaiting, WaitingMark } from '../sync.js';
import { recordedText } from './timeline.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('../ui/components.js').Children} Children */

/**
 * @typedef {object} Shown an item in a list
 * @property {{readonly value: Item} | undefined} record
 * @property {() => Item[]} items the loaded items of the list
 * @property {number} at its index
 * @property {() => Promise<Item[]>} [all] fetches the whole list
 */

/** @param {Item} item */
const isOn = ({ id }) => now.value.id === id && !now.value.paused;
/** @param {Item} item */
const playLabel = (item) => t(isOn(item) ? 'action.pauseName' : 'action.playName', { name: item.name });

/**
 * The item's cover as a play/pause button.
 * @param {{item: Item, play: () => unknown, picture: {kind: string, poster?: string}, size: 160 | 320}} props
 */
const Play = ({ item, play, picture, size }) => h('button',
  { class: 'item-art', type: 'button', tabIndex: -1, 'data-action': 'play', 'aria-label': playLabel(item), title: playLabel(item), onClick: play },
  h(Cover, { item: picture, size }, h('span', { class: 'art-play' }, icon(isOn(item) ? 'pause' : 'play')), h(Place, { item })));

/** @param {{item: Item, items: () => Item[]}} props */
const Check = ({ item, items }) => h('input', {
  class: 'item-check', type: 'checkbox', tabIndex: -1, checked: selected.value.has(item.id), 'aria-label': t('selection.itemName', { name: item.name }),
  onClick: (/** @type {MouseEvent & {currentTarget: HTMLInputElement}} */ event) => select(items(), item, event.currentTarget.checked, event.shiftKey),
});

/** The overlay on a cover: playback progress, a watched mark, or a warning that the file is unavailable. @param {{item: Item}} props */
export function Place({ item }) {
  const why = (item.away_at && t('item.away', { when: dateTime(item.away_at) })) || (item.missing_at && t('item.missing')) || (item.lost_at && t('item.lost'));
  if (why) return h('span', { class: 'art-lost', title: why }, icon('alert', 'icon-small'), h('span', { class: 'visually-hidden' }, why));
  const part = (item.position ?? 0) / item.duration;
  // Also when rewatching.
  if (part > 0) return h('progress', { value: part, 'aria-label': t('begun.left', { span: minutes(item.duration - (item.position ?? 0)) }) });
  return item.seen
    ? h('span', { class: 'art-seen', title: t('item.seen') }, icon('check', 'icon-small'), h('span', { class: 'visually-hidden' }, t('item.seen')))
    : null;
}

/** The owner's name, for items of other users. @param {{name?: string}} props */
export const Owner = ({ name }) => (name
  ? h('span', { class: 'owner', title: t('item.owner', { name }) }, icon('user', 'icon-small'), h('bdi', null, name))
  : null);

/** The badge for an item that someone else uploaded. @param {{item: Item}} props */
const Guest = ({ item }) => (item.guest ? h('span', { class: 'owner', title: t('item.guest.hint') }, icon('upload', 'icon-small'), t('item.guest')) : null);

/** @type {(item: Item, more: RowLook['more']) => ReturnType<typeof offersFor>} */
const entriesOf = (item, more) => [...(more || []), ...offersFor(item)];

/** @param {{item: Item, more: RowLook['more']}} props */
const More = ({ item, more }) => h(MoreButton, { name: item.name, tabIndex: -1, entries: () => entriesOf(item, more) });

/** A name in a row, as a link if it has a page. @type {(name: Children, page: string) => Children} */
export const nameLink = (name, page) => (page ? h('a', { class: 'name-link', href: page, tabIndex: -1 }, name) : name);

/** @param {Item} item */
const lookOf = (item) =>
  `${now.value.id === item.id ? 'playing' : ''} ${selected.value.has(item.id) ? 'selected' : ''} ${item.away_at || item.missing_at ? 'absent' : ''}`;

/**
 * The data attributes and selection handlers of a row or card. Once an item of the list is selected, every click toggles the selection.
 * @param {Item} item
 * @param {() => Item[]} items
 * @param {RowLook['more']} more
 */
function attributesOf(item, items, more) {
  const flip = (/** @type {boolean} */ range) => select(items(), item, range || !selected.peek().has(item.id), range);
  const held = longPress(() => flip(false));
  const menu = contextMenu(() => (selected.peek().size > 1 && selected.peek().has(item.id) ? selectionOffers() : entriesOf(item, more)));
  return {
    'data-name': item.name, 'data-id': item.id, 'data-kind': item.kind,
    ...held,
    /** @param {MouseEvent} event */
    onContextMenu(event) {
      held.onContextMenu(event);
      menu(event);
    },
    /** @param {MouseEvent} event */
    onClickCapture(event) {
      const { target, ctrlKey, metaKey, shiftKey, detail } = event;
      const hasKey = ctrlKey || metaKey || shiftKey;
      if (!(target instanceof Element) || target.closest(hasKey ? '.item-check, .icon-button, a:not(.name-link)' : '.item-check, .icon-button')) return;
      if (!hasKey && !(detail && items().some(({ id }) => selected.peek().has(id)))) return;
      event.preventDefault();
      event.stopPropagation();
      flip(shiftKey);
    },
    /** @param {KeyboardEvent} event */
    onKeyDown({ key, ctrlKey, metaKey, altKey, shiftKey }) {
      if (key.toLowerCase() === 'x' && !ctrlKey && !metaKey && !altKey) flip(shiftKey);
    },
  };
}

/**
 * Options that customise the rows of a list.
 * @typedef {object} RowLook
 * @property {Children} [lead] content at the start of the row
 * @property {Children} [title] replaces the title
 * @property {Children} [by] second line; replaces artist and album
 * @property {Children} [note] a third line
 * @property {false | import('../ui/menu.js').Entry[]} [more] further entries of its menu
 * @property {string} [look] further classes; with wide, its picture is a scene
 * @property {() => unknown} [play] click handler; by default plays the list from this item
 */

/**
 * A row of a list.
 * @param {Shown & {place?: import('../ui/virtuallist.js').Place, differs?: (item: Item) => RowLook} & Record<string, unknown>} props
 */
export function Row({ record, items, at, all, place, differs, ...attributes }) {
  const item = record?.value;
  if (!item) return null;
  const { lead, title = titleOf(item), by, note, more, look = '', play = () => playAt(items(), at, all) } = differs?.(item) ?? {};
  const isPlain = by === undefined;
  const isWide = look.includes('wide');
  const label = t('action.collectName', { name: item.name });
  return h('li', { ...attributes, ...place, ...attributesOf(item, items, more), class: `item ${lookOf(item)} ${lead ? 'led' : ''} ${look}` },
    lead, h(Check, { item, items }), h(Play, { item, play, picture: isWide ? wide(item) : item, size: isWide ? 320 : 160 }),
    h('div', { class: 'item-text', onClick: (/** @type {{target: Element}} */ { target }) => target.closest('a') || play() },
      h('strong', { class: 'item-name' }, h('bdi', null, title)),
      (isPlain || by || isWaiting(item)) && h('span', { class: 'item-sub muted small' }, h(WaitingMark, { record: item }),
        isPlain && h(Owner, { name: item.owner }), h(Guest, { item }), h('bdi', null, isPlain ? subOf(item) : by)),
      note),
    h('span', { class: 'item-album muted' }, isPlain && item.kind === 'audio' && h('bdi', null, nameLink(tag(item, 'album'), pageOf(item)))),
    h('div', { class: 'item-actions' },
      h(Heart, { kind: 'media', record: item, name: item.name, tabIndex: -1 }),
      h('button', {
        class: 'icon-button', type: 'button', tabIndex: -1, 'data-action': 'collect', 'aria-label': label, title: label,
        onClick: () => collect([item]),
      }, icon('plus')),
      h(More, { item, more })),
    h('span', { class: 'number muted item-length' }, item.duration > 0 ? clock(item.duration) : ''));
}

/**
 * A card in a grid. A video's card links to its page.
 * @param {Shown & {isWide?: boolean, differs?: (item: Item) => RowLook}} props
 */
export function Card({ record, items, at, all, isWide, differs }) {
  const item = record?.value;
  if (!item) return null;
  const { by = subOf(item), more } = differs?.(item) ?? {};
  const play = () => playAt(items(), at, all);
  const page = item.kind === 'video' && pageOf(item);
  const name = h('strong', { class: 'item-name', title: titleOf(item) }, h('bdi', null, titleOf(item)));
  const label = playLabel(item);
  return h('div', { ...attributesOf(item, items, more), class: `card-item ${lookOf(item)}`, role: 'listitem' },
    page ? h('div', { class: 'card-art' },
      h('a', { href: page, tabIndex: -1, 'data-action': 'open', 'aria-label': titleOf(item) },
        h(Cover, { item: isWide ? wide(item) : item, size: isWide ? 640 : 320 }, h(Place, { item }))),
      h('button', { class: 'card-play', type: 'button', tabIndex: -1, 'data-action': 'play', 'aria-label': label, title: label, onClick: play },
        icon(isOn(item) ? 'pause' : 'play')))
      : h(Play, { item, play, picture: item, size: 320 }),
    h(Check, { item, items }),
    h('div', { class: 'card-foot' },
      h('div', { class: 'item-text' }, name, h('span', { class: 'item-sub muted small' }, h(WaitingMark, { record: item }),
        h(Owner, { name: item.owner }), h(Guest, { item }), h('bdi', null, by))),
      h(More, { item, more })));
}

/**
 * The second line of an item, usually its artist or a film's year.
 * @param {Item} item
 */
function subOf(item) {
  if (item.problem) return localised(item.problem);
  if (item.songs) return tn('songs.count', item.songs);
  const by = tag(item, 'artist');
  if (item.recorded) return recordedText(item.recorded);
  if (by || item.kind === 'audio') return nameLink(by, artistPageOf(item));
  return [item.year, item.version].filter(Boolean).join(' · ') || minutes(item.duration);
}
