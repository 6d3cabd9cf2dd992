// @ts-check
// The order of the job list: running jobs, then waiting ones as they will start, then the others, newest first.

import { computed } from '../../vendor/preact/signals.js';
import { jobs, newestFirst } from './jobs.js';
import { isOver } from './jobtext.js';

/** @typedef {import('./jobs.js').Job} Job */

/** The place of a job's priority, from the highest. Jobs of rules come last. @param {Job} job */
const rankOf = ({ priority = 'normal', rule_id: rule }) => (rule && priority === 'low' ? 3 : ['high', 'normal', 'low'].indexOf(priority));

/** As the nodes order the queue. Positions alone would not do: they arrive later, and not for all jobs. @type {(a: Job, b: Job) => number} */
const inQueue = (a, b) => rankOf(a) - rankOf(b) || newestFirst(b, a) || (a.queue_position ?? 0) - (b.queue_position ?? 0);

let shown = /** @type {string[]} */ ([]);

/** The ids of the loaded jobs. It changes only if their order does. */
export const ordered = computed(() => {
  const all = jobs.ids.value.flatMap((id) => jobs.of(id)?.value ?? []);
  const ids = [
    ...all.filter(({ status }) => status === 'processing').reverse(), ...all.filter(({ status }) => status === 'pending').reverse().sort(inQueue),
    ...all.filter(isOver).sort(newestFirst),
  ].map((job) => job.job_id);
  if (ids.length !== shown.length || ids.some((id, at) => id !== shown[at])) shown = ids;
  return shown;
});
