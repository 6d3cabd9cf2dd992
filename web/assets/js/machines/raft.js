// @ts-check
// The replicated log on the dashboard: Raft's term, how far each node's log is, and the last elections. See GET /cluster/raft.
//
// For tests and scripts: #raft-summary; #raft-nodes [data-node=NAME] [data-what=log|lag]; #raft-elections [data-cause].

import { h } from '../../vendor/preact/preact.js';
import { dateTime, decimal, long } from '../format.js';
import { has, t } from '../i18n.js';

/** @typedef {{name: string, role: string, state: string, log_index?: number, log_lag?: number}} RaftNode */
/** @typedef {{term: number, leader: string, previous?: string, at: string, gap_seconds?: number, cause: string}} Election */
/** @typedef {{term: number, leader?: string, commit_index: number, nodes: RaftNode[], elections: Election[]}} RaftStatus */

const shownNodes = 10;
const shownElections = 5;

/** In a large mesh, returns the leader and the nodes that are furthest behind. @param {RaftNode[]} nodes */
function mostRelevant(nodes) {
  const rank = (/** @type {RaftNode} */ node) => (node.role === 'leader' ? Number.MAX_SAFE_INTEGER : node.log_lag ?? Number.MAX_SAFE_INTEGER - 1);
  return nodes.length > shownNodes ? [...nodes].sort((a, b) => rank(b) - rank(a)).slice(0, shownNodes) : nodes;
}

/** @param {{status: RaftStatus}} props */
export function Raft({ status: { term, leader, commit_index: commit, nodes, elections } }) {
  const figures = { term: decimal(term), leader: leader ?? '', commit: decimal(commit) };
  return h('section', { class: 'dash-part', 'aria-labelledby': 'raft-title' },
    h('div', { class: 'dash-head' }, h('h2', { id: 'raft-title' }, t('raft.title')),
      h('p', { class: 'muted small', id: 'raft-summary' }, t(leader ? 'raft.summary' : 'raft.summary.none', figures))),
    h(Table, { id: 'raft-nodes', name: t('raft.logs'), columns: ['node', 'role', 'log', 'lag'] },
      mostRelevant(nodes).map((node) => h(NodeRow, { key: node.name, node }))),
    nodes.length > shownNodes && h('p', { class: 'muted small' }, t('raft.some')),
    elections.length > 0 && h(Table, { id: 'raft-elections', name: t('raft.elections'), columns: ['elected', 'term', 'time', 'downtime', 'cause'] },
      elections.slice(0, shownElections).map((election) => h(ElectionRow, { key: election.at + election.term, election }))));
}

/** @param {{id: string, name: string, columns: string[], children?: import('../ui/components.js').Children}} props */
const Table = ({ id, name, columns, children }) => h('div', { class: 'card table-box' },
  h('table', { class: 'job-table raft-table', 'aria-label': name },
    h('thead', null, h('tr', null, columns.map((column) => h('th', { key: column, scope: 'col' }, t('raft.col.' + column))))),
    h('tbody', { id }, children)));

/** A cell, which has the name of its column on a phone. @param {string} column @param {string} text */
const cell = (column, text) => h('td', { class: `number ${text ? '' : 'blank'}`, 'data-what': column, 'data-label': t('raft.col.' + column) }, text);

/** @param {{node: RaftNode}} props */
function NodeRow({ node: { name, role, state, log_index: index, log_lag: lag } }) {
  const words = ['nodes.role.' + role, state === 'alive' ? '' : 'nodes.state.' + state].filter(has).map((key) => t(key));
  const entries = (/** @type {number | undefined} */ n) => (n === undefined ? t('raft.unknown') : decimal(n));
  return h('tr', { 'data-node': name },
    h('td', { class: 'cell-name' }, h('bdi', null, name)), h('td', null, words.join(', ')),
    cell('log', entries(index)), cell('lag', entries(lag)));
}

/** @param {{election: Election}} props */
function ElectionRow({ election: { term, leader, previous = '', at, gap_seconds: gap = 0, cause } }) {
  const downtime = gap < 60 ? t('raft.seconds', { n: decimal(gap, 2) }) : long(gap);
  return h('tr', { 'data-cause': cause },
    h('td', { class: 'cell-name' }, h('bdi', null, leader)), cell('term', decimal(term)), cell('time', dateTime(at)), cell('downtime', previous && downtime),
    cell('cause', has('raft.cause.' + cause) ? t('raft.cause.' + cause, { leader, previous }) : cause));
}
