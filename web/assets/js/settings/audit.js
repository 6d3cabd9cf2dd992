// @ts-check
// The audit log, shown to administrators in the People view.
//
// For tests and scripts: #audit [data-deed=KIND], #audit-kind, #audit-more.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { date, dateTime, hour } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { Button, icon, Select } from '../ui/components.js';

/** @typedef {{kind: string, at: string, user?: string, from?: string, to?: string, what?: string, count?: number}} AuditEntry */

const many = 15; // entries per page

/** Maps each icon to the kinds of entries that use it. @type {Record<string, string[]>} */
const icons = {
  alert: ['sign_in_failed'],
  key: ['password_changed', 'second_factor_changed', 'provider_changed', 'password_link_made', 'role_changed', 'token_made', 'token_ended', 'secret_replaced'],
  user: ['account_made', 'account_let_in', 'account_locked', 'account_unlocked', 'account_deleted', 'account_restored', 'account_erased'],
  people: ['opened', 'closed'],
  link: ['invitation_made', 'invitation_ended', 'link_made', 'link_changed', 'link_ended', 'webhook_created', 'webhook_deleted'],
  settings: ['limits_changed', 'settings_changed'],
  node: ['join_code_created', 'join_code_used', 'join_code_revoked', 'node_removed', 'backup_taken'],
  folder: ['folder_added', 'folder_removed'],
};
const kinds = Object.values(icons).flat();

const entries = signal(/** @type {AuditEntry[] | null} */ (null));
const next = signal('');
const failure = signal('');
const kind = signal('');
const who = signal(''); // user name to filter by; '' for all
let asked = 0;

/** Loads the first page of the audit log, or the page at cursor. @param {string} [cursor] */
export async function loadAudit(cursor = '') {
  const mine = ++asked;
  try {
    const list = await api.list('audit', { kind: kind.peek(), user: who.peek(), limit: many, cursor });
    if (mine !== asked) return;
    entries.value = [...(cursor ? entries.peek() ?? [] : []), ...list.deeds];
    next.value = list.next ?? '';
    failure.value = '';
  } catch (error) {
    if (mine === asked) failure.value = /** @type {Error} */ (error).message;
  }
}

/** Filters the audit log to entries by or about one user. @param {string} name */
export function showAuditOf(name) {
  who.value = name;
  kind.value = '';
  document.getElementById('audit')?.scrollIntoView({ block: 'start' });
}

export function Audit() {
  useEffect(() => { loadAudit(); }, [kind.value, who.value]);
  return h('section', { class: 'card people-record', id: 'audit', 'aria-labelledby': 'audit-title' },
    h('div', { class: 'people-tools' },
      h('h2', { id: 'audit-title' }, t('audit.title')),
      who.value && h(Button, { class: 'compact', icon: 'close', action: 'everybody', run: () => { who.value = ''; } }, h('bdi', null, who.value)),
      h(Select, {
        id: 'audit-kind', label: t('audit.which'), value: kind.value, choices: ['', ...kinds],
        text: (name) => t('audit.kind.' + (name || 'all')), choose: (name) => { kind.value = name; },
      })),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    entries.value && (entries.value.length ? h('ul', { class: 'people' }, entries.value.map((one, i) => h(Done, { key: i, one })))
      : h('p', { class: 'muted people-nothing' }, t('audit.none'))),
    next.value && h('div', { class: 'people-more' }, h(Button, { id: 'audit-more', run: () => loadAudit(next.peek()) }, t('people.more'))));
}

/** @param {{one: AuditEntry}} props */
function Done({ one }) {
  const about = one.to && one.to !== one.user ? one.to : '';
  return h('li', { 'data-deed': one.kind },
    h('span', { class: 'person-icon' }, icon(Object.keys(icons).find((name) => icons[name].includes(one.kind)) ?? 'info')),
    h('div', { class: 'person' },
      h('strong', null, one.count && one.count > 1 ? tn('audit.failed', one.count) : nameOf(one.kind), about && [': ', h('bdi', { key: 'to' }, about)]),
      h('span', { class: 'muted small' }, [one.what && h('bdi', { key: 'what' }, one.what.split(', ').map(detailText).join(', ')),
        one.user && [t('audit.by'), ' ', h('bdi', { key: 'by' }, one.user)],
        h('time', { key: 'at', dateTime: one.at, title: dateTime(one.at) }, moment(one.at)), one.from && h('bdi', { key: 'from' }, one.from)]
        .filter(Boolean).flatMap((part, i) => (i ? [' · ', part] : [part])))));
}

/** The label of a kind. Newer nodes may send kinds that have no translation here. @param {string} name */
const nameOf = (name) => (has('audit.kind.' + name) ? t('audit.kind.' + name) : name.replaceAll('_', ' '));

/** The date and time, or only the time if it is today. @param {string} at */
const moment = (at) => [...new Set([date(at), hour(at)])].join(', ');

/** Translates a detail if there is a translation for it. @param {string} part */
function detailText(part) {
  const key = 'audit.what.' + part.replaceAll(' ', '_');
  return has(key) ? t(key) : part;
}
