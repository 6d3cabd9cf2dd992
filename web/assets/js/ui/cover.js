// @ts-check
// The cover image of an item or collection, with an icon as the fallback.

import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { pictureOf } from '../previews.js';
import { posterOf } from '../media.js';
import { icon } from './components.js';

/** @type {Record<string, string>} */
const icons = { audio: 'music', video: 'film', album: 'album', artist: 'user', series: 'film', mix: 'queue', book: 'book' }; // kind -> icon; mix is a playlist

/**
 * @param {object} props
 * @param {{kind?: string, poster?: string, posters?: string[]} | null} props.item four posters form a mosaic
 * @param {160 | 320 | 640 | 1280} [props.size] image size in pixels
 * @param {import('./components.js').Children} [props.children] overlay content
 */
export function Cover({ item, size = 160, children }) {
  const failed = useSignal('');
  const { kind = 'audio', posters = [] } = item ?? {};
  if (posters.length === 4) {
    return h('span', { class: `art ${kind} mosaic` }, posters.map((poster) => h(Cover, { key: poster, item: { kind, poster }, size: size > 320 ? 320 : 160 })));
  }
  const poster = pictureOf(posterOf({ poster: item?.poster ?? posters[0] }, size));
  return h('span', { class: `art ${kind}` },
    poster && poster !== failed.value
      ? h('img', { src: poster, alt: '', loading: 'lazy', decoding: 'async', onError: () => { failed.value = poster; } })
      : icon(icons[kind] ?? 'file'),
    children);
}
