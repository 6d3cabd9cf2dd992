// @ts-check
// The service worker. It caches the app's files, so that the page opens offline.
//
// The HTML comes from the node whenever that responds, so nobody sees an old page after an upgrade. All other files have versioned URLs, so
// their cached copies are never stale. This file is served unversioned at /worker.js, so that its scope covers every view.

/** @typedef {Event & {waitUntil: (done: Promise<unknown>) => void}} Lasting */
/** @typedef {Lasting & {request: Request, resultingClientId: string, respondWith: (answer: Promise<Response>) => void}} Asked */

/**
 * @typedef {{skipWaiting: () => void, clients: {claim: () => Promise<void>, get: (id: string) =>
 *   Promise<{postMessage: (text: string) => void} | undefined>}, addEventListener: (type: string, listen: (event: any) => void)
 *   => void}} Scope
 */

const scope = /** @type {Scope} */ (/** @type {unknown} */ (self));

const store = 'malla.page';
const start = '/app/library'; // all views are one page
const patience = 4000; // ms; away from home, a phone's request to an unreachable node just hangs

/** @param {URL} url */
const isView = ({ pathname, search }) => (pathname === '/' || pathname.startsWith('/app/') || pathname === '/player.html' || pathname === '/admin.html') &&
  !search.includes('modules') && !new URLSearchParams(search).has('api'); // the cached page lacks the stricter policy for ?api=

/**
 * Caches a page and the files that it references, and deletes those of other versions. Returns whether the page has changed.
 * @param {Response} answer
 */
async function keep(answer) {
  const cache = await caches.open(store);
  const text = await answer.clone().text();
  const before = await cache.match(start, { ignoreVary: true });
  if (before && (await before.text()) === text) return false;
  const names = [...new Set([...text.matchAll(/"(\/assets\/~[^"]+)"/g)].map(([, name]) => name))];
  await cache.addAll(names); // atomic: on failure the cache is unchanged
  await cache.put(start, answer);
  const [version] = names[0]?.match(/^\/assets\/~[^/]+\//) ?? [''];
  for (const request of await cache.keys()) {
    const { pathname } = new URL(request.url);
    if (pathname !== start && !pathname.startsWith(version)) await cache.delete(request);
  }
  return true;
}

/** @param {Asked} event */
async function view(event) {
  const coming = fetch(event.request);
  const kept = await caches.match(start, { ignoreVary: true });
  if (!kept) return coming;
  try {
    const answer = await Promise.race([coming, new Promise((_, fail) => { setTimeout(fail, patience); })]);
    if (answer.status > 500) return kept; // an error from a proxy whose node is down
    if (answer.status === 200) event.waitUntil(keep(answer.clone()).catch(() => {})); // the next visit tries again
    return answer;
  } catch {
    event.waitUntil(coming.then((answer) => replace(event, answer)).catch(() => {}));
    return kept;
  }
}

/**
 * Caches a page that arrived after the timeout. If it has changed, tells the tab, which may then reload.
 * @param {Asked} event
 * @param {Response} answer
 */
async function replace(event, answer) {
  if (answer.status === 200 && await keep(answer)) (await scope.clients.get(event.resultingClientId))?.postMessage('newer');
}

/** Serves an asset from the cache, or fetches and caches it. @param {Asked} event */
async function part(event) {
  const kept = await caches.match(event.request, { ignoreVary: true });
  if (kept) return kept;
  const answer = await fetch(event.request);
  const copy = answer.clone();
  if (answer.status === 200) event.waitUntil(caches.open(store).then((cache) => cache.put(event.request, copy)).catch(() => {}));
  return answer;
}

/** Lets browsers that can do so send API calls and media requests past this worker, which is faster. */
const routes = [
  { condition: { or: [{ requestMode: 'navigate' }, { urlPattern: '/assets/*' }] }, source: 'fetch-event' },
  { condition: { urlPattern: '/*' }, source: 'network' },
];

scope.addEventListener('install', (/** @type {Lasting & {addRoutes?: (all: object[]) => Promise<void>}} */ event) => {
  scope.skipWaiting();
  event.addRoutes?.(routes).catch(() => {}); // the worker passes them on too
  event.waitUntil(fetch(start, { cache: 'no-cache' }).then((answer) => (answer.ok ? keep(answer) : undefined)));
});
scope.addEventListener('activate', (/** @type {Lasting} */ event) => event.waitUntil(scope.clients.claim()));
scope.addEventListener('fetch', (/** @type {Asked} */ event) => {
  const url = new URL(event.request.url);
  if (event.request.method !== 'GET' || url.origin !== location.origin) return;
  if (event.request.mode === 'navigate' && isView(url)) event.respondWith(view(event));
  else if (url.pathname.startsWith('/assets/~')) event.respondWith(part(event));
});
