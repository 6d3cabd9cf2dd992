// @ts-check
// A grid of covers or posters, with as many columns as fit.

import { useLayoutEffect, useMemo, useRef, useState } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { Rows } from './virtuallist.js';
import { isFar } from './television.js';

/** @typedef {import('./components.js').Children} Children */

const heights = { square: 1, wide: 9 / 16, tall: 3 / 2 }; // of a picture, relative to its width
const caption = 64; // pixels below a picture, estimated

/**
 * The card shape for films or series: portrait if at least half of the first 100 have a poster.
 * @type {(records: {portrait?: boolean}[]) => 'tall' | 'wide'}
 */
export const shapeOf = (records) => (records.slice(0, 100).filter(({ portrait }) => portrait).length * 2 >= Math.min(records.length, 100) ? 'tall' : 'wide');

/**
 * Divides the cards into lines. The id of a line is COLUMNS/FROM/TO.
 * @type {(cards: number, columns: number, headings?: Map<number, string>) => string[]}
 */
function linesOf(cards, columns, headings) {
  const lines = [];
  for (let from = 0, to = 1; from < cards; to += 1) {
    if (to < cards && to - from < columns && !headings?.has(to)) continue;
    lines.push(`${columns}/${from}/${to}`);
    from = to;
  }
  return lines;
}

/**
 * @param {object} props all others are attributes of the list
 * @param {string[]} props.ids
 * @param {(id: string, at: number) => Children} props.card its key must be the id
 * @param {'square' | 'wide' | 'tall'} [props.shape] of the pictures
 * @param {Map<number, string>} [props.headings] by the index of the card that they are above; that card starts a new line
 * @param {() => void} [props.more] called when the end comes near
 */
export function Wall({ ids, card, shape = 'square', headings, more, ...attributes }) {
  const least = (shape === 'wide' ? 250 : 176) * (isFar.value ? 1.6 : 1);
  const box = useRef(/** @type {HTMLDivElement | null} */ (null));
  const [width, setWidth] = useState(0);
  const columns = width && Math.max(2, Math.floor(width / least));
  const isEmpty = ids.length === 0;
  useLayoutEffect(() => {
    if (isEmpty) return undefined; // measuring would lay out the page once more
    const look = () => { if (box.current?.clientWidth) setWidth(box.current.clientWidth); };
    const size = new ResizeObserver(() => requestAnimationFrame(look));
    if (box.current) size.observe(box.current);
    look();
    return () => size.disconnect();
  }, [isEmpty]);
  const lines = useMemo(() => (columns ? linesOf(ids.length, columns, headings) : []), [ids.length, columns, headings]);
  return h('div', { ref: box, class: 'wall', 'data-shape': shape, style: { '--columns': columns } },
    (isEmpty || columns > 0) && h(Rows, {
      ...attributes, key: String(isEmpty), role: 'list', ids: lines, height: (width / (columns || 1)) * heights[shape] + caption, more,
      row: (line) => {
        const [, from, to] = line.split('/').map(Number);
        return h('li', { key: `${columns}/${from}`, class: 'wall-line', role: 'none' },
          headings?.has(from) && h('div', { class: 'wall-heading', role: 'listitem' }, h('h3', null, headings.get(from))),
          ids.slice(from, to).map((id, i) => card(id, from + i)));
      },
    }));
}
