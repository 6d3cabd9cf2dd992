// @ts-check
// The top of the Conversions view: the files that were uploaded last, and what to convert them to. A file that is still uploading is
// converted when it arrives.
//
// For tests and scripts: #tray with [data-name=NAME] [data-action=remove], [data-preset=NAME], [data-format=NAME], #tray-more, #tray-clear.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { calm } from '../channel.js';
import { Button, icon } from '../ui/components.js';
import { FileButton } from '../ui/filebutton.js';
import { openConvert } from './convert.js';
import { formatText, kindOf, known, learn, purposeText } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { mediaGone } from '../media.js';
import { loadPresets, presetFacts, presets } from './presets.js';
import { view } from '../router.js';
import { converted, convertMany } from './submit.js';
import { queued, states } from '../uploads/uploads.js';

/** @typedef {import('../uploads/uploads.js').Upload} Upload */
/** @typedef {{output_format: string, purpose?: string}} Output */
/** @typedef {{upload: Upload, batch: object, isDropped: boolean, output?: Output, why?: string}} Slot isDropped: on this view; why: the reason of a refusal */

const listed = 5; // files

const slots = signal(/** @type {Slot[]} */ ([]));

/** The files that can be converted, and wait for a choice. */
function unchosen() {
  states.value; // uploads may fail
  return slots.value.filter(({ output, upload }) => !output && !upload.lasting);
}

// Files that are dropped on this view add up. Any other upload starts anew, so that one click never converts an earlier import.
queued.on((/** @type {Upload[]} */ uploads, /** @type {object} */ batch) => {
  const isDropped = view.peek() === 'conversions';
  const kept = slots.peek().filter((slot) => slot.batch === batch || (!slot.upload.lasting && (slot.output || (isDropped && slot.isDropped))));
  slots.value = [...kept, ...uploads.map((upload) => ({ upload, batch, isDropped }))];
});
converted.on((/** @type {string[]} */ _, /** @type {string[]} */ files) => {
  const done = new Set(files);
  slots.value = slots.peek().filter(({ upload, output }) => output || !done.has(upload.media));
});
mediaGone.on((/** @type {{id: string}} */ { id }) => {
  if (slots.peek().some(({ upload }) => upload.media === id)) slots.value = slots.peek().filter(({ upload }) => upload.media !== id);
});
states.subscribe(calm(convertArrived, 50, 500));

/** @param {Upload} upload */
const kindOfUpload = ({ name, file }) => kindOf(name.slice(name.lastIndexOf('.') + 1).toLowerCase()) || (file?.type.startsWith('audio/') ? 'audio' : 'video');

/** @param {Slot} slot */
const itemOf = ({ upload }) => ({ id: upload.media, name: upload.savedAs || upload.name, kind: kindOfUpload(upload) });

/** Converts the chosen files that have arrived, and forgets the cancelled ones. */
async function convertArrived() {
  const keyOf = (/** @type {Slot} */ slot) => (slot.upload.media ? JSON.stringify([slot.upload.media, slot.output]) : slot);
  const distinct = [...new Map(slots.peek().map((slot) => [keyOf(slot), slot])).values()]; // a file may have been dropped twice
  const arrived = new Set(distinct.filter(({ output, upload }) => output && upload.media));
  slots.value = distinct.filter((slot) => !arrived.has(slot) && slot.upload.state !== 'cancelled');
  for (const [output, some] of Map.groupBy(arrived, (slot) => slot.output)) {
    const { refused } = await convertMany(some.map(itemOf), output);
    if (!refused.length) continue;
    const reasons = new Map(refused.map(({ item, why }) => [item.id, why]));
    const back = some.filter(({ upload }) => reasons.has(upload.media)).map((slot) => ({ ...slot, output: undefined, why: reasons.get(slot.upload.media) }));
    slots.value = [...back, ...slots.peek()];
    if (view.peek() !== 'conversions') toast(`${tn('convert.refused', refused.length)} ${refused[0].why}`, 'bad');
  }
}

/** @param {Output} output */
function choose(output) {
  slots.value = slots.peek().filter(({ upload }) => !upload.lasting).map((slot) => (slot.output ? slot : { ...slot, output, why: '' }));
  return convertArrived();
}

/** @param {{slot: Slot}} props */
function File({ slot }) {
  const { upload, output, why } = slot;
  upload.changes.value; // redraw on any change
  const { name, kind } = itemOf(slot);
  const failure = why || (upload.state === 'failed' && upload.error);
  const status = failure || (output ? t('tray.then', { format: output.output_format.toUpperCase() }) : !upload.media && t('tray.uploading'));
  return h('li', { 'data-name': upload.name }, icon(kind === 'audio' ? 'music' : 'film'),
    h('span', { class: 'item-text' }, h('bdi', { class: 'item-name' }, name), status && h('span', { class: `small ${failure ? 'bad' : 'muted'}` }, status)),
    h(Button, {
      icon: 'close', action: 'remove', label: t('tray.remove', { name }),
      run: () => { slots.value = slots.peek().filter((other) => other !== slot); },
    }));
}

/** The presets and formats that suit some files. @param {{waiting: Slot[]}} props */
function Targets({ waiting }) {
  useEffect(() => { learn().then(loadPresets).catch((error) => toast(error.message, 'bad')); }, []);
  const hasVideo = waiting.some(({ upload }) => kindOfUpload(upload) === 'video');
  /** @type {<T extends {kind: string}>(all: T[]) => T[]} */
  const suited = (all) => (hasVideo ? ['video', 'audio'] : ['audio']).flatMap((kind) => all.filter((one) => one.kind === kind));
  /** @type {(data: object, title: string, text: string, output: Output) => import('../ui/components.js').Children} */
  const target = (data, title, text, output) =>
    h('button', { ...data, key: text, class: 'button compact', type: 'button', title, onClick: () => choose(output) }, text);
  return h('div', { class: 'tray-targets', role: 'group', 'aria-labelledby': 'tray-title' },
    h('h3', { id: 'tray-title' }, tn('tray.choose', waiting.length)),
    h('div', null,
      suited(known.value.formats).map((one) => target({ 'data-format': one.name }, formatText(one), one.name.toUpperCase(), { output_format: one.name }))),
    h('div', null, suited(presets.value)
      .map((one) => target({ 'data-preset': one.name }, presetFacts(one), purposeText(one), { output_format: one.format, purpose: one.name })),
      waiting.every(({ upload }) => upload.media) && h(Button,
        { id: 'tray-more', class: 'compact quiet', run: () => openConvert(waiting.map(itemOf)) }, `${t('convert.options')}…`),
      h(Button, { id: 'tray-clear', class: 'compact quiet', run: () => { slots.value = slots.peek().filter(({ output }) => output); } }, t('tray.clear'))));
}

/** The drop zone with its files. */
export function Tray() {
  const [all, waiting] = [slots.value, unchosen()];
  return h('section', { id: 'tray', class: 'tray', 'aria-label': t('tray.drop') },
    h('div', { class: 'tray-drop' }, icon('upload'),
      h('div', null, h('strong', null, t('tray.drop')), h('p', { class: 'muted' }, t('tray.hint'))),
      h(FileButton, { input: 'file-input', class: all.length ? '' : 'primary' }, t('tray.pick'))),
    all.length > 0 && h('ul', { class: 'tray-files' }, all.slice(0, listed).map((slot) => h(File, { key: slot.upload.key, slot })),
      all.length > listed && h('li', { class: 'muted' }, tn('tray.others', all.length - listed))),
    waiting.length > 0 && h(Targets, { waiting }));
}
