// @ts-check
// Keyboard shortcuts for the player. They work wherever the focus is, except while the user is typing.

import '../ui/spatialnav.js'; // its key handler must run first
import { byId } from '../ui/dom.js';
import { muted, seekBy, setVolume, volume } from './playback.js';
import { current, stop, toggle } from './queue.js';
import { changeSpeed } from './speed.js';
import { film, toggleFull, toggleSmallWindow } from './videoplayer.js';
import { toggleCaptions } from './tracks.js';

/** @type {Record<string, () => unknown>} */
const always = {
  k: toggle,
  j: () => seekBy(-10),
  l: () => seekBy(10),
  m: () => { muted.value = !muted.peek(); },
  f: toggleFull,
  i: toggleSmallWindow,
  c: toggleCaptions,
  '<': () => changeSpeed(-1),
  '>': () => changeSpeed(1),
};
/** @type {Record<string, () => unknown>} */
const arrows = { ArrowLeft: () => seekBy(-5), ArrowRight: () => seekBy(5) };
/** @type {Record<string, () => unknown>} */
const atTheFilm = { Escape: stop, ArrowUp: () => setVolume(volume.peek() + 0.1), ArrowDown: () => setVolume(volume.peek() - 0.1) };

const takesSpace = 'button, a, summary, label, input';
const writes = 'input:not([type="checkbox"], [type="radio"], [type="range"]), textarea, select, [contenteditable], dialog, [role="menu"]';

let pressed = /** @type {Element | null} */ (null); // a button that has the focus only because a pointer pressed it
document.addEventListener('focusin', () => { pressed = null; });
document.addEventListener('click', ({ target, detail }) => { pressed = detail && target instanceof Element ? target.closest('button') : null; });

document.addEventListener('keydown', (event) => {
  const { target, key } = event;
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || !current.peek()) return;
  if (!(target instanceof HTMLElement) || target.closest(writes)) return;
  if (key === 'Escape' && document.querySelector(':popover-open')) return; // Escape closes the popover
  const act = always[key.toLowerCase()]
    ?? (key === ' ' && (target === pressed || !target.closest(takesSpace)) ? toggle : undefined)
    ?? (target.matches('[type="range"]') ? undefined : arrows[key])
    ?? (film.peek() && (document.fullscreenElement || byId('stage').contains(target) || target === document.body) ? atTheFilm[key] : undefined);
  if (!act) return;
  event.preventDefault();
  if (target === pressed) target.blur(); // some browsers would press it as the key is let go
  act();
});
