// @ts-check
// The health of the mesh, as sentences that say what is at risk and what to do. The nodes compute these findings; see GET /workers/stats.
//
// For tests and scripts: #condition[data-level=good|risk|bad]; #condition h1; #condition [data-found=KIND].

import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { addressOf } from '../router.js';
import { bytes, decimal, listed, long } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { AddMachineButton } from './joincodes.js';
import { ForgetButton, UndrainButton } from './nodeactions.js';
import { openLost } from './lost.js';
import { Button, filled, icon } from '../ui/components.js';

/** @typedef {import('../ui/components.js').Children} Children */
/**
 * @typedef {{kind: string, level: string, nodes?: string[], from?: string[], for_seconds?: number, left_seconds?: number, bytes?: number,
 *   count?: number, of?: number, files?: string, edge?: boolean, cure?: string, waits?: string, versions?: string[]}} Finding
 */

/** Ticks every second, to update elapsed times. */
export const second = signal(0);

const shown = 3; // node names to list

/** @param {string[]} names */
function named(names) {
  if (names.length <= shown + 1) return listed(names);
  return t('found.some', { names: names.slice(0, shown).join(', '), n: decimal(names.length - shown) });
}

/**
 * A running elapsed time. Screen readers do not announce each tick.
 * @param {{from: number, heard: number}} props from: seconds elapsed when the finding arrived; heard: time of arrival in ms
 */
function Since({ from, heard }) {
  second.value;
  return h('span', { class: 'number', 'aria-live': 'off' }, long(Math.floor(from + (Date.now() - heard) / 1000)));
}

/**
 * Describes a finding.
 * @param {Finding} found
 * @param {number} heard when it arrived, in ms
 */
export function sentence(found, heard) {
  const { kind, nodes = [], for_seconds: from = 0, left_seconds: left = 0, bytes: size = 0, count = 0, of = 0, versions = [] } = found;
  const key = 'found.' + kind;
  if (!has(`${key}.one`)) return `${kind} ${named(nodes)}`; // of a newer node
  const text = tn(key, count || nodes.length, {
    nodes: named(nodes), others: named(found.from ?? []),
    count: decimal(count), of: decimal(of), size: bytes(size), left: long(left), versions: listed(versions),
  });
  const freeing = ['full', 'noroom'].includes(kind) && size > 0 && ` ${t('found.freeing', { size: bytes(size), left: long(left) })}`;
  return [filled(text, { time: h(Since, { from, heard }) }), risks(found), freeing];
}

/** Describes the consequences of losing the nodes. @param {Finding} found */
function risks({ files = '', edge }) {
  const words = [files && t(files === 'safe' ? 'found.safe' : 'found.away'), edge && t('found.next')].filter(Boolean);
  return words.length ? ` ${words.join(' ')}` : '';
}

/** The recommended action for a finding. @param {Finding} found */
export function cure({ kind, nodes = [], waits, cure: instead }) {
  if (waits === 'uploads') return t('cure.stuck.uploads');
  if (kind === 'stopped' && !nodes.length) return ''; // another finding names the cause
  const one = 'cure.' + (instead ?? kind);
  const key = nodes.length > 1 && has(`${one}.many`) ? `${one}.many` : one;
  return has(key) ? t(key, { nodes: named(nodes) }) : '';
}

/** Whether the mesh has the majority that it needs to remove a node. @param {Finding[]} findings */
export const canRemoveNodes = (findings) => !findings.some((found) => found.cure || found.kind === 'stopped');

/** The button for the recommended action, for administrators. @param {{found: Finding, canRemove: boolean, done: () => void}} props */
function Action({ found: { kind, nodes = [] }, canRemove, done }) {
  if (['alone', 'pair', 'edge'].includes(kind)) return h(AddMachineButton, null);
  if (['full', 'noroom', 'filling'].includes(kind)) return h('a', { class: 'button compact', href: addressOf('people') }, t('people.title'));
  if (['waiting', 'refused'].includes(kind)) return h('a', { class: 'button compact', href: addressOf('conversions') }, t('waiting.show'));
  if (kind === 'zones') return h('a', { class: 'button compact', href: addressOf('settings', { part: 'server' }) }, t('settings.title'));
  if (kind === 'ratings') return h('a', { class: 'button compact', href: addressOf('library', { show: 'ratings' }) }, t('lost.which'));
  if (kind === 'lost') return h(Button, { class: 'compact', id: 'lost-which', run: openLost }, t('lost.which'));
  if (nodes.length !== 1) return null; // for several nodes, the buttons are on their cards
  if (canRemove && ['gone', 'off', 'empty'].includes(kind)) return h(ForgetButton, { name: nodes[0], done });
  if (['stuck', 'draining'].includes(kind)) return h(UndrainButton, { name: nodes[0], done });
  return null;
}

/** Replaces the health summary while the status cannot be loaded: the last one may no longer be true. @param {{reason: string}} props */
export const Unknown = ({ reason }) => h('section', { class: 'card condition', id: 'condition', 'data-level': 'bad' },
  h('span', { class: 'condition-mark' }, icon('alert')),
  h('div', { class: 'condition-text', role: 'alert' }, h('h1', { 'data-found': 'unknown' }, t('dash.unknown')), h('p', { class: 'condition-cure' }, reason)));

const icons = { bad: 'alert', risk: 'alert', note: 'info' };

/**
 * The health summary: the worst finding as a headline, then the others.
 * @param {object} props
 * @param {Finding[]} props.findings the worst first
 * @param {number} props.heard when they arrived, in ms
 * @param {boolean} props.isAdmin
 * @param {() => void} props.done called after an action
 * @param {Children} [props.children] the activity summary
 */
export function Condition({ findings, heard, isAdmin, done, children }) {
  const worst = findings[0]?.level === 'note' ? undefined : findings[0];
  const canRemove = canRemoveNodes(findings);
  const rest = worst ? findings.slice(1) : findings;
  return h('section', { class: 'card condition', id: 'condition', 'data-level': worst?.level ?? 'good' },
    h('span', { class: 'condition-mark' }, icon(worst ? 'alert' : 'check')),
    h('div', { class: 'condition-text' },
      h('div', { role: 'status' }, h('h1', { 'data-found': worst?.kind }, worst ? sentence(worst, heard) : t('found.fine'))),
      worst && h('p', { class: 'condition-cure' }, cure(worst), isAdmin && h(Action, { found: worst, canRemove, done })),
      h('p', { class: 'muted' }, children)),
    rest.length > 0 && h('ul', { class: 'condition-rest' },
      rest.map((found) => h('li', { key: found.kind + found.nodes, 'data-found': found.kind, 'data-level': found.level },
        icon(icons[/** @type {'note'} */ (found.level)] ?? 'info', 'icon-small'),
        h('p', null, sentence(found, heard), ' ', h('span', { class: 'muted' }, cure(found))),
        isAdmin && h(Action, { found, canRemove, done })))));
}
