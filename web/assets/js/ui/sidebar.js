// @ts-check
// Navigation: the sidebar, the bottom tabs on phones, and the links above a page to pages that are not in the sidebar.
//
// For tests and scripts: #nav a[href="/app/NAME"], #library-views [data-show=NAME], #nav-more, #work, #tabs [data-tab=NAME], #sections a,
// #phone-search, #back.

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { addressOf, asked, go, isAtFirst, view } from '../router.js';
import { decimal, percent } from '../format.js';
import { t, tn } from '../i18n.js';
import { active, jobs } from '../conversions/jobs.js';
import { allOf, useMedia } from '../library/lists.js';
import { filledPagesOf, groupHere, here, isInSettings, linkTo, pagesOf, settingsGroups, showsMesh } from '../pages.js';
import { icon } from './components.js';
import { FileButton } from './filebutton.js';
import { place, shown } from '../library/libraryroute.js';
import { alone, onlyPlays, uploading, user } from '../state.js';
import { trash } from '../library/trash.js';

/** @typedef {import('../pages.js').Page} Page */
/** @typedef {import('../pages.js').Group} Group */

/** @param {{page: Page}} props */
const PageLink = ({ page }) =>
  h('a', { ...linkTo(page), title: t(page.text) }, icon(page.icon), h('span', null, t(page.text)), page.name === 'conversions' && h(Work, null));

/** Opens the search page, which focuses its field. @param {Event} event */
function openSearch(event) {
  event.preventDefault();
  if (here.value === 'search') document.getElementById('library-search')?.focus();
  else go(addressOf('library', { show: 'search' }));
}

document.addEventListener('keydown', (event) => {
  const { key, target } = event;
  if (key !== '/' || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || !user.peek()) return;
  if (target instanceof Element && target.closest('input, textarea, select, [contenteditable], dialog')) return;
  openSearch(event);
});

/** The indicator for conversions and uploads in progress. */
function Work() {
  const [converting, uploads] = [active.value, uploading.value];
  if (!converting && !uploads) return null;
  const running = allOf(jobs).filter(({ status }) => status === 'processing');
  const part = running.reduce((sum, { progress = 0 }) => sum + progress / 100, 0) / converting;
  const isOne = converting === 1 && running.length === 1 && !uploads;
  const text = isOne
    ? t('nav.convertingName', { name: running[0].input_file })
    : [uploads > 0 && tn('nav.uploading', uploads), converting > 0 && tn('nav.converting', converting)].filter(Boolean).join(' · ');
  return h('small', { class: 'work', id: 'work', title: text }, h('span', { class: 'visually-hidden' }, text),
    h('span', { class: 'number', 'aria-hidden': !isOne }, isOne ? percent(part) : decimal(converting + uploads)),
    h('span', { class: 'spinner', 'aria-hidden': 'true' }));
}

/** @type {Group[]} */
const libraryGroups = ['watch', 'listen', 'yours'];
const showsEmpty = signal(false); // sections of the library

/** Lists the empty sections too. The button leaves to make room for them, so the first of them gets the focus. @param {Page} first */
function showEmpty(first) {
  showsEmpty.value = true;
  requestAnimationFrame(() => /** @type {HTMLElement | null} */ (document.querySelector(`#library-views [data-show=${first.name}]`))?.focus());
}

/** The sections of the library that have content, and a button for the others. */
function LibraryViews() {
  const listed = showsEmpty.value ? pagesOf : filledPagesOf;
  const firstHidden = libraryGroups.flatMap((group) => pagesOf(group).filter((page) => !listed(group).includes(page))).at(0);
  return h('div', { id: 'library-views' },
    libraryGroups.map((group) => listed(group).length > 0 && [
      h('h2', { key: group }, t('nav.' + group)),
      listed(group).map((page) => h(PageLink, { key: page.name, page })),
    ]),
    firstHidden && h('button', { id: 'nav-more', class: 'nav-more', type: 'button', title: t('nav.more'), onClick: () => showEmpty(firstHidden) },
      icon('chevron'), h('span', null, t('nav.more'))));
}

/** The links of the side bar. */
export function SideBar() {
  if (alone.value) return h('a', { href: addressOf('device'), 'aria-current': view.value === 'device' ? 'page' : undefined, title: t('device.short') },
    icon('phone'), h('span', null, t('device.short')));
  const settings = h('a', {
    key: 'settings', class: 'to-settings', href: addressOf('settings'), 'aria-current': isInSettings.value ? 'page' : undefined,
    title: t('settings.title'),
  }, icon('settings'), h('span', null, t('settings.title')));
  if (!user.value) return settings;
  return [
    showsMesh.value && h('div', { key: 'convert', class: 'nav-convert' }, pagesOf('convert').map((page) => h(PageLink, { key: page.name, page }))),
    h('button', {
      key: 'search', class: 'find', type: 'button', id: 'find', title: t('search.title'), 'aria-pressed': here.value === 'search',
      onClick: openSearch,
    }, icon('search'),
      h('span', null, t('search.title')), h('kbd', { 'aria-hidden': 'true' }, '/')),
    h('a', { key: 'home', href: addressOf('library'), 'aria-current': here.value === 'home' ? 'page' : undefined, title: t('show.home') },
      icon('home'), h('span', null, t('show.home'))),
    h(LibraryViews, { key: 'library' }),
    showsMesh.value && pagesOf('mesh').map((page) => h(PageLink, { key: page.name, page })),
    settings,
  ];
}

/** Whether phones have a tab for the search. Five tabs fit, so Convert takes its place. */
const hasSearchTab = () => pagesOf('convert').length === 0;

/** The name of the tab that the current page belongs to. */
function currentTab() {
  if (isInSettings.value || groupHere.value === 'mesh') return 'yours';
  if (here.value === 'search' && !hasSearchTab()) return 'home';
  return groupHere.value ?? here.value;
}

/** The tab that leads to the first page of a group, if it has one. @param {Group} group @param {string} image */
const tabOf = (group, image) => filledPagesOf(group).slice(0, 1).map((page) => [group, image, t('nav.' + group), linkTo(page).href]);

/** The tabs of phones. */
export function Tabs() {
  if (!user.value) return null;
  const current = currentTab();
  const isWorking = active.value + uploading.value > 0;
  return [
    ...tabOf('convert', 'convert'),
    ['home', 'home', t('show.home'), addressOf('library')],
    ...tabOf('watch', 'film'),
    ...tabOf('listen', 'music'),
    ...(hasSearchTab() ? [['search', 'search', t('search.title'), addressOf('library', { show: 'search' })]] : []),
    ['yours', 'user', t('nav.tab.yours'), addressOf('settings')],
  ].map(([name, image, text, href]) => h('a', {
    key: name, href, 'data-tab': name, 'aria-current': current === name ? 'page' : undefined, onClick: name === 'search' ? openSearch : undefined,
  }, icon(image), h('span', null, text), name === 'convert' && isWorking && h('span', { class: 'spinner', 'aria-hidden': 'true' })));
}

/** @param {{page: Page}} props */
function SettingsLink({ page }) {
  const count = page.name === 'trash' ? trash.total.value : 0;
  return h('a', linkTo(page), icon(page.icon), h('span', null, t(page.text)), count > 0 && h('span', { class: 'number muted' }, decimal(count)));
}

/** The link to damaged files, if there are any. @param {{page: Page}} props */
const Lost = ({ page }) => (useMedia({ lost: 'true' }).ids.value.length > 0 || here.value === page.name ? h(SettingsLink, { page }) : null);

/** @param {{group: Group, look?: string}} props */
const SettingsGroup = ({ group, look }) => pagesOf(group).length > 0 && h('div', { class: look },
  h('h2', null, t('nav.' + group)), pagesOf(group).map((page) => h(page.name === 'lost' ? Lost : SettingsLink, { key: page.name, page })));

/** The back button of a detail page on phones. Where the page was opened directly, it leads to its list. */
const Back = () => h('button', {
  class: 'icon-button on-picture for-phones', type: 'button', id: 'back', 'aria-label': t('nav.back'), title: t('nav.back'),
  onClick: () => (isAtFirst() ? go(addressOf('library', { show: shown.peek() })) : history.back()),
}, icon('back'));

/** The way to the search on phones that have no tab for it. @param {{children?: string}} props the label; without one, it is an icon */
const SearchLink = ({ children }) => h('a', {
  id: 'phone-search', class: children ? 'phone-search for-phones' : '', href: addressOf('library', { show: 'search' }),
  'aria-label': t('search.title'), onClick: openSearch,
}, icon('search'), children);

/** The other pages of a tab. @param {{pages: Page[], children?: import('./components.js').Children}} props */
const Chips = ({ pages, children }) => h('div', { class: 'chips for-phones' },
  children, pages.map((page) => h('a', { key: page.name, ...linkTo(page) }, t(page.text))));

/**
 * The settings navigation, beside the current page. On phones it is a separate page, and the other pages of the current tab are linked
 * above the content.
 */
export function Sections() {
  const group = groupHere.value;
  const { album, artist, series, film, playlist } = place.value;
  if (alone.value) return null;
  const needsSearch = Boolean(user.value) && !hasSearchTab();
  if (!group) return here.value === 'home' && needsSearch && h(SearchLink, null, t('search.title'));
  if (group === 'convert') return pagesOf(group).length > 1 && h(Chips, { pages: pagesOf(group) });
  if (view.value === 'library' && (album || artist || series || film || playlist)) return h(Back, null);
  if (group === 'watch' || group === 'listen') {
    const pages = [...filledPagesOf(group), ...(group === 'listen' ? filledPagesOf('yours').filter(({ name }) => name === 'playlists') : [])];
    return h(Chips, { pages }, needsSearch && h(SearchLink, null));
  }
  const isTop = view.value === 'settings' && !asked('part');
  return [
    !isTop && h('a', { key: 'back', class: 'button quiet compact for-phones', href: addressOf('settings') },
      icon('back', 'icon-small'), t(user.value ? 'nav.tab.yours' : 'settings.title')),
    isInSettings.value && h('div', { key: 'all', class: `settings-nav ${isTop ? 'top' : ''}` },
      h('p', { class: 'page-title' }, t('settings.title')),
      user.value && !onlyPlays.value && h('div', { class: 'for-phones settings-add' }, // where there is no side bar
        h(FileButton, { input: 'file-input', icon: 'upload', class: 'primary' }, t('upload.choose')),
        h(FileButton, { input: 'folder-input', icon: 'folder' }, t('upload.folder'))),
      h(SettingsGroup, { group: 'yours', look: 'for-phones' }),
      h(SettingsGroup, { group: 'mesh', look: showsMesh.value ? 'for-phones' : '' }),
      settingsGroups.map((one) => h(SettingsGroup, { key: one, group: one }))),
  ];
}
