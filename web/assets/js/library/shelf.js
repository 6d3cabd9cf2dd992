// @ts-check
// A row of cards that scrolls horizontally. All images have the same height, and their shape is known before they load.
//
// For tests and scripts: [data-name=NAME] or [data-collection=NAME], each with a link and [data-action=play].

import { h } from '../../vendor/preact/preact.js';
import { offersFor, playAt } from './actions.js';
import { addressOf } from '../router.js';
import { CardPlay, collectionMenu, playAll } from './collections.js';
import { Cover } from '../ui/cover.js';
import { Place } from './items.js';
import { keys } from '../ui/listkeys.js';
import { pageOf, titleOf, wide } from '../media.js';
import { contextMenu } from '../ui/menu.js';
import { RowArrows } from '../ui/rowarrows.js';
import { WaitingMark } from '../sync.js';

/** @typedef {import('../ui/components.js').Children} Children */
/** @typedef {import('./lists.js').Card} Card */
/**
 * The display data common to all kinds of cards.
 * @typedef {object} Face
 * @property {string} id
 * @property {string} name
 * @property {string} page its address; '' for a song
 * @property {{kind: string, poster?: string, posters?: string[]}} picture
 * @property {'square' | 'round' | 'wide' | 'tall'} shape of that
 * @property {() => unknown} play
 * @property {(event: MouseEvent) => void} menu handles a right click
 */

/**
 * @param {Card} card
 * @returns {Face}
 */
export function faceOf({ album, series, media, artist, playlist }) {
  if (media) {
    const shape = media.kind === 'audio' ? 'square' : media.portrait ? 'tall' : 'wide';
    return {
      id: media.id, name: titleOf(media), page: media.kind === 'video' ? pageOf(media) : '', picture: shape === 'wide' ? wide(media) : media, shape,
      play: () => playAt([media], 0), menu: contextMenu(() => offersFor(media)),
    };
  }
  /** @type {(kind: import('./collections.js').Kind, record: {id: string, poster?: string, posters?: string[]}, name: string) => Face} */
  const of = (kind, { id, poster, posters }, name) => ({
    id, name, page: addressOf('library', { show: album?.audiobook ? 'books' : '', [kind]: id }),
    picture: { kind: kind === 'playlist' ? 'mix' : kind, poster, posters }, shape: 'square',
    play: () => playAll(kind, id, series?.next?.id), menu: collectionMenu(kind, id, series?.next?.id),
  });
  if (series) return {
    ...of('series', { id: series.id, poster: series.portrait ? series.poster : series.backdrop }, series.title),
    shape: series.portrait ? 'tall' : 'wide',
  };
  if (artist) return { ...of('artist', artist, artist.name), shape: 'round' };
  return album ? of('album', album, album.title) : of('playlist', playlist ?? { id: '' }, playlist?.name ?? '');
}

/** @param {{card: Card, sub: Children, named: (name: string) => Children}} props */
function ShelfCard({ card, sub, named }) {
  const { id, name, page, picture, shape, play, menu } = faceOf(card);
  const face = [
    h('span', { key: 'art', class: 'shelf-art' },
      h(Cover, { item: picture, size: shape === 'wide' ? 640 : 320 }, card.media && h(Place, { item: card.media }))),
    h('strong', { key: 'name', title: name }, h('bdi', null, named(name))),
    h('span', { key: 'sub', class: 'muted' }, h(WaitingMark, { record: card.media ?? card.playlist }), h('bdi', null, sub || '\u00a0')),
  ];
  return h('li',
    { class: 'shelf-card', 'data-shape': shape, 'data-name': card.media?.name, 'data-collection': card.media ? undefined : name, onContextMenu: menu },
    page ? h('a', { href: page, tabIndex: -1 }, face) : h('button', { type: 'button', tabIndex: -1, onClick: play }, face),
    h(CardPlay, { id, name, play }));
}

/**
 * A heading with a row below it.
 * @param {{id: string, title: string, all?: string, allText?: string, children?: Children}} props all: address of the whole list
 */
export const ShelfFrame = ({ id, title, all, allText, children }) => h('section', { class: 'shelf-row', 'aria-labelledby': `${id}-title` },
  h('div', { class: 'shelf-head' }, h('h2', { id: `${id}-title` }, h('bdi', null, title)), all && h('a', { href: all }, allText), h(RowArrows, { of: id })),
  children);

/**
 * @param {Parameters<typeof ShelfFrame>[0] & {cards: Card[], sub: (card: Card) => Children, named?: (name: string) =>
 *   Children}} props sub: returns the subtitle of a card
 */
export const ShelfRow = ({ cards, sub, named = (name) => name, ...frame }) => h(ShelfFrame, frame,
  h('ul', { ...keys, id: frame.id, class: 'shelf', 'aria-labelledby': `${frame.id}-title` },
    cards.map((card) => h(ShelfCard, { key: faceOf(card).id, card, sub: sub(card), named }))));
