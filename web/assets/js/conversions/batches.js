// @ts-check
// Batches, which are the jobs that were requested together, with Download all and Cancel all.
//
// For tests and scripts: #batches [data-batch=ID] with [data-action=download-all|keep-all|cancel-all].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm, channel } from '../channel.js';
import { Button, icon } from '../ui/components.js';
import { ago, bytes, decimal } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { loadJobsSoon, stats } from './jobs.js';
import { saveFrom } from '../media.js';
import { minute } from '../state.js';
import { converted } from './submit.js';
import { keepAll, tempFileLeft } from './tempfiles.js';

/**
 * A batch as the API returns it.
 * @typedef {{id: string, input_file: string, output_format: string, created_at: string, jobs: number, active: number, completed: number,
 *   flawed: number, failed: number, canceled: number, results: number, size_bytes: number, temp_files?: string[]}} Batch
 */

const listed = 2; // batches that have ended

/** The recent batches, newest first. */
export const batches = signal(/** @type {Batch[]} */ ([]));
/** The files of each batch that have no job yet, because they are being uploaded. */
export const awaited = signal(/** @type {Map<string, {name: string, format: string}[]>} */ (new Map()));
/** Emitted with the id of a batch that the user cancels. It must get no further jobs. */
export const batchCancelled = channel();

const cancelled = /** @type {Set<string>} */ (new Set());
let asked = 0;

/** Never rejects: on failure the old list stays. */
async function load() {
  const turn = ++asked;
  const all = await api.batches().catch(() => null);
  if (all && turn === asked) batches.value = all;
}

const loadSoon = calm(load, 100, 1000);

// The statistics are fetched whenever a job changes its status.
stats.subscribe((now) => { if (now) loadSoon(); });
tempFileLeft.on(loadSoon);
converted.on((/** @type {string[]} */ _jobs, /** @type {string[]} */ _files, /** @type {string} */ id) => {
  if (cancelled.has(id)) cancelAll(id); // the request was already on its way
});

/** @param {string} id */
async function downloadAll(id) {
  try {
    saveFrom(await api.batchURL(id));
  } catch (error) {
    toast(error.message, 'bad');
    loadSoon();
  }
}

/** @param {string} id */
async function cancelAll(id) {
  cancelled.add(id);
  batchCancelled.emit(id);
  try {
    await api.cancelBatch(id).catch((error) => { if (error.status !== 404) throw error; }); // it has no job yet
    toast(t('batch.cancelled'));
  } catch (error) {
    toast(error.message, 'bad');
  }
  loadJobsSoon();
  await load();
}

/** The button of a toast that downloads a batch; none without a batch. @param {string} id */
export const downloadOffers = (id) => (id ? [{ label: t('batch.download'), run: () => downloadAll(id) }] : []);
/** The button of a toast that cancels a batch; none without a batch. @param {string} id */
export const cancelOffers = (id) => (id ? [{ label: t('batch.cancel'), run: () => cancelAll(id) }] : []);

/** @param {Batch} batch */
const uploadsOf = ({ id }) => awaited.value.get(id)?.length ?? 0;
/** @param {Batch} batch */
const isRunning = (batch) => batch.active + uploadsOf(batch) > 0;

/** @param {{batch: Batch}} props */
function Row({ batch }) {
  const { id, completed, flawed, failed, canceled, results, temp_files: temporary } = batch;
  const [all, running] = [batch.jobs + uploadsOf(batch), isRunning(batch)];
  const name = tn('batch.name', all - 1, { name: batch.input_file });
  minute.value; // redraw every minute
  const facts = [
    t('batch.done', { done: decimal(completed), all: decimal(all) }), failed && tn('batch.failed', failed), canceled && tn('batch.canceled', canceled),
    results && bytes(batch.size_bytes), batch.created_at && ago(batch.created_at),
  ];
  return h('li', { 'data-batch': id }, h('span', { class: 'art' }, icon('list')),
    h('div', { class: 'batch-text' },
      h('div', { class: 'job-line' }, h('strong', { class: 'job-name', id: `batch-${id}`, title: name }, h('bdi', null, name)),
        h('span', { class: 'badge job-format' }, `→ ${batch.output_format.toUpperCase()}`)),
      running && h('progress', { max: all, value: batch.jobs - batch.active, 'aria-labelledby': `batch-${id}` }),
      h('p', { class: 'small muted' }, facts.filter(Boolean).join(' · ')),
      flawed > 0 && h('p', { class: 'small', 'data-flawed': flawed }, tn('jobs.someFlawed', flawed))),
    h('div', { class: 'batch-actions', role: 'group', 'aria-labelledby': `batch-${id}` },
      results > 0 && h(Button, { key: 'download', icon: 'download', action: 'download-all', class: 'compact', run: () => downloadAll(id) },
        running ? t('batch.downloadReady', { n: decimal(results) }) : t('batch.download')),
      temporary && !running &&
        h(Button, { key: 'keep', icon: 'plus', action: 'keep-all', class: 'compact', run: () => keepAll(temporary).then(load) }, t('batch.keep')),
      running && h(Button, { key: 'cancel', icon: 'close', action: 'cancel-all', class: 'compact', run: () => cancelAll(id) }, t('batch.cancel'))));
}

/** The batches that the mesh does not know yet, because all their files are being uploaded. @returns {Batch[]} */
const arriving = () => [...awaited.value].filter(([id]) => !batches.value.some((batch) => batch.id === id)).map(([id, [{ name, format }]]) => ({
  id, input_file: name, output_format: format, created_at: '', jobs: 0, active: 0, completed: 0, flawed: 0, failed: 0, canceled: 0, results: 0, size_bytes: 0,
}));

/** The batches that are running or have results. */
export function Batches() {
  const showsAll = useSignal(false);
  useEffect(() => { loadSoon(); }, []);
  const all = [...arriving(), ...batches.value].filter((batch) => batch.jobs + uploadsOf(batch) > 1 && (isRunning(batch) || batch.results > 0));
  const older = showsAll.value ? [] : all.filter((batch) => !isRunning(batch)).slice(listed);
  return all.length > 0 && h('section', { id: 'batches', class: 'card batches', 'aria-labelledby': 'batches-title' },
    h('div', { class: 'card-head' }, h('h2', { id: 'batches-title' }, t('batch.title')),
      all.filter((batch) => !isRunning(batch)).length > listed && h(Button,
        { class: 'compact quiet push', run: () => { showsAll.value = !showsAll.peek(); } }, t(showsAll.value ? 'batch.fewer' : 'batch.all'))),
    h('ul', null, all.filter((batch) => !older.includes(batch)).map((batch) => h(Row, { key: batch.id, batch }))));
}
