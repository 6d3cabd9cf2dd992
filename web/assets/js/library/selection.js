// @ts-check
// Which items are selected. A selection ends when the address changes, so that no action reaches files that are not shown.

import { effect, signal } from '../../vendor/preact/signals.js';
import { address } from '../router.js';

/** @typedef {import('../media.js').Item} Item */

/** The selected items by id, in the order of selection. */
export const selected = signal(/** @type {Map<string, Item>} */ (new Map()));

let last = ''; // id of the item that was pressed last: a range begins there

/**
 * Selects or deselects an item. With range, also all items between it and the one clicked before.
 * @param {Item[]} items of the list that is shown
 * @param {Item} item
 * @param {boolean} on
 * @param {boolean} [range]
 */
export function select(items, item, on, range = false) {
  const ends = [last, item.id].map((id) => items.findIndex((one) => one.id === id));
  mark(range && Math.min(...ends) >= 0 ? items.slice(Math.min(...ends), Math.max(...ends) + 1) : [item], on);
  last = item.id;
}

/**
 * @param {Item[]} items
 * @param {boolean} on
 */
export function mark(items, on) {
  const next = new Map(selected.peek());
  for (const item of items) {
    if (on) next.set(item.id, item);
    else next.delete(item.id);
  }
  selected.value = next;
}

export function clear() {
  if (selected.peek().size) selected.value = new Map();
}

effect(() => {
  address.value;
  clear();
});
