// @ts-check
// The top of the Conversions view: the files that were dropped on it or uploaded last, and what to convert them to. A file that is still
// uploading is converted when it arrives.
//
// For tests and scripts: #tray with [data-name=NAME] [data-action=keep|remove], #tray-more, #tray-keep, #tray-clear;
// #temp-files [data-temp=NAME] [data-action=convert|keep|discard].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { effect, signal } from '../../vendor/preact/signals.js';
import { awaited, batchCancelled } from './batches.js';
import { calm } from '../channel.js';
import { Button, icon } from '../ui/components.js';
import { FileButton } from '../ui/filebutton.js';
import { openConvert } from './convert.js';
import { bytes } from '../format.js';
import { kindOf } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { mediaGone } from '../media.js';
import { remember, remembered } from '../prefs.js';
import { view } from '../router.js';
import { minute } from '../state.js';
import { converted, convertMany, newID } from './submit.js';
import { addSubtitles, filmFor, removeSubtitles, subtitlesOf } from './subtitlefiles.js';
import { Targets } from './targets.js';
import { discard, expiryText, inputs, keep, keepAll, loadInputs, tempFileLeft } from './tempfiles.js';
import { cancelUpload, queued, states, subtitlesDropped, Upload } from '../uploads/uploads.js';

/** @typedef {import('./tempfiles.js').TempFile} TempFile */
/** @typedef {import('./targets.js').Output} Output */
/**
 * @typedef {object} Slot
 * @property {Upload} upload
 * @property {object} [drop] the same for all files that were added at once
 * @property {boolean} isDropped on this view
 * @property {Output} [output]
 * @property {string} [batch] of the files that got their output at once
 * @property {boolean} [isSent] its job is being requested
 * @property {string} [why] the reason of a refusal
 */

const listed = 5; // files

const slots = signal(/** @type {Slot[]} */ ([]));

/** The files that can be converted, and wait for a choice. */
function unchosen() {
  states.value; // uploads may fail
  return slots.value.filter(({ output, upload }) => !output && !upload.lasting);
}

/** @param {(slot: Slot) => unknown} stays */
const retain = (stays) => { slots.value = slots.peek().filter(stays); };

/**
 * Files that are dropped on this view add up. Any other upload starts anew, so that one click never converts an earlier import.
 * @param {Upload[]} uploads
 * @param {object} [drop]
 */
function offer(uploads, drop) {
  const isDropped = view.peek() === 'conversions' || uploads.some(({ temporary }) => temporary);
  const kept = slots.peek().filter((slot) => (drop && slot.drop === drop) || (!slot.upload.lasting && (slot.output || (isDropped && slot.isDropped))));
  const waiting = new Set(kept.filter(({ output }) => !output).map(({ upload }) => upload.media || upload));
  slots.value = [...kept, ...[...new Set(uploads)].filter((upload) => !waiting.has(upload.media || upload)).map((upload) => ({ upload, drop, isDropped }))];
}

/** Offers temporary files that were uploaded earlier. @param {TempFile[]} files */
const offerAgain = (files) => offer(files.map(({ id, name, size_bytes: size }) => new Upload(name, size, { state: 'done', media: id, temporary: true })));

// The temporary files that wait for a choice return after a reload.
let isRestored = false;
inputs.subscribe((all) => {
  if (!all || isRestored) return;
  isRestored = true;
  const files = remembered('tray', '').split(' ').flatMap((id) => all.get(id) ?? []);
  if (files.length && slots.peek().every(({ isDropped }) => isDropped)) offerAgain(files);
  effect(() => remember('tray', unchosen().flatMap(({ upload }) => (upload.temporary && upload.media) || []).join(' ')));
});

effect(() => {
  states.value; // uploads may fail
  const chosen = slots.value.filter(({ batch, upload }) => batch && !upload.lasting);
  awaited.value = new Map([...Map.groupBy(chosen, ({ batch = '' }) => batch)]
    .map(([id, some]) => [id, some.map(({ upload, output }) => ({ name: upload.name, format: output?.output_format ?? '' }))]));
});

const loadInputsSoon = calm(loadInputs, 50, 1000);

queued.on(offer);
subtitlesDropped.on((/** @type {File[]} */ files, /** @type {(file: File) => void} */ skip) => {
  const films = slots.peek().filter(({ upload, isSent }) => !isSent && !upload.lasting && kindOfUpload(upload) === 'video').map(({ upload }) => upload);
  for (const file of files) {
    const film = filmFor(file.name, films);
    if (film) addSubtitles(film, file);
    else skip(file);
  }
});
batchCancelled.on((/** @type {string} */ id) => {
  const needed = new Set(slots.peek().filter(({ batch }) => batch !== id).map(({ upload }) => upload)); // a file may have been dropped twice
  for (const { upload } of slots.peek()) if (!needed.has(upload) && upload.temporary && !upload.media) cancelUpload(upload);
  retain(({ batch }) => batch !== id);
});
tempFileLeft.on((/** @type {string} */ id, /** @type {{id: string, name: string} | undefined} */ item) => {
  if (!item) return retain(({ upload }) => upload.media !== id);
  for (const { upload } of slots.peek()) if (upload.media === id) upload.change({ temporary: false, media: item.id, savedAs: item.name });
  retain(() => true); // redraw the choices
});
converted.on((/** @type {string[]} */ _, /** @type {string[]} */ files) => {
  const done = new Set(files);
  retain(({ upload, output }) => output || !done.has(upload.media));
  if (inputs.peek()?.size) loadInputsSoon(); // a conversion postpones the expiry of its input
});
mediaGone.on((/** @type {{id: string}} */ { id }) => {
  if (slots.peek().some(({ upload }) => upload.media === id)) retain(({ upload }) => upload.media !== id);
});
states.subscribe(calm(() => {
  if (slots.peek().some(({ upload }) => upload.temporary && upload.media && !inputs.peek()?.has(upload.media))) loadInputsSoon();
  convertArrived();
}, 50, 500));

/** @param {Upload} upload */
const kindOfUpload = ({ name, file, media }) => inputs.value?.get(media)?.kind ||
  kindOf(name.slice(name.lastIndexOf('.') + 1).toLowerCase()) || (file?.type.startsWith('audio/') ? 'audio' : 'video');

/** @param {Slot} slot */
const itemOf = ({ upload }) => ({ id: upload.media, name: upload.savedAs || upload.name, kind: kindOfUpload(upload), temporary: upload.temporary });

/** Converts the chosen files that have arrived, and forgets the cancelled ones. */
async function convertArrived() {
  const keyOf = (/** @type {Slot} */ slot) => (slot.upload.media && !slot.isSent ? JSON.stringify([slot.upload.media, slot.output]) : slot);
  const distinct = [...new Map(slots.peek().map((slot) => [keyOf(slot), slot])).values()]; // a file may have been dropped twice
  const arrived = distinct.filter(({ output, upload, isSent }) => output && upload.media && !isSent);
  for (const slot of arrived) slot.isSent = true;
  slots.value = distinct.filter(({ upload }) => upload.state !== 'cancelled');
  for (const [output, some] of Map.groupBy(arrived, (slot) => slot.output)) {
    const { refused } = await convertMany(some.map(itemOf), output, some[0].batch ?? '');
    if (refused.some(({ item }) => item.temporary)) await loadInputs();
    const isGone = (/** @type {import('./submit.js').Input} */ { id, temporary }) => temporary && inputs.peek()?.has(id) === false;
    const reasons = new Map(refused.map(({ item, why }) => [item.id, isGone(item) ? t('temp.gone', { name: item.name }) : why]));
    const back = some.filter(({ upload }) => reasons.has(upload.media))
      .map(({ upload, drop, isDropped }) => ({ upload, drop, isDropped, why: reasons.get(upload.media) }));
    const sent = new Set(some);
    slots.value = [...back, ...slots.peek().filter((slot) => !sent.has(slot))];
    if (back.length && view.peek() !== 'conversions') toast(`${tn('convert.refused', back.length)} ${back[0].why}`, 'bad');
  }
}

/** @param {Output} output */
function choose(output) {
  const batch = unchosen().length > 1 ? newID() : '';
  slots.value = slots.peek().filter(({ upload }) => !upload.lasting).map((slot) => (slot.output ? slot : { ...slot, output, batch, why: '' }));
  return convertArrived();
}

/** @param {Slot} slot */
function statusOf({ upload, output, isSent }) {
  if (isSent) return t('tray.starting');
  if (output) return t('tray.then', { format: output.output_format.toUpperCase() });
  if (!upload.media) return t('tray.uploading');
  if (!upload.temporary) return t('tray.inLibrary');
  const file = inputs.value?.get(upload.media);
  return file ? expiryText(file) : t('temp.temporary');
}

/** @param {{slot: Slot}} props */
function Row({ slot }) {
  const { upload, output, why } = slot;
  upload.changes.value; // redraw on any change
  const item = itemOf(slot);
  const failure = why || (upload.state === 'failed' && upload.error);
  return h('li', { 'data-name': upload.name }, icon(item.kind === 'audio' ? 'music' : 'film'),
    h('span', { class: 'item-text' }, h('bdi', { class: 'item-name' }, item.name),
      h('span', { class: `small ${failure ? 'bad' : 'muted'}` }, failure || statusOf(slot))),
    h('span', { class: 'tray-actions' },
      subtitlesOf(upload).map((file) => h('span', { key: file.name, class: 'tray-subtitles small', 'data-subtitle-file': file.name },
        icon('captions', 'icon-small'), h('bdi', null, file.name),
        h(Button, { icon: 'close', label: t('subtitles.remove', { name: file.name }), run: () => removeSubtitles(file) }))),
      item.temporary && item.id && !output && h(Button, { key: 'keep', action: 'keep', class: 'compact quiet', run: () => keep(item) }, t('temp.keep')),
      h(Button, { key: 'remove', icon: 'close', action: 'remove', label: t('tray.remove', { name: item.name }), run: () => retain((one) => one !== slot) })));
}

/** The temporary files that were uploaded earlier. They use storage until they expire. */
function Earlier() {
  states.value; // uploads get their ids
  const offered = new Set(slots.value.map(({ upload }) => upload.media));
  const files = [...(inputs.value?.values() ?? [])].filter(({ id }) => !offered.has(id))
    .sort((a, b) => Date.parse(b.expires_at) - Date.parse(a.expires_at));
  const size = bytes(files.reduce((sum, file) => sum + file.size_bytes, 0));
  return files.length > 0 && h('details', { id: 'temp-files', class: 'tray-earlier' }, h('summary', null, tn('temp.earlier', files.length, { size })),
    h('ul', { class: 'tray-files' }, files.map((file) => h('li', { key: file.id, 'data-temp': file.name }, icon(file.kind === 'audio' ? 'music' : 'film'),
      h('span', { class: 'item-text' }, h('bdi', { class: 'item-name' }, file.name), h('span', { class: 'small muted' }, expiryText(file))),
      h('span', { class: 'tray-actions' },
        h(Button, { action: 'convert', class: 'compact quiet', run: () => offerAgain([file]) }, t('action.convert')),
        h(Button, { action: 'keep', class: 'compact quiet', run: () => keep(file) }, t('temp.keep')),
        h(Button, { icon: 'trash', action: 'discard', label: t('temp.deleteName', { name: file.name }), run: () => discard(file) }))))));
}

/** The choices for some files. @param {{waiting: Slot[]}} props */
function Choices({ waiting }) {
  const hasVideo = waiting.some(({ upload }) => kindOfUpload(upload) === 'video');
  const temporary = waiting.flatMap(({ upload }) => (upload.temporary ? upload.media : []));
  const isFilm = hasVideo && waiting.length === 1;
  const more = waiting.every(({ upload }) => upload.media) && h(Button, {
    id: 'tray-more', class: isFilm ? 'primary' : 'compact quiet', icon: isFilm ? 'eye' : undefined, run: () => openConvert(waiting.map(itemOf)),
  }, isFilm ? t('tray.preview') : `${t('convert.options')}…`);
  return h('div', { class: 'tray-targets', role: 'group', 'aria-labelledby': 'tray-title' },
    isFilm && h('div', { class: 'tray-preview' }, more || h('button', { class: 'button', type: 'button', disabled: true }, t('tray.preview')),
      h('span', { class: 'small muted' }, t(more ? 'tray.previewHint' : 'tray.previewLater'))),
    h('h3', { id: 'tray-title' }, isFilm ? t('tray.orAtOnce') : tn('tray.choose', waiting.length)),
    h(Targets, { items: waiting.map(itemOf), hasVideo, choose },
      !isFilm && more,
      more && temporary.length > 1 && h(Button, { id: 'tray-keep', class: 'compact quiet', run: () => keepAll(temporary) }, t('batch.keep')),
      h(Button, { id: 'tray-clear', class: 'compact quiet', run: () => retain(({ output }) => output) }, t('tray.clear'))));
}

/** The key of the text that says where results go. Files that were just added to the library are offered here too. @param {Slot[]} all */
function destinationOf(all) {
  const own = all.filter(({ upload }) => !upload.temporary).length;
  return !own ? 'tray.temporary' : own === all.length ? 'tray.toLibrary' : 'tray.toBoth';
}

/** The drop zone with its files. */
export function Tray() {
  useEffect(() => { loadInputs(); }, [Math.floor(minute.value / 10)]); // files expire, and other tabs add some
  const [all, waiting] = [slots.value, unchosen()];
  return h('section', { id: 'tray', class: 'tray', 'aria-label': t('tray.drop') },
    h('div', { class: 'tray-drop' }, icon('upload'),
      h('div', null, h('strong', null, t('tray.drop')), h('p', { class: 'muted' }, t(destinationOf(all))),
        all.length === 0 && h('p', { class: 'small muted' }, t('tray.hint'))),
      h(FileButton, { input: 'file-input', class: all.length ? '' : 'primary' }, t('tray.pick')),
      h(FileButton, { input: 'folder-input' }, t('tray.pickFolder'))),
    all.length > 0 && h('ul', { class: 'tray-files' }, all.slice(0, listed).map((slot) => h(Row, { key: `${slot.upload.key} ${Boolean(slot.output)}`, slot })),
      all.length > listed && h('li', { class: 'muted' }, tn('tray.others', all.length - listed))),
    waiting.length > 0 && h(Choices, { waiting }),
    h(Earlier, null));
}
