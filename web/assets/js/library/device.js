// @ts-check
// The view of the downloads on this device, and the button that saves one.
//
// For tests and scripts: #device [data-kept=NAME] with [data-action=play|drop]; #device-room #device-back; #collection [data-action=keep].

import { h } from '../../vendor/preact/preact.js';
import { useSignalEffect, useSignal } from '../../vendor/preact/signals.js';
import { playCollection } from './actions.js';
import { addressOf, go } from '../router.js';
import { isBack, plays } from '../offline.js';
import { Cover } from '../ui/cover.js';
import { bytes, clock } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { canKeep, coming, drop, keep, kept } from './downloads.js';
import { titleOf } from '../media.js';
import { Button, Empty, icon } from '../ui/components.js';
import { now } from '../player/queue.js';
import { alone } from '../state.js';

/** @typedef {import('./downloads.js').Kept} One */

/** @param {One} one */
async function remove(one) {
  await drop(one);
  toast(t('device.dropped', { name: one.name }), 'good');
}

/**
 * The button that downloads an album, a playlist, a film or a season for offline use, or links to the finished download.
 * @param {{kind: import('./downloads.js').Kind, id: string, name: string, class?: string}} props
 */
export function Keep({ kind, id, name, class: look = 'quiet compact' }) {
  if (!canKeep || !id) return null;
  const there = kept.value.find((one) => one.kind === kind && one.id === id);
  const here = coming.value?.id === id ? coming.value : null;
  const run = async () => {
    if (coming.peek()) return toast(t('device.busy'));
    try {
      const left = await keep(kind, id, name, plays);
      if (left) toast(tn('device.left', left), 'bad');
      else toast(t('device.done', { name }), 'good', { label: t('device.show'), run: () => go(addressOf('device')) });
    } catch (error) {
      toast(error.name === 'QuotaExceededError' ? t('device.full') : error.message, 'bad');
    }
  };
  if (there && !here) return h(Button,
    { key: 'kept', icon: 'check', class: look, action: 'kept', label: t('device.kept'), run: () => go(addressOf('device')) }, t('device.kept'));
  return h(Button, { key: 'keep', icon: 'download', class: look, action: 'keep', label: t('device.keep'), run },
    here ? t('device.coming', here) : t('device.keep'));
}

/** The storage used by downloads, and the browser's quota. */
function Room() {
  const whole = useSignal(0);
  useSignalEffect(() => {
    kept.value;
    navigator.storage?.estimate?.().then(({ quota = 0 }) => { whole.value = quota; }, () => {});
  });
  const size = bytes(kept.value.reduce((sum, one) => sum + one.bytes, 0));
  return h('span', { id: 'device-room' }, whole.value ? t('device.room', { size, whole: bytes(whole.value) }) : size);
}

/** @param {{one: One}} props */
const Card = ({ one }) => h('li', { class: 'card kept', 'data-kept': one.name },
  h('div', { class: 'kept-head' },
    h(Cover, { item: { ...one.items[0], kind: { playlist: 'mix', album: 'album', film: 'video', season: 'video' }[one.kind] }, size: 320 }),
    h('div', { class: 'kept-text' }, h('strong', null, h('bdi', null, one.name)),
      h('span', { class: 'muted small' }, `${tn('library.count', one.items.length)} · ${bytes(one.bytes)}`)),
    h(Button, {
      icon: 'play', class: 'primary', action: 'play', label: t('action.playName', { name: one.name }), run: () => playCollection(one.items),
    }, t('audio.play')),
    h(Button, { icon: 'trash', action: 'drop', label: t('device.drop', { name: one.name }), run: () => remove(one) })),
  h('ol', { class: 'kept-items' }, one.items.map((item, at) => h('li', { key: `${at} ${item.id}` },
    h('button', { type: 'button', 'aria-current': now.value.id === item.id ? 'true' : undefined, onClick: () => playCollection(one.items, at) },
      h('bdi', null, titleOf(item)), h('span', { class: 'number small muted' }, clock(item.duration)))))));

/** The view. */
export const Device = () => [
  h('h1', { key: 'title', class: 'page-title' }, t('device.title')),
  alone.value && !isBack.value && h('p', { key: 'alone', class: 'notice', role: 'status' }, icon('info'), t('device.alone')),
  isBack.value && h('p', { key: 'back', class: 'notice good', role: 'status' }, icon('check'),
    h('span', null, t('device.back'), ' ', h('a', { id: 'device-back', href: '/app/library', target: '_self' }, t('device.open')))),
  kept.value.length > 0 && h('p', { key: 'room', class: 'muted' }, h(Room, null)),
  kept.value.length === 0 && h(Empty, { key: 'none', icon: 'phone', title: t('device.none'), hint: t(canKeep ? 'device.noneHint' : 'device.insecure') }),
  h('ul', { key: 'kept', class: 'kept-list' }, kept.value.map((one) => h(Card, { key: `${one.kind} ${one.id}`, one }))),
];
