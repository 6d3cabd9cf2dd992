// @ts-check
// The same frame of the original and of the result, with a divider between them, and zoom.
//
// For tests and scripts: #comparison[data-state=loading|shown|failed] with img[data-side=original|result], #comparison-divider,
// [data-choice=1|2|4] for the zoom, and .comparison-crop.

import { useMemo, useRef } from '../../../vendor/preact/hooks.js';
import { h } from '../../../vendor/preact/preact.js';
import { useSignal } from '../../../vendor/preact/signals.js';
import { Choice } from '../../ui/components.js';
import { t } from '../../i18n.js';
import { addressOf } from './samples.js';

/** @typedef {PointerEvent & {currentTarget: HTMLElement}} Pointer */

/** @type {Record<string, number[]>} */
const arrows = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** @type {(n: number, least: number, most: number) => number} */
const clamp = (n, least, most) => Math.min(Math.max(n, least), most);

/** @param {{samples: import('./samples.js').Samples}} props */
export function Comparison({ samples }) {
  const [divider, zoom, centre] = [useSignal(50), useSignal(1), useSignal([0.5, 0.5])]; // centre: the shares of the frame in the middle
  const frame = useRef(/** @type {HTMLElement | null} */ (null));
  const grabbed = useRef(/** @type {number[] | null} */ (null));
  const [preview, failure] = [samples.preview.value, samples.previewFailure.value];
  const { original, result, crop = [0, 0, 0, 0] } = preview ?? {};
  const addresses = useMemo(() => [original, result].map((picture) => picture && addressOf(picture)), [preview]);
  const state = failure ? 'failed' : samples.isShown.value ? 'shown' : 'loading';
  const edge = 0.5 / zoom.value;
  const [x, y] = centre.value.map((share) => clamp(share, edge, 1 - edge));

  /** Moves the picture by pixels. @type {(right: number, down: number) => void} */
  const pan = (right, down) => {
    const { width = 1, height = 1 } = frame.current?.getBoundingClientRect() ?? {};
    centre.value = [x - right / width, y - down / height];
  };
  /** A press on the divider moves it, and so does any other unless there is zoom. @param {Pointer} event */
  const press = (event) => {
    const pans = zoom.value > 1 && !(event.target instanceof Element && event.target.closest('#comparison-divider'));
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
    '--shape': original ? original.width / original.height : 16 / 9, '--divider': `${divider.value}%`, '--zoom': zoom.value, '--x': x, '--y': y,
    '--crop': `${top} ${right} ${bottom} ${left}`,
  };
  return h('div', { id: 'comparison', class: 'comparison on-picture', 'data-state': state, 'data-zoomed': zoom.value > 1, style },
    original && h('div', {
      class: 'comparison-pictures', role: 'group', tabIndex: zoom.value > 1 ? 0 : undefined, 'aria-label': t('compare.pictures'),
      onPointerDown: press, onPointerMove: drag, onKeyDown: onArrows((across, down) => pan(-60 * across, -60 * down)),
    },
    h('div', { class: 'comparison-frame', ref: frame }, h('img', { 'data-side': 'original', src: addresses[0], alt: t('compare.original'), draggable: false })),
    result && h('div', { class: 'comparison-after' }, h('div', { class: 'comparison-frame' },
      h('div', { class: 'comparison-area' }, h('img', { 'data-side': 'result', src: addresses[1], alt: t('compare.result'), draggable: false })))),
    crop.some(Boolean) && h('div', { class: 'comparison-frame' }, h('div', { class: 'comparison-area comparison-crop' })),
    result && h('div', {
      id: 'comparison-divider', class: 'comparison-divider', role: 'slider', tabIndex: 0, 'aria-label': t('compare.divider'),
      'aria-valuemin': 0, 'aria-valuemax': 100, 'aria-valuenow': Math.round(divider.value),
      onKeyDown: onArrows((across, down) => { divider.value = clamp(divider.value + 5 * (across - down), 0, 100); }),
    })),
    original && h('div', { class: 'comparison-labels' },
      h('span', null, t('compare.original')),
      h('span', null, t(result ? 'compare.result' : labelOfVideo(samples.plan.value?.tracks ?? [])))),
    original && h(Choice, {
      label: t('compare.zoom'), value: String(zoom.value), choices: ['1', '2', '4'], text: (times) => (times === '1' ? t('compare.fit') : `${times}×`),
      choose: (times) => { zoom.value = Number(times); },
    }),
    h('p', { class: 'comparison-status', role: 'status' }, statusText(samples, state)));
}

/** The key of the label for the result while there is no sample. @param {import('./samples.js').Track[]} tracks */
function labelOfVideo(tracks) {
  const action = tracks.find((track) => track.type === 'video' && track.action !== 'drop')?.action;
  return !action ? 'compare.noVideo' : action === 'copy' ? 'compare.copied' : 'compare.result';
}

/** @param {import('./samples.js').Samples} samples @param {string} state */
function statusText({ refusal, preview, previewFailure }, state) {
  if (refusal.value) return t('compare.refused');
  if (state === 'failed') return t('compare.failed', { detail: previewFailure.value });
  if (state === 'loading') return t('compare.loading');
  return preview.value?.subtitles_hidden ? t('compare.subtitlesHidden') : '';
}
