// @ts-check
// The dashboard: health, activity, risks and recommended actions. It needs no sign-in: anonymous visitors see the data from /workers/stats,
// and conversions with masked names. Users see the names of their own.
//
// For tests and scripts: see findings.js, zonecards.js, nodecards.js, meshactivity.js, raft.js and charts.js; #dash-links.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { addressOf, view } from '../router.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { unreachable } from '../failover.js';
import { Condition, second, Unknown } from './findings.js';
import { decimal } from '../format.js';
import { t, tn } from '../i18n.js';
import { eventOrder } from '../conversions/jobs.js';
import { follow } from '../live.js';
import { ForWhom, Recent, Storage } from './meshactivity.js';
import { Nodes } from './nodecards.js';
import { Button, icon } from '../ui/components.js';
import { Past } from './charts.js';
import { Raft } from './raft.js';
import { openSecret } from './secret.js';
import { loadSources, Sources, sources } from '../settings/sources.js';
import { user } from '../state.js';
import { List } from '../store.js';
import { Homes } from './zonecards.js';
import { hasHomes, loadZones } from './zones.js';

/** @typedef {{active_workers: number, total_workers: number, total_jobs_processing: number, queue_length?: number}} Summary */
/**
 * @typedef {{summary: Summary, workers: import('./nodecards.js').Worker[], findings?: import('./findings.js').Finding[],
 *   storage?: import('./meshactivity.js').Store}} Stats findings and storage: missing on older nodes
 */

const pollEvery = 2000;
const pastEvery = 10_000;
const workEvery = 4000;
const recent = 12; // conversions

const stats = signal(/** @type {Stats | null} */ (null));
const heard = signal(0); // when the stats arrived
const failure = signal('');
/** @type {List<import('../conversions/jobs.js').Job>} */
const jobs = new List({ id: (job) => job.job_id, order: eventOrder, fetch: async () => ({ items: await api.publicJobs(recent) }) });
const ownNames = signal(/** @type {Map<string, string>} */ (new Map())); // job id -> file name, of the user's own recent jobs
const moments = signal(/** @type {import('./charts.js').Moment[]} */ ([]));
const raft = signal(/** @type {import('./raft.js').RaftStatus | null} */ (null));
const work = signal(/** @type {import('./meshactivity.js').Work[]} */ ([]));
const lines = signal(/** @type {Map<string, number | undefined>} */ (new Map())); // bytes per second, by the name of a convert-only node
const flags = signal(/** @type {import('../settings/meshsettings.js').Overruled[]} */ ([]));

/** @param {Stats} now */
function take(now) {
  if (!now?.summary) return;
  heard.value = Date.now();
  failure.value = '';
  stats.value = now;
}

const loadStats = () => api.workerStats().then(take, (error) => { failure.value = error.message; });
const loadOwnNames = () => user.peek() && api.list('jobs', { limit: recent }).then((/** @type {{jobs: import('../conversions/jobs.js').Job[]}} */ own) => {
  if (user.peek()) ownNames.value = new Map(own.jobs.map(({ job_id: id, input_file: name }) => [id, name]));
}, () => {}); // they stay masked
const loadOwnNamesSoon = calm(loadOwnNames, 100);
const loadPast = () => api.history().then((all) => { moments.value = all; }, () => {});
const loadRaft = () => api.raftStatus().then((now) => { raft.value = now; }, () => { raft.value = null; });
const isAdmin = () => user.peek()?.role === 'admin';
const loadWork = () => isAdmin() && api.work().then((all) => { work.value = all; }, () => {});
const loadFolders = () => isAdmin() && loadSources();
const loadHomes = () => user.peek() && hasHomes.peek() && loadZones();
const loadFlags = () => isAdmin() && api.settings().then(({ overruled = [] }) => { flags.value = overruled; }, () => {});

/** Fetches the connection speeds of convert-only nodes, which the public stats lack. */
async function loadLines() {
  if (!isAdmin() || !stats.peek()?.workers.some((node) => node.convert_only && node.status !== 'offline')) return;
  /** @type {{nodes: {name: string, line?: number}[]}} */
  const { nodes } = await api.listNodes().catch(() => ({ nodes: [] })); // the cards work without them
  lines.value = new Map(nodes.map(({ name, line }) => [name, line]));
}

function load() {
  loadStats().then(loadLines);
  jobs.load(); // the dashboard works without them
  loadOwnNames();
  loadPast();
  loadRaft();
  loadWork();
  loadFolders();
  loadHomes();
  loadFlags();
}

/** Subscribes to mesh updates. Returns a function that unsubscribes. */
function watch() {
  const live = follow(['stats', 'job', 'mesh'], { everybody: true, pollMs: pollEvery });
  live.event.on((/** @type {string} */ name, /** @type {any} */ data) => {
    if (name === 'stats') take(data);
    if (name === 'job') takeJob(data);
    if (name === 'mesh') api.noQuorum.emit(Boolean(data.stale));
  });
  live.resync.on(load);
  const seen = (/** @type {() => void} */ run) => () => { if (!document.hidden) run(); };
  const timers = [setInterval(() => { second.value += 1; }, 1000), setInterval(seen(loadPast), pastEvery), setInterval(seen(loadWork), workEvery),
    setInterval(seen(loadFolders), workEvery), setInterval(seen(loadHomes), workEvery), setInterval(seen(loadLines), workEvery),
    setInterval(seen(loadRaft), pollEvery)];
  const unwatch = unreachable.subscribe((is) => { if (is) failure.value = t('error.network'); }); // until new stats arrive
  load();
  return () => {
    unwatch();
    live.stop();
    ownNames.value = new Map();
    timers.forEach(clearInterval);
  };
}

/** Inserts or updates a job from an event. @param {import('../conversions/jobs.js').Job} job */
function takeJob(job) {
  if (!jobs.of(job.job_id)) loadOwnNamesSoon();
  jobs.put(job);
  jobs.drop(jobs.ids.peek().slice(recent));
}

/** The view. */
export function Dashboard() {
  const isSeen = view.value === 'dashboard';
  const isFirst = user.value?.role === 'admin';
  useEffect(() => (isSeen ? watch() : undefined), [isSeen, isFirst, user.value?.username]);
  if (!isSeen) return null;
  const now = stats.value;
  if (unreachable.value || failure.value) return h(Unknown, { reason: unreachable.value ? t('error.network') : failure.value });
  if (!now) return h('h1', null, t('nav.machines'));
  const { storage, workers } = now;
  const findings = now.findings ?? missing(workers);
  const nodes = isFirst ? workers.map((node) => ({ ...node, line: lines.value.get(node.worker_id) })) : workers;
  const named = jobs.ids.value.slice(0, recent).flatMap((id) => jobs.of(id)?.value ?? [])
    .map((job) => ({ ...job, input_file: ownNames.value.get(job.job_id) ?? job.input_file }));
  return [
    h(Condition, { key: 'condition', findings, heard: heard.value, isAdmin: isFirst, done: loadStats }, doing(now.summary)),
    flags.value.length > 0 && isFirst && h('div', { key: 'flags', class: 'notice warn' },
      flags.value.map((one) => h('p', { key: one.node + one.flag }, t('mesh.overruled', { ...one })))),
    user.value && h(Homes, { key: 'homes' }),
    h(Nodes, { key: 'nodes', nodes, findings, isAdmin: isFirst, done: loadStats }),
    raft.value && h(Raft, { key: 'raft', status: raft.value }),
    h('div', { key: 'cards', class: 'dash-cards' }, storage && h(Storage, { store: storage, findings, sources: sources.value }),
      isFirst && h(ForWhom, { users: work.value }),
      isFirst && h(Sources, { nodes: workers.filter((node) => !node.convert_only).length }), user.value && h(Links, { isAdmin: isFirst })),
    h(Past, { key: 'past', moments: moments.value }),
    h(Recent, { key: 'jobs', jobs: named, isAdmin: isFirst }),
  ];
}

/**
 * Derives findings from the node list, for older nodes that report none.
 * @param {import('./nodecards.js').Worker[]} workers
 * @returns {import('./findings.js').Finding[]}
 */
function missing(workers) {
  const gone = workers.filter(({ status }) => status === 'offline');
  if (gone.length === 0) return [];
  return [{
    kind: 'gone', level: 'bad', nodes: gone.map((node) => node.worker_id),
    for_seconds: (Date.now() - Math.min(...gone.map((node) => Date.parse(node.updated_at)))) / 1000,
  }];
}

/** A one-line summary of the mesh's activity. @param {Summary} summary */
function doing({ active_workers: nodes, total_workers: all, total_jobs_processing: running, queue_length: waiting = 0 }) {
  const figures = { nodes: decimal(nodes) };
  if (running + waiting === 0) return tn('dash.doing.nothing', all, figures);
  return tn('dash.doing', all, { ...figures, running: tn('dash.jobs', running), waiting: waiting ? tn('dash.jobs', waiting) : t('dash.waiting.none') });
}

/** Links to the other administration pages. @param {{isAdmin: boolean}} props */
const Links = ({ isAdmin: all }) => h('section', { class: 'card dash-card', id: 'dash-links', 'aria-labelledby': 'dash-links-title' },
  h('h2', { id: 'dash-links-title' }, t('dash.links')),
  h('div', { class: 'dash-links' },
    h('a', { class: 'button', href: addressOf('settings') }, icon('settings', 'icon-small'), t('settings.title')),
    all && h('a', { class: 'button', href: addressOf('people') }, icon('people', 'icon-small'), t('people.title')),
    h('a', { class: 'button', href: addressOf('library', { show: 'links' }) }, icon('link', 'icon-small'), t('show.links')),
    all && h(Button, { id: 'secret-open', icon: 'key', run: openSecret }, t('secret.open'))));
