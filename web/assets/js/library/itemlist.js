// @ts-check
// Shows items as a list or a grid.
//
// For tests and scripts: #library (the list of any view).

import { h } from '../../vendor/preact/preact.js';
import { t } from '../i18n.js';
import { Card, Row } from './items.js';
import { keys } from '../ui/listkeys.js';
import { Rows } from '../ui/virtuallist.js';
import { Count, useSelectable } from './selectionbar.js';
import { Nothing } from '../ui/placeholders.js';
import { shapeOf, Wall } from '../ui/grid.js';
import { periodsOf } from './timeline.js';

/** @typedef {import('../media.js').Item} Item */

const rowHeight = 60; // estimated, in pixels
const longest = 10_000; // maximum number of songs to queue from a list

/**
 * @param {object} props
 * @param {import('../store.js').List<Item>} props.list
 * @param {string} props.look list or grid
 * @param {'wide' | 'posters'} [props.pictures] image shape in a grid, if not square; posters: portrait if most films have a poster
 * @param {boolean} [props.counted] whether to show the item count; false if a heading shows it
 * @param {boolean} [props.isTimeline] a grid has headings with the times of recording
 * @param {(item: Item) => import('./items.js').RowLook} [props.differs]
 * @param {{icon: string, title: string, hint: string}} [props.nothing] the message for an empty list
 */
export function Items({ list, look, pictures, counted = true, isTimeline, differs, nothing }) {
  const ids = list.ids.value;
  const items = () => list.records();
  const all = () => list.all(longest);
  const attributes = { ...keys, id: 'library', class: 'items', 'aria-label': t('library.title'), ids, more: () => list.more() };
  const selection = { ids, total: list.total.value, items, all: () => list.all() };
  useSelectable(selection.all, ids);
  const shape = pictures === 'posters' ? shapeOf(items()) : pictures;
  const headings = isTimeline ? periodsOf(items()) : undefined;
  return [
    counted && ids.length > 0 && h(Count, { key: 'count', ...selection }),
    look === 'grid'
      ? h(Wall, {
        key: 'wall', shape, headings, ...attributes,
        card: (id, at) => h(Card, { key: id, record: list.of(id), items, at, all, differs, isWide: shape === 'wide' }),
      })
      : h(Rows, {
        key: 'rows', ...attributes, height: rowHeight,
        row: (id, place) => h(Row, { key: id, record: list.of(id), items, at: place['aria-posinset'] - 1, all, place, differs }),
      }),
    h(Nothing, { key: 'nothing', list, shape: look === 'grid' ? 'cards' : 'rows', icon: 'music', ...nothing }),
  ];
}
