// @ts-check
// The queue panel, where the user views and reorders the play queue.
//
// For tests and scripts: #playlist-toggle #playlist #playlist-save #playlist-search #tracks [data-key][data-track=NAME] with [data-action=play|move|remove].

import { useLayoutEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { computed, signal } from '../../vendor/preact/signals.js';
import { collect } from '../library/actions.js';
import { Press } from './playerbar.js';
import { Cover } from '../ui/cover.js';
import { clock } from '../format.js';
import { t } from '../i18n.js';
import { tag, titleOf } from '../media.js';
import { icon } from '../ui/components.js';
import { entries, move, paused, playingKey, remove, start, toggle } from './queue.js';
import { Rows } from '../ui/virtuallist.js';
import { search } from '../library/search.js';

/** @typedef {import('./queue.js').Entry} Entry */

const rowHeight = 52; // pixels

export const isOpen = signal(false);
const typed = signal('');
const dragged = signal({ key: '', over: '' }); // keys of the dragged entry and of the drop target

const byKey = computed(() => new Map(entries.value.map((entry, at) => [entry.key, { entry, at }])));
const shown = computed(() => {
  if (!typed.value) return entries.value.map(({ key }) => key);
  const wanted = search(typed.value);
  return entries.value.filter(({ item }) => wanted(`${item.name} ${titleOf(item)} ${tag(item, 'artist')}`)).map(({ key }) => key);
});

/** @param {boolean} open */
export function showQueue(open) {
  isOpen.value = open;
  typed.value = '';
  if (!open) document.getElementById('playlist-toggle')?.focus();
}

/** The button that shows or hides the queue. */
export const QueueToggle = () => h(Press, {
  id: 'playlist-toggle', icon: 'queue', label: t('playlist.toggle'), 'aria-controls': 'playlist',
  'aria-expanded': isOpen.value, run: () => showQueue(!isOpen.peek()),
});

/** @param {{isFixed?: boolean}} props isFixed: it is a part of the large player, and cannot be closed */
export function UpNext({ isFixed = false }) {
  const box = useRef(/** @type {HTMLDivElement | null} */ (null));
  useLayoutEffect(() => {
    if (!box.current) return;
    box.current.scrollTop = Math.max(0, (byKey.peek().get(playingKey.peek())?.at ?? 0) - 2) * rowHeight;
    // On touch screens, the keyboard would cover the queue.
    if (!isFixed && matchMedia('(pointer: fine)').matches) document.getElementById('playlist-search')?.focus();
  }, [isOpen.value]);
  if (!isOpen.value && !isFixed) return null;
  const close = t('dialog.close');
  const save = t('playlist.save');
  return h('section', {
    class: `playlist ${isFixed ? '' : 'card'}`, id: 'playlist', 'aria-labelledby': 'playlist-title',
    onKeyDown: (/** @type {KeyboardEvent} */ event) => { if (event.key === 'Escape') showQueue(false); },
  },
  h('div', { class: 'card-head' },
    h('h2', { id: 'playlist-title' }, t('playlist.title')), h('span', { class: 'badge', id: 'playlist-count' }, entries.value.length),
    h('button', {
      class: 'icon-button push', type: 'button', id: 'playlist-save', 'aria-label': save, title: save,
      onClick: () => collect(entries.peek().map(({ item }) => item)),
    }, icon('plus')),
    !isFixed && h('button', {
      class: 'icon-button', type: 'button', id: 'playlist-close', 'aria-label': close, title: close, onClick: () => showQueue(false),
    }, icon('close'))),
  h('span', { class: 'input-icon playlist-search' }, icon('search', 'icon-small'), h('input', {
    class: 'input compact', id: 'playlist-search', type: 'search', autocomplete: 'off',
    placeholder: t('playlist.search'), 'aria-label': t('playlist.search'), value: typed.value,
    onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { typed.value = currentTarget.value; },
  })),
  h('div', { class: 'tracks-box', ref: box },
    h(Rows, {
      id: 'tracks', class: 'tracks', 'aria-labelledby': 'playlist-title', ids: shown.value, height: rowHeight,
      row: (id, place) => h(Row, { key: id, id, ...place }),
    })),
  shown.value.length === 0 && h('p', { class: 'muted small playlist-none' }, t('playlist.none')));
}

/** @param {{id: string} & import('../ui/virtuallist.js').Place} props */
function Row({ id, ...place }) {
  const there = byKey.value.get(id);
  if (!there) return null;
  const { entry: { item }, at } = there;
  const plays = playingKey.value === id;
  const { key, over } = dragged.value;
  const removeLabel = t('playlist.remove', { name: item.name });
  return h('li', { ...place, class: `track ${plays ? 'current' : ''} ${key === id ? 'dragged' : ''} ` +
    `${over !== id ? '' : at > (byKey.value.get(key)?.at ?? 0) ? 'drop-below' : 'drop-above'}`,
    'data-key': id, 'data-track': item.name, 'aria-current': plays ? 'true' : undefined },
    h('button', { class: 'track-play', type: 'button', 'data-action': 'play', onClick: () => (plays ? toggle() : start(id)) },
      h(Cover, { item }),
      h('span', { class: 'track-text' }, h('span', { class: 'track-title' }, h('bdi', null, titleOf(item))),
        h('span', { class: 'track-artist muted small' }, h('bdi', null, tag(item, 'artist')))),
      plays
        ? h('span', { class: `equalizer ${paused.value ? 'paused' : ''}`, 'aria-hidden': 'true' }, h('i', null), h('i', null), h('i', null))
        : h('span', { class: 'number small muted' }, clock(item.duration ?? NaN))),
    h('button', { class: 'icon-button', type: 'button', 'data-action': 'remove', 'aria-label': removeLabel, title: removeLabel, onClick: () => remove(id) },
      icon('close', 'icon-small')),
    !typed.value && h('button', {
      class: 'icon-button grip', type: 'button', 'data-action': 'move', title: t('playlist.moveHint'),
      'aria-label': t('playlist.move', { name: item.name, at: at + 1, of: entries.value.length }),
      onPointerDown: (/** @type {PointerEvent} */ event) => drag(event, id),
      onKeyDown: (/** @type {KeyboardEvent} */ event) => {
        const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
        if (!by) return;
        event.preventDefault();
        move(id, at + by);
        // A moved element loses the focus.
        requestAnimationFrame(() => /** @type {HTMLElement | null} */ (document.querySelector(`#tracks [data-key="${id}"] .grip`))?.focus());
      },
    }, icon('list', 'icon-small')));
}

/**
 * Tracks the pointer until the entry is dropped. Scrolls the queue near its edges.
 * @param {PointerEvent} press
 * @param {string} key
 */
function drag(press, key) {
  if (press.button) return;
  const grip = /** @type {HTMLElement} */ (press.currentTarget);
  press.preventDefault();
  grip.focus({ preventScroll: true }); // preventDefault also suppresses the focus
  const box = /** @type {HTMLElement} */ (grip.closest('.tracks-box'));
  const over = new AbortController();
  dragged.value = { key, over: '' };
  addEventListener('pointermove', ({ clientX, clientY }) => {
    const { top, bottom } = box.getBoundingClientRect();
    if (clientY < top + 30) box.scrollBy(0, -12);
    if (clientY > bottom - 30) box.scrollBy(0, 12);
    const row = /** @type {HTMLElement | null | undefined} */ (document.elementFromPoint(clientX, clientY)?.closest('#tracks [data-key]'));
    if (row) dragged.value = { key, over: row.dataset.key ?? '' };
  }, { signal: over.signal });
  const end = (/** @type {boolean} */ drop) => () => {
    over.abort();
    const place = byKey.peek().get(dragged.peek().over)?.at;
    dragged.value = { key: '', over: '' };
    if (drop && place !== undefined) move(key, place);
  };
  addEventListener('pointerup', end(true), { signal: over.signal });
  addEventListener('pointercancel', end(false), { signal: over.signal });
}
