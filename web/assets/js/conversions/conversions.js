// @ts-check
// The Conversions view: queue statistics, the job list and job actions.
//
// For tests and scripts: #jobs [data-job=ID][data-status] with [data-action=play|download|share|retry|cancel|details] and a
// select.job-priority; #jobs-filter #jobs-refresh.

import { h } from '../../vendor/preact/preact.js';
import { ask } from '../router.js';
import { ago, bytes, dateTime, decimal, percent, span } from '../format.js';
import { kindOf } from './formats.js';
import { t, tn } from '../i18n.js';
import { Actions } from './jobactions.js';
import { jobs, loadStats, stats, wanted } from './jobs.js';
import { failureText, flawText, headway, isOver, reductionText, remarks, statusLook, statusText } from './jobtext.js';
import { Button, Empty, icon, Select } from '../ui/components.js';
import { Rows } from '../ui/virtuallist.js';
import { ordered } from './joborder.js';
import { Spread } from './lanes.js';
import { Steps } from './steps.js';
import { useTasks } from './tasks.js';
import { localised } from '../nodetext.js';
import { minute } from '../state.js';

/** @typedef {import('./jobs.js').Job} Job */

const statuses = ['pending', 'processing', 'completed', 'failed', 'cancelled'];
/** @type {Record<string, string>} */
const icons = { audio: 'music', video: 'film' }; // kind of output -> icon
const rowHeight = 130; // estimated, in pixels

/** The view. */
export function Conversions() {
  const ids = ordered.value;
  const failure = jobs.failure.value;
  const nothing = jobs.ready.value && ids.length === 0;
  return h('section', { class: 'card' },
    h('div', { class: 'card-head jobs-head' },
      h('h2', { id: 'jobs-title' }, t('automation.jobs')),
      h(Select, {
        id: 'jobs-filter', class: 'push jobs-filter', label: t('jobs.filter'), value: wanted.value, choices: ['', ...statuses],
        text: (status) => t(status ? 'jobs.status.' + status : 'jobs.all'), choose: (status) => ask('status', status),
      }),
      h(Button, { id: 'jobs-refresh', icon: 'refresh', label: t('jobs.refresh'), run: () => Promise.all([jobs.load(), loadStats()]) })),
    h(Figures, null),
    failure && h('p', { class: 'notice bad library-error', role: 'alert' }, t('jobs.failedToLoad', { detail: failure })),
    h(Rows, {
      id: 'jobs', class: 'jobs', 'aria-labelledby': 'jobs-title', ids, height: rowHeight,
      row: (id, place) => h(Row, { key: id, job: jobs.of(id), ...place }), more: () => jobs.more(),
    }),
    nothing && h(Empty,
      { icon: 'convert', title: t(wanted.value ? 'jobs.noMatch' : 'jobs.empty'), hint: t(wanted.value ? 'jobs.noMatchHint' : 'jobs.emptyHint') }));
}

function Figures() {
  const now = stats.value;
  const cancelled = now?.canceled ?? 0;
  const { pending: queue, processing, completed } = now?.stats ?? {};
  const figures = {
    queue, processing, completed, failed: now ? now.stats.failed - cancelled : undefined, ...(cancelled && { cancelled }),
    total: now?.total_jobs,
  };
  return h('dl', { class: 'queue-stats', id: 'queue-stats' }, Object.entries(figures).map(([name, n]) =>
    h('div', { key: name }, h('dt', null, t('stats.' + name)), h('dd', { class: 'number' }, n === undefined ? '–' : decimal(n)))));
}

/** @param {{job: import('../store.js').Signal<Job> | undefined} & import('../ui/virtuallist.js').Place} props */
function Row({ job: record, ...place }) {
  const job = record?.value;
  if (!job) return null;
  const kind = kindOf(job.output_format);
  const notes = remarks(job);
  return h('li', { ...place, class: 'job', 'data-job': job.job_id, 'data-status': job.status },
    h('span', { class: `art ${kind}` }, icon(icons[kind] ?? 'convert')),
    h('div', { class: 'job-text' },
      h('div', { class: 'job-line' },
        h('strong', { class: 'job-name', title: `${job.input_file} – ${job.job_id}` }, h('bdi', null, job.input_file)),
        h('span', { class: 'badge job-format' }, `→ ${job.output_format.toUpperCase()}`),
        h('span', { class: `badge job-status ${statusLook(job)}` }, statusText(job))),
      h(Marks, { job }),
      job.status === 'processing' && h('div', { class: 'job-progress' },
        h('progress', { max: 100, value: job.progress ?? 0, 'aria-label': t('jobs.progressName', { name: job.input_file }) }),
        h('span', { class: 'number small' }, percent((job.progress ?? 0) / 100))),
      ((job.segments ?? 0) > 1 || (job.attempt ?? 0) > 1) && h(Work, { job }),
      h('p', { class: 'small muted job-facts', title: dateTime(job.created_at) }, factsOf(job).join(' · ')),
      notes.length > 0 && h('ul', { class: 'small muted job-notes' }, notes.map((text) => h('li', { key: text }, text))),
      failureText(job) && h('p', { class: 'notice bad job-error' }, failureText(job)),
      flawText(job) && h('p', { class: 'notice warn job-error job-flaw' }, icon('alert'), flawText(job)),
      h(Actions, { job })));
}

/** What the machines do for a job. @param {{job: Job}} props */
function Work({ job }) {
  const tasks = useTasks(job);
  if (job.status === 'failed' || job.status === 'pending') return null;
  return [h(Steps, { key: 'steps', job, tasks }), h(Spread, { key: 'spread', tasks, isOver: isOver(job) })];
}

/** @param {Job} job */
function factsOf(job) {
  const facts = headway(job);
  const node = job.worker_id || job.assigned_worker;
  if (node && !((job.segments ?? 0) > 1)) facts.push(t('jobs.onNode', { node: localised(node) }));
  if (job.status === 'completed') {
    if (job.duration_seconds !== undefined) facts.push(t('jobs.took', { span: span(job.duration_seconds) }));
    if (job.time_saved_seconds) facts.push(t('jobs.saved', { span: span(Math.round(job.time_saved_seconds)) }));
    if (job.output_size_bytes !== undefined) facts.push(`${bytes(job.input_size_bytes)} → ${bytes(job.output_size_bytes)}`);
    const reduction = reductionText(job);
    if (reduction) facts.push(reduction);
    if (job.expected) facts.push(t('jobs.expected', { size: bytes(job.expected.size_bytes), span: span(job.expected.duration_seconds) }));
    const { crf, ssim, score } = job.expected ?? job;
    if (crf) facts.push(`CRF ${decimal(crf, 1)}`);
    if (ssim) facts.push(`SSIM ${decimal(ssim, 4)}`);
    else if (score) facts.push(`${job.metric?.toUpperCase()} ${decimal(score, 2)}`);
  }
  if ((job.attempt ?? 0) > 1) facts.push(tn('jobs.attempts', job.attempt ?? 0));
  minute.value; // redraw every minute
  facts.push(ago(job.completed_at || job.started_at || job.created_at));
  return facts;
}

/**
 * The badges of a job. An unfinished job shows its priority in a select instead.
 * @param {{job: Job}} props
 */
function Marks({ job }) {
  /** @type {[look: string, text: string][]} */
  const marks = [];
  if (isOver(job) && job.priority === 'high') marks.push(['warn', t('priority.badge.high')]);
  if (isOver(job) && job.priority === 'low' && !job.rule_id) marks.push(['', t('priority.badge.low')]);
  if (job.rule_id) marks.push(['', t('rules.badge')]);
  if (job.reused) marks.push(['good', t('jobs.reused')]);
  if (job.redone_reason) marks.push(['warn', t('jobs.redone')]);
  return marks.length > 0 && h('div', { class: 'job-marks' }, marks.map(([look, text]) => h('span', { key: text, class: `badge ${look}` }, text)));
}
