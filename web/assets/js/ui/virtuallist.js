// @ts-check
// A virtual list: only the rows near the viewport are in the document.

import { useEffect, useLayoutEffect, useMemo, useRef, useState } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';

/** @typedef {import('../../vendor/preact/preact.js').ComponentChildren} Children */
/** @typedef {{'aria-posinset': number, 'aria-setsize': number}} Place attributes for a row's position in the whole list */

const beyond = 400; // pixels drawn above and below the viewport, because scrolling shows them before the scroll event fires
const ahead = 50; // fetch more when this many rows are left

/**
 * A <ul> with one row per id. `row` must return an <li> with the given position attributes. Rows may differ in height, and either the page
 * or a container may scroll. A grid of covers uses one row per line.
 * @param {object} props all others are attributes of the <ul>
 * @param {string[]} props.ids
 * @param {(id: string, place: Place) => Children} props.row its key must be the id
 * @param {number} props.height estimated row height in pixels; drawn rows are measured
 * @param {() => void} [props.more] called when the end comes near
 */
export function Rows({ ids, row, height, more, ...attributes }) {
  const list = useRef(/** @type {HTMLUListElement | null} */ (null));
  const [heights, setHeights] = useState({ usual: height, width: 0, others: /** @type {Map<string, number>} */ (new Map()) });
  const tops = useMemo(() => topsOf(ids, heights), [ids, heights]);
  // The drawn range is in pixels, not row indexes, so that a row stays drawn when others are inserted before it.
  const [shown, setShown] = useState({ top: 0, bottom: innerHeight });
  const rowsIn = (/** @type {{top: number, bottom: number}} */ { top, bottom }) => ({
    from: rowAt(tops, ids.length, top), to: Math.min(ids.length, rowAt(tops, ids.length, bottom) + 1),
  });
  const { from, to } = rowsIn(shown);

  /**
   * Draws the visible rows, plus a margin for scrolling.
   * @param {number} least pixels above and below the window that must be drawn
   */
  const look = (least) => {
    if (!ids.length || !list.current?.clientWidth) return; // empty or hidden
    const { top } = /** @type {Element} */ (list.current.firstElementChild).getBoundingClientRect();
    const reach = (/** @type {number} */ margin) => ({ top: -margin - top, bottom: innerHeight + margin - top });
    const wanted = rowsIn(reach(least));
    if (wanted.from < from || wanted.to > to) setShown(reach(least && beyond));
    if (least && wanted.to + ahead >= ids.length) more?.();
  };
  /** Measures the drawn rows, whose heights may differ from the estimate. @param {number} least see look */
  const learn = (least) => {
    if (!ids.length || !list.current?.clientWidth) return;
    const measured = measure(heights, list.current.clientWidth,
      [...list.current.children].slice(1, -1).map((el, i) => [ids[from + i], el.getBoundingClientRect().height]));
    if (measured !== heights) setHeights(measured);
    else look(least);
  };
  const latest = useRef({ look, learn });
  latest.current = { look, learn };
  useLayoutEffect(() => learn(0));
  useEffect(() => latest.current.look(beyond), [ids, heights]); // the margin follows once the visible rows are on the screen
  useLayoutEffect(() => {
    const again = () => latest.current.learn(beyond);
    const scrolled = () => latest.current.look(beyond / 4);
    const size = new ResizeObserver(() => requestAnimationFrame(again)); // also when a view that was hidden is shown
    if (list.current) size.observe(list.current);
    size.observe(document.body); // content above the list may have been removed
    document.addEventListener('scroll', scrolled, { capture: true, passive: true });
    addEventListener('resize', again);
    return () => {
      size.disconnect();
      document.removeEventListener('scroll', scrolled, { capture: true });
      removeEventListener('resize', again);
    };
  }, []);

  // Reuse rows that are already drawn when others scroll into view.
  const before = useRef({ row, ids, drawn: /** @type {Map<string, Children>} */ (new Map()) });
  const known = before.current.row === row && before.current.ids === ids ? before.current.drawn : new Map();
  const drawn = new Map(ids.slice(from, to).map((id, i) => [id, known.get(id) ?? row(id, { 'aria-posinset': from + i + 1, 'aria-setsize': ids.length })]));
  before.current = { row, ids, drawn };

  return h('ul', { ...attributes, ref: list },
    gap('above', tops(from)),
    [...drawn.values()],
    gap('below', tops(ids.length) - tops(to)));
}

/** @type {(key: string, height: number) => Children} */
const gap = (key, height) => h('li', { key, class: 'gap', 'aria-hidden': 'true', style: { height: `${height}px` } });

/** @typedef {{usual: number, width: number, others: Map<string, number>}} Heights row heights at this list width: the usual one and the exceptions */

/**
 * Merges measured row heights into the known ones. Returns the same object if nothing changed.
 * @param {Heights} before
 * @param {number} width
 * @param {[id: string, height: number][]} rows
 * @returns {Heights}
 */
function measure(before, width, rows) {
  if (!rows[0]?.[1]) return before;
  const now = width === before.width ? before : { width, usual: rows[0][1], others: new Map() };
  const news = rows.filter(([id, height]) => Math.abs((now.others.get(id) ?? now.usual) - height) > 0.5);
  return news.length === 0 ? now : { ...now, others: new Map([...now.others, ...news]) };
}

/**
 * Returns a function from row index to vertical offset. If all rows have the same height, as in the longest lists, no sums are needed.
 * @param {string[]} ids
 * @param {Heights} heights
 * @returns {(at: number) => number}
 */
function topsOf(ids, { usual, others }) {
  if (others.size === 0) return (at) => at * usual;
  const sums = new Float64Array(ids.length + 1);
  ids.forEach((id, at) => { sums[at + 1] = sums[at] + (others.get(id) ?? usual); });
  return (at) => sums[at];
}

/**
 * The index of the row at vertical offset y, or of the nearest row.
 * @param {(at: number) => number} tops
 * @param {number} rows
 * @param {number} y
 */
function rowAt(tops, rows, y) {
  let [from, to] = [0, rows];
  while (to - from > 1) {
    const middle = (from + to) >> 1;
    if (tops(middle) <= y) from = middle;
    else to = middle;
  }
  return from;
}
