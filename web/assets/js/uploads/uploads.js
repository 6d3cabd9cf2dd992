// @ts-check
// The upload queue for picked or dropped files and folders. Several upload at once, and each can be paused or cancelled. Uploads left
// unfinished by an earlier page load are listed too: a page cannot reopen a file by itself, so they resume when the user picks the file
// again. Files that are added on the Conversions view become temporary files, which stay out of the library.
//
// For tests and scripts: #file-input #folder-input; #uploads-fold; #uploads [data-upload=NAME][data-state=waiting|sending|saving|paused|unfinished|
// unsynced|done|failed|cancelled] with [data-action=pause|again|cancel].

import { h } from '../../vendor/preact/preact.js';
import { batch, computed, effect, signal, untracked } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { channel } from '../channel.js';
import { byId, setText } from '../ui/dom.js';
import { filesOf, isMedia, isPlaylist, skippedByName } from './localfiles.js';
import { bytes, percent, span } from '../format.js';
import { known, learn } from '../conversions/formats.js';
import { isSubtitleFile, subtitleTypes } from '../conversions/subtitlefiles.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { keys } from '../ui/listkeys.js';
import { Button, icon } from '../ui/components.js';
import { placeOfText, showText } from '../player/captionsettings.js';
import { importFile } from '../library/playlistfile.js';
import { giveUp, loadLibrary, needsMesh, printOf, Sending, unfinished, waitForName } from './resumable.js';
import { addressOf, asked, go, view } from '../router.js';
import { Rows } from '../ui/virtuallist.js';
import { currentUser, signedIn, signedOut } from '../session.js';
import { openSheet } from '../ui/dialog.js';
import { shownFolder } from '../library/libraryroute.js';
import { showSkipped } from './skipped.js';
import { afterDrawing } from '../startup.js';
import { nodeOffline, onlyPlays, uploading, user } from '../state.js';
import { loadWaitingSoon, ownWaiting } from './waiting.js';

/** @typedef {import('./localfiles.js').Found} Found */
/**
 * @typedef {'waiting' | 'sending' | 'saving' | 'paused' | 'unfinished' | 'unsynced' | 'done' | 'failed' | 'cancelled'} State
 *   unsynced: only the node has it, see waiting.js
 */

const atOnce = 3;
const speedWindow = 4000; // ms over which the speed is averaged
const doneStays = 8000; // ms that a finished upload is shown
const many = 20; // with more uploads than this, finished ones are removed at once
const rowHeight = 64; // estimated, in pixels

let counter = 0;
let maySend = false; // somebody is signed in
let askedFor = /** @type {Upload | null} */ (null); // the unfinished upload for which the file picker is open
let warnedOfLimit = false; // the proxy's size limit was reported

/** The upload of one file. Update it with change(), which redraws its row. */
export class Upload {
  key = String(++counter);
  changes = signal(0);
  state = /** @type {State} */ ('waiting');
  sent = 0; // bytes
  error = '';
  lasting = false; // retrying will not help
  offline = false; // it is retried when the device or the node is back online
  broken = false; // the connection broke and is being retried
  savedAs = '';
  media = ''; // id of its item or temporary file, once it has arrived
  temporary = false;
  id = ''; // of its waiting upload
  file = /** @type {File | null} */ (null);
  path = ''; // in the folder that was chosen
  beside = false; // it is not a media file
  replace = false; // overwrite any file at the path
  marks = /** @type {{at: number, sent: number}[]} */ ([]);
  sending = /** @type {Sending | null} */ (null);
  before = /** @type {any} */ (null); // set for an upload from an earlier page load, see resumable.js

  /**
   * @param {string} name
   * @param {number} total bytes
   * @param {Partial<Upload>} rest
   */
  constructor(name, total, rest) {
    this.name = name;
    this.total = total;
    Object.assign(this, rest);
  }

  get isMoving() {
    return this.state === 'sending' || this.state === 'saving';
  }

  get isActive() {
    return this.isMoving || this.state === 'waiting';
  }

  /** @param {Partial<Upload>} to */
  change(to) {
    const before = this.state;
    Object.assign(this, to);
    batch(() => {
      this.changes.value += 1;
      if (this.state !== before) states.value += 1;
    });
  }
}

const uploads = signal(/** @type {Upload[]} */ ([])); // the oldest first
const isFolded = signal(matchMedia('(max-width: 47.5em)').matches); // the panel would cover most of the library on a phone
/** Counts the state changes of all uploads. */
export const states = signal(0);
/** Emitted with new and resumed uploads of media files, and an object that is the same for all of one drop. */
export const queued = channel();
/** Emitted with the subtitle files among temporary files, and a function for those that go with no film. */
export const subtitlesDropped = channel();

/** How many there are in each state. */
const counts = computed(() => {
  states.value; // recompute on state changes
  const all = { active: 0, stopped: 0, unsynced: 0, done: 0, failed: 0 };
  for (const upload of uploads.value) {
    if (upload.isActive) all.active += 1;
    else if (upload.state === 'paused' || upload.state === 'unfinished') all.stopped += 1;
    else if (upload.state === 'unsynced' || upload.state === 'done') all[upload.state] += 1;
    else all.failed += 1;
  }
  return all;
});
effect(() => { uploading.value = counts.value.active; });

/** @param {(upload: Upload) => boolean} stays */
const keep = (stays) => { uploads.value = uploads.peek().filter(stays); };

/** Sets up drag and drop, and the session and network listeners. */
export function startUploads() {
  wireDrop();
  signedIn.on(() => {
    maySend = true;
    listing = null;
    pump();
    learn().catch(() => {});
    afterDrawing().then(prepare).catch(() => {}); // choosing a file tries again
  });
  signedOut.on(() => { maySend = false; });
  addEventListener('online', retryOffline);
  effect(() => { if (!nodeOffline.value) untracked(retryOffline); });
  effect(() => { checkUnsynced(ownWaiting.value); });
  addEventListener('beforeunload', (event) => { if (counts.peek().active) event.preventDefault(); });
}

function retryOffline() {
  for (const upload of uploads.peek()) if (upload.state === 'failed' && upload.offline && upload.file) upload.change({ state: 'waiting' });
  pump();
}

/** Finds out whether the uploads that no longer wait were synced or discarded. @param {Map<string, unknown>} listed the waiting uploads */
async function checkUnsynced(listed) {
  for (const upload of uploads.peek().filter(({ state, id }) => state === 'unsynced' && !listed.has(id))) {
    if (!user.peek() || listed !== ownWaiting.peek()) return; // a newer list is being checked
    try {
      const { state, media = '' } = await api.waitingUpload(upload.id);
      if (state === 'done') finish(upload, media);
    } catch (error) {
      if (error.status === 404) forgetUnsynced(upload.id);
    }
  }
}

/** Removes the row of a waiting upload that was discarded. @param {string} id */
export const forgetUnsynced = (id) => keep((upload) => upload.id !== id);

let listing = /** @type {Promise<void> | null} */ (null); // of the unfinished uploads

/** Loads the library for uploads, and lists the unfinished ones. */
async function prepare() {
  await loadLibrary();
  await (listing ??= findUnfinished());
}

// findUnfinished lists the uploads started by earlier page loads.
async function findUnfinished() {
  const all = await unfinished(currentUser().username);
  for (const before of all.sort((a, b) => a.startedAt - b.startedAt)) {
    if (uploads.peek().some((upload) => upload.before?.url === before.url)) continue;
    const { name, size, sent, temporary } = before;
    const upload = new Upload(name, size, { state: before.result || before.saving ? 'saving' : 'unfinished', sent, temporary, before });
    uploads.value = [...uploads.peek(), upload];
    if (temporary && upload.state === 'saving') queued.emit([upload], upload);
    if (before.result) hearsFor(upload).done(before.result);
    if (before.saving) waitForName(before, hearsFor(upload), () => upload.state !== 'saving');
  }
}

/** Whether files that are added now are only for converting. */
const addsTemporary = () => view.value === 'conversions';

/** Opens the Conversions view with files, which become temporary files. @param {(File | DataTransferItem)[]} chosen */
export function addForConverting(chosen) {
  if (view.peek() !== 'conversions') go(addressOf('conversions'));
  return add(chosen, true);
}

/**
 * Queues files for upload, and reports the ones that are skipped.
 * @param {(File | DataTransferItem)[]} chosen
 */
async function add(chosen, temporary = addsTemporary()) {
  if (temporary && asked('part')) go(addressOf('conversions')); // the other parts do not show the files
  /** @type {import('./skipped.js').Skipped[]} */
  const skipped = [];
  /** @type {(path: string, reason: import('./localfiles.js').Reason) => unknown} */
  const skip = (path, reason) => reason !== 'system' && skipped.push({ path, reason: t('skipped.why.' + reason) });
  const parts = filesOf(chosen, (path) => skip(path, 'unreadable'));
  const above = shownFolder(); // uploads go into the folder that is shown
  await Promise.allSettled([learn(), prepare()]); // without the formats, only types that the browser knows count as media
  const stored = temporary && sentBefore.size > 0 ? await api.tempFiles().catch(() => []) : [];
  const subtitles = /** @type {File[]} */ ([]);
  for await (const part of parts) {
    const [fresh, resumed] = /** @type {Upload[][]} */ ([[], []]);
    for (const found of part) {
      const { file } = found;
      if (temporary && !skippedByName(found) && isSubtitleFile(file.name)) {
        subtitles.push(file);
        continue;
      }
      if (temporary && (skippedByName(found) || !isMedia(found))) { // covers and playlists would go into the library
        skip(found.path || file.name, skippedByName(found) || 'noMedia');
        continue;
      }
      const text = !temporary && placeOfText(found);
      const path = text || (above && `${above}/${found.path || file.name}`) || found.path;
      const beside = Boolean(text) || !isMedia(found); // a cover, subtitles, a booklet
      const reason = skippedByName(found) || (beside && !path && 'noMedia') || (beside && !file.size && 'empty');
      if (isPlaylist(found)) importFile(file);
      else if (reason) skip(found.path || file.name, reason);
      else if (!(await goesOn(found, resumed, temporary))) {
        if (unfinishedOf(file, temporary).length) toast(t('upload.otherFile', { name: file.name }));
        const upload = new Upload(file.name, file.size, {
          file, temporary, ...(!temporary && { path, beside }), ...(file.size === 0 && { state: 'failed', error: t('upload.error.empty'), lasting: true }),
        });
        const twin = temporary && await earlierCopy(upload, file, stored);
        (twin ? resumed : fresh).push(twin || upload);
      }
    }
    uploads.value = [...uploads.peek(), ...fresh];
    if (fresh.length + resumed.length > 0) queued.emit([...resumed, ...fresh.filter(({ beside }) => !beside)], chosen);
    pump();
  }
  subtitlesDropped.emit(subtitles, (/** @type {File} */ { name }) => skipped.push({ path: name, reason: t('subtitles.noFilm') }));
  report(skipped);
}

/**
 * Resumes the unfinished uploads of files that the user was asked for, each to its own destination. Other files are skipped, because they
 * could be meant for the library or not.
 * @param {File[]} files
 * @param {Upload} asked its destination comes first, if a file is unfinished for both
 */
async function resume(files, { temporary }) {
  const [resumed, skipped] = /** @type {[Upload[], import('./skipped.js').Skipped[]]} */ ([[], []]);
  for (const file of files) {
    const found = { file, path: '' };
    const isKnown = await goesOn(found, resumed, temporary) || await goesOn(found, resumed, !temporary);
    if (!isKnown) skipped.push({ path: file.name, reason: t('skipped.why.otherFile') });
  }
  if (resumed.length) queued.emit(resumed, files);
  pump();
  report(skipped);
}

/** @param {import('./skipped.js').Skipped[]} skipped */
function report(skipped) {
  if (skipped.length === 1) toast(t('skipped.file', { name: skipped[0].path, reason: skipped[0].reason }));
  else if (skipped.length) toast(tn('skipped.count', skipped.length), '', { label: t('details.title'), run: () => showSkipped(skipped) });
}

const sentBefore = /** @type {Map<string, Upload>} */ (new Map()); // temporary uploads, by the fingerprint of their file

/**
 * Returns an upload that makes a new temporary one unnecessary. Otherwise it remembers the new one.
 * @param {Upload} upload
 * @param {File} file
 * @param {{id: string}[]} stored the user's temporary files
 */
async function earlierCopy(upload, file, stored) {
  const print = await printOf(file, currentUser().username);
  const twin = sentBefore.get(print);
  if (twin && (twin.isActive || twin.state === 'paused' || stored.some(({ id }) => id === twin.media))) return twin;
  sentBefore.set(print, upload);
  return null;
}

/**
 * Uploads a sidecar file, such as a cover, replacing any file at that path.
 * @param {File} file
 * @param {string} path
 */
export function sendBeside(file, path) {
  uploads.value = [...uploads.peek(), new Upload(file.name, file.size, { file, path, beside: true, replace: true })];
  pump();
}

/**
 * The unfinished uploads that have the name of a file.
 * @param {File} file
 * @param {boolean} temporary their destination
 */
const unfinishedOf = (file, temporary) =>
  uploads.peek().filter((upload) => upload.state === 'unfinished' && upload.name === file.name && upload.temporary === temporary);

/**
 * Resumes an unfinished upload if the file matches it. Returns whether it did.
 * @param {Found} found
 * @param {Upload[]} resumed gets the upload, if it is of a media file
 * @param {boolean} temporary the destination that the upload must have
 */
async function goesOn(found, resumed, temporary) {
  const { file } = found;
  const started = unfinishedOf(file, temporary);
  const same = (await Promise.all(started.map((upload) => upload.before.is(file)))).map((is, i) => is && started[i]).find(Boolean);
  same?.change({ file, state: 'waiting' });
  if (same && isMedia(found)) resumed.push(same);
  return Boolean(same);
}

function pump() {
  if (!maySend) return;
  const waiting = uploads.peek().filter((upload) => upload.state === 'waiting');
  for (const upload of waiting.slice(0, Math.max(0, atOnce - uploads.peek().filter((one) => one.isMoving && one.file).length))) send(upload);
}

/** @param {Upload} upload */
async function send(upload) {
  upload.change({ state: 'sending', error: '', lasting: false, offline: false, broken: false, marks: [] });
  if (!upload.sending) {
    const error = await loadLibrary().catch((failure) => failure);
    if (upload.state !== 'sending' || upload.sending) return; // it was paused or cancelled meanwhile
    if (error) return hearsFor(upload).failed(error, { lasting: false, signIn: false });
    upload.sending = new Sending(upload.file, currentUser().username, hearsFor(upload), upload.path, upload);
    if (upload.before) upload.sending.goOnWith(upload.before);
  }
  upload.sending.start();
}

/** The callbacks that resumable.js calls for an upload. @param {Upload} upload */
const hearsFor = (upload) => ({
  /** @param {number} sent */
  sent(sent) {
    if (!upload.isMoving) return;
    mark(upload, sent);
    upload.change({ sent, state: sent >= upload.total ? 'saving' : 'sending', broken: false });
  },
  /** @param {number} size */
  limited(size) {
    if (!warnedOfLimit) toast(t('upload.slow'), '', {
      label: t('details.title'), run: () => openSheet({ title: t('upload.slow'), children: h('p', null, t('upload.proxyLimit', { size: bytes(size) })) }),
    });
    warnedOfLimit = true;
  },
  /** @param {number} sent */
  incomplete(sent) {
    upload.change({ state: 'unfinished', sent });
  },
  broken() {
    upload.change({ state: 'sending', broken: true, marks: [] });
  },
  /** @param {api.Uploaded} result */
  done({ name, media, waiting }) {
    upload.change({ savedAs: name, id: waiting, sending: null, before: null, ...(waiting && { state: 'unsynced' }) });
    if (waiting) loadWaitingSoon();
    else finish(upload, media);
    pump();
  },
  /** @type {(error: import('../api.js').ApiError, how: {lasting: boolean, signIn: boolean}) => void} */
  failed(error, { lasting, signIn }) {
    upload.change({
      state: signIn ? 'waiting' : 'failed', error: error.message, lasting, offline: error.status === 0 || needsMesh(error.status),
      ...(lasting && { sending: null, before: null, sent: 0 }),
    });
    if (!signIn) toast(t('upload.failedName', { name: upload.name, detail: error.message }), 'bad');
    pump();
  },
});

/** Marks an upload as done, and removes it from the list after a delay. @param {Upload} upload @param {string} media */
function finish(upload, media) {
  upload.change({ state: 'done', media });
  if (upload.beside) showText(upload.path);
  setTimeout(() => keep((other) => other !== upload), uploads.peek().length > many ? 0 : doneStays);
}

/** @param {Upload} upload */
function pause(upload) {
  upload.sending?.pause();
  upload.change({ state: 'paused' });
  pump();
}

/** @param {Upload} upload */
function goOn(upload) {
  upload.change({ state: 'waiting' });
  pump();
}

/** Cancels an active or paused upload. Removes any other from the list. @param {Upload} upload */
function stop(upload) {
  const cancels = upload.isActive || upload.state === 'paused';
  if (upload.sending) upload.sending.cancel();
  else if (upload.before) giveUp(upload.before);
  upload.change({ sending: null, before: null, sent: 0, ...(cancels && { state: 'cancelled' }) });
  if (!cancels) keep((other) => other !== upload);
  pump();
}

/** Cancels an upload that has not finished. */
export const cancelUpload = stop;

/**
 * Records an upload's progress, to compute its speed.
 * @param {Upload} upload
 * @param {number} sent
 */
function mark({ marks }, sent) {
  const at = performance.now();
  marks.push({ at, sent });
  while (marks.length > 2 && at - marks[0].at > speedWindow) marks.shift();
}

/** Bytes per second over the last seconds; 0 when not known yet. @param {Upload} upload */
function speed({ marks: [first, ...more] }) {
  const last = more.at(-1);
  return last && last.at - first.at > 300 ? ((last.sent - first.sent) * 1000) / (last.at - first.at) : 0;
}

/** The accept attribute of a file input. Browsers have no MIME type, or a wrong one, for many extensions. */
export const acceptedTypes = (forConverting = true) =>
  ['audio/*', 'video/*', ...known.value.extensions.map((ext) => `.${ext}`), ...(forConverting ? subtitleTypes : [])].join();

/** The buttons for uploading files or a whole folder. */
export function ChooseFiles() {
  if (!user.value || onlyPlays.value) return null;
  const accept = acceptedTypes(addsTemporary());
  const onChange = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: input }) => {
    const files = [...(input.files ?? [])];
    if (askedFor) resume(files, askedFor);
    else add(files);
    askedFor = null;
    input.value = ''; // so that the same file can be chosen again
  };
  const handlers = { onChange, onClick: () => { askedFor = null; } }; // not every browser says that its picker was dismissed
  const hidden = addsTemporary(); // their labels promise the library, so the drop zone has buttons of its own
  return [
    h('label', { key: 'folder', class: 'button choose-folder', title: t('upload.folder'), hidden },
      icon('plus', 'icon-small'), h('span', null, t('upload.folder')),
      h('input', { class: 'visually-hidden', id: 'folder-input', type: 'file', webkitdirectory: true, 'aria-label': t('upload.folder'), ...handlers })),
    h('label', { key: 'files', class: 'button choose-files', title: t('upload.drop'), hidden },
      icon('upload', 'icon-small'), h('span', null, t('upload.choose')),
      h('input', {
        class: 'visually-hidden', id: 'file-input', type: 'file', accept, multiple: true, 'aria-label': t('upload.choose'), ...handlers,
      })),
  ];
}

/** The panel that lists the uploads. */
export function Uploads() {
  if (!user.value || uploads.value.length === 0) return null;
  const { active, stopped, unsynced, done, failed } = counts.value;
  const parts = [
    active && tn('upload.active', active), stopped && tn('upload.stopped', stopped), unsynced && tn('upload.unsynced', unsynced),
    !active && done && tn('upload.done', done),
  ];
  const mayClear = failed > 0 || unsynced > 1; // these rows do not leave by themselves
  const fold = t(isFolded.value ? 'upload.unfold' : 'upload.fold');
  return h('section', { class: `card uploads ${isFolded.value ? 'folded' : ''}`, 'aria-labelledby': 'uploads-title' },
    h('div', { class: 'card-head' }, h('h2', { id: 'uploads-title' }, t('upload.title')),
      h('span', { class: 'muted small', id: 'uploads-summary', role: 'status' }, parts.filter(Boolean).join(' · ')),
      mayClear && h(Button, {
        id: 'uploads-clear', class: 'compact push',
        run: () => keep((upload) => upload.isActive || upload.state === 'paused' || upload.state === 'unfinished'),
      }, t('upload.clear')),
      h('button', {
        class: `icon-button ${mayClear ? '' : 'push'}`, type: 'button', id: 'uploads-fold', 'aria-expanded': !isFolded.value,
        'aria-label': fold, title: fold, onClick: () => { isFolded.value = !isFolded.peek(); },
      }, icon('chevron'))),
    !isFolded.value && h('div', { class: 'upload-list' }, h(Rows, {
      ...keys, id: 'uploads', 'aria-labelledby': 'uploads-title', ids: uploads.value.map(({ key }) => key), height: rowHeight,
      row: (key, place) => h(Row, { key, upload: uploads.peek()[place['aria-posinset'] - 1], place }),
    })));
}

/** @type {Partial<Record<State, string>>} */
const icons = { done: 'check', failed: 'alert', paused: 'pause', unfinished: 'clock', unsynced: 'refresh' };

/** @param {{upload: Upload, place: import('../ui/virtuallist.js').Place}} props */
function Row({ upload, place }) {
  upload.changes.value; // redraw on any change
  const { name, state, total, sent } = upload;
  const started = upload.isMoving || state === 'paused' || state === 'unfinished';
  const again = state === 'unfinished' || ((state === 'failed' || state === 'cancelled') && total > 0 && upload.file);
  return h('li', { ...place, class: 'upload', 'data-upload': name, 'data-state': state },
    h('span', { class: 'art' }, icon(icons[state] ?? 'upload')),
    h('div', { class: 'upload-text' },
      h('div', { class: 'upload-line' }, h('strong', { class: 'upload-name', title: upload.path }, h('bdi', null, upload.savedAs || name)),
        h('span', { class: 'number small' }, started && state !== 'saving' && percent(sent / total))),
      h('progress', {
        class: started ? '' : 'idle', max: 1, value: state === 'saving' ? undefined : sent / (total || 1),
        'aria-label': t('upload.progressName', { name }),
      }),
      h('span', { class: 'small muted upload-status' }, statusText(upload))),
    again && h(Button, { tabIndex: -1, class: 'compact', action: 'again', run: () => (state === 'unfinished' ? askFor(upload) : goOn(upload)) },
      t(state === 'unfinished' ? 'upload.chooseAgain' : 'upload.retry')),
    (state === 'waiting' || state === 'sending' || state === 'paused') && h(Button, {
      tabIndex: -1, icon: state === 'paused' ? 'play' : 'pause', action: 'pause',
      label: t(state === 'paused' ? 'upload.resumeName' : 'upload.pauseName', { name }), run: () => (upload.state === 'paused' ? goOn(upload) : pause(upload)),
    }),
    h(Button, {
      tabIndex: -1, icon: 'close', action: 'cancel',
      label: t(started || state === 'waiting' ? 'upload.cancelName' : 'upload.removeName', { name }), run: () => stop(upload),
    }));
}

/** Lets the user pick the file of an unfinished upload. @param {Upload} upload */
function askFor(upload) {
  document.getElementById('file-input')?.click();
  askedFor = upload; // the click has reset it
}

/** @param {Upload} upload */
function statusText(upload) {
  const progress = `${bytes(upload.sent)} / ${bytes(upload.total)}`;
  switch (upload.state) {
    case 'waiting': return t('upload.waiting', { size: bytes(upload.total) });
    case 'paused': return t('upload.paused', { progress });
    case 'unfinished': return t('upload.unfinished', { progress });
    case 'saving': return t('upload.saving');
    case 'unsynced': return t(ownWaiting.value.get(upload.id)?.state === 'refused' ? 'upload.refused' : 'upload.unsynced');
    case 'done': return t(upload.temporary ? 'temp.uploaded' : 'upload.saved', { size: bytes(upload.total) });
    case 'cancelled': return t('upload.cancelled');
    case 'failed': return upload.error;
    default: break;
  }
  if (upload.broken) return t('upload.reconnecting', { progress });
  const rate = speed(upload);
  if (!rate) return progress;
  return t('upload.progress', { progress, rate: `${bytes(rate)}/s`, left: span((upload.total - upload.sent) / rate) });
}

// wireDrop accepts files and folders dropped anywhere on the page, if the user may upload.
function wireDrop() {
  const over = signal(0); // elements that are entered and not left
  const converts = () => addsTemporary() || Boolean(document.querySelector('[data-drop=convert]')?.getClientRects().length);
  effect(() => {
    byId('drop-veil').hidden = over.value <= 0;
    if (over.value > 0) setText(byId('drop-text'), t(converts() ? 'guide.release' : 'upload.release'));
  });
  const wanted = (/** @type {DragEvent} */ { dataTransfer }) => user.peek() !== null && !onlyPlays.peek() && Boolean(dataTransfer?.types.includes('Files'));
  addEventListener('dragenter', (event) => { if (wanted(event)) { event.preventDefault(); over.value += 1; } });
  addEventListener('dragover', (event) => { if (wanted(event)) event.preventDefault(); });
  addEventListener('dragleave', (event) => { if (wanted(event)) over.value -= 1; });
  addEventListener('drop', (event) => {
    over.value = 0;
    if (!wanted(event)) return;
    event.preventDefault();
    const dropped = [...(event.dataTransfer?.items ?? [])];
    if (converts()) addForConverting(dropped);
    else add(dropped);
  });
}
