// @ts-check
// The trash: deleted items that can be restored for a limited time.
//
// For tests and scripts: #trash [data-name=NAME] with [data-action=restore|purge]; #trash-empty-all; #trash-held.

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { Cover } from '../ui/cover.js';
import { bytes, date, dateTime } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { keys } from '../ui/listkeys.js';
import { applyMediaEvent } from './lists.js';
import { PageMenu } from './pagehead.js';
import { Button, Empty } from '../ui/components.js';
import { confirmEmpty, confirmPurge, each, trashed } from './remove.js';
import { Rows } from '../ui/virtuallist.js';
import { addressOf, follow } from '../router.js';
import { minute } from '../state.js';
import { List } from '../store.js';

/** @typedef {import('../media.js').Item & {deleted_at: string, goes_at: string, held?: boolean}} Trashed */

const day = 86400; // seconds
const rowHeight = 58; // estimated, in pixels

const about = signal({ index: 0, keep: /** @type {number | null} */ (null) }); // state index of the listing; retention period in seconds
const held = signal(0); // originals that stay until the user decides

/** @type {List<Trashed>} */
export const trash = new List({
  id: (item) => item.id,
  order: () => 0, // newest deletion first; only the server knows that order
  async fetch(cursor) {
    const answer = await api.list('trash', { limit: 100, cursor });
    if (!cursor) about.value = { index: answer.index, keep: answer.keep_seconds };
    held.value = answer.held ?? 0;
    return answer;
  },
});

const loadSoon = calm(() => trash.load(), 200, 1500);
trashed.on(loadSoon);

/**
 * Applies an event to the trash list.
 * @param {string} name media or trash
 * @param {{id: string, deleted?: boolean, goes_at?: string}} data
 */
export function applyTrashEvent(name, data) {
  if (name === 'media' && data.goes_at) loadSoon();
  else trash.drop(data.id); // restored, or gone for good
  if (name === 'trash' && held.peek() > 0) loadSoon();
}

/**
 * Restores items to the library. For a single item, the toast shows the name it was restored under.
 * @param {string[]} ids
 */
export async function restore(ids) {
  try {
    const back = await each(ids, async (id) => {
      const answer = await api.restoreMedia(id);
      trash.drop(id);
      applyMediaEvent(answer.item);
      return answer.name;
    });
    toast(back.length === 1 ? t('trash.restored', { name: back[0] }) : tn('trash.restoredAll', back.length), 'good');
  } catch (error) {
    toast(error.message, 'bad');
  }
  await trash.load();
}

/** The trash's retention period as text; '' if it keeps nothing, null if not known yet. */
export function keepText() {
  const { keep } = about.value;
  return keep === null ? null : keep > 0 ? spanText(keep) : '';
}

/** @param {number} seconds */
const spanText = (seconds) => (seconds >= day ? tn('time.days', Math.round(seconds / day)) : tn('time.hours', Math.max(1, Math.round(seconds / 3600))));

/**
 * The time until an item is deleted permanently.
 * @param {Trashed} item
 */
function leftText(item) {
  if (item.held) return t('trash.held');
  minute.value; // redraw every minute
  const seconds = (Date.parse(item.goes_at) - Date.now()) / 1000;
  return seconds < 3600 ? t('trash.goesSoon') : t('trash.left', { span: spanText(seconds) });
}

/** Asks the user to decide about held originals, if there are any. @param {{isInTrash: boolean}} props */
export const HeldNotice = ({ isInTrash }) => held.value > 0 && h('p', { class: 'notice warn trash-held', id: 'trash-held', role: 'status' },
  h('span', null, tn('trash.heldNotice', held.value), ' ',
    !isInTrash && h('a', { href: addressOf('library', { show: 'trash' }), onClick: follow }, t('trash.open'))));

/** The view. */
export function Trash() {
  const total = trash.total.value;
  const loose = total - held.value;
  const failure = trash.failure.value;
  const keep = keepText();
  return [
    h('div', { class: 'page-head' }, h('h2', { id: 'trash-title' }, t('trash.title'), total > 0 && h('span', { class: 'badge', id: 'trash-count' }, total)),
      loose > 0 && h(Button, { id: 'trash-empty-all', class: 'quiet', run: () => confirmEmpty(loose, about.peek().index, () => trash.load()) },
        t('trash.emptyAll')), h(PageMenu, { load: () => trash.load() })),
    failure && h('p', { class: 'notice bad library-error', role: 'alert' }, t('trash.failed', { detail: failure })),
    h(Rows, {
      ...keys, id: 'trash', class: 'items', 'aria-labelledby': 'trash-title', ids: trash.ids.value, height: rowHeight,
      more: () => trash.more(), row: (id, place) => h(Row, { key: id, record: trash.of(id), ...place }),
    }),
    total === 0 && keep !== null && h('div', { id: 'trash-nothing' },
      h(Empty, { icon: 'trash', title: t('trash.empty'), hint: keep ? t('trash.emptyHint', { span: keep }) : t('trash.none') })),
  ];
}

/** @param {{record: import('../store.js').Signal<Trashed> | undefined} & import('../ui/virtuallist.js').Place} props */
function Row({ record, ...place }) {
  const item = record?.value;
  if (!item) return null;
  return h('li', { ...place, class: 'trash-item', 'data-name': item.name, 'data-id': item.id },
    h(Cover, { item }),
    h('div', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, item.name)),
      h('span', { class: 'item-sub muted small', title: dateTime(item.deleted_at) },
        t('trash.facts', { size: bytes(item.size), when: date(item.deleted_at) }))),
    h('span', { class: 'small trash-left', title: item.held ? null : dateTime(item.goes_at) }, leftText(item)),
    h(Button, { tabIndex: -1, class: 'compact', action: 'restore', label: t('trash.restoreName', { name: item.name }), run: () => restore([item.id]) },
      t('trash.restore')),
    h(Button, {
      tabIndex: -1, icon: 'trash', class: 'danger', action: 'purge', label: t('trash.purgeName', { name: item.name }),
      run: () => confirmPurge(item, () => trash.load()),
    }));
}
