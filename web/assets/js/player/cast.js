// @ts-check
// Casting to TVs and speakers: AirPlay in Safari, Chromecast in Chrome. A hidden media element gets a URL that the device can open by
// itself. Once the browser has connected it to a device, the element's position, pause state and volume are those of the device.
//
// For tests and scripts: #cast-player.

import { computed, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { captions, choice } from './tracks.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {{webkitShowPlaybackTargetPicker?: () => void, webkitCurrentPlaybackTargetIsWireless?: boolean}} Apple Safari's non-standard API */

export const element = Object.assign(document.createElement('video'), { id: 'cast-player', preload: 'metadata', playsInline: true, hidden: true });
document.body.append(element);
const apple = /** @type {Apple} */ (/** @type {unknown} */ (element));

/** Whether the browser is watching for cast devices. */
export const isSearching = signal(false);
/** Whether a device is available for the element's current media. */
export const isNear = signal(false);
/** Whether playback is on a cast device. */
export const isCast = signal(false);
/** Whether the element has loaded its metadata. Browsers offer no devices before that. */
export const isReady = signal(false);
element.addEventListener('loadedmetadata', () => { isReady.value = true; });
element.addEventListener('emptied', () => { isReady.value = false; });

/** Starts looking for cast devices, if the browser supports it. */
export async function startCast() {
  if (apple.webkitShowPlaybackTargetPicker) {
    element.addEventListener('webkitplaybacktargetavailabilitychanged', (event) => {
      isNear.value = /** @type {Event & {availability?: string}} */ (event).availability === 'available';
    });
    element.addEventListener('webkitcurrentplaybacktargetiswirelesschanged', () => { isCast.value = Boolean(apple.webkitCurrentPlaybackTargetIsWireless); });
    isSearching.value = true;
    return;
  }
  const { remote } = element;
  if (!remote) return;
  remote.addEventListener('connect', () => { isCast.value = true; });
  remote.addEventListener('disconnect', () => { isCast.value = false; });
  isSearching.value = true;
  try {
    await remote.watchAvailability((near) => { isNear.value = near; });
  } catch (error) {
    isNear.value = error.name === 'NotSupportedError'; // this browser only searches when the picker opens
  }
}

/** Opens the browser's device picker, which can also stop casting. Needs a user gesture. Throws if no device is found. */
export async function chooseDevice() {
  if (apple.webkitShowPlaybackTargetPicker) return apple.webkitShowPlaybackTargetPicker();
  await element.remote.prompt();
}

/** The track selection for casting. The device chooses the quality, and subtitles are part of the stream. */
export const castChoice = computed(() => ({ ...choice.value, quality: '', captions: captions.value?.isPicture ? '' : captions.value?.name ?? '' }));

/** File types that both AirPlay and Chromecast play, with the codecs allowed in each. @type {Record<string, RegExp>} */
const files = { 'audio/mpeg': /^/, 'audio/mp4': /^mp4a\.40/, 'audio/flac': /^/, 'audio/wav': /^/, 'video/mp4': /^avc1\.[^,]*(, mp4a\.40\.\d+)?$/ };
const unplayed = /** @type {Set<string>} */ (new Set()); // ids of items whose files failed to play anyway

/** @type {import('./source.js').Way} */
export const byAddress = {
  plays: ({ id, type = '', codecs = '', use_hls: useHLS }, { sound, burn, captions: texts }) =>
    !useHLS && !sound && !burn && !texts && !unplayed.has(id) && Boolean(files[type]?.test(codecs)),
  markUnplayable: ({ id }) => unplayed.add(id),
  file: api.deviceURL,
  async playlist(item, { sound, burn, captions: texts }) {
    const url = new URL(await api.deviceURL(item));
    url.pathname += '/hls/master.m3u8';
    for (const [name, value] of Object.entries({ sound, burn, captions: texts })) if (value) url.searchParams.set(name, value);
    return url.href;
  },
};
