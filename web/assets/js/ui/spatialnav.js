// @ts-check
// Spatial navigation: arrow keys move the focus to the nearest control, so that a remote control is enough. This is always on in TV mode.
// Otherwise a click or tap hands the arrow keys back to the player; see shortcuts.js.

import { isFar } from './television.js';

/** @typedef {'ArrowUp' | 'ArrowDown' | 'ArrowLeft' | 'ArrowRight'} Arrow */

const stops = 'a[href], button, input, select, textarea, summary';
const texts = 'input:not([type="checkbox"], [type="radio"], [type="range"], [type="file"]), textarea, [contenteditable]';

/** The regions of the page, from top to bottom. The focus leaves a region when it has no more controls in that direction. */
const parts = ['.header', '#main', '#playing'];
const left = /** @type {Map<string, HTMLElement>} */ (new Map()); // region -> its last focused element

let byPointer = false; // the focus came from a click or tap
let pressed = false;
document.addEventListener('pointerdown', () => { pressed = true; }, true);
document.addEventListener('keydown', () => { pressed = false; }, true);
document.addEventListener('focusin', ({ target }) => {
  byPointer = pressed;
  const part = partOf(target);
  if (part && target instanceof HTMLElement && target.matches(stops)) left.set(part, target);
});

/** @param {EventTarget | null} el */
const partOf = (el) => parts.find((part) => el instanceof Element && el.closest(part)) ?? '';

/** The visible box of an element. For a hidden file input, that is its label. @param {HTMLElement} el */
const boxOf = (el) => (el.matches('.visually-hidden') ? el.closest('label') ?? el : el).getBoundingClientRect();

/** @param {ParentNode} root */
const stopsIn = (root) => /** @type {HTMLElement[]} */ ([...root.querySelectorAll(stops)]).filter((el) =>
  !el.matches(':disabled') && el.checkVisibility({ visibilityProperty: true }) && boxOf(el).width > 1);

/** Whether an element handles the key itself. @param {HTMLElement} el @param {string} key */
function wants(el, key) {
  const sideways = key === 'ArrowLeft' || key === 'ArrowRight';
  if (el.matches('[type="range"]') || el.matches(texts)) return sideways || (!isFar.peek() && el.matches('[type="range"], [type="number"], textarea'));
  return !isFar.peek() && el.matches('select, [type="radio"]');
}

/**
 * The nearest element in the direction of the key.
 * @param {HTMLElement[]} all
 * @param {HTMLElement} from
 * @param {Arrow} key
 */
function nearest(all, from, key) {
  const here = boxOf(from);
  /** @type {HTMLElement | undefined} */
  let best;
  let least = Infinity;
  for (const el of all) {
    const there = boxOf(el);
    const along = {
      ArrowUp: here.top - there.bottom, ArrowDown: there.top - here.bottom, ArrowLeft: here.left - there.right,
      ArrowRight: there.left - here.right,
    }[key];
    const upright = key === 'ArrowUp' || key === 'ArrowDown';
    const aside = upright ? Math.max(there.left - here.right, here.left - there.right, 0) : Math.max(there.top - here.bottom, here.top - there.bottom, 0);
    if (el === from || along < -6 || (!upright && aside > 0)) continue; // left and right stay in the row
    const off = upright ? Math.abs(there.left - here.left) : Math.abs(there.top + there.height / 2 - here.top - here.height / 2);
    const far = Math.max(0, along) + aside * 2 + off / 10;
    if (far < least) [best, least] = [el, far];
  }
  return best;
}

/** The element to focus on entering a region: the last focused one, else the current or first one. @param {string} part */
function entryOf(part) {
  const root = document.querySelector(part);
  const before = left.get(part);
  if (!root) return undefined;
  const all = stopsIn(root);
  if (before && all.includes(before)) return before;
  return all.find((el) => el.matches('#audio-play')) ?? all.find((el) => el.matches('#library .item-art, #library a')) ??
    all.find((el) => el.matches('[aria-current]')) ?? all[0];
}

/**
 * The element that an arrow key moves the focus to.
 * @param {HTMLElement} from
 * @param {Arrow} key
 * @returns {HTMLElement | undefined}
 */
function next(from, key) {
  const above = /** @type {HTMLElement | null} */ ([...document.querySelectorAll('dialog[open], :popover-open')].at(-1));
  if (above) return above.contains(from) ? nearest(stopsIn(above), from, key) : stopsIn(above)[0];
  const part = partOf(from);
  if (!part || !from.matches(stops)) return entryOf('#main') ?? entryOf('.header');
  const there = nearest(stopsIn(/** @type {Element} */ (document.querySelector(part))), from, key);
  if (there) return there;
  if (key === 'ArrowLeft' && part === '#main') return entryOf('.header'); // the side bar
  if (key === 'ArrowRight' && part === '.header') return entryOf('#main');
  const step = { ArrowUp: -1, ArrowDown: 1, ArrowLeft: 0, ArrowRight: part === '#main' ? 1 : 0 }[key]; // right skips the rest of a long list
  return step ? entryOf(parts[parts.indexOf(part) + step] ?? 'none') : undefined;
}

/** Whether keys go to the video: it is shown large and nothing else has the focus. @param {HTMLElement} target */
const isAtFilm = (target) => document.querySelector('#stage:not([hidden], .small)') !== null && (target === document.body || target.id === 'stage');

document.addEventListener('keydown', (event) => {
  const { target, key } = event;
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey || !(target instanceof HTMLElement)) return;
  if (isFar.peek() && key === 'Enter' && press(target)) return event.preventDefault();
  if (!['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight'].includes(key) || wants(target, key)) return;
  if (document.activeElement !== target && document.activeElement !== document.body) return; // another handler has moved the focus
  const sideways = key === 'ArrowLeft' || key === 'ArrowRight';
  if (isFar.peek() ? sideways && isAtFilm(target) : byPointer || !target.matches(stops)) return;
  const to = isAtFilm(target) && key === 'ArrowDown' ? entryOf('#playing') : next(target, /** @type {Arrow} */ (key));
  if (!to) return;
  event.preventDefault();
  to.focus();
});

/** Opens a select or clicks an input, as the space key would. Remote controls have no space key. @param {HTMLElement} el */
function press(el) {
  if (el instanceof HTMLSelectElement) el.showPicker();
  else if (el.matches('[type="checkbox"], [type="radio"], [type="file"]')) el.click();
  else return false;
  return true;
}
