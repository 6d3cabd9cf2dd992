// Job status texts shared by the Conversions view and the dashboard.

import { bytes, decimal, percent, span } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { idleText, localised, noteText } from '../nodetext.js';

const looks = { pending: 'warn', processing: 'info', completed: 'good', failed: 'bad' }; // status -> badge

/** Whether a job has completed, but its output is incomplete or damaged. Do not call it ready. */
export const isFlawed = (job) => job.status === 'completed' && job.flaws?.length > 0;

/** What is wrong with the output of such a job; otherwise ''. */
export const flawText = (job) => (job.note_details ?? []).filter((note) => isFlawNote(job, note)).map(noteText).join(' ');

const isFlawNote = (job, { code }) => isFlawed(job) && job.flaws.includes(code);

/** A job's status in the page's language; one that this page does not know yet is shown as it is. */
export function statusText(job) {
  if (job.canceled) return t('jobs.status.cancelled');
  if (isFlawed(job)) return t(job.flaws.some((code) => ['ends_early', 'part_missing'].includes(code)) ? 'jobs.incomplete' : 'jobs.flawed');
  const key = 'jobs.status.' + job.status;
  return has(key) ? t(key) : job.status;
}

/** The class of a status badge. A cancelled job has the status failed, but is not shown as an error. */
export const statusLook = (job) => (job.canceled ? '' : isFlawed(job) ? 'warn' : looks[job.status] ?? '');

/** Why a job failed; '' if it did not, or was cancelled. */
export const failureText = (job) => (job.status !== 'failed' || job.canceled ? '' : job.error ? localised(job.error) : t('jobs.noReason'));

/** "38 % smaller" or "12 % larger"; '' where it is not known, or may come from a missing part. */
export function reductionText(job) {
  const n = job.size_reduction_percent;
  return Number.isFinite(n) && !isFlawed(job) ? changeText(n) : '';
}

/** @param {number} n by how many percent a file shrinks */
export function changeText(n) {
  if (Math.abs(n) < 0.5) return t('jobs.sameSize');
  return t(n > 0 ? 'jobs.smaller' : 'jobs.larger', { part: percent(Math.abs(n) / 100) });
}

/** A score of SSIM, which is at most 1, or of VMAF or XPSNR. */
export const scoreText = (score) => decimal(score, score <= 1 ? 4 : 2);

/** Whether a job has ended. It changes again only if it is retried. */
export const isOver = (job) => !['pending', 'processing'].includes(job.status);

/** Short phrases about a job's progress: queue position, step, segments, speed, size and remaining time. */
export function headway(job) {
  const words = [];
  if (job.status === 'pending' && job.queue_position > 0) words.push(t('jobs.place', { n: decimal(job.queue_position) }));
  if (job.upload_progress !== undefined) words.push(t('jobs.uploaded', { part: percent(job.upload_progress / 100) }));
  else if (has('jobs.step.' + job.step)) words.push(t('jobs.step.' + job.step));
  if (job.phase) words.push(t('jobs.phase.' + job.phase, { part: percent((job.phase_progress ?? 0) / 100) }));
  if (!isOver(job) && job.segments > 0) words.push(tn('jobs.segments', job.segments, { done: decimal(job.segments_done ?? 0) }));
  if (job.status !== 'processing') return words;
  if (job.fps > 0) words.push(t('jobs.fps', { n: decimal(job.fps, job.fps < 10 ? 1 : 0) }));
  else if (job.speed > 0 && !job.segments) words.push(t('jobs.speed', { times: decimal(job.speed, job.speed < 10 ? 1 : 0) }));
  if (job.expected_size_bytes) words.push(t('jobs.expectedSize', { size: bytes(job.expected_size_bytes) }));
  if (Number.isFinite(job.eta_seconds)) words.push(t('jobs.left', { span: span(Math.max(1, Math.round(job.eta_seconds))) }));
  return words;
}

/** Notes on a job: why it waits, leaves a machine idle, was redone or was not split into segments, and what its output lacks, except for flaws. */
export function remarks(job) {
  const said = job.waiting_reason ? [localised(job.waiting_reason)] : [];
  if (job.status === 'processing') said.push(...(job.idle_nodes ?? []).map((idle) => idleText(idle.node, idle)));
  if (job.redone_reason) said.push(t('jobs.redoneWhy', { reason: localised(job.redone_reason) }));
  else if (job.whole_reason) said.push(t('jobs.wholeWhy', { reason: localised(job.whole_reason) }));
  return [...said, ...(job.note_details?.filter((note) => !isFlawNote(job, note)).map(noteText) ?? job.notes?.map(localised) ?? [])];
}
