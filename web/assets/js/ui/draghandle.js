// @ts-check
// A drag handle for reordering rows. It also works with the arrow keys.

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { t } from '../i18n.js';
import { icon } from './components.js';

const edge = 60; // distance from the window's edge at which scrolling starts, in pixels
const step = 14;

/** The indexes of the dragged row and of the drop target; -1 for none. */
const drag = signal({ from: -1, over: -1 });

/** The CSS class for a row that is being dragged or is the drop target. @param {number} at */
export function dragLook(at) {
  const { from, over } = drag.value;
  if (at === from) return 'dragged';
  if (at !== over) return '';
  return over > from ? 'drop-below' : 'drop-above';
}

/**
 * The drag handle of a row. Rows must have aria-posinset.
 * @param {{name: string, at: number, of: number, move: (from: number, to: number) => void}} props
 */
export function Grip({ name, at, of, move }) {
  const label = t('playlist.move', { name, at: at + 1, of });
  return h('button', {
    class: 'icon-button grip', type: 'button', tabIndex: -1, 'data-action': 'move', 'aria-label': label, title: t('playlist.moveHint'),
    onPointerDown: (/** @type {PointerEvent} */ event) => follow(event, at, move),
    onKeyDown: (/** @type {KeyboardEvent & {currentTarget: HTMLElement}} */ event) => {
      const to = at + ({ ArrowUp: -1, ArrowDown: 1 }[event.key] ?? 0);
      if (to === at) return;
      event.preventDefault();
      if (to < 0 || to >= of) return;
      const list = event.currentTarget.closest('ul');
      move(at, to);
      // A moved element loses the focus.
      requestAnimationFrame(() => /** @type {HTMLElement | null | undefined} */ (list?.querySelector(`[aria-posinset="${to + 1}"] .grip`))?.focus());
    },
  }, icon('grip'));
}

/**
 * Tracks the pointer until the row is dropped. Scrolls the page near the edges of the window.
 * @param {PointerEvent} press
 * @param {number} from
 * @param {(from: number, to: number) => void} move
 */
function follow(press, from, move) {
  if (press.button) return;
  press.preventDefault();
  const list = /** @type {HTMLElement} */ (press.currentTarget).closest('ul');
  const over = new AbortController();
  drag.value = { from, over: -1 };
  addEventListener('pointermove', ({ clientX, clientY }) => {
    if (clientY < edge * 2) scrollBy(0, -step);
    if (clientY > innerHeight - edge * 2) scrollBy(0, step);
    const row = document.elementFromPoint(clientX, clientY)?.closest('[aria-posinset]');
    if (row && list?.contains(row)) drag.value = { from, over: Number(row.getAttribute('aria-posinset')) - 1 };
  }, { signal: over.signal });
  const end = (/** @type {boolean} */ drop) => () => {
    over.abort();
    const to = drag.peek().over;
    drag.value = { from: -1, over: -1 };
    if (drop && to >= 0 && to !== from) move(from, to);
  };
  addEventListener('pointerup', end(true), { signal: over.signal });
  addEventListener('pointercancel', end(false), { signal: over.signal });
}
