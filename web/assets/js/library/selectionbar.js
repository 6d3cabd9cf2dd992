// @ts-check
// The item count of a list, and the action bar for selected items.
//
// For tests and scripts: #select-all #selection-count #selection-NAME, where NAME is collect, play, share, download, edit, convert, open,
// delete or clear.

import { useLayoutEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { collect, edit, playCollection, remove, save } from './actions.js';
import { openConvert } from '../conversions/convert.js';
import { converted } from '../conversions/submit.js';
import { confirmed } from '../ui/dialog.js';
import { openToOthers } from '../sharing/grants.js';
import { t, tn } from '../i18n.js';
import { makeLink } from '../sharing/linkform.js';
import { MoreButton } from '../ui/menu.js';
import { Button } from '../ui/components.js';
import { namesOf } from './remove.js';
import { clear, mark, selected } from './selection.js';
import { onlyPlays } from '../state.js';

/** @typedef {import('../media.js').Item} Item */
/**
 * @typedef {object} Listed
 * @property {string[]} ids of the loaded items
 * @property {number} total including items not fetched yet; -1 if unknown
 * @property {() => Item[]} items the loaded items
 * @property {() => Promise<Item[]>} all fetches the others too
 */

/** @param {Listed} props */
export function Count({ ids, total, items, all }) {
  const some = ids.filter((id) => selected.value.has(id)).length;
  const isAll = some > 0 && some === (total < 0 ? ids.length : total);
  const choose = async (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget: { checked } }) => mark(checked ? await all() : items(), checked);
  return h('label', { class: 'count' }, h('span', null, total < 0 ? t('selection.all') : tn('library.count', total)),
    h('input', {
      class: 'item-check', type: 'checkbox', id: 'select-all', title: t('selection.all'), 'aria-label': t('selection.all'), checked: isAll,
      indeterminate: some > 0 && !isAll, onChange: choose,
    }));
}

/** Fetches all items of the list that is shown, if there is one. @type {Listed['all'] | null} */
let listed = null;

/**
 * Registers a list as the target of "Select all". An item that leaves it is no longer selected.
 * @param {Listed['all']} all
 * @param {string[]} ids of its loaded items
 */
export function useSelectable(all, ids) {
  const before = useRef(ids);
  useLayoutEffect(() => {
    const chosen = selected.peek();
    const there = new Set(chosen.size ? ids : []);
    const gone = before.current.flatMap((id) => (there.has(id) ? [] : chosen.get(id) ?? []));
    before.current = ids;
    if (gone.length) mark(gone, false);
  }, [ids]);
  useLayoutEffect(() => {
    listed = all;
    return () => { if (listed === all) listed = null; };
  });
}

// An action with a dialog ends the selection only once it is confirmed.
confirmed.on(clear);
converted.on(clear);

/** The actions on the selected items. @returns {import('../ui/menu.js').Entry[]} */
export function selectionOffers() {
  const chosen = [...selected.value.values()];
  const mine = onlyPlays.value ? [] : chosen.filter(({ owner }) => !owner); // only owners can change their items
  const some = mine.length > 0;
  /** @type {(false | [action: string, icon: string, run: () => unknown])[]} */
  const table = [
    ['collect', 'plus', () => collect(chosen)],
    ['play', 'play', () => { playCollection(chosen); clear(); }],
    some && ['share', 'share', () => makeLink(namesOf(mine), { media: mine.map(({ id }) => id) }, mine.length === 1 ? mine[0].kind : '')],
    some && ['open', 'people', () => openToOthers(namesOf(mine), mine.map(({ id, kind }) => ({ kind: 'media', id, video: kind === 'video' })))],
    ['download', 'download', () => { save(chosen); clear(); }],
    some && ['edit', 'edit', () => edit(mine)],
    !onlyPlays.value && ['convert', 'convert', () => openConvert(chosen)],
    some && ['delete', 'trash', () => remove(mine)],
  ];
  return table.filter((row) => row !== false).map(([action, icon, run]) => ({ action, icon, run, text: t('selection.' + action) }));
}

/** The bar. */
export function Selection() {
  if (!selected.value.size) return null;
  const [first, ...others] = selectionOffers();
  return h('div', { class: 'selection', role: 'group', 'aria-label': t('selection.label') },
    h('span', { id: 'selection-count', role: 'status' }, tn('selection.count', selected.value.size)),
    h(Button, { id: 'selection-collect', icon: first.icon, class: 'compact first', run: first.run }, first.text),
    others.map(({ action, icon, run, text }) => h(Button, { key: action, id: `selection-${action}`, icon, class: 'compact other', label: text, run }, text)),
    h(MoreButton, { name: t('selection.label'), entries: () =>
      [Boolean(listed) && { action: 'all', icon: 'check', text: t('selection.all'), run: async () => mark(await listed?.() ?? [], true) }, ...others] }),
    h(Button, { id: 'selection-clear', icon: 'close', label: t('selection.clear'), run: clear }));
}
