// @ts-check
// Live updates: receives the node's events from a stream that all tabs share. While the node refuses the stream, the page polls instead.

import * as api from './api.js';
import { channel } from './channel.js';
import { byId, setText } from './ui/dom.js';
import { onLanguage, t } from './i18n.js';
import { currentUser } from './session.js';
import { serve } from './stream.js';
import { findNode, home, nodeChanged, unreachable } from './failover.js';

const askAgain = 2000; // ms before retrying a refused stream

/** @typedef {'live' | 'reconnecting' | 'polling'} State */

const states = /** @type {Map<object, State>} */ (new Map()); // of each stream

// tell shows the worst state among all streams.
function tell() {
  const el = byId('live');
  const state = ['reconnecting', 'polling', 'live'].find((one) => [...states.values()].includes(/** @type {State} */ (one)));
  el.hidden = !state;
  if (!state) return;
  el.dataset.state = state;
  setText(el.firstElementChild, t('live.' + state));
  el.title = t('live.hint.' + state);
}
onLanguage(tell);

/**
 * Connects to the shared worker. Its name includes a protocol version, because a tab opened before an upgrade still runs the old code.
 * @param {(port: MessagePort) => void} use is called again, with an in-page port, if the worker fails to start
 */
function connect(use) {
  const here = () => {
    const { port1, port2 } = new MessageChannel();
    serve(port1);
    use(port2);
  };
  try {
    const url = new URL('./stream.js', import.meta.url);
    if (home) url.searchParams.set('api', home); // so that the worker gets the same strict security policy as this page
    const worker = new SharedWorker(url, { type: 'module', name: 'malla events 2' });
    worker.addEventListener('error', here, { once: true });
    use(worker.port);
  } catch {
    here();
  }
}

/**
 * Subscribes to the named events. Returns {event, resync, stop}. event is emitted with (name, data). resync is emitted when events may have
 * been missed, so that everything must be refetched.
 * @param {string[]} names
 * @param {object} [options]
 * @param {boolean} [options.everybody] subscribes to public events instead of the user's own
 * @param {number} [options.from] state index after which the events begin; by default the newest one seen
 * @param {number} [options.pollMs] how often resync is called while there is no stream
 */
export function follow(names, { everybody = false, from = api.newestIndex(), pollMs = 5000 } = {}) {
  const event = channel();
  const resync = channel();
  let port = /** @type {MessagePort | undefined} */ (undefined);
  let last = everybody ? 0 : from; // index up to which the state is known
  let retry = 0;
  let poll = 0;

  const say = (/** @type {State} */ state) => {
    states.set(event, state);
    tell();
  };
  const ask = () => {
    clearTimeout(retry);
    /** @type {import('./stream.js').Ask} */
    const all = { url: `${api.apiOrigin}/events${everybody ? '?public=1' : '?whose=all'}`, who: '', token: '', from: last };
    port?.postMessage(everybody ? all : { ...all, who: currentUser()?.username ?? '', token: api.bearer() });
  };
  const endPolling = () => {
    clearInterval(poll);
    poll = 0;
  };
  const hear = (/** @type {MessageEvent<import('./stream.js').Message>} */ { data: { state, reset, heard } }) => {
    if (state === 'live') endPolling();
    if (state === 'reconnecting') findNode();
    else if (state) unreachable.value = false;
    if (state === 'refused') {
      last = everybody ? 0 : Math.min(last, api.newestIndex()); // the node may be behind that
      retry = setTimeout(ask, askAgain);
      if (!poll) {
        poll = setInterval(() => { if (!document.hidden) resync.emit(); }, pollMs);
        resync.emit(); // the stream is also refused if the session has expired; the refetch detects that
      }
    }
    if (state) say(state === 'refused' ? 'polling' : state);
    if (reset) resync.emit();
    for (const { id, name, data } of heard ?? []) {
      if (names.includes(name)) event.emit(name, JSON.parse(data));
      last = Math.max(last, id);
    }
  };
  const leave = () => port?.postMessage(null);

  connect((to) => {
    port = to;
    port.onmessage = hear;
    ask();
  });
  const unmoved = nodeChanged.on(ask);
  addEventListener('pagehide', leave);
  addEventListener('pageshow', ask);

  return {
    event,
    resync,
    stop() {
      clearTimeout(retry);
      endPolling();
      unmoved();
      removeEventListener('pagehide', leave);
      removeEventListener('pageshow', ask);
      leave();
      port = undefined;
      states.delete(event);
      tell();
    },
  };
}
