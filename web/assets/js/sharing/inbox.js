// @ts-check
// The page of an upload link, where visitors send files to a user's library.
//
// For tests and scripts: #inbox-files (the <input type=file>), #inbox [data-name=NAME][data-state=waits|comes|done|failed].

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { bytes, dateTime } from '../format.js';
import { t } from '../i18n.js';
import { icon } from '../ui/components.js';
import { problemText } from '../problem.js';

/** @typedef {{file: File, state: 'waits' | 'comes' | 'done' | 'failed', sent: number, why: string}} Sending */

const files = signal(/** @type {Sending[]} */ ([]));
let under = false; // an upload is running

addEventListener('beforeunload', (event) => { if (files.peek().some(({ state }) => state === 'waits' || state === 'comes')) event.preventDefault(); });

/** @param {File} file @param {Partial<Sending>} change */
const note = (file, change) => { files.value = files.value.map((one) => (one.file === file ? { ...one, ...change } : one)); };

/** @param {Iterable<File>} chosen */
function add(chosen) {
  files.value = [...files.value, ...[...chosen].map((file) => /** @type {Sending} */ ({ file, state: 'waits', sent: 0, why: '' }))];
  sendNext();
}

/** Uploads one file at a time, to leave bandwidth for others on the same connection. */
async function sendNext() {
  const next = files.value.find(({ state }) => state === 'waits');
  if (under || !next) return;
  under = true;
  note(next.file, { state: 'comes' });
  try {
    await send(next.file);
    note(next.file, { state: 'done' });
  } catch (error) {
    note(next.file, { state: 'failed', why: /** @type {Error} */ (error).message });
  }
  under = false;
  sendNext();
}

/** @param {File} file @returns {Promise<void>} */
const send = (file) => new Promise((done, fail) => {
  const request = new XMLHttpRequest(); // fetch does not report upload progress
  request.open('POST', `${location.pathname}/files?name=${encodeURIComponent(file.name)}`);
  request.upload.addEventListener('progress', ({ loaded }) => note(file, { sent: loaded }));
  request.addEventListener('error', () => fail(new Error(t('link.offline'))));
  request.addEventListener('load', () => {
    if (request.status === 200) return done();
    let problem = null;
    try { problem = JSON.parse(request.responseText); } catch { /* a proxy answered */ }
    fail(new Error(problemText(request.status, problem)));
  });
  request.send(file);
});

/** @param {Sending} one */
const stateText = ({ file, state, sent, why }) => ({
  waits: t('inbox.waits'), comes: `${Math.floor(100 * sent / file.size)} %`, done: t('inbox.done'), failed: why,
})[state];

/** @param {{title: string, by: string, until?: string, room: number}} props */
export function Inbox({ title, by, until, room }) {
  const drop = (/** @type {DragEvent} */ event) => { event.preventDefault(); add(event.dataTransfer?.files ?? []); };
  return h('section', { class: 'card linked-gone', id: 'inbox', onDragOver: (/** @type {DragEvent} */ event) => event.preventDefault(), onDrop: drop },
    icon('upload'),
    h('h1', null, h('bdi', null, title || t('inbox.title', { name: by }))),
    h('p', { class: 'muted' }, t('inbox.text', { name: by, room: bytes(room) }), until && ` ${t('share.until', { when: dateTime(until) })}.`),
    h('label', { class: 'button primary' }, h('span', null, t('inbox.choose')),
      h('input', {
        class: 'visually-hidden', id: 'inbox-files', type: 'file', multiple: true,
        onChange: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { add(currentTarget.files ?? []); currentTarget.value = ''; },
      })),
    files.value.length > 0 && h('ul', { class: 'linked-items', 'aria-live': 'polite' },
      files.value.map((one, place) => h('li', { key: place, 'data-name': one.file.name, 'data-state': one.state },
        h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, one.file.name))),
        h('span', { class: 'muted small' }, stateText(one))))));
}
