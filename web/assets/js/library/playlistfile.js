// @ts-check
// Imports playlist files.

import { addressOf, go } from '../router.js';
import * as api from '../api.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { refreshPlaylists } from './lists.js';

/**
 * Imports a playlist file such as M3U, and opens the new playlist.
 * @param {File} file
 */
export async function importFile(file) {
  try {
    const { id, name, missing = [] } = await api.importPlaylist(file);
    refreshPlaylists();
    go(addressOf('library', { playlist: id }));
    if (missing.length) toast(tn('playlists.missing', missing.length, { name: missing[0] }), 'bad');
    else toast(t('playlists.imported', { name }), 'good');
  } catch (error) {
    toast(error.message, 'bad');
  }
}
