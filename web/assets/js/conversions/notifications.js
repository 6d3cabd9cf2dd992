// @ts-check
// Says when conversions that were started on this page have ended, if the Conversions view is not shown.

import { effect, signal, untracked } from '../../vendor/preact/signals.js';
import { awaited, batches, cancelOffers, downloadOffers } from './batches.js';
import { converted } from './submit.js';
import { dismissToast, toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { jobs, outputAction } from './jobs.js';
import { flawText, isFlawed, isOver } from './jobtext.js';
import { addressOf, go, view } from '../router.js';

/** @typedef {import('./jobs.js').Job} Job */

const showOffer = () => ({ label: t('jobs.show'), run: () => go(addressOf('conversions')) });

/** @type {(all: Job[], batch: string) => void} */
function announce(all, batch) {
  const done = all.filter(({ status }) => status === 'completed');
  const failed = all.filter(({ status, canceled }) => status === 'failed' && !canceled);
  const flawed = done.filter(isFlawed);
  const [show, download] = [showOffer(), downloadOffers(done.length ? batch : '')];
  const name = done[0]?.output_file ?? done[0]?.result?.name;
  const offer = (/** @type {string} */ action) => ({ label: t('action.' + action), run: () => outputAction.emit(action, done[0]) });
  if (failed.length) toast(tn('jobs.someFailed', failed.length), 'bad', ...download, show);
  else if (flawed.length && done.length > 1) toast(tn('jobs.someFlawed', flawed.length), 'warn', ...download, show);
  else if (flawed.length) toast(t('jobs.readyFlawed', { name, flaw: flawText(done[0]) }), 'warn', show, offer('download'));
  else if (done.length === 1) toast(t('jobs.ready', { name }), 'good', offer('download'), offer('share'));
  else if (done.length) toast(tn('jobs.allReady', done.length), 'good', ...download, show);
}

/** Like announce, for a batch whose jobs are not all in the list. @param {import('./batches.js').Batch} batch */
function announceBatch({ id, failed, flawed, completed }) {
  const offers = [...downloadOffers(completed ? id : ''), showOffer()];
  if (failed) toast(tn('jobs.someFailed', failed), 'bad', ...offers);
  else if (flawed) toast(tn('jobs.someFlawed', flawed), 'warn', ...offers);
  else if (completed) toast(tn('jobs.allReady', completed), 'good', ...offers);
}

/**
 * Returns a function that announces some jobs, or nothing while one of them has not ended.
 * @param {string[]} ids
 * @param {string} batch
 */
function outcomeOf(ids, batch) {
  if (awaited.value.has(batch)) return undefined;
  jobs.ids.value; // also when a job appears
  const all = ids.map((id) => jobs.of(id)?.value).filter((job) => job !== undefined);
  if (all.length === ids.length) return all.every(isOver) ? () => announce(all, batch) : undefined;
  const sums = batches.value.find(({ id }) => id === batch);
  return sums && sums.jobs >= ids.length && !sums.active ? () => announceBatch(sums) : undefined;
}

/** @type {Map<string, import('../store.js').Signal<string[]>>} */
const watched = new Map(); // batch -> ids of its jobs, which grow while its files are being uploaded

converted.on((/** @type {string[]} */ accepted, /** @type {string[]} */ _, batch = '') => {
  const earlier = watched.get(batch);
  if (earlier) {
    earlier.value = [...earlier.peek(), ...accepted];
    return;
  }
  const ids = signal(accepted);
  if (batch) watched.set(batch, ids);
  if (batch && view.peek() !== 'conversions') toast(t('batch.running'), '', showOffer(), ...cancelOffers(batch));
  const stop = effect(() => {
    const say = outcomeOf(ids.value, batch);
    if (!say) return;
    queueMicrotask(() => stop());
    untracked(() => {
      if (watched.delete(batch) && watched.size === 0) dismissToast(t('batch.running'));
      if (view.peek() !== 'conversions') say();
    });
  });
});
