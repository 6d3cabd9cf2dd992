// @ts-check
// Charts of the size and the quality of a conversion along the film, from its scenes or else its segments.
//
// For tests and scripts: .film-chart[data-chart=size|quality] with a figcaption, a scale, and a rect for each scene or segment.

import { h } from '../../vendor/preact/preact.js';
import { compare, isComparable } from './afterwards.js';
import { bytes, clock, decimal } from '../format.js';
import { t } from '../i18n.js';
import { scoreText } from './jobtext.js';
import { lengthOf, placed, segmentsOf } from './tasks.js';

/** @typedef {{start_seconds: number, size_bytes: number, score: number}} Scene */
/** @typedef {import('./jobs.js').Job & {tasks?: import('./tasks.js').Task[], scenes?: Scene[]}} Job */
/** @typedef {{start: number, seconds: number, size: number, score: number}} Part */

const slack = 0.001; // seconds: the times of segments are rounded

/**
 * The scenes of a finished segment, or the segment itself.
 * @type {(segment: import('./tasks.js').Segment, scenes: Scene[]) => Part[]}
 */
function partsOf({ task, start, seconds }, scenes) {
  if (!task.size_bytes || !task.length_seconds) return [];
  const end = start + seconds;
  const own = scenes.filter(({ start_seconds: at }) => at >= start - slack && at < end - 2 * slack);
  if (!own.length) return [{ start, seconds, size: task.size_bytes, score: task.score ?? 0 }];
  return own.map(({ start_seconds: at, size_bytes: size, score }, i) => ({ start: at, seconds: (own[i + 1]?.start_seconds ?? end) - at, size, score }));
}

/** @param {Part} part */
const rateOf = ({ size, seconds }) => 8 * size / seconds;

/** @param {number} rate bits per second */
const rateText = (rate) => (rate < 1e6 ? `${decimal(rate / 1e3)} kbit/s` : `${decimal(rate / 1e6, 1)} Mbit/s`);

/** @param {Part} part */
const placeText = ({ start, seconds }) => `${clock(start)}–${clock(start + seconds)}`;

/** @typedef {{parts: Part[], length: number, job: Job}} Film */

/**
 * A click on a finished film compares the scene there.
 * @param {Film & {name: string, title: string, summary: string, ticks: [y: number, text: string][], children?: import('../ui/components.js').Children}} props
 */
function Chart({ name, title, summary, ticks, parts, length, job, children }) {
  const show = (/** @type {MouseEvent & {currentTarget: Element}} */ { clientX, currentTarget }) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const { start, seconds } = parts.findLast((part) => part.start <= (length * (clientX - left)) / width) ?? parts[0];
    compare(job, start + seconds / 2);
  };
  const opens = isComparable(job);
  return h('figure', { class: 'film-chart small', 'data-chart': name, 'data-opens': opens },
    h('figcaption', null, h('strong', null, title), ' ', h('span', { class: 'muted' }, summary, opens && `. ${t('chart.click')}`)),
    h('div', { class: 'chart-scale muted number', 'aria-hidden': 'true' }, ticks.map(([y, text]) => h('span', { key: y, style: { top: `${y}%` } }, text))),
    h('svg', { viewBox: `0 0 ${length} 100`, preserveAspectRatio: 'none', 'aria-hidden': 'true', onClick: opens ? show : undefined },
      ticks.map(([y]) => h('path', { key: y, d: `M0 ${y}H${length}` })), children),
    h('div', { class: 'chart-times muted number', 'aria-hidden': 'true' }, [0, length / 2, length].map((at) => h('span', { key: at }, clock(at)))));
}

/** @param {Film} film */
function Sizes(film) {
  const { parts, length } = film;
  const sorted = parts.toSorted((a, b) => rateOf(a) - rateOf(b));
  const [least, most] = [sorted[0], sorted[sorted.length - 1]];
  const summary = t('chart.sizes', { least: rateText(rateOf(least)), most: rateText(rateOf(most)), at: clock(most.start) });
  const ticks = [1, 0.5, 0].map((share) => /** @type {[number, string]} */ ([100 - 94 * share, share ? rateText(share * rateOf(most)) : '0']));
  return h(Chart, { ...film, name: 'size', title: t('chart.size'), summary, ticks }, parts.map((part) => {
    const height = 94 * rateOf(part) / rateOf(most);
    return h('rect', { key: part.start, x: part.start, width: part.seconds - Math.min(part.seconds / 4, length / 500), y: 100 - height, height },
      h('title', null, `${placeText(part)} · ${bytes(part.size)} · ${rateText(rateOf(part))}`));
  }));
}

/** Scores lie close together, so the axis does not start at 0, and they are marks instead of bars. @param {Film} film */
function Scores(film) {
  const { parts, length, job } = film;
  const sorted = parts.toSorted((a, b) => a.score - b.score);
  const [worst, best] = [sorted[0], sorted[sorted.length - 1]];
  const target = Number(job.options?.['target_' + job.metric]) || worst.score;
  const [low, high] = [Math.min(target, worst.score), Math.max(target, best.score)];
  const y = (/** @type {number} */ score) => 50 - 80 * (score - (low + high) / 2) / Math.max(high - low, high / 50);
  const summary = t('chart.scores', { least: scoreText(worst.score), most: scoreText(best.score), at: clock(worst.start), target: scoreText(target) });
  const reach = Math.max(high - low, high / 50) / 2;
  const ticks = [1, 0, -1].map((side) => (low + high) / 2 + side * reach).map((score) => /** @type {[number, string]} */ ([y(score), scoreText(score)]));
  return h(Chart, { ...film, name: 'quality', title: t('chart.quality', { metric: job.metric?.toUpperCase() }), summary, ticks },
    h('line', { x2: length, y1: y(target), y2: y(target) }),
    parts.map((part) => h('rect', { key: part.start, x: part.start, width: part.seconds, y: y(part.score) - 4, height: 8 },
      h('title', null, `${placeText(part)} · ${scoreText(part.score)}`))));
}

/** @param {{job: Job}} props with its tasks */
export function FilmCharts({ job }) {
  const segments = placed(segmentsOf(job.tasks ?? []));
  const parts = segments.flatMap((segment) => partsOf(segment, job.scenes ?? []));
  const scored = parts.filter(({ score }) => job.metric && score > 0);
  const length = lengthOf(segments);
  return [
    parts.length > 1 && h(Sizes, { key: 'size', parts, length, job }),
    scored.length > 1 && h(Scores, { key: 'quality', parts: scored, length, job }),
  ];
}
