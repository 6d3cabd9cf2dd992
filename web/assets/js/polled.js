// @ts-check
// A list that has no events, and is fetched again while it is shown.

import { useEffect, useMemo } from '../vendor/preact/hooks.js';
import { signal } from '../vendor/preact/signals.js';

/** @template T */
export class Polled {
  /** Null until the first answer. */
  items = signal(/** @type {T[] | null} */ (null));
  failure = signal('');
  #newest = 0; // an answer to an older request is out of date

  /** @param {() => Promise<T[]>} fetchAll */
  constructor(fetchAll) {
    this.fetchAll = fetchAll;
  }

  /** Fetches the list. It never fails. */
  async load() {
    const mine = ++this.#newest;
    try {
      const items = await this.fetchAll();
      if (mine !== this.#newest) return;
      this.items.value = items;
      this.failure.value = '';
    } catch (error) {
      if (mine === this.#newest) this.failure.value = error.message;
    }
  }
}

/**
 * Hook for a list that is kept up to date.
 * @template T
 * @param {() => Promise<T[]>} fetchAll
 * @param {() => boolean} [isShown] for a component that stays mounted while it is hidden
 * @param {number} [every] ms between requests
 * @returns {Polled<T>}
 */
export function usePolled(fetchAll, isShown = () => true, every = 2000) {
  const list = useMemo(() => new Polled(fetchAll), []);
  useEffect(() => {
    let timer = 0;
    let isMounted = true;
    const poll = async () => {
      if (!document.hidden && isShown()) await list.load();
      if (isMounted) timer = setTimeout(poll, every);
    };
    poll();
    return () => { isMounted = false; clearTimeout(timer); };
  }, [list]);
  return list;
}
