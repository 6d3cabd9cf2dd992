// @ts-check
// Prepares for failover: while the page's node is up, regularly fetches the other nodes' addresses and a token for them. See failover.js.

import * as api from './api.js';
import { toast } from './ui/frame.js';
import { t } from './i18n.js';
import { signedIn } from './session.js';
import { afterDrawing } from './startup.js';
import { user } from './state.js';
import { isAway, keepNodes, keepPass, nodeChanged } from './failover.js';

const often = 10 * 60_000; // ms; a pass is valid for an hour, and nodes come and go

/** Fetches the addresses of the other nodes and a token for them. */
export async function prepare() {
  if (!user.peek()) return;
  try {
    const nodes = /** @type {{state: string, url: string}[]} */ ((await api.listNodes()).nodes);
    if (keepNodes(nodes.filter(({ state }) => state === 'alive').map(({ url }) => url))) keepPass((await api.pass()).access_token);
  } catch {
    // The timer will try again.
  }
}

setInterval(prepare, often);
signedIn.on(() => afterDrawing().then(prepare));
nodeChanged.on(() => {
  toast(t(isAway() ? 'nodes.away' : 'nodes.back', { address: new URL(api.apiOrigin).host }), isAway() ? '' : 'good');
  prepare();
});
