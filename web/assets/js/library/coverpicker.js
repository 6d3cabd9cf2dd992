// @ts-check
// Uploads a custom cover or poster. It is stored as a file next to the media, where other programs also look for it.

import * as api from '../api.js';
import { sendBeside } from '../uploads/uploads.js';

const input = Object.assign(document.createElement('input'), { type: 'file', accept: 'image/jpeg,image/png,image/webp', hidden: true, id: 'picture-input' });

/**
 * Opens the file picker and uploads the chosen image.
 * @param {string} stem destination path, without the extension
 */
export function choosePicture(stem) {
  input.value = '';
  input.onchange = () => {
    const file = input.files?.[0];
    if (file) sendBeside(file, stem + (/\.(jpe?g|png|webp)$/i.exec(file.name)?.[0].toLowerCase() ?? '.jpg'));
  };
  document.body.append(input);
  input.click();
}

/** Lets the user upload a poster for a film or episode. @param {import('../media.js').Item} item */
export async function choosePoster({ id, path, name }) {
  const place = path || (await api.media(id)).path || name; // events lack the path of a new item; one without a path will be placed by its name
  choosePicture(`${place.includes('/') ? '' : '/'}${place.replace(/\.[^./]*$/, '')}-poster`);
}
