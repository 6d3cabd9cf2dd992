// @ts-check
// Dashboard cards for storage, work per user, and recent conversions.
//
// For tests and scripts: #storage [data-what=files|room|copies|full]; #work [data-user=NAME]; #job-rows [data-job][data-status] [data-action=log].

import { h } from '../../vendor/preact/preact.js';
import { bytes, dateTime, decimal, long, percent, span } from '../format.js';
import { t } from '../i18n.js';
import { headway, reductionText, statusLook, statusText } from '../conversions/jobtext.js';
import { localised } from '../nodetext.js';
import { LogButton } from '../conversions/logbutton.js';
import { Empty, icon } from '../ui/components.js';

/** @typedef {import('./findings.js').Finding} Finding */
/** @typedef {{files_bytes: number, room_bytes: number, full_in_seconds?: number}} Store */
/** @typedef {{username: string, running: number, waiting: number, uploads: number}} Work */

const grace = 90; // seconds until a missing node's files are reported as lacking copies

/** Kinds of findings that mean that some files have no second copy, with the key of their hint. @type {Record<string, string>} */
const uncopied = { alone: 'alone', lost: 'lost', stopped: 'stopped', waiting: 'single', refused: 'single', external: 'external' };

/** @param {{store: Store, findings: Finding[], sources: import('../settings/sources.js').Source[]}} props */
export function Storage({ store: { files_bytes: files, room_bytes: room, full_in_seconds: full = 0 }, findings, sources }) {
  const lacking = findings.find(({ kind }) => kind === 'copies');
  const offline = findings.filter(({ kind }) => ['gone', 'off', 'silent'].includes(kind));
  const isWaiting = !lacking && files > 0 && offline.some(({ for_seconds: since = 0, cure }) => since < grace && !cure);
  const fine = offline.length > 0 ? 'store.copies.online' : 'store.copies.all';
  const isUnread = sources.some(({ copies, unhashed = 0 }) => copies > 0 && unhashed > 0);
  const cause = Object.keys(uncopied).find((name) => findings.some(({ kind }) => kind === name));
  const why = (isWaiting && t('store.copies.soon')) || (cause && t('store.copies.' + uncopied[cause])) || (isUnread && t('store.copies.unread'));
  const amount = cause === 'alone' ? 'store.copies.every' : why ? 'store.copies.some' : 'store.copies.none';
  const { bytes: size = 0, left_seconds: left = 0 } = lacking ?? {};
  return h('section', { class: 'card dash-card', id: 'storage', 'aria-labelledby': 'storage-title' },
    h('h2', { id: 'storage-title' }, t('store.title')),
    room > 0 && h('meter', { min: 0, max: files + room, high: (files + room) * 0.85, value: files, 'aria-hidden': 'true' }),
    h('dl', null,
      h(Fact, { what: 'files', name: t('store.files'), hint: t('store.files.hint') }, bytes(files)),
      room > 0 && h(Fact, { what: 'room', name: t('store.room'), hint: t('store.room.hint') }, bytes(room)),
      room > 0 && h(Fact, { what: 'full', name: t('store.full'), hint: t('store.full.hint') }, full > 0 && full < 400 * 86400 ? long(full) : t('store.never')),
      h(Fact, {
        what: 'copies', name: t('store.copies'),
        hint: lacking ? (left ? t('store.copies.hint', { time: span(left) }) : t('store.copies.now')) : why || t(fine),
      }, lacking ? bytes(size) : t(amount))));
}

/** @param {{what: string, name: string, hint: string, children?: import('../ui/components.js').Children}} props */
const Fact = ({ what, name, hint, children }) =>
  h('div', { 'data-what': what }, h('dt', null, name, h('span', { class: 'small muted' }, hint)), h('dd', { class: 'number' }, children));

/** Running and queued work per user, for administrators. @param {{users: Work[]}} props */
export const ForWhom = ({ users }) => h('section', { class: 'card dash-card', id: 'work', 'aria-labelledby': 'work-title' },
  h('h2', { id: 'work-title' }, t('work.title')),
  users.length === 0 ? h('p', { class: 'muted' }, t('work.none'))
    : h('ul', null, users.map(({ username, running, waiting, uploads }) => h('li', { key: username, 'data-user': username },
      icon('user', 'icon-small'), h('bdi', null, username),
      h('span', { class: 'muted small' }, [
        running && t('work.running', { n: decimal(running) }), waiting && t('work.waiting', { n: decimal(waiting) }),
        uploads && t('work.uploads', { n: decimal(uploads) }),
      ].filter(Boolean).join(' · '))))));

const columns = ['input', 'format', 'status', 'node', 'duration', 'reduction'];

/**
 * The latest conversions of everybody, with masked names for those of others. Administrators open their logs.
 * @param {{jobs: import('../conversions/jobs.js').Job[], isAdmin: boolean}} props
 */
export const Recent = ({ jobs, isAdmin }) => h('section', { class: 'dash-part', 'aria-labelledby': 'jobs-recent' },
  h('h2', { id: 'jobs-recent' }, t('jobs.recent')),
  h('div', { class: 'card table-box' }, jobs.length === 0 ? h(Empty, { icon: 'convert', title: t('admin.noJobs'), hint: t('admin.noJobsHint') })
    : h('table', { class: 'job-table', 'aria-labelledby': 'jobs-recent' },
      h('thead', null, h('tr', null, columns.map((name) => h('th', { key: name, scope: 'col' }, t('admin.col.' + name))))),
      h('tbody', { id: 'job-rows' }, jobs.map((job) => h(Row, { key: job.job_id, job, isAdmin }))))));

/** @param {{job: import('../conversions/jobs.js').Job, isAdmin: boolean}} props */
function Row({ job, isAdmin }) {
  const isRunning = job.status === 'processing';
  const done = (job.progress ?? 0) / 100;
  const how = headway(job).join(' · ');
  const cell = (/** @type {string} */ name, /** @type {string} */ text) =>
    h('td', { class: `number ${text ? '' : 'blank'}`, 'data-label': t('admin.col.' + name) }, text);
  return h('tr', { 'data-job': job.job_id, 'data-status': job.status },
    h('td', { class: 'cell-name', title: dateTime(job.created_at) }, isAdmin ? h(LogButton, { job }) : h('bdi', null, job.input_file)),
    cell('format', String(job.output_format ?? '').toUpperCase()),
    h('td', { class: 'cell-status' },
      h('span', { class: `badge ${statusLook(job)}`, title: job.error && localised(job.error) },
        isRunning ? `${statusText(job)} ${percent(done)}` : statusText(job)),
      isRunning && h('progress', { max: 1, value: done, 'aria-label': statusText(job) }), how && h('span', { class: 'small muted cell-how' }, how)),
    cell('node', localised(job.worker_id || job.assigned_worker || '')),
    cell('duration', job.duration_seconds === undefined ? '' : span(job.duration_seconds)),
    cell('reduction', reductionText(job)));
}
