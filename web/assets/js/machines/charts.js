// @ts-check
// Charts of the last hours, from the history that the nodes record. Hovering over one chart shows the values at that time in all of them.
//
// For tests and scripts: #past [data-chart=cpu|work|files|sent].

import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { bytes, decimal, hour, percent } from '../format.js';
import { t } from '../i18n.js';

/** @typedef {{at: string, cpu: number, cpu_busiest: number, running: number, waiting: number, files_bytes: number, sent: number, gone?: number}} Moment */
/** @typedef {{name: string, lines: ((moment: Moment) => number)[], text: (n: number) => string, least: number}} Chart least: the minimum range of the y axis */

const width = 400; // of the drawing; the page stretches it
const height = 110;

/** @type {Chart[]} */
const charts = [
  { name: 'cpu', lines: [(one) => one.cpu, (one) => one.cpu_busiest], text: (n) => percent(n), least: 1 },
  { name: 'work', lines: [(one) => one.running, (one) => one.waiting], text: (n) => decimal(n, n < 10 ? 1 : 0), least: 4 },
  { name: 'files', lines: [(one) => one.files_bytes], text: bytes, least: 1e6 },
  { name: 'sent', lines: [(one) => one.sent], text: bytes, least: 1e5 },
];

/** @param {{moments: Moment[]}} props by time */
export function Past({ moments }) {
  const over = useSignal(-1); // index of the sample under the pointer
  const some = moments.some((one) => one.gone);
  return h('section', { class: 'dash-part', id: 'past', 'aria-labelledby': 'past-title' },
    h('div', { class: 'dash-head' }, h('h2', { id: 'past-title' }, t('past.title')), some && h('p', { class: 'muted small' }, t('past.gone'))),
    moments.length < 2 ? h('p', { class: 'muted' }, t('past.none'))
      : h('div', { class: 'charts' },
        charts.map((chart) => h(Lines, { key: chart.name, chart, moments, at: Math.min(over.value, moments.length - 1), look: (i) => { over.value = i; } }))));
}

/** @param {{chart: Chart, moments: Moment[], at: number, look: (i: number) => void}} props */
function Lines({ chart: { name, lines, text, least }, moments, at, look }) {
  const times = moments.map((one) => Date.parse(one.at));
  const [from, to] = [times[0], times[times.length - 1]];
  const most = Math.max(least, ...moments.flatMap((one) => lines.map((line) => line(one))));
  const x = (/** @type {number} */ time) => ((time - from) / (to - from || 1)) * width;
  const y = (/** @type {number} */ n) => height - (n / most) * (height - 4);
  const path = (/** @type {(moment: Moment) => number} */ line) =>
    moments.map((one, i) => `${i ? 'L' : 'M'}${x(times[i]).toFixed(1)} ${y(line(one)).toFixed(1)}`).join('');
  const chosen = moments[at] ?? moments[moments.length - 1];
  const title = t('past.' + name);
  const point = (/** @type {PointerEvent & {currentTarget: Element}} */ event) => {
    const box = event.currentTarget.getBoundingClientRect();
    const time = from + ((event.clientX - box.left) / box.width) * (to - from);
    look(times.reduce((best, one, i) => (Math.abs(one - time) < Math.abs(times[best] - time) ? i : best), 0));
  };
  return h('figure', { class: 'card chart', 'data-chart': name },
    h('figcaption', null, h('span', null, title),
      h('span', { class: 'number' }, lines.map((line, i) => h('span', { key: i, class: `line-${i}` }, text(line(chosen)))))),
    h('svg', {
      viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', role: 'img',
      'aria-label': t('past.says', { title, now: text(lines[0](moments[moments.length - 1])), most: text(Math.max(...moments.map(lines[0]))) }),
      onPointerMove: point, onPointerLeave: () => look(-1),
    },
      [0.5, 1].map((part) => h('line', { key: part, class: 'grid', x1: 0, x2: width, y1: y(most * part), y2: y(most * part) })),
      h('path', { class: 'area', d: `${path(lines[0])}L${width} ${height}L0 ${height}Z` }),
      lines.map((line, i) => h('path', { key: i, class: `line line-${i}`, d: path(line) })),
      gaps(moments).map(([first, last]) =>
        h('line', { key: first, class: 'gone', x1: x(times[first]), x2: Math.max(x(times[last]), x(times[first]) + 2), y1: height - 1, y2: height - 1 })),
      at >= 0 && h('line', { class: 'at', x1: x(times[at]), x2: x(times[at]), y1: 0, y2: height })),
    h('div', { class: 'chart-foot muted small number' }, h('span', null, hour(from)),
      at >= 0 && h('strong', null, hour(times[at])), h('span', null, t('past.now'))));
}

/** The index ranges during which nodes were offline. @param {Moment[]} moments */
function gaps(moments) {
  /** @type {[number, number][]} */
  const all = [];
  moments.forEach((one, i) => {
    const last = all[all.length - 1];
    if (!one.gone) return;
    if (last?.[1] === i - 1) last[1] = i;
    else all.push([i, i]);
  });
  return all;
}
