// @ts-check
// Keyboard navigation in lists: a list is a single tab stop, and arrow keys move to the nearest button within it.

const stops = '[tabindex="-1"]:not([disabled], .name-link)'; // the menu of a row has what its links lead to

/** @type {WeakMap<Element, HTMLElement>} */
const left = new WeakMap(); // list -> its last focused element

/** @typedef {{currentTarget: HTMLElement, target: EventTarget | null}} Here */

/** @type {Record<string, [x: number, y: number]>} */
const ways = { ArrowUp: [0, -1], ArrowDown: [0, 1], ArrowLeft: [-1, 0], ArrowRight: [1, 0] };

/** The attributes for such a list. Its buttons and links must have a tabIndex of -1. */
export const keys = {
  tabIndex: 0,

  /** @param {FocusEvent & Here} event */
  onFocusIn({ currentTarget: list, target }) {
    if (target !== list) return void left.set(list, /** @type {HTMLElement} */ (target));
    if (!list.matches(':focus-visible')) return; // a click between the buttons
    const before = left.get(list);
    const first = [...list.querySelectorAll(stops)].find((el) => !el.matches('.item-check') && el.getBoundingClientRect().top >= 0);
    /** @type {HTMLElement | undefined} */ (before && list.contains(before) ? before : first)?.focus();
  },

  /** @param {KeyboardEvent & Here} event */
  onKeyDown(event) {
    const { currentTarget: list, target, key, shiftKey } = event;
    if (key === 'Tab' && shiftKey && target !== list) {
      list.tabIndex = -1; // otherwise Shift+Tab lands on the list, which hands the focus back to its buttons
      setTimeout(() => { list.tabIndex = 0; });
    }
    const way = ways[key];
    if (!way || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || !(target instanceof HTMLElement) || !target.matches(stops)) return;
    const to = next(list, target, way);
    if (!to) return; // spatialnav.js leaves the list
    event.preventDefault();
    to.focus();
  },
};

/**
 * The nearest button in the given direction.
 * @param {HTMLElement} list
 * @param {HTMLElement} from
 * @param {[x: number, y: number]} way
 */
function next(list, from, [x, y]) {
  const here = middle(from);
  /** @type {HTMLElement | undefined} */
  let best;
  let least = Infinity;
  for (const el of /** @type {NodeListOf<HTMLElement>} */ (list.querySelectorAll(stops))) {
    if (el === from || !el.checkVisibility()) continue;
    const there = middle(el);
    const along = (there.x - here.x) * x + (there.y - here.y) * y;
    const aside = Math.abs((there.x - here.x) * y) + Math.abs((there.y - here.y) * x);
    if (along < 4 || (x && aside > 20)) continue; // left and right stay in the row
    const far = along + aside * 3;
    if (far < least) [best, least] = [el, far];
  }
  return best;
}

/** @param {Element} el */
function middle(el) {
  const { x, y, width, height } = el.getBoundingClientRect();
  return { x: x + width / 2, y: y + height / 2 };
}
