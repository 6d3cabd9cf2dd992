// @ts-check
// Plays, downloads, shares and deletes the output of a job, which is in the library or a temporary file.
//
// For tests and scripts: #temp-player in #sheet.

import { h } from '../../vendor/preact/preact.js';
import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { playAt, remove } from '../library/actions.js';
import * as api from '../api.js';
import { openSheet } from '../ui/dialog.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { jobs, outputAction } from './jobs.js';
import { download, saveFrom } from '../media.js';
import { now, paused } from '../player/queue.js';
import { openShare, openShareOfTempFile } from '../sharing/share.js';
import { discard, keep, moveToLibrary, tempFileLeft, withTempFile } from './tempfiles.js';

/** @typedef {import('./tempfiles.js').TempFile} TempFile */

/** @type {Record<string, (file: TempFile) => unknown>} */
const ofTempFiles = {
  keep,
  discard,
  download: async (file) => saveFrom(`${await withTempFile(file, api.tempFileURL)}&download=1`),
  share: (file) => openShareOfTempFile(file, () => moveToLibrary(file)),
  async play(file) {
    const url = await withTempFile(file, api.tempFileURL);
    if (now.peek().id) paused.value = true;
    openSheet({ title: t('jobs.play'), name: file.name, children: h(Player, { file, url }) });
  },
};

/** The browser's own player: malla's needs an item, for its streams and positions. @param {{file: TempFile, url: string}} props */
function Player({ file, url }) {
  const element = useRef(/** @type {HTMLVideoElement | null} */ (null));
  const failed = useSignal(false);
  useEffect(() => {
    const player = element.current;
    const dialog = player?.closest('dialog');
    const stop = () => {
      player?.removeAttribute('src');
      player?.load();
    };
    dialog?.addEventListener('close', stop, { once: true });
    return () => dialog?.removeEventListener('close', stop);
  }, []);
  const isVideo = file.kind === 'video';
  return failed.value ? h('p', { class: 'notice warn', role: 'alert' }, t('temp.unplayable')) : h(isVideo ? 'video' : 'audio', {
    id: 'temp-player', class: 'temp-player', ref: element, src: url, controls: true, autoplay: true, playsInline: true, 'aria-label': file.name,
    onError: () => { failed.value = true; },
    onLoadedMetadata: () => { failed.value = isVideo && !element.current?.videoWidth; }, // the browser would play only the audio
  });
}

/** @type {(action: string, job: import('./jobs.js').Job) => Promise<void>} */
async function useItem(action, { output_id: id, output_file: name = '' }) {
  try {
    const item = await api.media(id || name); // it may have been renamed
    if (action === 'play') playAt([item], 0);
    else if (action === 'share') openShare(item);
    else if (action === 'delete') remove([item]);
    else download(item);
  } catch (error) {
    throw error.status === 404 ? new Error(t('jobs.outputGone', { name })) : error;
  }
}

outputAction.on(async (/** @type {string} */ action, /** @type {import('./jobs.js').Job} */ then, done = () => {}) => {
  const job = jobs.of(then.job_id)?.peek() ?? then; // the result may have been kept since a toast offered it
  try {
    if (job.result) await ofTempFiles[action](job.result);
    else if (job.output_file) await useItem(action, job);
    else toast(t('temp.resultGone'), 'bad');
  } catch (error) {
    toast(error.message, 'bad');
  }
  done();
});

// Deleting a result does not change its job, so no event follows.
tempFileLeft.on((/** @type {string} */ id, /** @type {{id: string, name: string} | undefined} */ item) => {
  jobs.update(({ result }) => result?.id === id && { result: undefined, output_id: item?.id, output_file: item?.name });
});
