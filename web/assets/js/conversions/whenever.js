// @ts-check
// Keeps an answer of the node up to date with its question.

import { computed, effect } from '../../vendor/preact/signals.js';

/**
 * Runs work whenever its question changes, after cancelling the previous run. It does not run for null. Returns the function that stops it.
 * @template Q
 * @param {() => Q | null} question
 * @param {(question: Q, cancelled: AbortSignal) => Promise<void>} work
 * @param {(error: Error) => void} fail
 * @param {() => number} [delay] in ms
 */
export function whenever(question, work, fail, delay = () => 0) {
  const text = computed(() => JSON.stringify(question()));
  return effect(() => {
    const [asked, run] = [JSON.parse(text.value), new AbortController()];
    const timer = asked && setTimeout(() => work(asked, run.signal).catch((error) => run.signal.aborted || fail(error)), delay());
    return () => { clearTimeout(timer); run.abort(); };
  });
}
