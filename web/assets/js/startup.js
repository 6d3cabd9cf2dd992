// @ts-check
// Lets work that the user does not wait for start after the first view has been drawn.

const patience = 1000; // ms; a slow list, or a tab in the background, must not hold it up

const loading = /** @type {Set<Promise<unknown>>} */ (new Set());

/** Notes that a view waits for a request. @param {Promise<unknown>} request it must not reject */
export function waitsFor(request) {
  loading.add(request);
  request.then(() => loading.delete(request));
}

/** @param {number} ms */
const pause = (ms) => new Promise((done) => { setTimeout(done, ms); });

async function drawn() {
  await pause(0); // the view starts its requests
  await Promise.all(loading);
  await new Promise(requestAnimationFrame);
  await pause(0);
}

/** Resolves when the view shows what it is loading. */
export const afterDrawing = () => Promise.race([drawn(), pause(patience)]);
