// @ts-check
// Makes the Back button close an overlay (video, expanded player or dialog) before it leaves the view. Each overlay gets a history entry.

import { effect } from '../../vendor/preact/signals.js';
import { back, isExpected, later } from '../router.js';
import { isLarge, setLarge } from '../player/playerbar.js';
import { current, stop } from '../player/queue.js';

/** @typedef {{open?: string[], own?: string}} Entry open: the open overlays; own: the overlay that this entry was pushed for */

let open = /** @type {string[]} */ ([]);

/** @returns {Entry} */
const entry = () => history.state ?? {};

/** @param {string} name */
function close(name) {
  if (name === 'film') stop();
  else if (name === 'player') setLarge(false);
  else /** @type {HTMLDialogElement | null} */ (document.getElementById(name))?.close();
}

function look() {
  if (later(look)) return;
  const film = current.peek()?.kind === 'video' ? ['film'] : isLarge.peek() ? ['player'] : [];
  const now = [...film, ...[...document.querySelectorAll('dialog[open]')].map((dialog) => dialog.id)];
  if (now.join() === open.join()) return;
  const more = now.find((name) => !open.includes(name));
  open = now;
  const { open: known = [], own = '' } = entry();
  if (more && known.includes(more)) return; // the page was reloaded
  if (more && (!own || now.includes(own))) history.pushState({ open: now, own: more }, '');
  else if (more) history.replaceState({ open: now, own: more }, ''); // it replaced another overlay
  else if (own && !now.includes(own)) {
    history.replaceState({ open: now, own }, ''); // the next overlay may open before back() has finished
    back();
  } else history.replaceState({ open: now, own }, '');
}

addEventListener('popstate', () => {
  const { open: known = [], own = '' } = entry();
  if (isExpected) { // overlays opened meanwhile stay open, and get their own entry
    open = known;
    look();
  } else for (const name of open) if (!known.includes(name)) close(name);
  if (own && !open.includes(own)) back(); // skip an entry whose overlay is already closed
});

new MutationObserver(look).observe(document.body, { subtree: true, attributeFilter: ['open'] });
effect(() => {
  current.value;
  isLarge.value;
  queueMicrotask(look);
});
