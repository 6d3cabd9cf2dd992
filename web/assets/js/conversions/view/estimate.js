// @ts-check
// The size and the time that a conversion will have, as a range while they are unsure.
//
// For tests and scripts: #convert-estimate[data-state=waiting|refining|done|failed|none][data-grows], #convert-output.

import { h } from '../../../vendor/preact/preact.js';
import { bytes, listed, minutes, span } from '../../format.js';
import { isLadder } from '../formats.js';
import { t, tn } from '../../i18n.js';
import { changeText } from '../jobtext.js';
import { outputText } from '../orderform.js';

/** @typedef {import('./samples.js').Estimate} Answer */

const sure = 1.15; // the most by which the ends of a range may differ for one figure

/** @param {number} size */
const sizeText = (size) => bytes(Number(size.toPrecision(2)));

/** @param {number} seconds */
const timeText = (seconds) => (seconds < 60 ? span(Math.ceil(seconds)) : minutes(seconds));

/** Whether one figure does for a range. @type {(range: number[] | undefined, text: (n: number) => string) => boolean} */
const isSure = ([low, high] = [0, 0], text) => high <= sure * low || text(low) === text(high);

/** @type {(likely: number, range: number[] | undefined, text: (n: number) => string) => string} */
const rangeText = (likely, range = [0, 0], text) =>
  (isSure(range, text) ? t('estimate.about', { value: text(likely) }) : t('estimate.range', { low: text(range[0]), high: text(range[1]) }));

/** @param {Answer} estimate @param {number} saved percent */
function sizeAndChange({ expected, size_range_bytes: range }, saved) {
  const [size, change] = [rangeText(expected.size_bytes, range, sizeText), changeText(saved)];
  return isSure(range, sizeText) ? `${size}, ${change}` : t('estimate.likely', { size, change });
}

/** @param {Answer} estimate */
function workText({ expected, duration_range_seconds: range, machines, wait_seconds: wait = 0, paused_machines: paused = 0 }) {
  const time = rangeText(expected.duration_seconds, range, timeText);
  if (!machines) return t('estimate.noMachine', { time });
  const reasons = [wait >= 5 && t('estimate.wait', { time: timeText(wait) }), paused > 0 && tn('estimate.paused', paused)].filter((text) => text !== false);
  return tn('estimate.time', machines, { time }) + (reasons.length ? ` (${listed(reasons)})` : '');
}

/** @param {{order: import('../order.js').Order, samples: import('./samples.js').Samples}} props */
export function Estimate({ order, samples: { plan, estimate: { value: estimate }, estimateFailure: { value: failure }, refusal } }) {
  const withoutEstimate = isLadder(plan.value?.output_format) ? 'none' : 'waiting';
  const state = failure || refusal.value ? 'failed' : !estimate ? withoutEstimate : estimate.next ? 'refining' : 'done';
  const before = plan.value?.input_size_bytes ?? 0;
  const saved = estimate && before ? 100 - (100 * estimate.expected.size_bytes) / before : 0;
  const grows = saved <= -0.5;
  const after = estimate ? sizeAndChange(estimate, saved) : t(state === 'failed' ? 'estimate.none' : state === 'none' ? 'estimate.ladder' : 'estimate.waiting');
  return h('div', { id: 'convert-estimate', class: 'convert-estimate', 'data-state': state, 'data-grows': grows },
    h('div', { role: 'status', 'aria-busy': state === 'refining' },
      h('strong', null, plan.value ? `${bytes(before)} → ${after}` : state === 'waiting' && after),
      grows && h('p', { class: 'small' }, t('estimate.grows'))),
    h('p', { class: 'small muted' }, estimate && `${workText(estimate)}. `, h('span', { id: 'convert-output' }, failure || outputText(order))));
}
