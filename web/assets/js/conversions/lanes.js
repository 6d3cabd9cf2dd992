// @ts-check
// Shows how the segments of a conversion spread over the machines: one lane for each, with the film's timeline from left to right.
// A machine that lost a segment keeps its lane.
//
// For tests and scripts: .spread [data-lane=NODE], where '' has the waiting segments, with [data-lost] if it lost work; rect[data-state];
// .takeovers [data-from=NODE].

import { h } from '../../vendor/preact/preact.js';
import { decimal, listed } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { lengthOf, nodeOf, placed, segmentsOf } from './tasks.js';

/** @typedef {import('./tasks.js').Task} Task */
/** @typedef {import('./tasks.js').Segment} Segment */
/** @typedef {{task: Task, cause: string}} Loss */

const mostNamed = 5; // segments in a sentence

/**
 * The work that each machine began and had to give up.
 * @param {Task[]} tasks
 * @returns {Map<string, Loss[]>}
 */
function lossesOf(tasks) {
  const losses = new Map();
  for (const task of tasks.filter(({ state }) => state !== 'dropped')) {
    for (const [node, { cause }] of new Map(task.attempts.map((attempt) => [attempt.node, attempt]))) {
      if (node !== nodeOf(task)) losses.set(node, [...(losses.get(node) ?? []), { task, cause }]);
    }
  }
  return losses;
}

/** @param {{name: string, all: Segment[], lost: Loss[], isOver: boolean}} props name: of the node */
function Lane({ name, all, lost, isOver }) {
  const own = all.filter(({ task }) => nodeOf(task) === name);
  const gone = all.filter(({ task }) => lost.some((loss) => loss.task === task));
  const done = own.filter(({ task }) => task.state === 'finished').length;
  const length = lengthOf(all);
  /** @type {(segment: Segment, state: string, part?: number) => import('../ui/components.js').Children} */
  const block = ({ start, seconds }, state, part = 1) => h('rect', {
    key: `${start} ${state}`, x: start, width: (seconds - Math.min(seconds / 4, length / 300)) * part, height: 1, 'data-state': state,
  });
  const isFetching = !done && own.length > 0 && own.every(({ task }) => task.fetching);
  const status = isFetching ? t('spread.fetching') : tn('spread.done', done);
  return h('li', { 'data-lane': name, 'data-lost': lost.at(-1)?.cause },
    h('bdi', { class: name ? '' : 'muted' }, localised(name) || t(isOver ? 'spread.undone' : 'spread.waiting')),
    h('svg', { viewBox: `0 0 ${length} 1`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
      gone.map((segment) => block(segment, 'lost')),
      own.map((segment) => [
        block(segment, segment.task.state), segment.task.state === 'assigned' && block(segment, 'progress', segment.task.progress / 100),
      ])),
    h('span', { class: 'number muted' }, name ? status : decimal(own.length), gone.length > 0 && `, ${tn('spread.lost', gone.length)}`));
}

/** Names some tasks within a sentence. @param {Task[]} tasks */
function workText(tasks) {
  const numbers = tasks.flatMap(({ segment }) => (segment ? [decimal(segment)] : []));
  const others = new Set(tasks.filter(({ segment }) => !segment).map(({ kind }) => t(has('takeover.' + kind) ? 'takeover.' + kind : 'takeover.other')));
  const segments = tn(numbers.length > mostNamed ? 'takeover.many' : 'takeover.segments', numbers.length, { numbers: listed(numbers) });
  return listed([...(numbers.length ? [segments] : []), ...others]);
}

/** Says what happened to a machine, and who has its work now. @type {(node: string, lost: Loss[], isOver: boolean) => string} */
function takeoverText(node, lost, isOver) {
  const { cause } = lost.find((loss) => loss.cause === 'lost') ?? lost[0];
  const tasks = lost.map(({ task }) => task);
  const [taken, open] = [tasks.filter(nodeOf), tasks.filter((task) => !nodeOf(task))];
  const heirs = [...new Set(taken.map(nodeOf))].sort();
  return [
    t(has('takeover.cause.' + cause) ? 'takeover.cause.' + cause : 'takeover.cause.failed', { node: localised(node) }),
    taken.length && tn('takeover.by', heirs.length, { nodes: listed(heirs.map(localised)), work: workText(taken) }),
    open.length && !isOver && t('takeover.open', { work: workText(open) }),
  ].filter(Boolean).join(' ');
}

/** The lanes, and who took over from whom. @param {{tasks: Task[], isOver: boolean}} props */
export function Spread({ tasks, isOver }) {
  const all = placed(segmentsOf(tasks));
  const losses = lossesOf(tasks);
  const names = [...new Set([...all.map(({ task }) => nodeOf(task)), ...losses.keys()])].sort((a, b) => Number(!a) - Number(!b) || a.localeCompare(b));
  const takeovers = [...losses].filter(([, lost]) => !isOver || lost.some(({ task }) => nodeOf(task)));
  return [
    all.length > 0 && h('ul', { key: 'lanes', class: 'spread small', 'aria-label': t('spread.title') },
      names.map((name) => h(Lane, { key: name, name, all, lost: losses.get(name) ?? [], isOver }))),
    takeovers.length > 0 && h('ul', { key: 'takeovers', class: 'takeovers small' },
      takeovers.map(([node, lost]) => h('li', { key: node, 'data-from': node }, takeoverText(node, lost, isOver)))),
  ];
}
