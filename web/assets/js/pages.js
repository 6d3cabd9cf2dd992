// @ts-check
// The navigation entries, by group. The sidebar, the tabs on phones and the links above a page all use them.
//
// For tests and scripts: a page of the library has data-show=NAME, a part of the settings data-part=NAME.

import { computed } from '../vendor/preact/signals.js';
import { addressOf, asked, view } from './router.js';
import { shown } from './library/libraryroute.js';
import { hasContent } from './library/sections.js';
import { alone, onlyPlays, user } from './state.js';

/**
 * @typedef {object} Page
 * @property {string} name of a view, of what the library shows, or of a part of the settings
 * @property {string} icon
 * @property {string} text i18n key of its label
 * @property {string} [show] in the library
 * @property {string} [part] of the settings
 */
/** @typedef {'convert' | 'watch' | 'listen' | 'yours' | 'mesh' | 'you' | 'library' | 'everybody'} Group the last three are those of the settings */

/** @type {(show: string, icon: string, text?: string) => Page} */
const inLibrary = (show, icon, text = `show.${show}`) => ({ name: show, show, icon, text });
/** @type {(part: string, icon: string) => Page} */
const inSettings = (part, icon) => ({ name: part, part, icon, text: 'settings.' + part });

/** @type {Record<Group, Page[]>} */
const all = {
  convert: [{ name: 'conversions', icon: 'convert', text: 'jobs.title' }, { name: 'space', icon: 'node', text: 'space.title' }],
  watch: [inLibrary('films', 'film'), inLibrary('series', 'series'), inLibrary('own', 'camera'), inLibrary('later', 'clock')],
  listen: [inLibrary('albums', 'album'), inLibrary('artists', 'user'), inLibrary('songs', 'music'), inLibrary('books', 'book')],
  yours: [inLibrary('playlists', 'list'), inLibrary('favourites', 'heart'), inLibrary('history', 'history'), inLibrary('folders', 'folder')],
  mesh: [{ name: 'dashboard', icon: 'mesh', text: 'nav.machines' }],
  you: [
    inSettings('look', 'sun'), inSettings('playing', 'play'), { name: 'device', icon: 'phone', text: 'device.short' },
    inSettings('account', 'user'), inSettings('about', 'info'),
  ],
  library: [inLibrary('links', 'link'), inLibrary('trash', 'trash', 'trash.title'), inLibrary('lost', 'alert'), inSettings('storage', 'node')],
  everybody: [{ name: 'people', icon: 'people', text: 'people.title' }, inSettings('server', 'settings'), inSettings('backup', 'download')],
};

/** @type {Group[]} */
export const settingsGroups = ['you', 'library', 'everybody'];

/** @param {Page} page */
function isOffered({ name }) {
  if (!user.value) return ['look', 'playing', 'about', 'dashboard'].includes(name);
  if (['people', 'server', 'backup'].includes(name)) return user.value.role === 'admin';
  const changesFiles = all.convert.some((page) => page.name === name) || ['links', 'trash', 'lost', 'storage'].includes(name);
  return !(onlyPlays.value && changesFiles);
}

/** The pages of a group that the current user may see. @param {Group} group */
export const pagesOf = (group) => (alone.value ? [] : all[group].filter(isOffered));

/** The name of the current page. The settings default to their first section. */
export const here = computed(() => {
  if (view.value !== 'settings') return view.value === 'library' ? shown.value : view.value;
  return settingsGroups.flatMap(pagesOf).find(({ part }) => part && part === asked('part'))?.name ?? 'look';
});

/** The pages of a group without the empty sections of the library. The current page stays. @param {Group} group */
export const filledPagesOf = (group) => pagesOf(group).filter(({ name, show }) => !show || hasContent(show) || name === here.value);

/** The group of the current page; undefined for the home and search pages. */
export const groupHere = computed(() => /** @type {Group[]} */ (Object.keys(all)).find((group) => all[group].some(({ name }) => name === here.value)));

/** Whether the side bar links to Machines. Otherwise the settings do. */
export const showsMesh = computed(() => Boolean(user.value) && !onlyPlays.value);

export const isInSettings = computed(() => settingsGroups.some((group) => group === groupHere.value) || (groupHere.value === 'mesh' && !showsMesh.value));

/** @param {Page} page */
function addressOfPage({ name, show, part }) {
  if (part) return addressOf('settings', { part });
  if (!show) return addressOf(/** @type {import('./router.js').View} */ (name));
  return addressOf('library', { show, whose: asked('whose'), favourite: show === 'favourites' ? '' : asked('favourite') });
}

/** @param {Page} page */
export const linkTo = (page) => ({
  href: addressOfPage(page), 'data-show': page.show, 'data-part': page.part,
  'aria-current': here.value === page.name ? /** @type {const} */ ('page') : undefined,
});
