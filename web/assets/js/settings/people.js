// @ts-check
// The People view, where administrators manage accounts.
//
// For tests and scripts: #people [data-user=NAME][data-state], #people-search, #people-add #people-invite, [data-action=more] with the
// menu's role age house lock unlock approve reset delete restore erase; #one-time-link.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { ForOtherDevices } from '../sharing/loopback.js';
import { Secret } from '../ui/secret.js';
import { openAgeLimit } from './agelimit.js';
import { view } from '../router.js';
import { Audit, loadAudit, showAuditOf } from './audit.js';
import { bytes, date, dateTime } from '../format.js';
import { attempt, toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { openMenu } from '../ui/menu.js';
import { Button, Checkbox, Choice, Empty, icon } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { closeSignup, OpenSignup } from '../sharing/signup.js';
import { user } from '../state.js';
import { openLimits } from './usage.js';

/**
 * @typedef {{id: string, username: string, role: string, house?: boolean, max_age?: number, locked?: boolean, waiting?: boolean,
 *   no_password?: boolean, second_factor?: boolean, files: number, usage: import('./usage.js').Usage,
 *   limits: import('./usage.js').Limits, created_at: string, goes_at?: string}} Account
 */
/** @typedef {{id: string, role: string, note?: string, by?: string, expires_at: string, library?: boolean, people?: number}} Invitation */
/** @typedef {{url: string, expires_at: string, people?: number}} Link */

const groups = ['all', 'waiting', 'locked', 'deleted'];
const many = 100; // accounts per page

const people = signal(/** @type {Account[] | null} */ (null));
const more = signal('');
const invitations = signal(/** @type {Invitation[]} */ ([]));
const failure = signal('');
const group = signal('all');
const text = signal('');
let asked = 0;

/** Loads the first page of accounts, or the page at cursor. @param {string} [cursor] */
async function load(cursor = '') {
  const mine = ++asked;
  try {
    const state = group.peek() === 'all' ? '' : group.peek();
    const [list, links] = await Promise.all([api.list('users', { q: text.peek(), state, limit: many, cursor }), api.list('invitations', {})]);
    if (mine !== asked) return;
    people.value = [...(cursor ? people.peek() ?? [] : []), ...list.users];
    more.value = list.next ?? '';
    invitations.value = links.invitations;
    failure.value = '';
  } catch (error) {
    if (mine === asked) failure.value = /** @type {Error} */ (error).message;
  }
}

/** Reloads the accounts and the audit log. */
const reload = () => Promise.all([load(), loadAudit()]);

/** Runs an action, shows the result in a toast, and reloads. @param {() => Promise<unknown>} what @param {string} done */
async function change(what, done) {
  await attempt(what, done);
  await reload();
}

/** The view. */
export function People() {
  const isSeen = view.value === 'people' && user.value?.role === 'admin';
  useEffect(() => { if (isSeen) load(); }, [isSeen, group.value, text.value]);
  if (view.value === 'people' && user.value && !isSeen) {
    return h('section', { class: 'card' }, h(Empty, { icon: 'key', title: t('people.denied'), hint: t('people.denied.hint') }));
  }
  if (!isSeen) return null;
  return [
    h('div', { class: 'people-head' }, h('h1', null, t('people.title')),
      h(Button, { id: 'people-invite', icon: 'link', run: invite }, t('people.invite')),
      h(Button, { id: 'people-add', icon: 'plus', class: 'primary', run: add }, t('people.add'))),
    h('div', { class: 'people-tools' },
      h('span', { class: 'input-icon' }, icon('search'),
        h('input', {
          class: 'input compact', type: 'search', id: 'people-search', placeholder: t('people.search'), 'aria-label': t('people.search'),
          value: text.value,
          onInput: (/** @type {{currentTarget: HTMLInputElement}} */ event) => { text.value = event.currentTarget.value; },
        })),
      h(Choice, {
        label: t('people.which'), value: group.value, choices: groups, text: (name) => t('people.group.' + name),
        choose: (name) => { group.value = name; },
      })),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    people.value && h('section', { class: 'card' },
      people.value.length ? h('ul', { class: 'people' }, people.value.map((who) => h(Person, { key: who.id, who })))
        : h(Empty, { icon: 'people', title: t('people.none'), hint: t('people.none.' + (text.value ? 'search' : group.value)) })),
    more.value && h(Button, { run: () => load(more.peek()) }, t('people.more')),
    invitations.value.length > 0 && h('section', { class: 'card people-invitations' }, h('h2', null, t('people.invitations')),
      h('ul', { class: 'people' }, invitations.value.map((one) => h(Invited, { key: one.id, one })))),
    h(Audit, null),
  ];
}

/** @param {{who: Account}} props */
function Person({ who }) {
  const isAdmin = who.role === 'admin';
  const state = stateOf(who);
  return h('li', { 'data-user': who.username, 'data-state': state },
    h('span', { class: 'person-icon' }, icon(isAdmin ? 'key' : 'user')),
    h('div', { class: 'person' },
      h('strong', null, h('bdi', null, who.username)),
      h('span', { class: 'muted small' }, [
        who.role !== 'user' && roleName(who.role), who.house && t('people.house.is'),
        who.max_age !== undefined && t('people.age.upTo', { age: who.max_age }), tn('people.files', who.files), roomOf(who),
        t('people.since', { date: date(who.created_at) }),
      ].filter(Boolean).join(' · '))),
    state && h('span', { class: 'person-state' }, state === 'deleted' ? t('people.goes', { date: date(who.goes_at ?? '') }) : t('people.state.' + state)),
    who.waiting && h(Button, { class: 'compact primary', action: 'approve', run: () => approve(who) }, t('people.approve')),
    h('button', { class: 'icon-button', type: 'button', 'data-action': 'more', 'aria-haspopup': 'menu',
      'aria-label': t('people.actions', { name: who.username }), title: t('people.actions', { name: who.username }),
      onClick: (/** @type {{currentTarget: HTMLElement}} */ event) => openMenu(event.currentTarget, actions(who)) }, icon('more')));
}

/** @param {Account} who */
function roomOf({ usage: { bytes: { used, limit } } }) {
  return limit === null ? bytes(used) : t('people.room', { used: bytes(used), limit: bytes(limit) });
}

/** @param {Account} who */
function stateOf(who) {
  if (who.goes_at) return 'deleted';
  if (who.locked) return 'locked';
  if (who.waiting) return 'waiting';
  return who.no_password ? 'new' : '';
}

const approve = (/** @type {Account} */ who) => change(() => api.changeUser(who.id, { waiting: false }), t('people.approved', { name: who.username }));

/** @param {Account} who @returns {Parameters<typeof openMenu>[1]} */
function actions(who) {
  const name = who.username;
  const to = (/** @type {object} */ what, /** @type {string} */ done) => () => change(() => api.changeUser(who.id, what), t(done, { name }));
  if (who.goes_at) {
    return [{ action: 'restore', icon: 'refresh', text: t('people.restore'), run: () => restore(who) },
      { action: 'erase', icon: 'trash', text: t('people.erase'), look: 'danger', run: () => erase(who) }];
  }
  return [
    { action: 'reset', icon: 'key', text: t('people.reset'), run: async () => {
      try {
        showLink(t('people.reset'), name, await api.resetUser(who.id), t('people.reset.text'));
      } catch (error) {
        toast(/** @type {Error} */ (error).message, 'bad');
      }
    } },
    ...(who.second_factor ? [{ action: 'second', icon: 'key', text: t('people.noCode'), run: to({ second_factor: false }, 'people.noCode.done') }] : []),
    { action: 'role', icon: 'key', text: t('people.role.change'), run: () => changeRole(who) },
    ...(who.role === 'child' ? [{ action: 'age', icon: 'film', text: t('people.age'), run: () => openAgeLimit(who, reload) }] : []),
    {
      action: 'house', icon: 'people', text: t(who.house ? 'people.house.end' : 'people.house'),
      run: who.house ? to({ house: false }, 'people.house.ended') : () => makeHouse(who),
    },
    who.locked ? { action: 'unlock', icon: 'check', text: t('people.unlock'), run: to({ locked: false }, 'people.unlocked') }
      : { action: 'lock', icon: 'close', text: t('people.lock'), run: to({ locked: true }, 'people.locked') },
    { action: 'audit', icon: 'clock', text: t('audit.of'), run: () => showAuditOf(name) },
    { action: 'limits', icon: 'settings', text: t('limits.title'), run: () => openLimits(who, async (limits) => {
      await api.changeUser(who.id, { limits });
      await reload();
    }) },
    ...(who.usage.trash > 0
      ? [{ action: 'free', icon: 'trash', text: t('people.free', { size: bytes(who.usage.trash) }), look: 'danger', run: () => free(who) }]
      : []),
    { action: 'delete', icon: 'trash', text: t('people.delete'), look: 'danger', run: () => remove(who) },
  ];
}

/** Asks whether to share a user's library with everyone. @param {Account} who */
async function makeHouse(who) {
  const { signup_open: isOpen } = await api.list('recipients', {}).catch(() => ({ signup_open: true })); // if in doubt, warn
  openSheet({
    title: t('people.house'), name: who.username, confirm: t('grants.confirm'),
    async run(typed) {
      await closeSignup(typed);
      await api.changeUser(who.id, { house: true });
      toast(t('people.house.done', { name: who.username }), 'good');
      await reload();
    },
    children: [h('p', { key: 'text' }, t('people.house.text', { name: who.username })), isOpen && h(OpenSignup, { key: 'signup' })],
  });
}

/** @param {Account} who */
function changeRole(who) {
  openSheet({
    title: t('people.role.change'), name: who.username, confirm: t('edit.confirm'),
    async run(typed) {
      await api.changeUser(who.id, { role: String(typed.get('role')) });
      toast(t('people.role.changed', { name: who.username }), 'good');
      await reload();
    },
    children: h(Role, { now: who.role }),
  });
}

/** Permanently deletes the contents of a user's trash. @param {Account} who */
function free(who) {
  openSheet({
    title: t('people.free', { size: bytes(who.usage.trash) }), name: who.username, confirm: t('people.free.confirm'), danger: true,
    async run() {
      await api.freeTrash(who.id);
      await reload();
    },
    children: h('p', null, t('people.free.text')),
  });
}

/** @param {Account} who */
function restore(who) {
  openSheet({
    title: t('people.restore'), name: who.username, confirm: t('people.restore'),
    async run(typed) {
      await api.restoreUser(who.id, String(typed.get('name')).trim());
      toast(t('people.restored', { name: who.username }), 'good');
      await reload();
    },
    children: h(Field, { name: 'name', label: t('auth.user'), value: who.username, autocapitalize: 'none', spellcheck: false, hint: t('people.restore.hint') }),
  });
}

/** Permanently erases a deleted account before its retention period ends. @param {Account} who */
function erase(who) {
  openSheet({
    title: t('people.erase.title'), name: who.username, confirm: t('people.erase'), danger: true,
    async run() {
      await api.eraseUser(who.id);
      toast(t('people.erased', { name: who.username }), 'good');
      await reload();
    },
    children: h('p', null, t('people.erase.text', { files: tn('people.files', who.files) })),
  });
}

/** @param {Account} who */
function remove(who) {
  openSheet({
    title: t('people.delete.title'), name: who.username, confirm: t('people.delete'), danger: true,
    async run(typed) {
      await api.removeUser(who.id, String(typed.get('to')).trim());
      toast(t('people.deleted', { name: who.username }), 'good');
      await reload();
    },
    children: [
      h('p', { key: 'text' }, t('people.delete.text')),
      h(Field, { key: 'to', name: 'to', label: t('people.delete.to'), hint: t('people.delete.hint'), autocapitalize: 'none', spellcheck: false }),
    ],
  });
}

function add() {
  openSheet({
    title: t('people.add'), confirm: t('people.add.confirm'),
    async run(typed) {
      const name = String(typed.get('name')).trim();
      const made = await api.addUser(name, String(typed.get('role')));
      await reload();
      setTimeout(() => showLink(t('people.add'), name, made, t('people.add.text'))); // after this dialog has closed
    },
    children: [
      h(Field, { key: 'name', name: 'name', label: t('auth.user'), hint: t('auth.userHint'), autocapitalize: 'none', spellcheck: false }),
      h(Role, { key: 'role' }),
    ],
  });
}

function invite() {
  openSheet({
    title: t('people.invite'), confirm: t('people.invite.confirm'),
    async run(typed) {
      const note = String(typed.get('note')).trim();
      const made = await api.invite({
        note, role: String(typed.get('role')), hours: Number(typed.get('days')) * 24, library: typed.has('library'), people: Number(typed.get('people')),
      });
      await reload();
      setTimeout(() => showLink(t('people.invite'), note, made, t('people.invite.text')));
    },
    children: [h(Field, { key: 'note', name: 'note', label: t('people.invite.note'), hint: t('people.invite.hint') }),
      h('div', { key: 'numbers', class: 'fields' },
        h(Field, { name: 'people', type: 'number', required: true, min: 1, max: 100, value: '1', label: t('invite.people') }),
        h(Field, { name: 'days', type: 'number', required: true, min: 1, max: 30, value: '7', label: t('people.invite.days') })),
      h(Role, { key: 'role' }), h(Checkbox, { key: 'library', name: 'library' }, t('invite.library'))],
  });
}

const roles = ['user', 'admin', 'viewer', 'child'];
const roleName = (/** @type {string} */ role) => (role === 'admin' ? t('settings.administrator') : t('audit.what.' + role));

/** The choice of role. @param {{now?: string}} props */
const Role = ({ now = 'user' }) => h('fieldset', { class: 'choices' }, h('legend', { class: 'label' }, t('people.role')),
  h('div', { class: 'choice-list' }, roles.map((role) => h('label', { key: role, class: 'choice' },
    h('input', { type: 'radio', name: 'role', value: role, defaultChecked: role === now }), h('span', null, t('people.role.' + role))))));

/** @param {{one: Invitation}} props */
const Invited = ({ one }) => h('li', { 'data-invitation': one.id },
  h('span', { class: 'person-icon' }, icon('link')),
  h('div', { class: 'person' },
    h('strong', null, one.note ? h('bdi', null, one.note) : t('people.invitation')),
    h('span', { class: 'muted small' }, [
      one.role !== 'user' && roleName(one.role), (one.people ?? 1) > 1 && tn('invite.crowd', one.people ?? 1),
      one.library && t('invite.withLibrary', { name: one.by }),
      t('people.invitation.ends', { date: dateTime(one.expires_at) }),
    ].filter(Boolean).join(' · '))),
  h(Button, {
    icon: 'trash', class: 'danger', action: 'uninvite', label: t('people.uninvite'),
    run: () => change(() => api.uninvite(one.id), t('people.uninvited')),
  }));

/**
 * Shows a one-time link, which cannot be displayed again.
 * @param {string} title
 * @param {string} name
 * @param {Link} link
 * @param {string} what
 */
const showLink = (title, name, link, what) =>
  openSheet({ title, name, children: [h('p', { key: 'what' }, what), h(Secret, { key: 'link', id: 'one-time-link', value: link.url }),
    h(LinkNotes, { key: 'notes', link })] });

/** How long and for whom a link works. @param {{link: Link}} props */
export const LinkNotes = ({ link: { url, expires_at: end, people: times = 1 } }) => [
  h('p', { key: 'until', class: 'small muted' }, tn('people.link.until', times, { date: dateTime(end) })),
  h(ForOtherDevices, { key: 'local', link: url, id: 'one-time-other' }),
];
