// @ts-check
// What the page shows while its node cannot reach the others: the banners, and the mark on changes that are waiting to sync.
//
// For tests and scripts: #sync-offline #sync-waiting #sync-uploads; [data-waiting] is a mark.

import { h } from '../vendor/preact/preact.js';
import { icon } from './ui/components.js';
import { t, tn } from './i18n.js';
import { addressOf, view } from './router.js';
import { nodeOffline, waitingChanges } from './state.js';
import { ownWaiting } from './uploads/waiting.js';

/** @typedef {{waiting?: 'changes' | boolean}} MayWait an item or a playlist */

/** The banners. */
export const SyncBanners = () => [h(OfflineBanner, { key: 'offline' }), h(UploadsBanner, { key: 'uploads' })];

function UploadsBanner() {
  const all = [...ownWaiting.value.values()];
  if (all.length === 0) return null;
  const refused = all.filter(({ state }) => state === 'refused').length;
  const sentences = [
    refused > 0 && tn('sync.uploads.refused', refused), all.length > refused && tn('sync.uploads', all.length - refused),
    tn('sync.keep', all.length),
  ];
  return h('div', { class: `banner ${refused ? 'bad' : ''}`, id: 'sync-uploads', role: 'status' }, icon(refused ? 'alert' : 'upload'),
    h('span', { class: 'banner-text' }, h('span', null, sentences.filter(Boolean).join(' ')),
      view.value !== 'conversions' && h('a', { href: addressOf('conversions') }, t('waiting.show'))));
}

function OfflineBanner() {
  const count = waitingChanges.value;
  if (!nodeOffline.value && !count) return null;
  return h('div', { class: `banner ${nodeOffline.value ? '' : 'info'}`, role: 'status' }, icon(nodeOffline.value ? 'alert' : 'refresh'),
    h('span', { class: 'banner-text' },
      nodeOffline.value && h('span', { id: 'sync-offline' }, t('sync.offline')),
      count > 0 && h('span', { id: 'sync-waiting' }, tn('sync.count', count))));
}

/** Whether a record is waiting to sync. The user's own changes are synced once their count is 0, whatever a list still says. @param {MayWait} record */
export const isWaiting = ({ waiting }) => Boolean(waiting) && (waiting !== 'changes' || waitingChanges.value > 0);

/** The mark in front of a record's second line. @param {{record?: MayWait}} props */
export const WaitingMark = ({ record }) => (record && isWaiting(record)
  ? h('span', { class: 'owner waiting', 'data-waiting': '', title: t('sync.hint.changes') }, icon('refresh', 'icon-small'), t('sync.waiting')) : null);
