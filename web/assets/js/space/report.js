// @ts-check
// The report of a folder (GET /space), which is fetched again while it is shown.

import { useEffect, useMemo } from '../../vendor/preact/hooks.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';

/** @typedef {'converting' | 'waiting' | 'replaced' | 'damaged' | 'stays'} State */
/**
 * @typedef {object} File
 * @property {string} id
 * @property {string} path
 * @property {string} codec
 * @property {number} size_bytes
 * @property {number} duration_seconds
 * @property {State} state
 * @property {string} [reason]
 * @property {string} [reason_text]
 * @property {number} [expected_size_bytes]
 * @property {object} [sample]
 * @property {number} [progress]
 * @property {number} [machines]
 * @property {number} [eta_seconds]
 * @property {number} [original_size_bytes]
 * @property {string} [undo_until]
 * @property {string} [checked_at]
 * @property {boolean} [damaged]
 * @property {number} [damage_at_seconds]
 */
/** @typedef {{path: string, videos: number, id?: string, dir?: string}} ReadOnlyFolder */
/**
 * @typedef {object} Report
 * @property {string} folder
 * @property {import('../conversions/rules.js').Rule} [rule]
 * @property {{folder: string, paused?: boolean}[]} [rules_below]
 * @property {number} without_rule
 * @property {number} videos
 * @property {number} size_bytes
 * @property {number} expected_size_bytes
 * @property {number} saved_bytes
 * @property {number} kept_bytes
 * @property {number} unchecked
 * @property {Record<State, number>} counts
 * @property {{codec: string, videos: number, size_bytes: number}[]} codecs
 * @property {ReadOnlyFolder[]} [read_only]
 * @property {File[]} files
 * @property {string} [next]
 */
/** @typedef {{folder: string, state?: string, cursor?: string, unchecked?: string}} Question */

const shortestRest = 2000; // ms between requests
const restFactor = 20; // so that a large folder takes at most 5 % of a processor

/** @type {(question: Question) => Promise<Report>} */
export const fetchReport = (question) => api.list('space', question);

/** The name of a file, without its folders. @param {File} file */
export const nameOf = ({ path }) => path.slice(path.lastIndexOf('/') + 1);

class LiveReport {
  /** Null until the first answer. */
  report = signal(/** @type {Report | null} */ (null));
  failure = signal('');
  /** The library has no such folder. A new external folder appears with its first file. */
  isMissing = signal(false);
  /** @type {Question} */
  question = { folder: '/' };
  #newest = 0; // an answer to an older request is out of date

  /** Fetches the report. It never fails. */
  load = async () => {
    const mine = ++this.#newest;
    const answer = await fetchReport(this.question).catch((/** @type {Error} */ error) => error);
    if (mine !== this.#newest) return;
    this.isMissing.value = answer instanceof api.ApiError && answer.status === 404;
    this.failure.value = answer instanceof Error && !this.isMissing.value ? answer.message : '';
    if (!(answer instanceof Error)) this.report.value = answer;
  };
}

/** Hook for the report. The old page stays until the next one of the same folder has come. @param {Question} question */
export function useReport(question) {
  const live = useMemo(() => new LiveReport(), [question.folder]);
  useEffect(() => {
    let timer = 0;
    let isCurrent = true;
    const poll = async (isFirst = false) => {
      const began = performance.now();
      if (isFirst || !document.hidden) await live.load();
      const rest = Math.min(30_000, Math.max(shortestRest, restFactor * (performance.now() - began)));
      if (isCurrent) timer = setTimeout(poll, rest);
    };
    live.question = question;
    poll(true);
    return () => { isCurrent = false; clearTimeout(timer); };
  }, [live, question.state, question.cursor]);
  return live;
}
