// @ts-check
// A pop-up menu, anchored to the button that opened it or to the place of a right click.

import { h, render } from '../../vendor/preact/preact.js';
import { byId } from './dom.js';
import { t } from '../i18n.js';
import { icon } from './components.js';

/** @typedef {{action: string, icon: string, text: string, run: () => unknown, look?: string}} Entry */
/** @typedef {{x: number, y: number}} Point */

let frame = 0; // animation frame of the next position update
let isScrolled = false; // by the user, since the menu was opened
for (const kind of ['wheel', 'touchmove']) addEventListener(kind, () => { isScrolled = true; }, { passive: true });

/**
 * Opens a menu. It stays open and follows its button if the layout shifts.
 * @param {HTMLElement} button
 * @param {(Entry | false | undefined | '' | 0)[]} entries falsy entries are skipped
 * @param {Point} [at] where it opens, relative to the button; by default below it
 */
export function openMenu(button, entries, at) {
  const menu = byId('menu');
  const there = entries.filter((entry) => entry).map((entry) => /** @type {Entry} */ (entry));
  render(there.map(({ action, icon: name, text, run, look = '' }) => h('button', {
    key: action, type: 'button', role: 'menuitem', class: look, 'data-action': action,
    onClick: () => { menu.hidePopover(); run(); },
  }, icon(name), h('span', null, text))), menu);
  menu.showPopover({ source: button });
  isScrolled = false;
  follow(menu, button, at);
  menu.querySelector('button')?.focus();
}

/**
 * Keeps the menu at its button. It closes when the button is removed, or somebody scrolls it out of sight.
 * @param {HTMLElement} menu
 * @param {HTMLElement} button
 * @param {Point} [at]
 */
function follow(menu, button, at) {
  cancelAnimationFrame(frame);
  if (!menu.matches(':popover-open')) return;
  const box = button.getBoundingClientRect();
  const { bottom, top, right } = at ? new DOMRect(box.x + at.x, box.y + at.y) : box;
  if (!button.checkVisibility() || (isScrolled && (bottom < 0 || top > innerHeight))) return menu.hidePopover();
  if (!menu.matches(':active')) { // an entry that moves while it is pressed gets no click
    const { width, height } = menu.getBoundingClientRect();
    const wanted = bottom + height + 8 < innerHeight ? bottom + 4 : top - height - 4;
    menu.style.left = `${Math.max(8, at && right + width + 8 < innerWidth ? right : right - width)}px`;
    menu.style.top = `${Math.max(8, Math.min(wanted, innerHeight - height - 8))}px`;
  }
  frame = requestAnimationFrame(() => follow(menu, button, at));
}

let pressed = ''; // the type of the pointer that is down
addEventListener('pointerdown', ({ pointerType }) => { pressed = pointerType; }, true);
for (const type of ['pointerup', 'pointercancel', 'keydown']) addEventListener(type, () => { pressed = ''; }, true);

/**
 * Returns a contextmenu handler that opens a menu. With Shift, and on touch screens, the browser's own menu stays.
 * @param {() => Parameters<typeof openMenu>[1]} entries
 */
export const contextMenu = (entries) => (/** @type {MouseEvent} */ event) => {
  if (event.defaultPrevented || (event.shiftKey && event.button === 2) || pressed === 'touch') return;
  event.preventDefault();
  const owner = /** @type {HTMLElement} */ (event.currentTarget);
  const { x, y } = owner.getBoundingClientRect();
  const open = () => setTimeout(() => owner.isConnected && openMenu(owner, entries(), { x: event.clientX - x, y: event.clientY - y }));
  if (pressed) addEventListener('pointerup', open, { once: true }); // letting go would close an open popover
  else open();
};

/** Wires the keys of the menu. */
export function startMenu() {
  const menu = byId('menu');
  menu.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
    const buttons = [...menu.querySelectorAll('button')];
    const at = buttons.findIndex((button) => button === document.activeElement);
    /** @type {Record<string, number>} */
    const places = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 };
    if (event.key === 'Tab') return menu.hidePopover();
    if (!(event.key in places)) return;
    event.preventDefault();
    buttons.at(places[event.key] % buttons.length)?.focus();
  });
}

/**
 * The button with three dots.
 * @param {object} props
 * @param {string} props.name what the menu is about
 * @param {() => Parameters<typeof openMenu>[1]} props.entries
 * @param {number} [props.tabIndex]
 */
export function MoreButton({ name, entries, tabIndex }) {
  const label = t('action.moreName', { name });
  return h('button', {
    class: 'icon-button', type: 'button', tabIndex, 'data-action': 'more', 'aria-label': label, 'aria-haspopup': 'menu', title: label,
    onClick: (/** @type {{currentTarget: HTMLElement}} */ { currentTarget }) => openMenu(currentTarget, entries()),
  }, icon('more'));
}
