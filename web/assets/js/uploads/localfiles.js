// @ts-check
// Lists and filters the files that the user picks or drops for upload, including the contents of folders.

import { extension } from '../media.js';

/** @typedef {{file: File, path: string}} Found path: including parent folders, such as `album/01.flac`; '' for a loose file */
/** @typedef {'system' | 'hidden' | 'unfinished' | 'empty' | 'noMedia' | 'unreadable'} Reason why a file is skipped */

const part = 100; // files per batch
const playlist = /\.(?:m3u8?|pls|xspf|wpl|asx)$/i;
const videoCD = /(^|\/)MPEGAV\/[^/]+\.DAT$/i;

/**
 * Yields the files in what was picked (File) or dropped (DataTransferItem) in batches, so that uploads from a large folder start before the
 * scan ends.
 * @param {(File | DataTransferItem)[]} chosen
 * @param {(name: string) => void} missed called for entries that the browser cannot read, because they were moved or their path is too long
 * @returns {AsyncIterable<Found[]>}
 */
export function filesOf(chosen, missed) {
  // Dropped items are readable only during the event, so get their entries now. Folder contents can be read later.
  const roots = chosen.map((one) => (one instanceof File
    ? { file: one, path: one.webkitRelativePath }
    : one.webkitGetAsEntry() ?? { file: one.getAsFile(), path: '' }));
  return inParts(roots, missed);
}

/**
 * @param {(FileSystemEntry | {file: File | null, path: string})[]} roots
 * @param {(name: string) => void} missed
 */
async function* inParts(roots, missed) {
  /** @type {Found[]} */
  let found = [];
  for (const root of roots) {
    for await (const one of 'fullPath' in root ? walk(root, '', missed) : [root]) {
      if (one.file) found.push({ file: one.file, path: one.path });
      if (found.length < part) continue;
      yield found;
      found = [];
    }
  }
  yield found;
}

/**
 * @param {FileSystemEntry} entry
 * @param {string} above
 * @param {(name: string) => void} missed
 * @returns {AsyncGenerator<Found>}
 */
async function* walk(entry, above, missed) {
  if (entry.isFile) {
    /** @type {File | null} */
    const file = await new Promise((done) => { /** @type {FileSystemFileEntry} */ (entry).file(done, () => done(null)); });
    if (file) yield { file, path: above && above + entry.name };
    else missed(above + entry.name);
    return;
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  for (;;) { // readEntries returns batches
    /** @type {FileSystemEntry[] | null} */
    const some = await new Promise((done) => { reader.readEntries(done, () => done(null)); });
    if (!some) missed(above + entry.name);
    if (!some?.length) return;
    for (const one of some.sort((a, b) => a.name.localeCompare(b.name, undefined, { numeric: true }))) yield* walk(one, `${above}${entry.name}/`, missed);
  }
}

/**
 * Whether a file may be media. A file picked on its own gets the benefit of the doubt, because folders contain many other files.
 * @param {Found} found
 */
export function isMedia({ file, path }) {
  if (playlist.test(file.name)) return false; // despite its audio MIME type
  if (/^(audio|video)\//.test(file.type) || extension(file.name) || videoCD.test(path)) return true;
  return !path && (!file.type || /octet-stream|^application\/(ogg|mp4|x-matroska)/.test(file.type));
}

/** Patterns of file and folder names to skip, by reason. They match those in node/filefilter. @type {[Reason, RegExp][]} */
const skips = [
  [
    'system',
    /^(@(eaDir|Recycle|Recently-Snapshot)|#(recycle|snapshot)|\$RECYCLE\.BIN|System Volume Information|lost\+found|Thumbs\.db|desktop\.ini|extrathumbs|.*\.(trickplay|bts)|\.(DS_Store|_.*|thumbnails|Trash.*|Spotlight-V100|fseventsd|TemporaryItems|AppleDouble|@__thumb|directory|stfolder|stversions|git|fuse_hidden.*|nfs.*))$/i,
  ],
  ['hidden', /^\.[^. ][^ ]*$/], // but not "...And Justice" or ".38 Special"
  ['unfinished', /^~\$|\.(part|partial|crdownload|!qB|tmp)$/i],
];

/**
 * The reason to skip a file because of its name or a parent folder's name, if any. The picked folder itself may have any name.
 * @param {Found} found
 * @returns {Reason | undefined}
 */
export function skippedByName({ file, path }) {
  const names = path ? path.split('/').slice(1) : [file.name];
  return skips.find(([, pattern]) => names.some((name) => pattern.test(name)))?.[0];
}

/**
 * Whether a file is a playlist that was picked on its own. Playlists inside folders do not count, as their songs are not uploaded yet.
 * @param {Found} found
 */
export const isPlaylist = ({ file, path }) => !path && playlist.test(file.name);
