// @ts-check
// The confirmation dialogs for moving items to the trash, deleting them permanently, and emptying the trash.

import * as api from '../api.js';
import { channel } from '../channel.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { forget, refresh } from './lists.js';
import { h } from '../../vendor/preact/preact.js';
import { openSheet } from '../ui/dialog.js';
import { versionsOf } from './versions.js';

/** @typedef {import('../media.js').Item} Item */

const atOnce = 8; // requests

/** Emitted with the ids of items that were moved to the trash. */
export const trashed = channel();

/**
 * Runs act for each record, with limited concurrency. Continues after failures, and throws the first one at the end.
 * @template T, R
 * @param {T[]} records
 * @param {(record: T) => Promise<R>} act
 * @returns {Promise<R[]>}
 */
export async function each(records, act) {
  /** @type {R[]} */
  const results = [];
  /** @type {Error[]} */
  const failures = [];
  const waiting = records.entries();
  await Promise.all(Array.from({ length: atOnce }, async () => {
    for (const [at, record] of waiting) await act(record).then((result) => { results[at] = result; }, (error) => { failures.push(error); });
  }));
  if (failures.length) throw failures[0];
  return results;
}

const soon = 50; // up to this many records, the dialog waits for the result

/**
 * Waits for a dialog's bulk action. With many records it returns at once, and the work continues in the background and reports errors in a
 * toast.
 * @param {unknown[]} records
 * @param {Promise<unknown>} work
 */
export async function finish(records, work) {
  if (records.length <= soon) {
    await work;
  } else {
    const stay = (/** @type {Event} */ event) => event.preventDefault(); // warn before leaving the page
    addEventListener('beforeunload', stay);
    toast(tn('many.underWay', records.length));
    work.catch((error) => toast(error.message, 'bad')).finally(() => removeEventListener('beforeunload', stay));
  }
}

/**
 * Runs a delete call, and treats 404 as success.
 * @param {() => Promise<any>} call
 */
async function gone(call) {
  try {
    return await call();
  } catch (error) {
    if (error.status !== 404) throw error;
    return null;
  }
}

/**
 * @param {{title: string, name: string, text: string, confirm: string, run: () => Promise<unknown>}} about
 */
const ask = ({ text, ...about }) => openSheet({ ...about, danger: true, children: h('p', null, text) });

/** The name of a single item, or the count of several. @param {Item[]} items */
export const namesOf = (items) => (items.length === 1 ? items[0].name : tn('library.count', items.length));

/**
 * Asks whether items are to be deleted, and deletes them.
 * @param {Item[]} items
 * @param {string | null} keep the trash's retention period as text; '' if there is no trash, null if not known yet
 * @param {(ids: string[]) => unknown} undo
 */
export function openRemove(items, keep, undo) {
  openSheet({
    title: tn('delete.title', items.length),
    name: namesOf(items),
    confirm: t('delete.confirm'),
    danger: true,
    async run(typed) {
      const all = typed.has('versions') ? await withOtherFiles(items) : items;
      await finish(all, removeAll(all, undo));
    },
    children: [
      h('p', { key: 'text' }, keep === null ? t('delete.textUnknown') : keep ? t('delete.text', { span: keep }) : t('delete.textForGood')),
      items.some((item) => item.versions || item.parts) && h('label', { key: 'versions', class: 'checkbox' },
        h('input', { type: 'checkbox', name: 'versions' }), h('span', null, t('delete.versions'))),
    ],
  });
}

/** The items with their later parts, and all versions of these. @param {Item[]} items */
async function withOtherFiles(items) {
  const parts = [...items, ...await each(items.flatMap((item) => item.parts ?? []), api.media)];
  const versions = await each(parts.filter((item) => item.versions), versionsOf);
  return [...new Map([...parts, ...versions.flat()].map((item) => [item.id, item])).values()];
}

/**
 * @param {Item[]} items
 * @param {(ids: string[]) => unknown} undo
 */
async function removeAll(items, undo) {
  /** @type {string[]} */
  const kept = [];
  /** @type {Item[]} */
  const over = [];
  if (items.length > soon) forget(items); // items that fail to delete return with the next refresh
  try {
    await each(items, async (item) => {
      const answer = await gone(() => api.deleteMedia(item.id));
      over.push(item);
      if (answer?.goes_at) kept.push(answer.id);
    });
  } catch (error) {
    refresh();
    throw error;
  } finally {
    forget(over);
    if (kept.length) trashed.emit(kept);
  }
  if (kept.length) toast(t('delete.trashed', { name: namesOf(items) }), 'good', { label: t('delete.undo'), run: () => undo(kept) });
  else toast(t('delete.done', { name: namesOf(items) }), 'good');
}

/**
 * Asks whether to delete an item in the trash permanently.
 * @param {Item} item
 * @param {() => unknown} then
 */
export function confirmPurge(item, then) {
  ask({
    title: t('trash.purgeTitle'),
    name: item.name,
    text: t('delete.textForGood'),
    confirm: t('trash.purge'),
    async run() {
      await gone(() => api.purgeMedia(item.id));
      toast(t('delete.done', { name: item.name }), 'good');
      await then();
    },
  });
}

/**
 * Asks whether to empty the trash. Only the items that were in it when it was listed are deleted.
 * @param {number} total
 * @param {number} index of the list
 * @param {() => unknown} then
 */
export function confirmEmpty(total, index, then) {
  ask({
    title: t('trash.emptyTitle'),
    name: tn('library.count', total),
    text: t('delete.textForGood'),
    confirm: t('trash.emptyAll'),
    async run() {
      const answer = await api.emptyTrash(index);
      toast(tn('trash.emptied', answer.deleted), 'good');
      await then();
    },
  });
}
