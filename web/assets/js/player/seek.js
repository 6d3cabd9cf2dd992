// @ts-check
// The seek bar, with thumbnail previews for videos and a waveform for songs, if the item has them.

import { h } from '../../vendor/preact/preact.js';
import { useComputed, useSignal } from '../../vendor/preact/signals.js';
import { chapterAt, chapters } from './chapters.js';
import { clock } from '../format.js';
import { t } from '../i18n.js';
import { pictureOf, textOf } from '../previews.js';
import { duration, position, seek } from './playback.js';
import { current } from './queue.js';
import { cuesOf } from './vtt.js';

/**
 * @typedef {{from: number, to: number, page: string, x: number, y: number, width: number, height: number}} Picture a
 *   thumbnail: its time range in seconds and its position in the sprite sheet (page)
 */

const bars = 160; // of a waveform

/**
 * Parses the thumbnails in a WebVTT file; see https://www.w3.org/TR/media-frags/#naming-space.
 * @param {string} text
 * @param {string} address of the file
 * @returns {Picture[]}
 */
export const picturesOf = (text, address) => cuesOf(text).flatMap(({ from, to, text: where }) => {
  const [, page = '', ...numbers] = /^(\S+?)#xywh=(?:pixel:)?(\d+),(\d+),(\d+),(\d+)/.exec(where) ?? [];
  const [x, y, width, height] = numbers.map(Number);
  return page ? [{ from, to, page: fromHere(new URL(page, new URL(address, location.href))), x, y, width, height }] : [];
});

/** @param {URL} url */
const fromHere = ({ pathname, search }) => pathname + search;

/**
 * Converts a waveform's peaks to an SVG path of bars, in a box of 1 by 2.
 * @param {string} text
 */
function pathOf(text) {
  /** @type {{peaks: number[]}} */
  const { peaks } = text ? JSON.parse(text) : { peaks: [] };
  const loudest = Math.max(1, ...peaks);
  const many = Math.min(bars, peaks.length);
  return Array.from({ length: many }, (_, i) => {
    const some = peaks.slice(Math.floor((i * peaks.length) / many), Math.ceil(((i + 1) * peaks.length) / many));
    const height = Math.max(0.06, Math.max(...some) / loudest);
    return `M${((i + 0.5) / many).toFixed(4)} ${(1 - height).toFixed(2)}v${(2 * height).toFixed(2)}`;
  }).join('');
}

/** The seek bar, with the position and the duration. */
export function Seek() {
  const held = useSignal(-1); // seconds, while dragging; playback must not move the slider
  const over = useSignal(-1); // 0 to 1, where the pointer is
  const wave = useComputed(() => pathOf(textOf(current.value?.kind === 'audio' ? current.value.waveform : '')));
  const of = duration.value;
  const at = held.value >= 0 ? held.value : Math.min(position.value, of);
  const part = of > 0 ? at / of : 0;
  const shown = held.value >= 0 ? part : over.value;
  return h('div', { class: 'bar-seek' },
    h('span', { class: 'number small muted', id: 'audio-time' }, clock(at)),
    h('div', {
      class: `seek ${wave.value ? 'with-wave' : ''}`,
      onPointerMove: (/** @type {PointerEvent & {currentTarget: HTMLElement}} */ { currentTarget, clientX }) => {
        const { left, width } = currentTarget.getBoundingClientRect();
        over.value = Math.min(1, Math.max(0, (clientX - left) / width));
      },
      onPointerLeave: () => { over.value = -1; },
    },
    of > 0 && chapters.value.slice(1).map(({ from }) => h('i', { key: from, class: 'seek-chapter', style: { left: `${(from / of) * 100}%` } })),
    wave.value && [h(Wave, { key: 'all', path: wave.value }), h(Wave, { key: 'heard', path: wave.value, part })],
    shown >= 0 && of > 0 && h(Preview, { part: shown, at: shown * of }),
    h('input', {
      type: 'range', id: 'audio-seek', min: 0, max: of || 1, step: 'any', value: at, disabled: !(of > 0), style: { '--fill': `${(part * 100).toFixed(2)}%` },
      'aria-label': t('audio.seek'), 'aria-valuetext': t('audio.position', { at: clock(at), of: clock(of) }),
      onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { held.value = Number(currentTarget.value); },
      onChange: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => {
        seek(Number(currentTarget.value));
        held.value = -1;
      },
    })),
    h('span', { class: 'number small muted', id: 'audio-duration' }, clock(of)));
}

/** @param {{path: string, part?: number}} props */
const Wave = ({ path, part }) => h('svg', {
  class: `wave ${part === undefined ? '' : 'heard'}`, viewBox: '0 0 1 2', preserveAspectRatio: 'none', 'aria-hidden': 'true',
  style: part === undefined ? undefined : { clipPath: `inset(0 ${((1 - part) * 100).toFixed(2)}% 0 0)` },
}, h('path', { d: path }));

/**
 * The preview for a position on the seek bar: thumbnail, time and chapter.
 * @param {{part: number, at: number}} props
 */
function Preview({ part, at }) {
  const address = current.value?.thumbs ?? '';
  const text = textOf(address);
  const pictures = useComputed(() => picturesOf(textOf(current.value?.thumbs), current.value?.thumbs ?? ''));
  const picture = text ? pictures.value.findLast(({ from }) => from <= at) : undefined;
  return h('div', { class: 'seek-preview', 'aria-hidden': 'true', style: { left: `${part * 100}%` } },
    picture && h('div', {
      class: 'seek-picture',
      style: { width: `${picture.width}px`, height: `${picture.height}px`, background: `url("${pictureOf(picture.page)}") -${picture.x}px -${picture.y}px` },
    }),
    h('span', { class: 'number small' }, clock(at)),
    chapterAt(at) && h('span', { class: 'small seek-title' }, h('bdi', null, chapterAt(at)?.text)));
}
