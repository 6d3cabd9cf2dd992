// @ts-check
// Placeholders for a list that is loading, has failed to load, or is empty.
//
// For tests and scripts: .skeleton, #failed with [data-action=retry], .empty, #unknown.

import { h } from '../../vendor/preact/preact.js';
import { addressOf, asked } from '../router.js';
import { t } from '../i18n.js';
import { kept } from '../library/downloads.js';
import { useMedia } from '../library/lists.js';
import { Button, Empty, icon, Note } from './components.js';

/** @typedef {'rows' | 'cards' | 'hero'} Shape */

/** Grey placeholder shapes, shown while loading. @param {{shape: Shape}} props */
export const Skeleton = ({ shape }) => h('div', { class: `skeleton of-${shape}`, role: 'status', 'aria-busy': 'true', 'aria-label': t('state.loading') },
  Array.from({ length: shape === 'hero' ? 2 : 12 }, (_, n) => h('div', { key: n })));

/** @param {{list: import('../store.js').List<any>}} props */
export const Failed = ({ list }) => h(Note, { id: 'failed', icon: 'alert', look: 'bad', role: 'alert', title: t('state.failed'), text: list.failure.value },
  h(Button, { icon: 'refresh', class: 'compact', action: 'retry', run: () => list.load() }, t('play.again')),
  kept.value.length > 0 && h('a', { class: 'button compact quiet', href: addressOf('device') }, icon('phone', 'icon-small'), t('device.title')));

/**
 * Shows the error, loading or empty state of a list, or nothing if it has entries.
 * @param {{list: import('../store.js').List<any>, shape?: Shape, icon: string, title?: string, hint?: string}} props
 */
export function Nothing({ list, shape = 'rows', icon: name, title, hint }) {
  if (list.failure.value) return h(Failed, { list });
  if (!list.ready.value) return h(Skeleton, { shape });
  if (list.ids.value.length > 0) return null;
  if (asked('q')) return h(Empty, { icon: 'search', title: t('library.noMatch'), hint: t('library.noMatchHint') });
  if (asked('letter') || asked('unwatched')) return h(Empty, { icon: 'filter', title: t('library.noMatch'), hint: t('library.noMatchFilters') });
  return [
    h(Empty, { key: 'empty', icon: name, title: title ?? t('library.empty'), hint: hint ?? t('library.emptyHint') }),
    !title && h(OfOthers, { key: 'others' }),
  ];
}

/** The page for an address that the app does not have. */
export const Unknown = () => h('div', { id: 'unknown' }, h(Empty, { icon: 'search', title: t('state.unknown'), hint: t('state.unknownHint') }),
  h('p', { class: 'of-others' }, h('a', { class: 'button primary', href: addressOf('library') }, icon('home', 'icon-small'), t('show.home'))));

/** Links from an empty library to the items that others have shared. */
function OfOthers() {
  const list = useMedia({ whose: 'shared' });
  return list.ids.value.length > 0 && h('p', { class: 'of-others' },
    h('a', { class: 'button', href: addressOf('library', { whose: 'shared' }) }, icon('people', 'icon-small'), t('whose.look')));
}
