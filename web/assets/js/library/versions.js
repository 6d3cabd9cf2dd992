// @ts-check
// The versions of a song or video: the list in its details, and the choice of the one that this browser plays.
//
// For tests and scripts: #versions [data-version=ID] with [data-action=play-version|download-version].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button } from '../ui/components.js';
import { bytes } from '../format.js';
import { t } from '../i18n.js';
import { extension, resolutionOf } from '../media.js';
import { supportedOf } from '../player/playbackinfo.js';
import { playsFile } from '../player/source.js';

/** @typedef {import('../media.js').Item} Item */

/** @type {(item: Item) => Promise<Item[]>} */
export const versionsOf = async ({ id }) => (await api.list(`media/${id}/versions`, {})).items;

/**
 * The version of an item that suits this browser: one that needs no conversion, or whose file is not missing.
 * @param {Item} item
 * @returns {Promise<Item>}
 */
export async function suitable(item) {
  const isThere = !item.missing_at && !item.away_at && !item.lost_at;
  if (!item.versions || (isThere && playsFile(document.createElement('video'), item))) return item;
  try {
    const supports = new Set((await versionsOf(item)).flatMap((one) => [...supportedOf(one), playsFile(document.createElement('video'), one) && one.type]));
    const { version } = await api.list(`media/${item.id}/playback`, { supports: [...supports].filter(Boolean).join() });
    return version ?? item;
  } catch {
    return item; // it is converted while it plays
  }
}

/** Hook for the result of suitable. @param {Item} item */
export function useSuitable(item) {
  const found = useSignal({ of: item.id, version: item });
  useEffect(() => {
    suitable(item).then((version) => { found.value = { of: item.id, version }; });
  }, [item.id, item.versions]);
  return found.value.of === item.id && found.value.version.id !== item.id ? found.value.version : item;
}

/** @param {Item} item */
const labelOf = (item) => [...new Set([item.version, resolutionOf(item), extension(item.name).toUpperCase(), bytes(item.size)])].filter(Boolean).join(' · ');

/**
 * The list of an item's versions, if it has several.
 * @param {{item: Item, play: (version: Item) => unknown, download: (version: Item) => unknown}} props
 */
export function Versions({ item, play, download }) {
  const all = useSignal(/** @type {Item[]} */ ([]));
  useEffect(() => {
    all.value = [];
    if (item.versions) versionsOf(item).then((items) => { all.value = items; }, () => {}); // the page works without the list
  }, [item.id, item.versions]);
  if (all.value.length < 2) return null;
  return h('section', null,
    h('h3', null, t('versions.title')),
    h('ul', { class: 'grants', id: 'versions' }, all.value.map((one) => h('li', { key: one.id, 'data-version': one.id },
      h('span', { class: 'item-text' },
        h('strong', { class: 'item-name' }, h('bdi', null, labelOf(one))), h('span', { class: 'item-sub muted small' }, h('bdi', null, one.name))),
      h(Button, { icon: 'play', action: 'play-version', label: t('versions.play', { name: one.name }), run: () => play(one) }),
      h(Button, { icon: 'download', action: 'download-version', label: t('action.downloadName', { name: one.name }), run: () => download(one) })))));
}
