// @ts-check
// Recently added media, grouped into albums, films and series rather than listed as files.
//
// For tests and scripts: #recent-albums, #recent-films, #recent-series, #recent-own.

import { h } from '../../vendor/preact/preact.js';
import { addressOf } from '../router.js';
import { AlbumCard } from './albums.js';
import { t } from '../i18n.js';
import { Card } from './items.js';
import { useAlbums, useMedia, useSeries } from './lists.js';
import { SeriesCard } from './series.js';
import { whose } from './filters.js';
import { Wall } from '../ui/grid.js';

/** @typedef {import('../ui/components.js').Children} Children */

const most = 12; // of each kind

/** @param {{name: string, list: import('../store.js').List<any>, card: (id: string, at: number) => Children, shape?: 'wide'}} props */
function Some({ name, list, card, shape }) {
  const ids = list.ids.value.slice(0, most);
  if (ids.length === 0) return null;
  return h('section', { class: 'recent', 'aria-labelledby': `recent-${name}-title` },
    h('h3', { id: `recent-${name}-title` }, h('a', { href: addressOf('library', { show: name, sort: '-created' }) }, t('show.' + name))),
    h(Wall, { id: `recent-${name}`, class: 'items', 'aria-label': t('show.' + name), ids, card, shape }));
}

/** The newest albums, films, series and home videos. Empty sections are hidden. */
export function Recent() {
  const question = { whose: whose(), sort: '-created' };
  const albums = useAlbums(question);
  const films = useMedia({ ...question, shelf: 'film' });
  const series = useSeries(question);
  const own = useMedia({ ...question, shelf: 'own' });
  const cardOf = (/** @type {import('../store.js').List<import('../media.js').Item>} */ list) => (/** @type {string} */ id, /** @type {number} */ at) =>
    h(Card, { key: id, record: list.of(id), items: () => list.records(), at, isWide: true });
  return [
    h(Some, { key: 'albums', name: 'albums', list: albums, card: (id) => h(AlbumCard, { key: id, album: albums.of(id) }) }),
    h(Some, { key: 'films', name: 'films', list: films, card: cardOf(films), shape: 'wide' }),
    h(Some, { key: 'series', name: 'series', list: series, card: (id) => h(SeriesCard, { key: id, series: series.of(id), isWide: true }), shape: 'wide' }),
    h(Some, { key: 'own', name: 'own', list: own, card: cardOf(own), shape: 'wide' }),
  ];
}
