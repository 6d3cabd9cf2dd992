// @ts-check
// The zones of the mesh, which the page calls homes.

import { computed, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';

/**
 * A copy of a folder, an album or a series that a zone keeps.
 * @typedef {object} Pin
 * @property {string} id
 * @property {string} zone
 * @property {boolean} [here] the page's node is in that zone
 * @property {'folder' | 'album' | 'series'} kind
 * @property {string} name path of the folder, or title; '' for a whole library
 * @property {string} [of] id of the album or series
 * @property {string} [owner] of the folder, if that is another user
 * @property {string} [by] who asked for it, if that is another user
 * @property {number} files
 * @property {number} bytes
 * @property {boolean} [gone] what it names was deleted, or is no longer shared
 */

/**
 * @typedef {object} Zone
 * @property {string} name
 * @property {boolean} [named] otherwise it is a single node without a zone
 * @property {boolean} [here] the page's node is in it
 * @property {string[]} nodes
 * @property {number} online how many of them the page's node can reach
 * @property {number} stored bytes
 * @property {number} copying bytes
 * @property {'all' | 'some' | 'none'} uploads
 * @property {string[]} folders
 * @property {Pin[]} pins
 * @property {string} [since] when it went offline
 * @property {number} [latency] seconds
 * @property {number} [loss] 0 to 1
 */

export const zones = signal(/** @type {Zone[]} */ ([]));

/** Whether the mesh is in several homes. If not, the page does not mention them. */
export const hasHomes = computed(() => zones.value.filter(({ named }) => named).length > 1);

/** Fetches the zones. Never rejects: older nodes have none. */
export const loadZones = () => api.zones().then((all) => { zones.value = all; }, () => {});
