// @ts-check
// The list of lost files, for administrators: owner, date, and how to repair them.
//
// For tests and scripts: #lost-files [data-name=NAME].

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { bytes, date, decimal } from '../format.js';
import { t } from '../i18n.js';
import { openSheet } from '../ui/dialog.js';

/** @typedef {{id: string, name: string, owner: string, size: number, lost_at: string}} File */

const most = 200; // files shown; `malla lost` lists all

/** Opens the list of lost files. */
export async function openLost() {
  /** @type {{files: File[], total: number}} */
  const { files, total } = await api.lostFiles();
  openSheet({ title: t('lost.title'), children: [
    h('p', { key: 'what', class: 'muted' }, t('lost.help')),
    h('ul', { key: 'files', id: 'lost-files', class: 'lost-files' }, files.slice(0, most).map((file) => h('li', { key: file.id, 'data-name': file.name },
      h('strong', null, h('bdi', null, file.name)),
      h('span', { class: 'muted small' }, h('bdi', null, file.owner), ` · ${bytes(file.size)} · ${t('lost.since', { date: date(file.lost_at) })}`)))),
    total > most && h('p', { key: 'rest', class: 'muted' }, t('lost.rest', { n: decimal(total - most) })),
  ] });
}
