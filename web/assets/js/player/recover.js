// @ts-check
// Recovery after a media element fails during playback: its node died or restarted, the connection dropped, or the browser cannot seek near
// the end of a file.

import * as api from '../api.js';
import { patience } from '../failover.js';

const most = 20; // attempts to reach the file while a node responds with errors
const stepBack = 4; // seconds to rewind from the failure; more with each try
const mostReloads = 2;

/**
 * Watches an element, and returns a function that reloads its item and restores the position. That function takes three callbacks: where
 * returns the item's current URL; isWanted, whether it is still needed; place, the position in seconds (some elements lose it on failure,
 * and the user may seek meanwhile). It resolves to '' if playback can continue or is no longer wanted, 'format' if the browser cannot
 * decode the item, or an error message.
 * @param {HTMLMediaElement} media
 * @param {(url: string, seconds: number) => void} loadAt loads a URL into the element, at a position
 * @returns {(where: () => Promise<string>, isWanted: () => boolean, place: () => number) => Promise<string>}
 */
export function recovery(media, loadAt) {
  let reloads = 0;
  let goodSince = 0; // position from which playing went well
  let source = '';
  media.addEventListener('playing', () => { goodSince = media.currentTime; });
  media.addEventListener('timeupdate', () => { if (media.currentTime - goodSince > 2 * stepBack) reloads = 0; });
  media.addEventListener('loadstart', () => {
    if (placeOf(media.src) !== source) reloads = 0;
    source = placeOf(media.src);
  });

  return async (where, isWanted, place) => {
    const { src: before, error } = media;
    const isLeft = () => !isWanted() || media.src !== before;
    const { url, why, wasAway } = await reachable(where, isLeft);
    if (isLeft()) return '';
    if (why) return why;
    const at = place();
    let from = at;
    if (placeOf(url) === placeOf(before) && error && !wasAway) {
      if (at === 0 || error?.code === MediaError.MEDIA_ERR_SRC_NOT_SUPPORTED || reloads >= mostReloads) return 'format';
      reloads += 1;
      from = Math.max(0, at - reloads * stepBack);
    }
    loadAt(url, from);
    return '';
  };
}

/**
 * A URL without its query string, which holds the credentials.
 * @param {string} address
 */
function placeOf(address) {
  const { origin, pathname } = new URL(address, location.href);
  return origin + pathname;
}

/**
 * Waits until the file is reachable. Returns {url}, or {why} on failure. wasAway: no node responded for a while, so the file itself may be
 * fine.
 * @param {() => Promise<string>} where
 * @param {() => boolean} isLeft
 */
async function reachable(where, isLeft) {
  let wasAway = false;
  for (let i = 1; ; i += 1) {
    try {
      const url = await where();
      await api.checkMedia(url);
      return { url, why: '', wasAway };
    } catch (error) {
      const isAway = error.status === 0;
      wasAway ||= isAway;
      if (isLeft() || (!isAway && (i >= most || error.status < 500 || api.isElsewhere(error.status)))) return { url: '', why: String(error.message), wasAway };
    }
    await patience(i);
  }
}
