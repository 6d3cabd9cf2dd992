// @ts-check
// Derives the current library page from the URL.

import { computed } from '../../vendor/preact/signals.js';
import { asked, isUnknown, view } from '../router.js';

const names = ['home', 'search', 'everything', 'recent', 'folders', 'albums', 'artists', 'songs',
  'books', 'films', 'series', 'own', 'favourites', 'continue', 'later', 'history',
  'playlists', 'links', 'lost', 'ratings', 'trash'];
const filters = ['whose', 'favourite', 'genre', 'sort']; // old-style URLs have these without a show parameter

/** @typedef {{show: string, album: string, artist: string, series: string, film: string, file: string, playlist: string}} Place */

/** @param {string} named the parameter show */
function showOf(named) {
  if (isUnknown.value || (named && !names.includes(named))) return 'unknown';
  return named || (filters.some(asked) ? 'everything' : asked('q') ? 'search' : 'home');
}

/** The library page that the URL selects. It keeps its last value while another view is shown. */
export const place = computed(() => {
  if (view.value !== 'library') return before;
  before = {
    show: showOf(asked('show')), album: asked('album'), artist: asked('artist'), series: asked('series'), film: asked('film'),
    file: asked('file'), playlist: asked('playlist'),
  };
  return before;
});
/** @type {Place} */
let before = { show: 'home', album: '', artist: '', series: '', film: '', file: '', playlist: '' };

/** The current section of the library. A detail page belongs to the section of its type, unless the URL names another. */
export const shown = computed(() => {
  const { show, album, artist, series, film, playlist } = place.value;
  return (show === 'home' && ((album && 'albums') || (artist && 'artists') || (series && 'series') || (film && 'films') || (playlist && 'playlists'))) || show;
});

/** The path of the user's own folder that is shown; '' for the root. */
export const shownFolder = () => (asked('show') === 'folders' && !asked('of') ? asked('folder') : '');
