// @ts-check
// Reports playback failures. For an item that neither the browser nor the mesh can play, offers to convert or download it.

import { openConvert } from '../conversions/convert.js';
import { byId, setText } from '../ui/dom.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { download } from '../media.js';
import { refusalOf } from './masterplaylist.js';
import { failed } from './playback.js';
import { start } from './queue.js';
import { isShown } from './videoplayer.js';

let item = /** @type {import('./queue.js').Item | null} */ (null); // what the dialog is about

const dialog = /** @type {HTMLDialogElement} */ (byId('unplayable-dialog'));
byId('unplayable-convert').addEventListener('click', () => { dialog.close(); if (item) openConvert([item], item.kind === 'video' ? 'web' : ''); });
byId('unplayable-download').addEventListener('click', () => { dialog.close(); if (item) download(item); });

failed.on((/** @type {import('./queue.js').Entry} */ entry, /** @type {string} */ why, /** @type {boolean} */ chosen) => {
  const { name } = entry.item;
  if (why !== 'format' && isShown.peek()) return; // the video player says why
  if (why !== 'format') return toast(t('play.failed', { name, detail: why }), 'bad', { label: t('play.again'), run: () => start(entry.key) });
  const reason = refusalOf(entry.item) || t('unplayable.format');
  if (!chosen) return toast(t('unplayable.skipped', { name, reason }));
  item = entry.item;
  setText(byId('unplayable-name'), name);
  setText(byId('unplayable-why'), reason);
  dialog.showModal();
  byId('unplayable-convert').focus();
});
