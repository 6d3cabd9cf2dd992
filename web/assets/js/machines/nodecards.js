// @ts-check
// The nodes on the dashboard: a diagram of all nodes that highlights problems, and detail cards with actions.
//
// For tests and scripts: #mesh-picture [data-spot=NAME][data-level]; #node-cards [data-node=NAME][data-status] with [data-action];
// #nodes-off, which has the cards of the convert-only nodes that are off while it is open.

import { useLayoutEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { canRemoveNodes } from './findings.js';
import { ago, bytes, decimal, percent, span } from '../format.js';
import { GraphicsCards } from './graphicscards.js';
import { has, t, tn } from '../i18n.js';
import { AddMachineButton } from './joincodes.js';
import { place } from './meshlayout.js';
import { DrainButton, ForgetButton, HoursButton, PauseButton, UndrainButton } from './nodeactions.js';
import { idleText } from '../nodetext.js';
import { Button, icon } from '../ui/components.js';

/** @typedef {import('./findings.js').Finding} Finding */
/**
 * A node as GET /workers/stats returns it.
 * @typedef {object} Worker
 * @property {string} worker_id its name
 * @property {string} status available, busy or offline
 * @property {number} cpu_load of 1
 * @property {number} memory_mb
 * @property {number} jobs_in_progress
 * @property {number} conversions_success
 * @property {number} conversions_failed
 * @property {string} updated_at
 * @property {string} [role]
 * @property {number} [slots]
 * @property {number} [memory_total_mb]
 * @property {number} [disk_free_bytes]
 * @property {number} [disk_total_bytes]
 * @property {number} [damaged_chunks]
 * @property {boolean} [convert_only]
 * @property {number} [line] bytes per second; the dashboard adds it from GET /nodes
 * @property {boolean} [paused]
 * @property {string} [hours]
 * @property {string} [time_zone]
 * @property {boolean} [off_hours]
 * @property {import('../nodetext.js').Idle} [idle]
 * @property {string} [draining]
 * @property {string} [waits] what draining is waiting for
 * @property {{chunks: number, bytes: number, seconds?: number}} [repair]
 */

const megabit = 1e6 / 8; // bytes
const few = 6; // up to this many nodes, each gets a card
const inTrouble = 6; // maximum cards for nodes with problems, in a large mesh

/** Maps each node to its worst finding. @param {Finding[]} findings */
function troubles(findings) {
  /** @type {Map<string, Finding>} */
  const worst = new Map();
  for (const found of findings) for (const name of found.kind === 'stopped' ? [] : found.nodes ?? []) if (!worst.has(name)) worst.set(name, found);
  return worst;
}

const full = 0.9; // CPU load above which a node counts as busy

/** Whether a node is busy, with conversions or with other CPU load. @param {Worker} node */
const isBusy = ({ status, cpu_load: cpu }) => status === 'busy' || (status === 'available' && cpu > full);

/** Why a node does not convert although nothing is wrong, as the key of a text, or ''. @param {Worker} node */
function idleReason({ status, convert_only: convertOnly, paused, off_hours: offHours, idle }) {
  if (status === 'offline') return convertOnly ? 'node.state.off' : '';
  if (paused) return 'node.state.paused';
  if (status === 'busy') return '';
  return offHours ? 'node.state.offHours' : idle ? 'node.state.idle' : '';
}

/** Whether a node has no work for a reason that neither its badge nor a finding shows. @param {Worker} node */
const hasIdleNote = ({ idle }) => idle !== undefined && !['paused', 'hours', 'no_ffmpeg'].includes(idle.code);

/** A short status label for a node. @param {Worker} node @param {Finding} [trouble] */
function stateOf(node, trouble) {
  const status = node.status === 'available' && isBusy(node) ? 'loaded' : node.status;
  const key = 'node.trouble.' + trouble?.kind;
  if (trouble && has(key)) return t(key);
  if (idleReason(node)) return t(idleReason(node));
  return has('node.state.' + status) ? t('node.state.' + status) : status;
}

/** @param {Worker} node @param {Finding} [trouble] */
const levelOf = (node, trouble) => trouble?.level ?? (idleReason(node) ? 'note' : node.status === 'offline' ? 'bad' : isBusy(node) ? 'busy' : 'good');

/**
 * The diagram and the cards. In a large mesh, only nodes with problems or without work and the selected node get a card.
 * Convert-only nodes that are off are folded into one line, because there may be hundreds.
 * @param {{nodes: Worker[], findings: Finding[], isAdmin: boolean, done: () => void}} props
 */
export function Nodes({ nodes: all, findings, isAdmin, done }) {
  const pressed = useSignal('');
  const worst = troubles(findings);
  const isOff = (/** @type {Worker} */ node) => node.convert_only && node.status === 'offline' && !worst.has(node.worker_id);
  const nodes = all.filter((node) => !isOff(node));
  const off = all.filter(isOff);
  const canRemove = canRemoveNodes(findings);
  const isMany = nodes.length > few;
  const ill = nodes.filter((node) => ['bad', 'risk'].includes(levelOf(node, worst.get(node.worker_id)))).slice(0, inTrouble);
  const chosen = nodes.find((node) => node.worker_id === pressed.value);
  const detailed = isMany ? [...new Set([chosen, ...ill, ...nodes.filter(hasIdleNote).slice(0, inTrouble)])].flatMap((node) => node ?? []) : nodes;
  return h('section', { class: 'dash-part', 'aria-labelledby': 'picture-title' },
    h('div', { class: 'dash-head' }, h('h2', { id: 'picture-title' }, t('picture.title')),
      isMany && h('p', { class: 'muted small' }, t('picture.hint')), isAdmin && h(AddMachineButton, null)),
    h(Picture, {
      nodes, worst, pressed: isMany ? pressed.value : '',
      press: isMany ? (name) => { pressed.value = pressed.peek() === name ? '' : name; } : undefined,
    }),
    h('ul', { class: `node-cards ${isMany ? '' : 'all'}`, id: 'node-cards', 'aria-label': t('picture.details') }, detailed.map((node) => h(Card, {
      key: node.worker_id, node, trouble: worst.get(node.worker_id), isAdmin, canRemove,
      done, close: node === chosen && isMany ? () => { pressed.value = ''; } : undefined,
    }))),
    off.length > 0 && h(OffNodes, { nodes: off, isAdmin, canRemove, done }));
}

/** The convert-only nodes that are off. @param {{nodes: Worker[], isAdmin: boolean, canRemove: boolean, done: () => void}} props */
function OffNodes({ nodes, ...actions }) {
  const isOpen = useSignal(false);
  const onToggle = (/** @type {{currentTarget: HTMLDetailsElement}} */ event) => { isOpen.value = event.currentTarget.open; };
  return h('details', { class: 'nodes-off', id: 'nodes-off', onToggle },
    h('summary', null, tn('picture.off', nodes.length)),
    h('p', { class: 'small muted' }, t('picture.off.hint')),
    isOpen.value && h('ul', { class: 'node-cards' }, nodes.map((node) => h(Card, { key: node.worker_id, node, ...actions }))));
}

/**
 * The mesh diagram. It fills the width of the page and grows in height as needed.
 * @param {{nodes: Worker[], worst: Map<string, Finding>, pressed: string, press?: (name: string) => void}} props
 */
function Picture({ nodes, worst, pressed, press }) {
  const box = useRef(/** @type {HTMLDivElement | null} */ (null));
  const width = useSignal(0);
  useLayoutEffect(() => {
    // Deferred, as it resizes the observed element.
    const watch = new ResizeObserver(([{ contentRect }]) => requestAnimationFrame(() => { width.value = Math.round(contentRect.width); }));
    if (box.current) watch.observe(box.current);
    return () => watch.disconnect();
  }, []);
  const { spots, lines, size, height } = place(nodes.length, width.value);
  const isGone = (/** @type {number} */ i) => nodes[i].status === 'offline';
  return h('div', { class: 'card mesh-picture', id: 'mesh-picture', 'data-size': size },
    h('div', { ref: box, style: { height: `${height}px` } },
      width.value > 0 && [
        h('svg', { key: 'lines', width: width.value, height, 'aria-hidden': 'true' }, lines.map(([a, b]) =>
          h('line', { key: `${a} ${b}`, class: isGone(a) || isGone(b) ? 'cut' : '', x1: spots[a].x, y1: spots[a].y, x2: spots[b].x, y2: spots[b].y }))),
        h('ul', { key: 'nodes' }, nodes.map((node, i) =>
          h(Spot, { key: node.worker_id, node, at: spots[i], trouble: worst.get(node.worker_id), isPressed: node.worker_id === pressed, press })))]));
}

/** @param {{node: Worker, at: {x: number, y: number}, trouble?: Finding, isPressed: boolean, press?: (name: string) => void}} props */
function Spot({ node, at, trouble, isPressed, press }) {
  const name = node.worker_id;
  const level = levelOf(node, trouble);
  const says = t('picture.spot', { name, state: stateOf(node, trouble), cpu: percent(node.cpu_load) });
  const look = [
    h('span', { key: 'dot', class: 'spot-dot', style: { '--busy': node.status === 'offline' ? 0 : node.cpu_load } },
      ['bad', 'risk'].includes(level) ? icon('alert') : node.role === 'leader' ? icon('mesh') : icon('node')),
    h('span', { key: 'name', class: 'spot-name' }, name)];
  return h('li', { class: 'spot', 'data-spot': name, 'data-level': level, style: { left: `${at.x}px`, top: `${at.y}px` }, title: says },
    press ? h('button', { type: 'button', 'aria-label': says, 'aria-pressed': isPressed, onClick: () => press(name) }, look) : look);
}

/** @param {{node: Worker, trouble?: Finding, isAdmin: boolean, canRemove: boolean, done: () => void, close?: () => void}} props */
function Card({ node, trouble, isAdmin, canRemove, done, close }) {
  const name = node.worker_id;
  const level = levelOf(node, trouble);
  const isGone = node.status === 'offline';
  const role = node.convert_only ? 'nodes.role.convertOnly' : 'nodes.role.' + node.role;
  return h('li', { class: 'node-card card', 'data-node': name, 'data-status': node.status, 'data-level': level, 'data-draining': node.draining },
    h('header', null, h('h3', null, h('bdi', null, name)), h('span', { class: `badge ${badgeClasses[level] ?? ''}` }, stateOf(node, trouble)),
      close && h(Button, { icon: 'close', label: t('node.close', { name }), run: close }),
      has(role) && h('span', { class: 'small muted node-role' }, t(role))),
    h(Moving, { node }),
    hasIdleNote(node) && node.idle && h('p', { class: 'notice node-idle' }, idleText(name, node.idle)),
    node.hours && h('p', { class: 'small muted node-hours' }, t('node.hours.are', { hours: node.hours, zone: node.time_zone ?? '' })),
    !isGone && h(Meters, { node }),
    !isGone && isAdmin && h(GraphicsCards, { name }),
    h('footer', { class: 'small muted' },
      h('span', null, t('node.conversions', { done: decimal(node.conversions_success), failed: decimal(node.conversions_failed) })),
      node.updated_at && h('span', null, ago(node.updated_at))),
    isAdmin && h('div', { class: 'node-actions' },
      !node.draining && h(PauseButton, { name, paused: node.paused, done }),
      !node.draining && h(HoursButton, { name, hours: node.hours, done }),
      !isGone && !node.draining && !node.convert_only && h(DrainButton, { name, done }),
      node.draining && h(UndrainButton, { name, done }),
      canRemove && (isGone || node.convert_only || node.draining === 'empty') && h(ForgetButton, { name, convertOnly: node.convert_only, done })));
}

/** How much a node still has to copy, and what it is waiting for. @param {{node: Worker}} props */
function Moving({ node: { repair, draining, waits } }) {
  const why = 'node.waits.' + waits;
  const words = [
    repair && t(draining ? 'node.moving' : 'node.copying', { size: bytes(repair.bytes) }),
    repair?.seconds && t('node.about', { time: span(repair.seconds) }), draining !== 'empty' && has(why) && t(why),
  ].filter(Boolean);
  return words.length > 0 && h('p', { class: 'notice node-moving' }, words.join('; '));
}

/** @type {Record<string, string>} */
const badgeClasses = { good: 'good', busy: 'info', note: 'info', risk: 'warn', bad: 'bad' };

/** A node's resource usage. Values that it does not report are left out. @param {{node: Worker}} props */
function Meters({ node }) {
  const {
    cpu_load: cpu, memory_mb: memory, memory_total_mb: allMemory = 0, jobs_in_progress: tasks, slots = 0, disk_free_bytes: free = 0,
    disk_total_bytes: disk = 0, damaged_chunks: damaged = 0, line = 0,
  } = node;
  const room = [t('node.free', { size: bytes(free) }), damaged > 0 && t('node.damaged', { count: decimal(damaged) })].filter(Boolean).join(', ');
  return h('div', { class: 'meters' },
    h(Meter, { name: t('node.cpu'), text: percent(cpu), part: cpu, isFine: true }),
    allMemory > 0 && h(Meter, { name: t('node.memory'), text: `${bytes(memory * 1e6)} / ${bytes(allMemory * 1e6)}`, part: memory / allMemory }),
    disk > 0 && h(Meter, { name: t('node.disk'), text: room, part: 1 - free / disk }),
    slots > 0 && h(Meter, { name: t('node.tasks'), text: `${decimal(tasks)} / ${decimal(slots)}`, part: tasks / slots, isFine: true }),
    line > 0 && h('div', { class: 'meter node-line' }, h('span', { class: 'muted' }, t('node.line')),
      h('span', { class: 'number' }, `${decimal(line / megabit, line < 10 * megabit ? 1 : 0)} ${t('mesh.megabits')}`)));
}

/** @param {{name: string, text: string, part: number, isFine?: boolean}} props part: 0 to 1; isFine: no warning colour when full */
const Meter = ({ name, text, part, isFine }) => h('div', { class: 'meter' }, h('span', { class: 'muted' }, name), h('span', { class: 'number' }, text),
  h('progress', {
    max: 1, value: Math.min(1, Math.max(0, part)), 'aria-label': `${name}: ${text}`,
    class: isFine ? '' : part > 0.92 ? 'bad' : part > 0.75 ? 'warn' : '',
  }));
