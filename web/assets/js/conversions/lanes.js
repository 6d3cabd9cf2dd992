// @ts-check
// Shows how the segments of a running conversion spread over the machines: one lane for each, with the film's timeline from left to right.
//
// For tests and scripts: .spread [data-lane=NODE], where '' has the waiting segments; rect[data-state].

import { useEffect, useMemo } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { calm } from '../channel.js';
import { decimal } from '../format.js';
import { t } from '../i18n.js';
import { isOver } from './jobtext.js';

/** @typedef {{kind: string, state: string, node?: string, progress: number}} Task */
/** @typedef {Task & {at: number}} Segment at: its index among the segments */

/** @param {{name: string, segments: Segment[], all: number}} props name: of the node */
function Lane({ name, segments, all }) {
  const done = segments.filter(({ state }) => state === 'finished').length;
  const gap = all > 150 ? 0 : 0.1; // of a segment's width
  /** @type {(at: number, state: string, part?: number) => import('../ui/components.js').Children} */
  const block = (at, state, part = 1) => h('rect', { key: `${at} ${state}`, x: at + gap / 2, width: (1 - gap) * part, height: 1, 'data-state': state });
  return h('li', { 'data-lane': name },
    h('bdi', { class: name ? '' : 'muted' }, name || t('spread.waiting')),
    h('svg', { viewBox: `0 0 ${all} 1`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      segments.map(({ at, state, progress }) => [block(at, state), state === 'assigned' && block(at, 'progress', progress / 100)])),
    h('span', { class: 'number muted' }, name ? t('spread.done', { n: decimal(done) }) : decimal(segments.length)));
}

/** The lanes. They stay when the job ends. @param {{job: import('./jobs.js').Job}} props */
export function Spread({ job }) {
  const tasks = useSignal(/** @type {Task[]} */ ([]));
  const loadSoon = useMemo(() => {
    let newest = 0;
    return calm(async () => {
      const mine = ++newest;
      const answer = await api.job(job.job_id).catch(() => null); // the next event tries again
      if (answer && mine === newest) tasks.value = answer.tasks ?? [];
    }, 100, 1000);
  }, [job.job_id]);
  useEffect(() => { if (job.status === 'processing' || (isOver(job) && tasks.peek().length)) loadSoon(); }, [job]);
  const segments = tasks.value.filter(({ kind, state }) => kind === 'segment' && state !== 'dropped').map((task, at) => ({ ...task, at }));
  if (!segments.length || job.status === 'failed' || job.status === 'pending') return null;
  const lanes = Map.groupBy(segments, ({ state, node = '' }) => (state === 'assigned' || state === 'finished' ? node : ''));
  return h('ul', { class: 'spread small', 'aria-label': t('spread.title') },
    [...lanes].sort(([a], [b]) => Number(!a) - Number(!b) || a.localeCompare(b))
      .map(([name, some]) => h(Lane, { key: name, name, segments: some, all: segments.length })));
}
