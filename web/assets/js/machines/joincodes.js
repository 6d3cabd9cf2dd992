// @ts-check
// The "Add a machine" dialog, in which administrators create, list and revoke join codes.
//
// For tests and scripts: [data-action=add-machine]; #join-kind [value=storing|convertOnly], #join-create, #join-command,
// [data-choice=other|same|package], #join-loopback, #join-warning, #join-status, #join-failure; #join-codes [data-code=ID] [data-action=revoke].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h, render } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button, Choice, icon } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { byId } from '../ui/dom.js';
import { dateTime, hour, listed } from '../format.js';
import { t, tn } from '../i18n.js';
import { isLoopback } from '../sharing/loopback.js';
import { Secret } from '../ui/secret.js';

/** @typedef {{id: string, by?: string, uses: number, expires_at: string, convert_only?: boolean}} JoinCode */
/** @typedef {JoinCode & {code: string, addresses?: string[]}} NewCode */
/** @typedef {{id: string, name: string, state: string}} Member */

const pollEvery = 2000;
const shownID = 8; // characters, as in malla nodes invite --list and the audit log
const soon = 12 * 3600_000; // ms; a later expiry is shown with its date
const kinds = ['storing', 'convertOnly'];

/** The kind of node that a code admits. @param {JoinCode} code */
const kindOf = (code) => (code.convert_only ? 'convertOnly' : 'storing');

/** Opens the dialog. @param {{look?: string}} props */
export const AddMachineButton = ({ look = 'compact' }) => h(Button, { class: look, icon: 'plus', action: 'add-machine',
  run: () => openSheet({ title: t('join.title'), children: h(AddMachine, { model: new Joining() }) }) }, t('join.title'));

/** The state of one dialog. */
class Joining {
  kind = signal(kinds[0]);
  codes = signal(/** @type {JoinCode[]} */ ([]));
  created = signal(/** @type {NewCode | null} */ (null));
  nodes = signal(/** @type {Member[]} */ ([]));
  failure = signal('');
  known = /** @type {string[] | null} */ (null); // the ids of the nodes at first; a replacement has an old name, but a new id
  changes = 0; // a list that was requested before a change is out of date

  async load() {
    const before = this.changes;
    try {
      const [codes, { nodes }] = await Promise.all([api.joinCodes(), api.listNodes()]);
      this.known ??= nodes.map((/** @type {Member} */ node) => node.id);
      this.nodes.value = nodes;
      if (before === this.changes) this.codes.value = codes;
    } catch { /* the next poll tries again */ }
  }

  async create() {
    this.failure.value = '';
    try {
      const convertOnly = this.kind.peek() === 'convertOnly';
      const created = await api.createJoinCode(convertOnly);
      if (convertOnly && !created.convert_only) { // an older node ignores the request, and its code would give the secret away
        await api.revokeJoinCode(created.id);
        throw new Error(t('join.tooOld'));
      }
      this.replace(created.id, [created]);
      this.created.value = created;
    } catch (error) {
      this.failure.value = error.body?.type?.endsWith(':busy') ? t('join.busy', { detail: error.body.detail }) : error.message;
    }
  }

  /** @param {string} id */
  async revoke(id) {
    this.failure.value = '';
    try {
      await api.revokeJoinCode(id);
      this.replace(id, []);
    } catch (error) {
      this.failure.value = error.message;
    }
  }

  /** Updates the list after a change. @param {string} id @param {JoinCode[]} codes */
  replace(id, codes) {
    this.changes++;
    this.codes.value = [...this.codes.peek().filter((code) => code.id !== id), ...codes];
  }

  /** The names of the nodes that have joined since the dialog opened. */
  arrived() {
    return this.nodes.value.filter((node) => node.state === 'alive' && !this.known?.includes(node.id)).map((node) => node.name);
  }
}

/** Polls until the dialog closes, and then removes the code from the page. Returns a function that stops it. @param {Joining} model */
function watch(model) {
  const dialog = /** @type {HTMLDialogElement} */ (byId('sheet'));
  const tick = () => (dialog.open ? document.hidden || model.load() : render(null, dialog));
  const timer = setInterval(tick, pollEvery);
  model.load();
  return () => clearInterval(timer);
}

/** @param {{model: Joining}} props */
function AddMachine({ model }) {
  useEffect(() => watch(model), [model]);
  const codes = model.codes.value;
  const created = model.created.value;
  const valid = codes.some((code) => code.id === created?.id) ? created : null;
  const arrived = model.arrived();
  return h('div', { class: 'join-part' },
    valid ? h(Instructions, { key: valid.id, created: valid, number: model.nodes.value.length + 1 }) : [
      h('p', { key: 'text' }, t(created ? 'join.ended' : 'join.text')),
      h(KindChoice, { key: 'kind', model }),
      h(Button, { key: 'create', id: 'join-create', class: 'primary', run: () => model.create() }, t('join.create'))],
    model.failure.value && h('p', { class: 'notice bad', id: 'join-failure', role: 'alert' }, model.failure.value),
    h('div', { id: 'join-status', role: 'status' }, arrived.length > 0
      ? h('p', { class: 'notice good' }, icon('check', 'icon-small'), tn('join.arrived', arrived.length, { nodes: listed(arrived) }))
      : valid && h('p', { class: 'notice' }, icon('clock', 'icon-small'), t('join.waiting', { addresses: listed(valid.addresses ?? []) }))),
    codes.length > 0 && h('section', { class: 'join-part', id: 'join-codes' },
      h('h3', null, t('join.codes')),
      h('ul', { class: 'node-list' }, codes.map((code) => h(Row, { key: code.id, code, isShown: code.id === valid?.id, revoke: () => model.revoke(code.id) }))),
      h('p', { class: 'small muted' }, t('join.revoke.hint'))));
}

/** The kinds of node, each with its explanation. @param {{model: Joining}} props */
const KindChoice = ({ model }) => h('div', { class: 'join-kinds', id: 'join-kind', role: 'radiogroup', 'aria-label': t('join.kind') },
  kinds.map((kind) => h('label', { key: kind, class: 'node-row' },
    h('input', { type: 'radio', name: 'kind', value: kind, checked: kind === model.kind.value, onChange: () => { model.kind.value = kind; } }),
    h('span', { class: 'grow' }, h('span', { class: 'name' }, t('join.kind.' + kind)), h('span', { class: 'small muted' }, t(`join.kind.${kind}.hint`))))));

/** How to start a node with a new code. @param {{created: NewCode, number: number}} props number: of the next node */
function Instructions({ created, number }) {
  const { code, addresses = [], expires_at: expires } = created;
  const kind = kindOf(created);
  const where = useSignal('other');
  useEffect(() => /** @type {HTMLElement | null} */ (document.querySelector('#join-command + button'))?.focus(), []); // the focused button is gone
  /** @type {Record<string, string>} */
  const commands = { other: `malla serve --join ${code}`, same: `malla serve --data data${number} --join ${code}`, package: `MALLA_JOIN=${code}` };
  const command = commands[where.value];
  return h('div', { class: 'join-part' },
    h('h3', null, t('join.kind.' + kind)),
    h(Choice, {
      label: t('join.where'), value: where.value, choices: Object.keys(commands), text: (name) => t('join.where.' + name),
      choose: (name) => { where.value = name; },
    }),
    where.value !== 'same' &&
      addresses.every(isLoopback) && h('p', { class: 'notice warn', id: 'join-loopback' }, t('join.loopback.' + kind, { addresses: listed(addresses) })),
    h('p', null, t('join.how.' + where.value)),
    h(Secret, { key: command, id: 'join-command', label: t('join.command'), value: command }),
    where.value === 'package' && h('p', null, t('join.start'), ' ', h('code', null, 'sudo systemctl enable --now malla')),
    h('p', { class: 'small', id: 'join-warning' }, h('strong', null, t('join.warning.' + kind)), ' ', t('join.valid', { time: hour(expires) })));
}

/** @param {{code: JoinCode, isShown: boolean, revoke: () => unknown}} props */
function Row({ code, isShown, revoke }) {
  const id = code.id.slice(0, shownID);
  const isSoon = Date.parse(code.expires_at) - Date.now() < soon;
  const until = isSoon ? t('join.until', { time: hour(code.expires_at) }) : t('join.untilDate', { date: dateTime(code.expires_at) });
  const facts = [t('join.kind.' + kindOf(code)), code.by && t('join.by', { name: code.by }), tn('join.uses', code.uses), until];
  return h('li', { class: 'node-row', 'data-code': code.id },
    h('div', { class: 'grow' },
      h('div', { class: 'name' }, h('code', null, id), isShown && h('span', { class: 'badge' }, t('join.shown'))),
      h('p', { class: 'small muted' }, facts.filter(Boolean).join(' · '))),
    h(Button, { class: 'compact', action: 'revoke', label: `${t('join.revoke')} ${id}`, run: revoke }, t('join.revoke')));
}
