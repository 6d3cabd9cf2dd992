// @ts-check
// Offline mode: if no node is reachable, the page still opens and plays the downloads on this device.

import { effect, signal } from '../vendor/preact/signals.js';
import { addressOf, go } from './router.js';
import { byId } from './ui/dom.js';
import { belongTo, kept, load, renew } from './library/downloads.js';
import { tellPlaces } from './player/positions.js';
import { entries, paused } from './player/queue.js';
import { signedIn } from './session.js';
import { playsFile } from './player/source.js';
import { afterDrawing } from './startup.js';
import { alone, user } from './state.js';

const patience = 4000; // timeout of a health check, in ms
const often = 5000; // ms between health checks

/** True once a node is reachable again. */
export const isBack = signal(false);

const answers = () => fetch('/health', { cache: 'no-store', signal: AbortSignal.timeout(patience) }).then(({ ok }) => ok, () => false);

const probe = document.createElement('audio');
/** Whether this browser can play an item's file directly, without conversion. @param {import('./media.js').Item} item */
export const plays = (item) => playsFile(probe, item);

async function look() {
  await load();
  if (user.peek() || kept.peek().length === 0 || await answers() || user.peek()) return;
  alone.value = true;
  byId('app-view').hidden = false; // films are shown there
  byId('auth-view').hidden = true;
  go(addressOf('device'));
  const timer = setInterval(ask, often);
  addEventListener('online', ask);
  async function ask() {
    if (isBack.peek() || !await answers()) return;
    clearInterval(timer);
    isBack.value = true;
    tellPlaces();
  }
}

// Return to the library only once the queue is empty, so that playback is not interrupted.
effect(() => { if (isBack.value && entries.value.length === 0) location.assign('/app/library'); });

navigator.serviceWorker?.addEventListener('message', ({ data }) => { if (data === 'newer' && paused.peek()) location.reload(); });

signedIn.on(async (/** @type {{username: string}} */ { username }) => {
  await belongTo(username);
  await tellPlaces();
  await renew(plays);
});
signedIn.on(() => afterDrawing().then(() => navigator.serviceWorker?.register('/worker.js')).catch(() => {})); // without it, the page only opens online
look();
