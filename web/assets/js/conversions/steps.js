// @ts-check
// Shows the steps of a running conversion that is split into segments: input, analysis, video, audio and assembly.
//
// For tests and scripts: .job-steps [data-step=NAME][data-state=waiting|running|done].

import { h } from '../../vendor/preact/preact.js';
import { decimal, listed, percent } from '../format.js';
import { t } from '../i18n.js';

/** @typedef {import('./tasks.js').Task} Task */
/** @typedef {{name: string, state: string, done: number, text: string}} Step done: 0 to 1 */

const kinds = { analysis: ['first_pass', 'sample'], video: ['segment'], audio: ['extract', 'audio_piece', 'audio'], assembly: ['assembly'] };

/** Names the machines that have some tasks, or counts them. @param {Task[]} tasks */
function whereText(tasks) {
  const nodes = [...new Set(tasks.map(({ node }) => node))].sort();
  return nodes.length > 2 ? t('step.machines', { n: decimal(nodes.length) }) : t('jobs.onNode', { node: listed(nodes) });
}

/** @type {(job: import('./jobs.js').Job, tasks: Task[]) => Step} */
function inputStep({ upload_progress: uploaded, step }, tasks) {
  if (uploaded !== undefined) return { name: 'upload', state: 'running', done: uploaded / 100, text: percent(uploaded / 100) };
  const fetching = tasks.filter((task) => task.fetching);
  if (step === 'fetch' && fetching.length) return { name: 'input', state: 'running', done: 0, text: t('step.fetching', { where: whereText(fetching) }) };
  return { name: 'input', state: 'done', done: 1, text: t('step.done') };
}

/** @type {(name: string, tasks: Task[]) => Step} */
function stepOf(name, tasks) {
  const weight = (/** @type {Task} */ task) => task.length_seconds ?? 1;
  const done = tasks.reduce((sum, task) => sum + weight(task) * task.progress / 100, 0) / tasks.reduce((sum, task) => sum + weight(task), 0);
  const running = tasks.filter(({ state }) => state === 'assigned');
  if (running.length) return { name, state: 'running', done, text: whereText(running) };
  const state = tasks.every((task) => task.state === 'finished') ? 'done' : 'waiting';
  return { name, state, done, text: t('step.' + state) };
}

/** @param {{job: import('./jobs.js').Job, tasks: Task[]}} props */
export function Steps({ job, tasks }) {
  const steps = Object.entries(kinds).flatMap(([name, some]) => {
    const own = tasks.filter(({ kind, state }) => some.includes(kind) && state !== 'dropped');
    return own.length ? [stepOf(name, own)] : [];
  });
  if (job.status !== 'processing' || !steps.some(({ name }) => name === 'video')) return null;
  return h('ol', { class: 'job-steps small', 'aria-label': t('step.title') }, [inputStep(job, tasks), ...steps].map(({ name, state, done, text }) =>
    h('li', { key: name, 'data-step': name, 'data-state': state },
      h('progress', { max: 1, value: done, 'aria-label': t('step.' + name) }), h('span', null, t('step.' + name)), h('span', { class: 'muted' }, text))));
}
