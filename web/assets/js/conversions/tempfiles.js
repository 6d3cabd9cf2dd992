// @ts-check
// The user's temporary files: those that were dropped on the Conversions view, and their results. They are in no library, and expire.

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { channel } from '../channel.js';
import { openSheet } from '../ui/dialog.js';
import { dateTime } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';

/** @typedef {{id: string, name: string, kind: string, size_bytes: number, job_id?: string, expires_at: string}} TempFile */

/** The files that were uploaded, by id; null until they are loaded. */
export const inputs = signal(/** @type {Map<string, TempFile> | null} */ (null));
/** Emitted with the id of a file that is not temporary any more, and with its item if it was kept. */
export const tempFileLeft = channel();

let asked = 0;

/** Never rejects: on failure the old list stays. */
export async function loadInputs() {
  const turn = ++asked;
  /** @type {TempFile[] | null} */
  const all = await api.tempFiles().catch(() => null);
  if (all && turn === asked) inputs.value = new Map(all.filter((file) => !file.job_id).map((file) => [file.id, file]));
}

/** @param {TempFile} file */
export const expiryText = (file) => t('temp.expires', { when: dateTime(file.expires_at) });

/**
 * Runs a request about a file. If the file is gone, the page learns that, and the error says so.
 * @template T
 * @param {{id: string, name: string}} file
 * @param {(id: string) => Promise<T>} request
 */
export async function withTempFile({ id, name }, request) {
  try {
    return await request(id);
  } catch (error) {
    if (error.status !== 404) throw error;
    tempFileLeft.emit(id);
    throw new Error(t('temp.gone', { name }), { cause: error });
  }
}

/** Moves a file into the library, and returns its item. @param {{id: string, name: string}} file */
export async function moveToLibrary(file) {
  const item = await withTempFile(file, api.keepTempFile);
  tempFileLeft.emit(file.id, item);
  return item;
}

/** Like moveToLibrary, but reports the outcome in a toast. @param {{id: string, name: string}} file */
export const keep = (file) => moveToLibrary(file).then(({ name }) => toast(t('temp.kept', { name }), 'good'), (error) => toast(error.message, 'bad'));

/** Like keep, for several files. @param {string[]} ids */
export async function keepAll(ids) {
  let [kept, failure] = [0, ''];
  for (const id of ids) {
    try {
      await moveToLibrary({ id, name: '' });
      kept += 1;
    } catch (error) {
      failure = error.cause ? t('temp.someGone') : error.message;
      if (!error.cause) break; // the others would fail too
    }
  }
  if (kept) toast(tn('batch.kept', kept), 'good');
  if (failure) toast(failure, 'bad');
}

/** Deletes a file, after asking. @param {{id: string, name: string}} file */
export const discard = ({ id, name }) => openSheet({
  title: t('temp.deleteTitle'), name, confirm: t('temp.delete'), danger: true, children: h('p', null, t('temp.deleteWarning')),
  async run() {
    await api.deleteTempFile(id).catch((error) => { if (error.status !== 404) throw error; });
    tempFileLeft.emit(id);
  },
});

tempFileLeft.on((/** @type {string} */ id) => {
  const all = new Map(inputs.peek());
  if (!all.delete(id)) return;
  inputs.value = all;
  loadInputs(); // an answer that is on its way may still have the file
});
