// @ts-check
// Says when conversions that were started on this page have ended, if the Conversions view is not shown.

import { effect, untracked } from '../../vendor/preact/signals.js';
import { converted } from './submit.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { jobs, outputAction } from './jobs.js';
import { flawText, isFlawed, isOver } from './jobtext.js';
import { addressOf, go, view } from '../router.js';

/** @typedef {import('./jobs.js').Job} Job */

const most = 100; // jobs of one request; the list may not hold more

/** @param {Job[]} all */
function announce(all) {
  const done = all.filter(({ status }) => status === 'completed');
  const failed = all.filter(({ status, canceled }) => status === 'failed' && !canceled);
  const flawed = done.filter(isFlawed);
  const show = { label: t('jobs.show'), run: () => go(addressOf('conversions')) };
  const offer = (/** @type {string} */ action) => ({ label: t('action.' + action), run: () => outputAction.emit(action, done[0]) });
  if (failed.length) toast(tn('jobs.someFailed', failed.length), 'bad', show);
  else if (flawed.length && done.length > 1) toast(tn('jobs.someFlawed', flawed.length), 'warn', show);
  else if (flawed.length) toast(t('jobs.readyFlawed', { name: done[0].output_file, flaw: flawText(done[0]) }), 'warn', show, offer('download'));
  else if (done.length === 1) toast(t('jobs.ready', { name: done[0].output_file }), 'good', offer('download'), offer('share'));
  else if (done.length) toast(tn('jobs.allReady', done.length), 'good', show);
}

converted.on((/** @type {string[]} */ ids) => {
  if (ids.length > most) return;
  const stop = effect(() => {
    jobs.ids.value; // also when a job appears
    const all = ids.map((id) => jobs.of(id)?.value).filter((job) => job !== undefined);
    if (all.length < ids.length || !all.every(isOver)) return;
    queueMicrotask(() => stop());
    if (view.peek() !== 'conversions') untracked(() => announce(all));
  });
});
