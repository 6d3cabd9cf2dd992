// @ts-check
// The header of a library list: its title, and a collapsible filter bar.
//
// For tests and scripts: #library-filter, which shows #library-search #library-whose #library-favourite #library-unwatched
// #library-genre #library-sort, #view-list #view-grid.

import { useLayoutEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { ask, asked } from '../router.js';
import { t } from '../i18n.js';
import { useGenres } from './lists.js';
import { Button, icon, Select } from '../ui/components.js';
import { PageHead } from './pagehead.js';
import { remember, remembered } from '../prefs.js';
import { onlyPlays, user } from '../state.js';

const layouts = signal(/** @type {Record<string, string>} */ ({})); // layouts chosen since the page was opened

/**
 * The sort order of a view: from the URL, else the last one chosen, else the first.
 * @param {string} view
 * @param {string[]} sorts
 */
export const sortOf = (view, sorts) => sorts.find((one) => one === (asked('sort') || remembered(`sort.${view}`, ''))) ?? sorts[0];

/**
 * The layout of a view: list or grid.
 * @param {string} view
 * @param {string} usual
 */
export const lookOf = (view, usual) => layouts.value[view] ?? remembered(`look.${view}`, usual);

const usualWhose = () => user.value?.whose || 'mine'; // 'all' if anything is shared with the user

/** The owner filter as the API expects it; '' means the user's own items. */
export const whose = () => (asked('whose') || usualWhose()).replace('mine', '');

/** The owner filter: mine, shared with me, or everything. */
const Whose = () => h(Select, {
  id: 'library-whose', label: t('library.whose'), value: asked('whose') || usualWhose(), choices: ['mine', 'shared', 'all'],
  text: (one) => t('whose.' + one), choose: (next) => ask('whose', next === usualWhose() ? '' : next),
});

/** The current filters as API query parameters, without the sort order. */
export const filters = () => ({ q: asked('q'), whose: whose(), favourite: asked('favourite'), genre: asked('genre') });

/** The message for an empty list when the favourites filter is on. */
export const noFavourites = (only = Boolean(asked('favourite'))) => (only
  ? { icon: 'heart', title: t('favourite.none'), hint: t('favourite.noneHint') }
  : undefined);

/** Whether a filter is set. */
export const isFiltered = () => ['q', 'whose', 'favourite', 'genre', 'unwatched'].some(asked);

/** The filter for videos that were not watched to the end. */
export const Unwatched = () => h(Button, {
  id: 'library-unwatched', icon: asked('unwatched') ? 'check' : 'eye', class: 'compact quiet',
  pressed: Boolean(asked('unwatched')), run: () => ask('unwatched', asked('unwatched') ? '' : 'true'),
}, t('library.unwatched'));

/** The genre filter, hidden if there are no genres. @param {{kind?: string}} props kind: as in GET /genres */
export function Genres({ kind = '' }) {
  const names = useGenres(whose(), kind).ids.value;
  const chosen = asked('genre');
  if (!names.length && !chosen) return null;
  const choices = ['', ...(names.includes(chosen) || !chosen ? names : [chosen, ...names])];
  return h(Select,
    { id: 'library-genre', label: t('tag.genre'), value: chosen, choices, text: (one) => one || t('genre.all'), choose: (next) => ask('genre', next) });
}

const isOpen = signal(false); // the filters

/**
 * @param {object} props
 * @param {string} props.view
 * @param {string} [props.title] if not the name of the view
 * @param {string[]} props.sorts
 * @param {string} [props.look]
 * @param {import('../ui/components.js').Children} [props.more] further filters
 * @param {import('../ui/components.js').Children} [props.children] extra action buttons
 */
export function Tools({ view, title = t('show.' + view), sorts, look, more, children }) {
  const chooseSort = (/** @type {string} */ next) => { remember(`sort.${view}`, next); ask('sort', next); };
  const chooseLook = (/** @type {string} */ next) => { remember(`look.${view}`, next); layouts.value = { ...layouts.value, [view]: next }; };
  const hasFilter = isFiltered();
  useLayoutEffect(() => { if (hasFilter) isOpen.value = true; }, [hasFilter]);
  return [
    h(PageHead, { key: 'head', title }, children,
      h('button', {
        class: 'button quiet', type: 'button', id: 'library-filter', 'aria-expanded': isOpen.value, 'aria-controls': 'library-tools',
        onClick: () => { isOpen.value = !isOpen.peek(); },
      }, icon('filter', 'icon-small'), h('span', null, t('library.filter')))),
    h('div', { key: 'tools', class: 'library-tools', id: 'library-tools', hidden: !isOpen.value },
      h(SearchField, null),
      !onlyPlays.value && h(Whose, null),
      view !== 'favourites' && h(Button, {
        id: 'library-favourite', icon: asked('favourite') ? 'heart-full' : 'heart', label: t('favourite.only'),
        pressed: Boolean(asked('favourite')), run: () => ask('favourite', asked('favourite') ? '' : 'true'),
      }),
      isOpen.value && more,
      sorts.length > 1 && h(Select, {
        id: 'library-sort', label: t('library.sort'), value: sortOf(view, sorts), choices: sorts, text: (one) => t('sort.' + one),
        choose: chooseSort,
      }),
      look && h('div', { class: 'segments looks', role: 'group', 'aria-label': t('library.view') }, ['list', 'grid'].map((one) =>
        h('button', {
          key: one, id: `view-${one}`, type: 'button', 'aria-pressed': one === look, 'aria-label': t('look.' + one),
          title: t('look.' + one), onClick: () => chooseLook(one),
        }, icon(one, 'icon-small'))))),
  ];
}

const typed = signal(''); // copied to the URL
let askedFor = ''; // the last query copied to the URL; the user may have typed more since
const gap = 30; // ms between two copies; browsers limit how often a URL may change
let askedAt = -gap;
let timer = 0;

function askTyped() {
  clearTimeout(timer);
  const wait = askedAt + gap - performance.now();
  if (wait > 0) return void (timer = setTimeout(askTyped, wait));
  askedAt = performance.now();
  askedFor = typed.peek().trim();
  ask('q', askedFor);
}

/** The search field. Lists update as the user types. */
export function SearchField() {
  const q = asked('q');
  useLayoutEffect(() => { if (q !== askedFor) typed.value = askedFor = q; }, [q]); // by Back, or a link
  return h('span', { class: 'input-icon grow' }, icon('search', 'icon-small'), h('input', {
    class: 'input compact', id: 'library-search', type: 'search', autocomplete: 'off',
    placeholder: t('library.search'), 'aria-label': t('library.search'), value: typed.value,
    onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { typed.value = currentTarget.value; askTyped(); },
  }));
}
