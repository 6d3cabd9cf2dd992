// @ts-check
// The tasks of a conversion, which neither the job list nor its events carry.

import { useEffect, useMemo } from '../../vendor/preact/hooks.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { isOver } from './jobtext.js';

/**
 * A task as the API returns it.
 * @typedef {object} Task
 * @property {string} kind
 * @property {string} state
 * @property {string} [node]
 * @property {number} progress of 100
 * @property {boolean} [fetching]
 * @property {number} [segment] its number, from 1
 * @property {number} [start_seconds]
 * @property {number} [length_seconds]
 * @property {number} [size_bytes]
 * @property {number} [score]
 * @property {{node: string, cause: string}[]} attempts the unsuccessful ones
 */

/** @typedef {{task: Task, start: number, seconds: number}} Segment a task with its place in the film */

/** @param {Task[]} tasks */
export const segmentsOf = (tasks) => tasks.filter(({ kind, state }) => kind === 'segment' && state !== 'dropped');

/** The machine that has a task or has finished it; otherwise ''. @param {Task} task */
export const nodeOf = ({ state, node = '' }) => (state === 'assigned' || state === 'finished' ? node : '');

/**
 * Places segments on the timeline. Those of an earlier release have no times, and get equal widths.
 * @param {Task[]} segments
 * @returns {Segment[]}
 */
export const placed = (segments) => segments.map((task, at) =>
  ({ task, start: task.length_seconds ? task.start_seconds ?? 0 : at, seconds: task.length_seconds ?? 1 }));

/** @param {Segment[]} all */
export const lengthOf = (all) => Math.max(0, ...all.map(({ start, seconds }) => start + seconds));

/** The tasks of a job, fetched while it runs. They stay when it ends. @param {import('./jobs.js').Job} job */
export function useTasks(job) {
  const tasks = useSignal(/** @type {Task[]} */ ([]));
  const loadSoon = useMemo(() => {
    let newest = 0;
    return calm(async () => {
      const mine = ++newest;
      const answer = await api.job(job.job_id).catch(() => null); // the next event tries again
      if (answer && mine === newest) tasks.value = answer.tasks ?? [];
    }, 100, 1000);
  }, [job.job_id]);
  useEffect(() => { if (job.status === 'processing' || (isOver(job) && tasks.peek().length)) loadSoon(); }, [job]);
  return tasks.value;
}
