// @ts-check
// Has the nodes check videos for damage, one after another. That goes on in other views, until the tab is closed. The mesh keeps the results.

import { signal } from '../../vendor/preact/signals.js';
import { channel } from '../channel.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { problemText } from '../problem.js';
import { fetchReport, nameOf } from './report.js';
import { ApiError, ask, credentials, readJSON } from '../request.js';
import { signedOut } from '../session.js';

/** @typedef {import('./report.js').File} File */
/** @typedef {{progress: number, result?: {status: string}, error?: {status: number, detail: string}}} CheckEvent */

/** The check in progress, or null. */
export const checking = signal(/** @type {{name: string, done: number, total: number, progress: number} | null} */ (null));
/** Emitted when a file has a new result. */
export const checked = channel();

const mostFailures = 3; // in a row; then the cause is not in the files
const damagedStatuses = ['damaged', 'truncated', 'unreadable'];
let running = new AbortController();

export const stopChecking = () => running.abort();
signedOut.on(stopChecking);

/** @param {File} file */
export const checkFile = (file) => checkAll([file], 1);

/** Checks the videos that have no result yet. @param {string} folder @param {number} total */
export const checkFolder = (folder, total) => checkAll(uncheckedIn(folder), total);

/** @param {string} folder */
async function* uncheckedIn(folder) {
  let cursor = '';
  do {
    const { files, next = '' } = await fetchReport({ folder, cursor, unchecked: 'true' });
    yield* files;
    cursor = next;
  } while (cursor);
}

/** @param {Iterable<File> | AsyncIterable<File>} files @param {number} total */
async function checkAll(files, total) {
  running.abort();
  running = new AbortController();
  const { signal: stopped } = running;
  const count = { intact: 0, damaged: 0, unknown: 0 };
  let failures = 0;
  try {
    for await (const file of files) {
      const step = { name: nameOf(file), done: count.intact + count.damaged + count.unknown, total };
      try {
        count[await check(file, stopped, (progress) => { checking.value = { ...step, progress }; })] += 1;
        failures = 0;
        checked.emit();
      } catch (error) {
        failures += 1;
        if (stopped.aborted || failures >= Math.min(total, mostFailures)) throw error;
        count.unknown += 1;
      }
    }
    tellResult(count);
  } catch (error) {
    if (!stopped.aborted) toast(error.message, 'bad');
  }
  if (running.signal === stopped) checking.value = null;
}

/** @param {{intact: number, damaged: number, unknown: number}} count */
function tellResult({ intact, damaged, unknown }) {
  const text = [
    damaged > 0 && tn('space.result.damaged', damaged), intact > 0 && tn('space.result.intact', intact), unknown > 0 && tn('space.result.unknown', unknown),
  ].filter(Boolean).join(' ');
  if (text) toast(text, damaged + unknown > 0 ? 'warn' : 'good');
}

/**
 * Checks one file, and reads the lines of the answer as they come.
 * @param {File} file
 * @param {AbortSignal} stopped
 * @param {(progress: number) => void} show
 * @returns {Promise<'intact' | 'damaged' | 'unknown'>}
 */
async function check({ id }, stopped, show) {
  show(0);
  const response = await ask('/check', () => ({
    method: 'POST', headers: { 'Content-Type': 'application/json', ...credentials() }, signal: stopped,
    body: JSON.stringify({ input_file: id, remember: true }),
  }), true);
  if (!response.ok || !response.body) throw new ApiError(response.status, problemText(response.status, await readJSON(response)));
  for await (const { progress, result, error } of eventsOf(response.body)) {
    if (error) throw new ApiError(error.status, problemText(error.status, error));
    if (result?.status === 'intact') return 'intact';
    if (result) return damagedStatuses.includes(result.status) ? 'damaged' : 'unknown';
    show(progress);
  }
  throw new ApiError(0, t('error.network'));
}

/** @param {ReadableStream<Uint8Array>} body @returns {AsyncGenerator<CheckEvent>} */
async function* eventsOf(body) {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  const read = () => reader.read().catch(() => Promise.reject(new ApiError(0, t('error.network'))));
  let rest = '';
  for (let part = await read(); !part.done; part = await read()) {
    const lines = (rest + decoder.decode(part.value, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines.map((line) => JSON.parse(line));
  }
}
