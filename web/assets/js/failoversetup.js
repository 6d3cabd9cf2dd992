// @ts-check
// Prepares for failover: while the page's node is up, fetches the other nodes' addresses and a token for them. See failover.js.

import * as api from './api.js';
import { toast } from './ui/frame.js';
import { t } from './i18n.js';
import { signedIn } from './session.js';
import { afterDrawing } from './startup.js';
import { user } from './state.js';
import { isAway, keepNodes, keepPass, nodeChanged } from './failover.js';

const often = 10 * 60_000; // ms; a pass is valid for an hour
const soon = 5000; // ms until a failed attempt is repeated

/** @typedef {{state: string, url?: string}} Node */

let listed = /** @type {Set<string>} */ (new Set()); // addresses in the last list
let timer = 0;
let newest = 0; // an answer to an older request is out of date

/** Fetches the addresses of the other nodes and a token for them. */
export async function prepare() {
  if (!user.peek()) return;
  const mine = ++newest;
  let wait = often;
  try {
    const nodes = /** @type {Node[]} */ ((await api.listNodes()).nodes);
    if (mine !== newest) return;
    listed = new Set(nodes.filter(({ state }) => state === 'alive').map(({ url = '' }) => url));
    if (keepNodes([...listed])) keepPass((await api.pass()).access_token);
  } catch (error) {
    if (error.status === 0 || error.status >= 500) wait = soon;
  }
  clearTimeout(timer);
  timer = setTimeout(prepare, wait);
}

/** Prepares again when a node has joined, returned or moved. @param {Node} node */
export function applyNodeEvent({ state, url }) {
  if (state === 'alive' && url && !listed.has(url)) prepare();
}

signedIn.on(() => afterDrawing().then(prepare));
nodeChanged.on(() => {
  toast(t(isAway() ? 'nodes.away' : 'nodes.back', { address: new URL(api.apiOrigin).host }), isAway() ? '' : 'good');
  prepare();
});
