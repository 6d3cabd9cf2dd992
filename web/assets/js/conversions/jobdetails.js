// The job details dialog: the segments of a conversion with node, attempt and time, and its log.

import * as preact from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { byId, h, KeyedList, pressOne, setText, showMessage } from '../ui/dom.js';
import { bytes, clock, dateTime, decimal, percent, span } from '../format.js';
import { FilmCharts } from './filmchart.js';
import { optionText } from './formats.js';
import { busy } from '../ui/frame.js';
import { has, onLanguage, t } from '../i18n.js';
import { failureText, flawText, headway, isOver, remarks, scoreText, statusLook, statusText } from './jobtext.js';
import { valueText } from './options.js';
import { Spread } from './lanes.js';
import { localised } from '../nodetext.js';
import { Steps } from './steps.js';

const refreshEvery = 2000; // ms between refreshes of a running job
const looks = { finished: 'good', assigned: 'info', blocked: '', waiting: '', given_up: 'bad', dropped: '' }; // task state -> badge

let job = null; // with its tasks
let shownLog = false;
let timer = 0;

const rows = new KeyedList(byId('job-pieces'), (task) => task.task_id, makeRow);

export function startJobDetails() {
  byId('job-show-pieces').addEventListener('click', () => showPart(false));
  byId('job-show-log').addEventListener('click', () => showPart(true));
  byId('job-copy').addEventListener('click', copyLog);
  byId('job-refresh').addEventListener('click', (event) => busy(event.currentTarget, refresh));
  byId('job-dialog').addEventListener('close', () => { clearInterval(timer); job = null; });
  onLanguage(() => { if (job) render(); });
}

/** Opens the dialog for a job of the list, and keeps it fresh while it is open. */
export function openJob(next) {
  job = next;
  showMessage(byId('job-error'), '');
  setText(byId('job-log'), '');
  rows.render([]);
  preact.render(null, byId('job-work'));
  showPart(false);
  byId('job-dialog').showModal();
  refresh();
  clearInterval(timer);
  timer = setInterval(() => { if (!document.hidden && job && !isOver(job)) refresh(); }, refreshEvery);
}

/** Refetches a job that has changed, if the dialog is showing it. */
export function jobChanged(id) {
  if (job?.job_id === id) refreshSoon();
}

const refreshSoon = calm(() => { if (job) refresh(); }, 300, 1000);

async function refresh() {
  const id = job.job_id;
  try {
    const next = await api.job(id);
    if (job?.job_id !== id) return;
    job = next;
    showMessage(byId('job-error'), '');
    render();
    if (shownLog) await loadLog();
  } catch (error) {
    showMessage(byId('job-error'), error.message);
  }
}

function showPart(log) {
  shownLog = log;
  pressOne([byId('job-show-pieces'), byId('job-show-log')], (button) => (button.id === 'job-show-log') === log);
  byId('job-part-pieces').hidden = log;
  byId('job-part-log').hidden = !log;
  render();
  if (log) loadLog();
}

async function loadLog() {
  const id = job.job_id;
  try {
    const text = await api.jobLog(id);
    if (job?.job_id === id) setText(byId('job-log'), text);
  } catch (error) {
    showMessage(byId('job-error'), error.message);
  }
}

// copyLog uses the Clipboard API, or execCommand where that is unavailable (on plain HTTP).
async function copyLog() {
  let copied = true;
  try {
    await navigator.clipboard.writeText(byId('job-log').textContent);
  } catch {
    getSelection().selectAllChildren(byId('job-log'));
    copied = document.execCommand('copy');
  }
  const text = byId('job-copy').lastElementChild;
  setText(text, t(copied ? 'share.copied' : 'share.copyByHand'));
  setTimeout(() => setText(text, t('share.copy')), 2000);
}

function render() {
  if (!job) return;
  byId('job-dialog').dataset.status = job.status;
  setText(byId('job-name'), `${job.input_file} → ${String(job.output_format ?? '').toUpperCase()}`);
  const status = byId('job-status');
  status.className = `badge ${statusLook(job)}`;
  setText(status, statusText(job));
  const bar = byId('job-bar');
  bar.hidden = isOver(job);
  bar.value = job.progress ?? 0;
  bar.setAttribute('aria-label', t('jobs.progressName', { name: job.input_file }));
  setText(byId('job-headway'), [...(isOver(job) ? [] : [percent((job.progress ?? 0) / 100)]), ...headway(job)].join(' · '));
  showMessage(byId('job-reason'), failureText(job));
  showMessage(byId('job-flaw'), flawText(job));
  byId('job-remarks').replaceChildren(...remarks(job).map((text) => h('li', { text })));
  byId('job-facts').replaceChildren(...factsOf().flatMap(([name, value]) => [h('dt', { text: name }), h('dd', { text: value })]));
  renderTasks(job.tasks);
}

function factsOf() {
  const facts = [[t('job.asked'), dateTime(job.created_at)]];
  const options = Object.entries(job.options ?? {}).map(([name, value]) => `${optionText(name)}: ${valueText(name, value)}`);
  if (options.length) facts.push([t('convert.options'), options.join(' · ')]);
  if (job.priority) facts.push([t('priority.label'), t('priority.' + job.priority)]);
  if (Number.isFinite(job.duration_seconds)) facts.push([t('job.took'), job.reused ? t('jobs.reused') : span(job.duration_seconds)]);
  if (job.time_saved_seconds) facts.push([t('job.saved'), t('job.savedText', { span: span(Math.round(job.time_saved_seconds)) })]);
  if (job.output_size_bytes) facts.push([t('job.size'), `${bytes(job.input_size_bytes)} → ${bytes(job.output_size_bytes)}`]);
  if (job.output_file) facts.push([t('job.output'), job.output_file]);
  return facts;
}

// renderTasks draws the steps, the lanes and the charts, and a table with the same information as text.
function renderTasks(tasks) {
  if (!tasks) return;
  const parts = [preact.h(Steps, { job, tasks }), preact.h(Spread, { tasks, isOver: isOver(job) }), preact.h(FilmCharts, { job })];
  preact.render(parts, byId('job-work'));
  const wanted = tasks.filter((task) => task.state !== 'dropped' || task.attempts.length > 0);
  rows.render(wanted);
  byId('job-pieces-empty').hidden = wanted.length > 0;
  byId('job-pieces').closest('table').hidden = wanted.length === 0;
}

const stateName = (state) => (has('task.state.' + state) ? t('task.state.' + state) : state);

function pieceName(task) {
  if (task.segment) return t('task.segment', { n: decimal(task.segment) });
  return has('task.kind.' + task.kind) ? t('task.kind.' + task.kind) : task.kind;
}

function stateText(task) {
  if (task.fetching) return t('spread.fetching');
  return task.state === 'assigned' ? `${stateName(task.state)} ${percent((task.progress ?? 0) / 100)}` : stateName(task.state);
}

function makeRow() {
  const cells = { name: h('th', { scope: 'row' }), state: h('td'), node: h('td'), attempt: h('td', { class: 'number' }), took: h('td', { class: 'number' }) };
  const badge = h('span', { class: 'badge' });
  const tries = h('ul', { class: 'small job-tries' });
  const name = h('span');
  const result = h('div', { class: 'small muted' });
  cells.name.append(name, result, tries);
  cells.state.append(badge);
  const el = h('tr', {}, ...Object.values(cells));
  return {
    el,
    update(task) {
      Object.assign(el.dataset, { seq: String(task.seq), state: task.state });
      setText(name, pieceName(task));
      setText(result, resultText(task));
      badge.className = `badge ${looks[task.state] ?? ''}`;
      setText(badge, stateText(task));
      setText(cells.node, localised(task.node ?? ''));
      setText(cells.attempt, task.attempt > 0 ? decimal(task.attempt) : '');
      setText(cells.took, timeOf(task));
      cells.took.title = [task.cpu_seconds && t('job.cpu', { span: span(task.cpu_seconds) })].filter(Boolean).join('');
      showTries(tries, task.attempts ?? []);
    },
  };
}

// resultText has a segment's place in the film, and what is known of its result.
function resultText({ start_seconds: start = 0, length_seconds: length, crf, size_bytes: size, score }) {
  return [
    length && `${clock(start)}–${clock(start + length)}`, crf && `CRF ${decimal(crf, 1)}`, size && bytes(size),
    score && job?.metric && `${job.metric.toUpperCase()} ${scoreText(score)}`,
  ].filter(Boolean).join(' · ');
}

// timeOf is the duration of a finished task, or the speed of a running one.
function timeOf(task) {
  if (task.took_seconds) return span(task.took_seconds);
  return task.speed > 0 ? t('jobs.speed', { times: decimal(task.speed, 1) }) : '';
}

function showTries(el, attempts) {
  el.hidden = attempts.length === 0;
  const texts = attempts.map(({ number, node, cause, reason }) =>
    t('job.try', {
      n: decimal(number), node: localised(node), cause: has('task.cause.' + cause) ? t('task.cause.' + cause) : cause, reason: localised(reason),
    }));
  if ([...el.children].map((li) => li.textContent).join('\n') === texts.join('\n')) return;
  el.replaceChildren(...texts.map((text) => h('li', { text })));
}
