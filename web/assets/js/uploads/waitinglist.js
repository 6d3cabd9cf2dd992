// @ts-check
// The list of waiting uploads in the Conversions view, with the reason for each, and buttons to download, retry or discard it.
//
// For tests and scripts: #waiting-uploads [data-name=NAME][data-state=waiting|refused] with [data-action=download|retry|discard].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { saveFrom } from '../media.js';
import * as api from '../api.js';
import { Button, icon } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { ago, bytes, dateTime, listed } from '../format.js';
import { attempt, toast } from '../ui/frame.js';
import { has, t } from '../i18n.js';
import { localised } from '../nodetext.js';
import { minute, nodeOffline, user } from '../state.js';
import { forgetUnsynced } from './uploads.js';
import { Rows } from '../ui/virtuallist.js';
import { loadWaiting, loadWaitingSoon, ownWaiting, unreachable, waiting } from './waiting.js';

/** @typedef {import('./waiting.js').Waiting} Waiting */

const rowHeight = 140; // estimated, in pixels
const blobStays = 60_000; // ms that the browser gets to start a download

/** The list. Refused uploads come first, because they need the user. */
export function WaitingUploads() {
  useEffect(() => { loadWaitingSoon(); }, []);
  if (waiting.value.length === 0) return null;
  const refused = waiting.value.filter(({ state }) => state === 'refused');
  const own = refused.filter(({ id }) => ownWaiting.value.has(id)); // retrying vouches for a file
  const all = new Map([...refused, ...waiting.value].map((one) => [one.id, one]));
  return h('section', { class: 'card waiting-uploads', 'aria-labelledby': 'waiting-title' },
    h('div', { class: 'card-head' }, h('h2', { id: 'waiting-title' }, t('waiting.title')),
      own.length > 1 && !nodeOffline.value && h(Button, { class: 'compact push', icon: 'refresh', run: () => retry(own) }, t('waiting.retryAll'))),
    h('p', { class: 'small muted' }, t('waiting.text'), unreachable.value.length > 0 && ` ${t('waiting.unreachable', { nodes: listed(unreachable.value) })}`),
    h(Rows, {
      id: 'waiting-uploads', class: 'jobs', 'aria-labelledby': 'waiting-title', ids: [...all.keys()], height: rowHeight,
      row: (id, place) => h(Row, { key: id, upload: all.get(id), place }),
    }));
}

/** @param {{upload: Waiting | undefined, place: import('../ui/virtuallist.js').Place}} props */
function Row({ upload, place }) {
  if (!upload) return null;
  const { name, path, size, owner, node, since, state } = upload;
  const isRefused = state === 'refused';
  const isOwn = owner === user.value?.username;
  minute.value; // redraw every minute
  const facts = [!isOwn && (owner || t('waiting.noOwner')), bytes(size), t('waiting.node', { node }), ago(since)];
  return h('li', { ...place, class: 'job', 'data-name': name, 'data-state': state },
    h('span', { class: 'art' }, icon(isRefused ? 'alert' : 'clock')),
    h('div', { class: 'job-text' },
      h('div', { class: 'job-line' }, h('strong', { class: 'job-name', title: path }, h('bdi', null, path || name)),
        h('span', { class: `badge job-status ${isRefused ? 'bad' : 'warn'}` }, t(isRefused ? 'waiting.refused' : 'waiting.waiting'))),
      h('p', { class: 'small muted job-facts', title: dateTime(since) }, facts.filter(Boolean).join(' · ')),
      h('p', { class: isRefused ? 'notice bad job-error' : 'small' }, reasonText(upload)),
      h('div', { class: 'job-actions' },
        (isOwn || isRefused) && h(Button, {
          icon: 'download', action: 'download', class: 'compact', run: () => download(upload).catch((error) => toast(error.message, 'bad')),
        }, t('action.download')),
        !nodeOffline.value && upload.reason && h(Button, { icon: 'refresh', action: 'retry', class: 'compact', run: () => retry([upload]) }, t('upload.retry')),
        h(Button, { icon: 'trash', action: 'discard', class: 'compact', run: () => discard(upload) }, t('waiting.discard')))));
}

/** Why an upload waits or was refused, and what to do. @param {Waiting} upload */
function reasonText({ reason = 'none', detail = '' }) {
  const key = 'waiting.why.' + reason;
  return has(key) ? t(key, { detail: localised(detail) }) : localised(detail);
}

/** @param {Waiting} upload */
async function download({ id, name }) {
  const href = await api.waitingFileURL(id);
  saveFrom(href, name);
  setTimeout(() => URL.revokeObjectURL(href), blobStays);
}

/** @param {Waiting[]} uploads */
async function retry(uploads) {
  await attempt(async () => { for (const { id } of uploads) await api.retryUpload(id); }, t('waiting.retried'));
  await loadWaiting();
}

/** @param {Waiting} upload */
const discard = ({ id, name, path }) => openSheet({
  title: t('waiting.discard.title'), name: path || name, confirm: t('waiting.discard'), danger: true,
  run: () => api.discardUpload(id).then(() => forgetUnsynced(id)).finally(loadWaiting),
  children: h('p', null, t('waiting.discard.text')),
});
