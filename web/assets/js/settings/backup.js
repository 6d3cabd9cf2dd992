// @ts-check
// The Backup section of the settings, for administrators.
//
// For tests and scripts: #backup-last, #backup-all, #backup-records.

import { h } from '../../vendor/preact/preact.js';
import { saveFrom } from '../media.js';
import * as api from '../api.js';
import { Button, Line, Part } from '../ui/components.js';
import { dateTime } from '../format.js';
import { t } from '../i18n.js';
import { usePolled } from '../polled.js';

/** @typedef {Awaited<ReturnType<typeof api.backupStatus>>} Status */

/** Hook for the last backup. @param {number} [every] ms between requests */
export function useBackupStatus(every = 600_000) {
  const { items, failure } = usePolled(async () => [await api.backupStatus()], () => true, every);
  return { status: items.value?.[0], failure: failure.value };
}

/** When the last backup was made. @param {Status} status */
export const backupText = ({ last_at: at, with_files: files }) => (at
  ? t(files ? 'backup.last' : 'backup.lastRecords', { when: dateTime(at) })
  : t('backup.none'));

/** @param {{id: string, name: string, files: boolean}} props */
const Kind = ({ id, name, files }) => h(Line, { name: t('backup.kind.' + name), hint: t('backup.hint.' + name) },
  h(Button, { id, icon: 'download', class: files ? 'primary' : '', run: () => saveFrom(`/cluster/backup?files=${files}`) }, t('action.download')));

/** The section. */
export function Backup() {
  const { status, failure } = useBackupStatus(2000);
  return h(Part, { title: t('settings.backup') },
    h('p', { class: 'muted', id: 'backup-last', role: 'status' }, status ? backupText(status) : failure || t('state.loading')),
    api.remoteAPI ? h('p', { class: 'notice' }, t('backup.elsewhere', { origin: api.apiOrigin }))
      : [h(Kind, { key: 'all', id: 'backup-all', name: 'all', files: true }), h(Kind, { key: 'records', id: 'backup-records', name: 'records', files: false })],
    h('p', { class: 'small muted' }, t('backup.care'), ' ', h('code', null, 'malla restore')));
}
