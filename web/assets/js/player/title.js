// @ts-check
// The title and the artist of the current item, as links into the library.

import { h } from '../../vendor/preact/preact.js';
import { addressOf } from '../router.js';
import { artistPageOf, pageOf, tag, titleOf } from '../media.js';
import { alone } from '../state.js';

/** @typedef {import('../media.js').Item} Item */

/**
 * The URL of an item's page or folder; '' on a public link's page or offline.
 * @param {Item} item
 */
function homeOf(item) {
  const { url, path } = item;
  if (url || alone.value) return '';
  return pageOf(item) || (path ? addressOf('library', { show: 'folders', folder: path.slice(0, Math.max(0, path.lastIndexOf('/'))) }) : '');
}

/** @param {{item: Item}} props */
export function Title({ item }) {
  const home = homeOf(item);
  const name = h('bdi', null, titleOf(item));
  return home ? h('a', { href: home, class: 'title-link' }, name) : name;
}

/** The artist, or else the album. @param {{item: Item}} props */
export function Artist({ item }) {
  const page = !alone.value && artistPageOf(item);
  const name = h('bdi', null, tag(item, 'artist') || tag(item, 'album'));
  return page ? h('a', { href: page, class: 'title-link' }, name) : name;
}
