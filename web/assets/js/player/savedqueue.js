// @ts-check
// Restores the queue, current item and position after a reload of this tab. Playback stays paused, since browsers block autoplay.

import { batch } from '../../vendor/preact/signals.js';
import { beginAt, position } from './playback.js';
import { entries, paused, playingKey, restore } from './queue.js';
import { signedIn, signedOut } from '../session.js';
import { rests } from './videoplayer.js';
import { user } from '../state.js';

const name = 'malla.queue';
const before = 50; // entries to save before the current one
const after = 450;

addEventListener('pagehide', keep);
signedIn.on(take);
signedOut.on(() => { paused.value = true; });

function keep() {
  const key = playingKey.peek();
  const at = entries.peek().findIndex((entry) => entry.key === key);
  const some = entries.peek().slice(Math.max(0, at - before), Math.max(0, at) + after);
  try {
    if (user.peek()) sessionStorage.setItem(name, JSON.stringify({ username: user.peek()?.username, entries: some, key, seconds: position.peek() }));
  } catch {
    // Storage is full or blocked: the queue will not be restored.
  }
}

/** @param {{username: string}} who */
function take({ username }) {
  if (entries.peek().length) return; // signed in again after a session ended
  try {
    const kept = JSON.parse(sessionStorage.getItem(name) ?? '{}');
    sessionStorage.removeItem(name);
    if (kept.username !== username) return;
    beginAt(kept.seconds);
    batch(() => {
      restore(kept);
      rests.value = true; // a restored video should not cover the library
    });
  } catch {
    // There is nothing to restore.
  }
}
