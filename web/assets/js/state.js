// @ts-check
// State shared by all views.

import { computed, signal } from '../vendor/preact/signals.js';

/** @typedef {{username: string, role: string, whose?: string, second_factor?: boolean, connected?: boolean, no_password?: boolean}} User */

/** Who is signed in; null when nobody is. */
export const user = signal(/** @type {User | null} */ (null));
/** No node has been reachable since the page opened, so only downloads are available. */
export const alone = signal(false);
/** The setting offline is on, and the page's node cannot reach the others. It still plays what it has, and saves some changes for later. */
export const nodeOffline = signal(false);
/** The number of the user's changes that the page's node has saved, but not yet sent to the others. */
export const waitingChanges = signal(0);
/** Whether the user may only watch and listen. All other actions are then hidden. */
export const onlyPlays = computed(() => ['viewer', 'child'].includes(user.value?.role ?? ''));
/** The name of what is playing, for the page title; '' if nothing is. */
export const playing = signal('');
/** The number of queued and running uploads. */
export const uploading = signal(0);
/** Ticks every minute, to update relative times. */
export const minute = signal(0);

setInterval(() => { minute.value += 1; }, 60_000);
