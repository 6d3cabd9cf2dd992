// @ts-check
// The state of the user's conversion jobs, and actions on them.

import { computed, effect, signal, untracked } from '../../vendor/preact/signals.js';
import { asked } from '../router.js';
import * as api from '../api.js';
import { calm, channel } from '../channel.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { jobChanged } from './jobdetails.js';
import { user } from '../state.js';
import { List } from '../store.js';

/**
 * A job as the API returns it. Unknown fields are omitted.
 * @typedef {object} Job
 * @property {string} job_id
 * @property {string} status pending, processing, completed or failed
 * @property {string} input_file
 * @property {string} [input_id]
 * @property {string} output_format
 * @property {Record<string, unknown>} [options]
 * @property {string} [output_file] the name that it was given
 * @property {string} [output_id]
 * @property {boolean} [temporary] it has a result instead of an output, until that is kept
 * @property {import('./tempfiles.js').TempFile} [result]
 * @property {string} [batch]
 * @property {string} created_at
 * @property {string} [started_at]
 * @property {string} [completed_at]
 * @property {string} [priority]
 * @property {string} [worker_id]
 * @property {string} [assigned_worker]
 * @property {string} [error]
 * @property {boolean} [canceled]
 * @property {boolean} [reused]
 * @property {string} [rule_id]
 * @property {boolean} [proved] its output may replace its input
 * @property {string} [redone_reason]
 * @property {string[]} [flaws] codes of the notes that say that the output is incomplete or damaged
 * @property {number} [progress] of 100
 * @property {string} [step] of a running job
 * @property {number} [upload_progress] of 100, while its input is being uploaded
 * @property {number} [time_saved_seconds]
 * @property {number} [attempt]
 * @property {number} [segments]
 * @property {number} [queue_position]
 * @property {string} [waiting_reason]
 * @property {({node: string} & import('../nodetext.js').Idle)[]} [idle_nodes]
 * @property {number} [duration_seconds]
 * @property {number} [input_size_bytes]
 * @property {number} [output_size_bytes]
 * @property {number} [crf]
 * @property {number} [ssim]
 * @property {string} [metric] of the target quality
 * @property {number} [score] in that metric
 * @property {{size_bytes: number, duration_seconds: number, crf?: number, ssim?: number, score?: number}} [expected] the answer of an estimate
 */

/** @typedef {{queue_length: number, total_jobs: number, canceled?: number, stats: Record<string, number>}} Stats */

/** Emitted with (action, job, done) when the user wants to play, download, share, keep or discard a job's output. */
export const outputAction = channel();

/** The status of a job as the page shows it. The API counts cancelled jobs as failed. @param {Job} job */
const statusOf = ({ status, canceled }) => (canceled ? 'cancelled' : status);

/** The status filter of the list; '' matches any. */
export const wanted = computed(() => asked('status'));

/** Times cannot be compared as text: the API leaves out trailing zeros. @type {(a: Job, b: Job) => number} */
export const newestFirst = (a, b) => Date.parse(b.created_at) - Date.parse(a.created_at);

/** The order for inserting jobs into a List: of those from one millisecond, the last to arrive is first. @type {(a: Job, b: Job) => number} */
export const eventOrder = (a, b) => newestFirst(a, b) || Number(a.job_id !== b.job_id);

const longestQueue = 600; // jobs that are loaded without scrolling; the nodes report the positions of as many

/** Fetches the jobs of one status. @param {string} status */
async function jobsWith(status) {
  const all = /** @type {Job[]} */ ([]);
  for (let cursor = ''; cursor !== undefined && all.length < longestQueue;) {
    const page = await api.list('jobs', { limit: 200, cursor, status });
    all.push(...(page.jobs ?? []));
    cursor = page.next || undefined;
  }
  return all;
}

/** @type {List<Job>} */
export const jobs = new List({
  id: (job) => job.job_id,
  order: eventOrder,
  async fetch(cursor) {
    const status = wanted.peek();
    const filter = status === 'cancelled' ? { canceled: 'true' } : { status, canceled: status === 'failed' ? 'false' : '' };
    const { jobs: items = [], next } = await api.list('jobs', { limit: 100, cursor, ...filter });
    // Pages begin with the newest jobs, but those that have not ended come first on the screen, however old they are.
    const unended = cursor || !next ? [] : ['processing', 'pending'].filter((one) => !status || one === status);
    const older = (await Promise.all(unended.map(jobsWith))).flat();
    return { items: [...items, ...older].sort(newestFirst), next };
  },
  fits: (job) => !wanted.peek() || statusOf(job) === wanted.peek(),
});

effect(() => {
  wanted.value; // refetch when the filter changes
  if (user.peek()) untracked(() => jobs.ask());
});

/** The queue statistics; null until they are loaded. */
export const stats = signal(/** @type {Stats | null} */ (null));
/** The number of pending and running jobs. */
export const active = computed(() => (stats.value ? stats.value.stats.pending + stats.value.stats.processing : 0));

/** Fetches the queue statistics. Never rejects: on failure the old values stay. */
export async function loadStats() {
  try {
    stats.value = await api.queueStats();
  } catch {
    // The next event triggers another fetch.
  }
}

export const loadStatsSoon = calm(loadStats, 300, 1500);
export const loadJobsSoon = calm(() => jobs.load(), 200, 1000);

/**
 * Applies a job event. Events carry the whole job, so it replaces the stored one.
 * @param {Job} job
 */
export function applyJobEvent(job) {
  if (!job.job_id || !job.created_at) return loadJobsSoon();
  if (jobs.of(job.job_id)?.peek().status !== job.status) loadStatsSoon();
  jobs.put(job);
  jobChanged(job.job_id);
}

/**
 * Updates the queue positions of pending jobs. These change without a job event.
 * @param {{positions?: Record<string, number>, waiting?: Record<string, string>}} data
 */
export function applyQueueEvent({ positions = {}, waiting = {} }) {
  jobs.update(({ job_id: id, status }) => status === 'pending' && id in positions && { queue_position: positions[id], waiting_reason: waiting[id] });
}

/**
 * Runs a job action, shows the result in a toast, and reloads the list.
 * @param {() => Promise<unknown>} act
 * @param {string} [done]
 * @param {string} [look] of the message
 */
async function change(act, done, look) {
  try {
    await act();
    if (done) toast(done, look);
  } catch (error) {
    toast(error.message, 'bad');
  }
  loadStatsSoon();
  await jobs.load();
}

/** @param {Job} job */
export const cancel = (job) => change(() => api.cancelJob(job.job_id), t('jobs.cancelled', { name: job.input_file }));

/** @param {Job} job */
export const retry = (job) => change(() => api.retryJob(job.job_id));

/** @type {(job: Job, priority: string) => Promise<void>} */
export const setPriority = (job, priority) =>
  change(() => api.setPriority(job.job_id, priority), t('priority.set', { name: job.input_file, priority: t('priority.' + priority) }), 'good');
