// @ts-check
// The router: maps the URL to a view. Back and reload work, and music and uploads continue during navigation.

import { batch, computed, signal } from '../vendor/preact/signals.js';

/**
 * Every view has the URL /app/NAME.
 */
export const views = /** @type {const} */ (['library', 'conversions', 'space', 'dashboard', 'settings', 'device', 'people']);
/** @typedef {typeof views[number]} View */

/** @type {Record<string, View>} */
const older = { '/admin.html': 'dashboard' }; // any other unknown path shows the library, see isUnknown

if (location.pathname === '/app/search') history.replaceState(history.state, '', `/app/library?show=search${location.search.replace('?', '&')}`);

export const view = signal(viewAt(location.pathname));
/** Whether the path is below /app/, but is not that of a view. */
export const isUnknown = signal(isUnknownPath(location.pathname));
const query = signal(location.search);
let here = location.pathname + location.search;
const first = here;

/** Changes whenever the view or its query string does. */
export const address = computed(() => view.value + query.value);

/** Whether Back would leave the app. Browsers that cannot tell assume it at the address at which the page was opened. */
export const isAtFirst = () => !(Reflect.get(window, 'navigation')?.canGoBack ?? here !== first);

/** @param {string} path */
function viewAt(path) {
  const [, app, name] = path.split('/');
  return (app === 'app' && !isUnknownPath(path) && views.find((one) => one === name)) || older[path] || 'library';
}

/** @param {string} path */
function isUnknownPath(path) {
  const [, name = ''] = /^\/app\/(.*?)\/?$/.exec(path) ?? [];
  return name !== '' && !views.some((one) => one === name);
}

const parameters = computed(() => new URLSearchParams(query.value));
/** @type {Map<string, {readonly value: string}>} */
const byName = new Map();

/**
 * Returns a query parameter of the current URL, or '' if it is missing. A component redraws only for the parameters that it reads.
 * @param {string} name
 */
export function asked(name) {
  const parameter = byName.get(name) ?? computed(() => parameters.value.get(name) ?? '');
  byName.set(name, parameter);
  return parameter.value;
}

const api = asked('api'); // kept across navigation, see api.js

/**
 * @param {View} name
 * @param {Record<string, string>} [question] query parameters, see asked
 */
export function addressOf(name, question = {}) {
  const words = new URLSearchParams(Object.entries({ ...question, api }).filter(([, value]) => value));
  return `/app/${name}${words.size ? `?${words}` : ''}`;
}

/** Callbacks waiting for history.back(), which is asynchronous. @type {(() => void)[] | null} */
let waiting = null;
let patience = 0; // timeout: another load, such as a download, can cancel history.back()

let due = 0; // a popstate before this time (performance.now()) is due to back(); a busy browser can be slow

/** Whether the latest history navigation came from back() rather than from the user. */
export let isExpected = false;

/** Goes back one history entry. The entry must be one that this page pushed. */
export function back() {
  waiting ??= [];
  due = performance.now() + 30_000;
  history.back();
  clearTimeout(patience);
  patience = setTimeout(arrive, 300);
}

function arrive() {
  clearTimeout(patience);
  const all = waiting ?? [];
  waiting = null;
  all.forEach((run) => run());
}

/**
 * If back() is in progress, defers run until it has finished and returns true. Otherwise back() would undo what run does.
 * @param {() => void} run
 */
export function later(run) {
  waiting?.push(run);
  return Boolean(waiting);
}

/**
 * Navigates to a URL of the app and scrolls to the top.
 * @param {string} to
 */
export function go(to) {
  if (later(() => go(to))) return;
  const url = new URL(to, location.href);
  if (api) url.searchParams.set('api', api);
  if (viewAt(url.pathname) === view.value && url.search === location.search && !isUnknown.peek()) return;
  history.pushState({ open: history.state?.open }, '', url); // overlays stay open, see backbutton.js
  read();
  scrollTo(0, 0);
}

/**
 * Handles a click on an internal link without reloading the page.
 * @param {MouseEvent} event
 */
export function follow(event) {
  const link = event.target instanceof Element && event.target.closest('a');
  if (!link || link.target || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  if (link.origin !== location.origin || !link.pathname.startsWith('/app/') || link.hash) return;
  event.preventDefault();
  go(link.href);
  document.getElementById('main')?.focus({ preventScroll: true }); // otherwise the focus would stay on the link
}

/**
 * Sets a query parameter of the current URL; '' removes it.
 * @param {string} name
 * @param {string} value
 */
export function ask(name, value) {
  if (later(() => ask(name, value))) return;
  const url = new URL(location.href);
  if (value) url.searchParams.set(name, value);
  else url.searchParams.delete(name);
  history.replaceState(history.state, '', url);
  read();
}

function read() {
  here = location.pathname + location.search;
  batch(() => {
    query.value = location.search;
    view.value = viewAt(location.pathname);
    isUnknown.value = isUnknownPath(location.pathname);
  });
}

addEventListener('popstate', () => {
  isExpected = performance.now() < due;
  due = 0;
  if (isExpected && here !== location.pathname + location.search) history.pushState(history.state, '', here); // the page has navigated meanwhile
  read();
  if (waiting) setTimeout(arrive); // after all popstate listeners have run
});
