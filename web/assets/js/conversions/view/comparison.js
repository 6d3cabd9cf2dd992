// @ts-check
// The same frame of the original and of the result, with a divider between them, zoom, and a few seconds in motion.
//
// For tests and scripts: #comparison[data-state=loading|shown|failed] with img[data-side=original|result] and, in motion, canvas[data-side];
// #comparison-divider, #comparison-motion, [data-choice=fit|1|2|4] for the zoom, and .comparison-crop.

import { useMemo, useRef } from '../../../vendor/preact/hooks.js';
import { h } from '../../../vendor/preact/preact.js';
import { useSignal } from '../../../vendor/preact/signals.js';
import { Button, Choice } from '../../ui/components.js';
import { t } from '../../i18n.js';
import { useMotion } from './motion.js';
import { addressOf } from './pictures.js';

/** @typedef {PointerEvent & {currentTarget: HTMLElement}} Pointer */

/** @type {Record<string, number[]>} */
const arrows = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** @type {(n: number, least: number, most: number) => number} */
const clamp = (n, least, most) => Math.min(Math.max(n, least), most);

/**
 * @param {object} props
 * @param {import('./pictures.js').Pictures<any>} props.pictures
 * @param {string} props.waiting says what happens while it loads
 * @param {string} [props.remark] replaces the status
 * @param {string} [props.instead] the label of the result while it has no picture
 */
export function Comparison({ pictures, waiting, remark, instead }) {
  const [divider, zoom, centre] = [useSignal(50), useSignal('fit'), useSignal([0.5, 0.5])]; // centre: the shares of the frame in the middle
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const grabbed = useRef(/** @type {number[] | null} */ (null));
  const [preview, moves] = [pictures.preview.value, pictures.moves.value];
  const { original, result, crop = [0, 0, 0, 0] } = preview ?? {};
  const addresses = useMemo(() => [original, result].map((picture) => picture && addressOf(picture)), [preview]);
  const state = pictures.failure.value ? 'failed' : pictures.isShown.value ? 'shown' : 'loading';
  const clip = moves && result && state === 'shown' ? pictures.clip.value : null;
  const canvases = useMotion(clip, () => { pictures.clipFailure.value = t('compare.unplayable'); });
  const isZoomed = zoom.value !== 'fit';
  const [x, y] = centre.value;

  /** Moves the picture by pixels, as far as it is larger than its box. @type {(right: number, down: number) => void} */
  const pan = (right, down) => {
    const [own, box] = [frame.current, frame.current?.parentElement].map((element) => element?.getBoundingClientRect());
    if (!own || !box) return;
    /** @type {(share: number, by: number, side: 'width' | 'height') => number} */
    const moved = (share, by, side) => {
      const edge = Math.min(0.5, box[side] / own[side] / 2);
      return clamp(clamp(share, edge, 1 - edge) - by / own[side], edge, 1 - edge);
    };
    centre.value = [moved(x, right, 'width'), moved(y, down, 'height')];
  };
  /** A press on the divider moves it, and so does any other unless there is zoom. @param {Pointer} event */
  const press = (event) => {
    const pans = isZoomed && !(event.target instanceof Element && event.target.closest('#comparison-divider'));
    grabbed.current = pans ? [event.clientX, event.clientY] : null;
    event.currentTarget.setPointerCapture(event.pointerId);
    drag(event);
  };
  /** @param {Pointer} event */
  const drag = ({ currentTarget: box, pointerId, clientX, clientY }) => {
    if (!box.hasPointerCapture(pointerId)) return;
    const { left, width } = box.getBoundingClientRect();
    if (!grabbed.current) divider.value = clamp((100 * (clientX - left)) / width, 0, 100);
    else {
      pan(clientX - grabbed.current[0], clientY - grabbed.current[1]);
      grabbed.current = [clientX, clientY];
    }
  };
  /** @type {(move: (right: number, down: number) => void) => (event: KeyboardEvent) => void} */
  const onArrows = (move) => (event) => {
    if (!Object.hasOwn(arrows, event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    move(arrows[event.key][0], arrows[event.key][1]);
  };

  const [top, bottom, left, right] = crop.map((share) => `${100 * share}%`);
  const style = {
    '--shape': original ? original.width / original.height : 16 / 9, '--divider': `${divider.value}%`, '--x': x, '--y': y,
    '--pixels': `${((original?.width ?? 0) * (Number(zoom.value) || 1)) / devicePixelRatio}px`, '--crop': `${top} ${right} ${bottom} ${left}`,
  };
  const moving = (/** @type {number} */ half) => clip &&
    h('canvas', { ref: canvases[half], 'data-side': ['original', 'result'][half], width: clip.width, height: clip.height, 'aria-hidden': 'true' });
  const awaitsClip = Boolean(moves && result) && !clip && !pictures.clipFailure.value;
  return h('div', { id: 'comparison', class: 'comparison on-picture', 'data-state': state, 'data-zoomed': isZoomed, style },
    original && h('div', {
      class: 'comparison-pictures', role: 'group', tabIndex: isZoomed ? 0 : undefined, 'aria-label': t('compare.pictures'),
      onPointerDown: press, onPointerMove: drag, onKeyDown: onArrows((across, down) => pan(-60 * across, -60 * down)),
    },
    h('div', { class: 'comparison-frame', ref: frame },
      h('img', { 'data-side': 'original', src: addresses[0], alt: t('compare.original'), draggable: false }), moving(0)),
    result && h('div', { class: 'comparison-after' }, h('div', { class: 'comparison-frame' },
      h('div', { class: 'comparison-area' }, h('img', { 'data-side': 'result', src: addresses[1], alt: t('compare.result'), draggable: false })), moving(1))),
    crop.some(Boolean) && h('div', { class: 'comparison-frame' }, h('div', { class: 'comparison-area comparison-crop' })),
    result && h('div', {
      id: 'comparison-divider', class: 'comparison-divider', role: 'slider', tabIndex: 0, 'aria-label': t('compare.divider'),
      'aria-valuemin': 0, 'aria-valuemax': 100, 'aria-valuenow': Math.round(divider.value),
      onKeyDown: onArrows((across, down) => { divider.value = clamp(divider.value + 5 * (across - down), 0, 100); }),
    })),
    original && h('div', { class: 'comparison-labels' },
      h('span', null, t('compare.original')),
      h('span', null, result ? t(preview?.approximate ? 'compare.approximate' : 'compare.result') : instead ?? t('compare.copied'))),
    h('p', { class: 'comparison-status', role: 'status', 'data-waits': !remark && (state === 'loading' || awaitsClip) },
      remark || (state === 'loading' ? waiting : statusText(pictures, awaitsClip))),
    original && h('div', { class: 'comparison-tools' },
      result && h(Button, {
        id: 'comparison-motion', icon: moves ? 'pause' : 'play', class: 'compact', pressed: moves, run: () => { pictures.moves.value = !moves; },
      }, t('compare.motion')),
      h(Choice, {
        label: t('compare.zoom'), value: zoom.value, choices: ['fit', '1', '2', '4'], text: (times) => (times === 'fit' ? t('compare.fit') : `${times}:1`),
        choose: (times) => { zoom.value = times; },
      })));
}

/** @param {import('./pictures.js').Pictures<unknown>} pictures @param {boolean} awaitsClip */
function statusText({ preview, failure, moves, clip, clipFailure }, awaitsClip) {
  const detail = failure.value || (moves.value && clipFailure.value);
  if (detail) return t('compare.failed', { detail });
  if (awaitsClip) return t('compare.loadingMotion');
  const { width = Infinity, height = 0 } = (moves.value && clip.value) || {};
  if (width + 2 < (preview.value?.original.width ?? 0)) return t('compare.smallerMotion', { size: `${width}×${height}` }); // clips have even sizes
  return preview.value?.subtitles_hidden ? t('compare.subtitlesHidden') : '';
}
