// @ts-check
// What the page shows while its node cannot reach the others: the banner, and the mark on changes that are waiting to sync.
//
// For tests and scripts: #sync-offline #sync-waiting; [data-waiting] is a mark.

import { h } from '../vendor/preact/preact.js';
import { icon } from './components.js';
import { t, tn } from './i18n.js';
import { nodeOffline, waitingChanges } from './state.js';

/** @typedef {{waiting?: 'upload' | 'changes' | boolean}} MayWait an item or a playlist */

/** The banner. */
export function SyncBanner() {
  const count = waitingChanges.value;
  if (!nodeOffline.value && !count) return null;
  return h('div', { class: `banner ${nodeOffline.value ? '' : 'info'}`, role: 'status' }, icon(nodeOffline.value ? 'alert' : 'refresh'),
    h('span', { class: 'banner-text' },
      nodeOffline.value && h('span', { id: 'sync-offline' }, t('sync.offline')),
      count > 0 && h('span', { id: 'sync-waiting' }, tn('sync.count', count))));
}

/** Whether a thing is waiting to sync. The user's own changes are synced once their count is 0, whatever a list still says. @param {MayWait} thing */
export const isWaiting = ({ waiting }) => Boolean(waiting) && (waiting !== 'changes' || waitingChanges.value > 0);

/** Explains what is waiting. @param {MayWait} thing */
export const waitingText = ({ waiting }) => t(waiting === 'upload' ? 'sync.hint.upload' : 'sync.hint.changes');

/** The mark in front of a thing's second line. @param {{thing?: MayWait}} props */
export const WaitingMark = ({ thing }) => (thing && isWaiting(thing)
  ? h('span', { class: 'owner waiting', 'data-waiting': '', title: waitingText(thing) }, icon('refresh', 'icon-small'), t('sync.waiting')) : null);
