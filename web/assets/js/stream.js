// @ts-check
// One event stream shared by all tabs, because a browser opens only six connections per node and each tab needs some. This runs in a
// SharedWorker, or in the page if the browser has none. live.js is the client.
//
// A tab sends an Ask to subscribe. A later Ask replaces it, and null unsubscribes. The tab receives Told messages.

/**
 * @typedef {object} Ask
 * @property {string} url of the stream, without last_event_id
 * @property {string} who the user name
 * @property {string} token '' if the cookie is used
 * @property {number} from index up to which the tab knows the state; 0: it knows nothing
 */
/**
 * @typedef {object} Message
 * @property {'live' | 'reconnecting' | 'refused'} [state] after refused the tab has to ask again
 * @property {boolean} [reset] the tab may have missed events and must refetch
 * @property {Heard[]} [heard]
 */
/** @typedef {{id: number, name: string, data: string}} Heard id: the state index reached with this event; 0 if unchanged */

const most = 3000; // events buffered for tabs that join later
const silence = 6000; // ms after which the node counts as lost; stats events arrive every two seconds
const waits = [300, 1000, 2000, 4000]; // ms to a new try
/** @type {Heard} */
const allWell = { id: 0, name: 'mesh', data: '{}' }; // a connection that begins without a mesh event means this

const streams = /** @type {Map<string, Stream>} */ (new Map());

class Stream {
  /** @type {Set<MessagePort>} */
  ports = new Set();
  /** @type {Heard[]} */
  #kept = [];
  #id; // of the last event
  #begin; // all events after this id are buffered
  #live = false;
  #mesh = allWell; // the last mesh event, for tabs that join later
  #tries = 0;
  #connection = new AbortController();
  #key;
  #ask;

  /** @param {string} key @param {Ask} ask */
  constructor(key, ask) {
    this.#key = key;
    this.#ask = ask;
    this.#id = ask.from;
    this.#begin = ask.from;
    streams.set(key, this);
    this.#run();
  }

  /** @param {MessagePort} port @param {Ask} ask */
  join(port, { from, token }) {
    this.ports.add(port);
    this.#ask.token = token;
    if (this.#live) port.postMessage({ state: 'live', heard: [this.#mesh] });
    if (!this.#id) return; // it begins with a reset
    if (from < this.#begin || !from) return port.postMessage({ reset: true });
    const known = this.#kept.findLastIndex(({ id }) => id && id <= from);
    if (known + 1 < this.#kept.length) port.postMessage({ heard: this.#kept.slice(known + 1) });
  }

  /** @param {MessagePort} port */
  leave(port) {
    this.ports.delete(port);
    if (this.ports.size === 0) this.#end();
  }

  #end() {
    this.#connection.abort();
    if (streams.get(this.#key) === this) streams.delete(this.#key);
  }

  /** @param {Message} message */
  #tell(message) {
    for (const port of this.ports) port.postMessage(message);
  }

  async #run() {
    while (streams.get(this.#key) === this) {
      this.#connection = new AbortController();
      if (await this.#listen().catch(() => false)) {
        this.#end();
        return this.#tell({ state: 'refused' });
      }
      this.#live = false;
      this.#tell({ state: 'reconnecting' });
      await new Promise((resolve) => setTimeout(resolve, waits[Math.min(this.#tries, waits.length - 1)]));
      this.#tries += 1;
    }
  }

  /** Reads events until the connection ends. Returns whether the node refused it. */
  async #listen() {
    const { url, token } = this.#ask;
    const isOurs = new URL(url).origin === location.origin;
    const from = this.#id ? `last_event_id=${this.#id}` : '';
    let quiet = setTimeout(() => this.#connection.abort(), silence);
    try {
      const response = await fetch(`${url}${url.includes('?') ? '&' : '?'}${from}`, {
        headers: token ? { Authorization: `Bearer ${token}` } : {}, credentials: isOurs ? 'same-origin' : 'omit',
        cache: 'no-store', signal: this.#connection.signal,
      });
      if (!response.ok || !response.body) return true;
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let text = '';
      for (;;) {
        const { done, value } = await reader.read();
        if (done) return false;
        clearTimeout(quiet);
        quiet = setTimeout(() => this.#connection.abort(), silence);
        const whole = (text + value).split('\n\n');
        text = whole.pop() ?? '';
        this.#take(whole);
      }
    } finally {
      clearTimeout(quiet);
    }
  }

  /** @param {string[]} messages as they came */
  #take(messages) {
    const heard = messages.flatMap((message) => {
      const fields = Object.fromEntries(message.split('\n').map((line) => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 2)]));
      return fields.event ? [{ id: Number(fields.id) || 0, name: fields.event, data: fields.data }] : [];
    });
    if (!heard.length) return;
    if (!this.#live) this.#tell({ state: 'live' });
    if (!this.#live && !heard.some(({ name }) => name === 'mesh')) heard.push(allWell);
    this.#mesh = heard.findLast(({ name }) => name === 'mesh') ?? this.#mesh;
    this.#live = true;
    this.#tries = 0;
    for (const one of heard) {
      if (one.name === 'reset' || !this.#id) { // too many events were missed, or no state was known
        this.#begin = one.id;
        this.#kept = [];
        this.#tell({ reset: true });
      }
      this.#id = one.id || this.#id;
    }
    const news = heard.filter(({ name }) => name !== 'ready' && name !== 'reset');
    if (news.length) this.#tell({ heard: news });
    this.#kept.push(...news.filter(({ name }) => name !== 'stats' && name !== 'mesh'));
    if (this.#kept.length > most) this.#forget();
  }

  /** Drops the older half of the buffered events, cutting at an event that has an id. */
  #forget() {
    const last = this.#kept.findIndex(({ id }, i) => id && i >= most / 2);
    this.#begin = this.#kept[last]?.id ?? this.#id;
    this.#kept = last < 0 ? [] : this.#kept.slice(last + 1);
  }
}

/**
 * Handles the messages of one tab.
 * @param {MessagePort} port
 */
export function serve(port) {
  let stream = /** @type {Stream | undefined} */ (undefined);
  port.onmessage = (/** @type {MessageEvent<Ask | null>} */ { data: ask }) => {
    const before = stream;
    stream = undefined;
    if (ask) {
      const key = `${ask.who} ${ask.url}`;
      stream = streams.get(key) ?? new Stream(key, ask);
      stream.join(port, ask);
    }
    if (before && before !== stream) before.leave(port);
  };
}

addEventListener('connect', (event) => serve(/** @type {MessageEvent} */ (event).ports[0]));
