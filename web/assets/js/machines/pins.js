// @ts-check
// "Keep a copy here": stores a folder, an album or a series in the home of the page's node.
//
// For tests and scripts: [data-action=pin|unpin], #pinned-above.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { computed, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button, icon } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { bytes } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { onlyPlays } from '../state.js';
import { hasHomes, loadZones } from './zones.js';

/** @typedef {import('./zones.js').Pin} Pin */
/** @typedef {{folder?: string, owner?: string, album?: string, series?: string}} Target the body of POST /pins */

const pins = signal(/** @type {Pin[]} */ ([])); // the user's own, in this home
const mayPin = computed(() => hasHomes.value && !onlyPlays.value);

// Keeping a copy twice does no harm.
const loadPins = () => api.pins().then((/** @type {Pin[]} */ all) => { pins.value = all.filter(({ here, by, gone }) => here && !by && !gone); }, () => {});

/** The display name of what a pin keeps. @param {Pin} pin */
export function nameOfPin({ name, owner, gone }) {
  if (gone) return t('pin.gone');
  const library = owner ? t('folder.of', { name: owner }) : '';
  return [library, name].filter(Boolean).join(' / ') || t('pin.everything');
}

/** The number and size of a pin's files. @param {Pin} pin */
export const sizeOfPin = (pin) => `${tn('pin.files', pin.files)} · ${bytes(pin.bytes)}`;

/** The pins of folders in one library. @param {Target} target */
const folderPins = ({ owner = '' }) => pins.value.filter((pin) => pin.kind === 'folder' && (pin.owner ?? '') === owner);

/** @param {Target} target */
function pinOf(target) {
  if (target.folder !== undefined) return folderPins(target).find(({ name }) => name === target.folder);
  return pins.value.find(({ kind, of }) => kind !== 'folder' && of === target[kind]);
}

/** The pin of a folder that contains the target folder. @param {Target} target */
const pinAbove = (target) => folderPins(target).find(({ name }) => target.folder && (!name || target.folder.startsWith(`${name}/`)));

/** @param {Target} target */
async function keepCopy(target) {
  try {
    /** @type {Pin} */
    const pin = await api.addPin(target);
    await loadPins();
    toast(t('pin.added', { name: nameOfPin(pin), home: pin.zone }), 'good');
  } catch (error) {
    toast(error.message, 'bad');
  }
}

/** Asks before removing a pin, because copying it again may take hours. @param {Pin} pin */
export const openUnpin = (pin) => openSheet({
  title: t('pin.stop'),
  name: `${nameOfPin(pin)} · ${sizeOfPin(pin)}`,
  confirm: t('pin.stop.confirm'),
  async run() {
    await api.removePin(pin.id);
    await Promise.all([loadPins(), loadZones()]);
  },
  children: h('p', null, t('pin.stop.text', { home: pin.zone })),
});

/**
 * The entry of a menu that keeps a copy or stops doing so. The page must also show a KeepCopy, which fetches the pins.
 * @param {Target} target
 * @returns {import('../ui/menu.js').Entry | false}
 */
export function pinOffer(target) {
  if (!mayPin.peek()) return false;
  const pin = pinOf(target);
  if (pin) return { action: 'unpin', icon: 'close', text: t('pin.stop'), run: () => openUnpin(pin) };
  return !pinAbove(target) && { action: 'pin', icon: 'home', text: t('pin.add'), run: () => keepCopy(target) };
}

/** The mark on a row whose folder is kept in this home. @param {{target: Target}} props */
export const PinMark = ({ target }) => (mayPin.value && pinOf(target) ? h('span', { class: 'badge accent' }, t('pin.kept')) : null);

/** The button that keeps a copy, or shows that one is kept and stops that. @param {{target: Target, class?: string}} props */
export function KeepCopy({ target, class: look = 'quiet compact' }) {
  const isOffered = mayPin.value;
  useEffect(() => { if (isOffered) loadPins(); }, [isOffered]);
  if (!isOffered) return null;
  const pin = pinOf(target);
  if (pin) return h(Button, { icon: 'check', class: look, action: 'unpin', run: () => openUnpin(pin) }, t('pin.kept'));
  const above = pinAbove(target);
  if (above) return h('p', { class: 'pinned-above small muted', id: 'pinned-above' },
    icon('check', 'icon-small'), h('span', null, t('pin.above', { name: nameOfPin(above) })));
  return h(Button, { icon: 'home', class: look, action: 'pin', run: () => keepCopy(target) }, t('pin.add'));
}
