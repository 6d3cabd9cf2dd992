// @ts-check
// Client-side storage for paginated lists. Views read its signals and redraw when those change; nothing updates the DOM by hand.

import { batch, signal } from '../vendor/preact/signals.js';

/**
 * @template T
 * @typedef {import('../vendor/preact/signals.js').Signal<T>} Signal
 */

/**
 * One page of a list: its items in order, the cursor of the next page ('' or missing after the last), and the total count if known.
 * @template T
 * @typedef {{items: T[], next?: string, total?: number}} Part
 */

/**
 * The configuration of a list.
 * @template T
 * @typedef {object} About
 * @property {(record: T) => string} id
 * @property {(a: T, b: T) => number} order the server's sort order, used to insert new records
 * @property {(cursor: string) => Promise<Part<T>>} fetch fetches the page at cursor; '' is the first
 * @property {(record: T) => boolean} [fits] whether a record matches the current query
 */

/**
 * A list that the server sorts and filters. It is fetched in pages and updated by events.
 *
 * Each record has its own signal, so an event redraws one row however long the list is; `ids` changes only when records are added, removed or
 * moved. Responses cannot undo events: changes that arrive during a request are replayed on its response. A response that a later one has
 * overtaken is ignored.
 * @template T
 */
export class List {
  /** Ids of the records, in order. */
  ids = signal(/** @type {string[]} */ ([]));
  /** Whether the list was fetched at least once. */
  ready = signal(false);
  /** The total count, including pages not fetched yet; -1 if unknown. */
  total = signal(-1);
  /** The error message of the last fetch; '' if it succeeded. */
  failure = signal('');

  #about;
  /** @type {Map<string, Signal<T>>} */
  #byID = new Map();
  #next = ''; // cursor of the next page
  #asked = 0; // requests so far
  #answered = 0; // the latest of them that was answered
  #underWay = 0;
  /** @type {{after: number, change: () => void}[]} */
  #changes = []; // changes by events during a request, each with the request count at that time

  /** @param {About<T>} about */
  constructor(about) {
    this.#about = about;
  }

  /**
   * The signal of one record. A component that reads its value redraws when it changes.
   * @param {string} id
   */
  of(id) {
    return this.#byID.get(id);
  }

  /** Refetches as many records as are loaded, and at least the first page. Never rejects: see `failure`. */
  load() {
    return this.#load(this.ids.peek().length);
  }

  /** Refetches the list after its query has changed. Things that no longer pass `fits` are removed at once. */
  ask() {
    this.#answered = this.#asked + 1; // ignore responses to the previous query
    const { fits = () => true } = this.#about;
    this.ids.value = this.ids.peek().filter((id) => fits(this.#known(id)));
    return this.#load(0);
  }

  /** The loaded records, in order. */
  records() {
    return this.ids.peek().map((id) => this.#known(id));
  }

  /**
   * Fetches all remaining pages. Never rejects: see `failure`.
   * @param {number} [enough] stop once this many records are loaded
   */
  async all(enough = Infinity) {
    if (!this.ready.peek() || (this.#next && this.ids.peek().length < enough)) await this.#load(enough, this.#next);
    return this.records();
  }

  /**
   * Replaces the whole list optimistically, before the server confirms the change. Responses to earlier requests are ignored.
   * @param {T[]} records
   */
  become(records) {
    this.#asked += 1;
    batch(() => this.#take(this.#asked, records, '', records.length));
  }

  /** Fetches the next page, if there is one and no request is in progress. */
  async more() {
    if (this.#next && !this.#underWay) await this.#load(this.ids.peek().length + 1, this.#next);
  }

  /**
   * Inserts or replaces a record from an event. To change a stored record, use `update`.
   * @param {T} record
   * @param {(stored: T) => Partial<T>} [kept] the fields of the stored record that stay, unless the event has them
   */
  put(record, kept) {
    this.#change(() => {
      const stored = this.of(this.#about.id(record))?.peek();
      this.#put(stored && kept ? { ...kept(stored), ...record } : record);
    });
  }

  /**
   * Changes fields of the stored records. It is applied again to a response that is on its way, whose other fields may be newer.
   * @param {(stored: T) => Partial<T> | false} fields the new values for a record, or false if it stays as it is
   */
  update(fields) {
    this.#change(() => {
      for (const stored of this.records()) {
        const changed = fields(stored);
        if (changed) this.#put({ ...stored, ...changed });
      }
    });
  }

  /**
   * Removes records from the list.
   * @param {string | string[]} ids
   */
  drop(ids) {
    this.#change(() => this.#drop([ids].flat()));
  }

  /** @param {() => void} change must be idempotent */
  #change(change) {
    if (this.#underWay) this.#changes.push({ after: this.#asked, change });
    batch(change);
  }

  /**
   * @param {number} enough the minimum number of records to load, if there are that many
   * @param {string} [from] cursor to continue from; omit it to refetch from the start
   */
  async #load(enough, from = '') {
    this.#asked += 1;
    const turn = this.#asked;
    this.#underWay += 1;
    /** @type {T[]} */
    const records = from ? this.ids.peek().map((id) => this.#known(id)) : [];
    let cursor = from;
    let total = from ? this.total.peek() : -1;
    try {
      do {
        const part = await this.#about.fetch(cursor);
        records.push(...part.items);
        cursor = part.next ?? '';
        total = part.total ?? (cursor || total > 0 ? total : records.length);
      } while (cursor && records.length < enough && turn >= this.#answered);
      if (turn >= this.#answered) batch(() => this.#take(turn, records, cursor, total));
    } catch (error) {
      // An expired session is reported elsewhere, for the whole page.
      if (turn >= this.#answered && error.status !== 401) this.failure.value = error.message;
    } finally {
      this.#underWay -= 1;
      if (!this.#underWay) this.#changes = [];
    }
  }

  /**
   * @param {number} turn
   * @param {T[]} records
   * @param {string} next
   * @param {number} total
   */
  #take(turn, records, next, total) {
    this.#answered = turn;
    this.total.value = total;
    this.#next = next;
    const ids = new Set(records.map(this.#about.id));
    for (const id of this.#byID.keys()) if (!ids.has(id)) this.#byID.delete(id);
    for (const record of records) this.#set(record);
    const order = [...ids];
    const before = this.ids.peek();
    if (order.length !== before.length || order.some((id, at) => id !== before[at])) this.ids.value = order;
    this.#changes = this.#changes.filter(({ after }) => after >= turn);
    for (const { change } of this.#changes) change();
    this.ready.value = true;
    this.failure.value = '';
  }

  /** @param {T} record */
  #put(record) {
    const { id: idOf, order, fits } = this.#about;
    const id = idOf(record);
    if (fits && !fits(record)) return this.#drop([id]);
    const stays = this.#byID.has(id) && order(this.#known(id), record) === 0;
    const others = stays ? [] : this.ids.peek().filter((other) => other !== id);
    const at = stays ? 0 : this.#placeIn(others, record);
    if (!stays && at === others.length && this.#next) return this.#drop([id]); // it belongs to a later page
    if (!this.#byID.has(id)) this.#count(1);
    this.#set(record);
    if (!stays) this.ids.value = others.toSpliced(at, 0, id);
  }

  /** @param {string[]} ids */
  #drop(ids) {
    const gone = new Set(ids.filter((id) => this.#byID.delete(id)));
    if (!gone.size) return;
    this.#count(-gone.size);
    this.ids.value = this.ids.peek().filter((id) => !gone.has(id));
  }

  /** @param {number} more */
  #count(more) {
    if (this.total.peek() >= 0) this.total.value += more;
  }

  /** @param {T} record */
  #set(record) {
    const id = this.#about.id(record);
    const known = this.#byID.get(id);
    if (known) known.value = record;
    else this.#byID.set(id, signal(record));
  }

  /** @param {string} id of a loaded record */
  #known(id) {
    return /** @type {Signal<T>} */ (this.#byID.get(id)).peek();
  }

  /**
   * The index at which to insert a record.
   * @param {string[]} ids
   * @param {T} record
   */
  #placeIn(ids, record) {
    let [from, to] = [0, ids.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if (this.#about.order(this.#known(ids[middle]), record) > 0) to = middle;
      else from = middle + 1;
    }
    return from;
  }
}
