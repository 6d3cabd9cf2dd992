// @ts-check
// The dialog for sharing items, albums, playlists or the whole library with other users, and for revoking that access.
//
// For tests and scripts: #library-open, [data-action=open] of menus; #sheet [name=whom][value=everyone|NAME] #sheet-user, #grants
// [data-grant][data-user] with [data-action=close].

import { useLayoutEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { listed } from '../format.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { LeftOut } from './leftout.js';
import { Button, Checkbox, icon } from '../ui/components.js';
import { AnyVersion } from './linkform.js';
import { each } from '../library/remove.js';
import { Field, openSheet } from '../ui/dialog.js';
import { closeSignup, OpenSignup } from './signup.js';
import { user as account } from '../state.js';

/** @typedef {{id: string, scope: string, ref?: string, name?: string, user: string, left_out_files?: string[]}} Grant */
/** @typedef {{kind: 'media' | 'albums' | 'playlists', id: string, video?: boolean}} Target */

const everyone = 'everyone';
/** @type {Record<string, string>} */
const scopes = { media: 'media', albums: 'album', playlists: 'playlist' }; // kind of a target -> scope of its grants

/** @param {string} user */
const nameOf = (user) => (user === everyone ? t('grants.everyone') : user);

/** @type {() => Promise<Grant[]>} */
const ownGrants = async () => (await api.list('grants', {})).grants;

/** @param {unknown} error */
const tell = (error) => toast(/** @type {Error} */ (error).message, 'bad');

/**
 * Opens the dialog.
 * @param {string} name display name of what is shared
 * @param {Target[]} targets empty for the whole library
 */
export function openToOthers(name, targets) {
  openSheet({
    title: t('grants.title'),
    name,
    confirm: t('grants.confirm'),
    async run(typed) {
      const users = recipientsOf(typed);
      const before = new Set((await ownGrants()).map(({ id }) => id));
      const revoke = (/** @type {Grant[]} */ some) => each(some.filter(({ id }) => !before.has(id)), ({ id }) => api.closeGrant(id)).catch(tell);
      await closeSignup(typed);
      const grant = (/** @type {string} */ user) => (targets.length
        ? each(targets, ({ kind, id, video }) => api.openTo(user, kind, id, video && typed.has('any_version')))
        : Promise.all([api.openTo(user)]));
      /** @type {Grant[]} */
      const made = [];
      try {
        for (const user of users) made.push(...await grant(user));
      } catch (error) { // the dialog reports a failure, so nothing may stay shared
        const names = users.map((user) => user.toLowerCase());
        await revoke((await ownGrants().catch(() => made)).filter(({ user }) => names.includes(user.toLowerCase())));
        throw error;
      }
      toast(t('grants.done', { name, user: listed(users.map(nameOf)) }), 'good', { label: t('delete.undo'), run: () => revoke(made) });
    },
    children: [
      h('p', { key: 'text', class: 'muted small' }, t('grants.text')),
      h(Recipients, { key: 'whom' }),
      targets.some(({ video }) => video) && h(AnyVersion, { key: 'versions' }),
      h(Open, { key: 'open', targets }),
    ],
  });
}

/** The names that are ticked. Throws if there is none, or if one was typed but not ticked. @param {FormData} typed */
function recipientsOf(typed) {
  const ticked = typed.getAll('whom').map(String);
  const name = String(typed.get('user')).trim();
  if (name && !ticked.some((one) => one.toLowerCase().includes(name.toLowerCase()))) throw new Error(t('grants.unticked', { name }));
  if (!ticked.length) throw new Error(t('grants.nobody'));
  return ticked;
}

/** The list of names, with a field that searches it. If the list may be incomplete, it also offers the name that is typed. */
function Recipients() {
  const typed = useSignal('');
  const ticked = useSignal(/** @type {string[]} */ ([]));
  const found = useSignal({ users: /** @type {string[]} */ ([]), more: false, signup_open: true });
  useLayoutEffect(() => {
    let isWanted = true;
    api.list('recipients', { q: typed.value }).then((answer) => { if (isWanted) found.value = answer; }, () => {}); // a name can still be typed
    return () => { isWanted = false; };
  }, [typed.value]);
  const { users, more, signup_open: isOpen } = found.value;
  const isPartial = more || (isOpen && account.value?.role !== 'admin');
  const exact = users.find((name) => name.toLowerCase() === typed.value.toLowerCase()) ?? typed.value;
  const names = new Set([everyone, ...ticked.value.filter((name) => !users.includes(name)), ...users, ...(isPartial && exact ? [exact] : [])]);
  const flip = (/** @type {string} */ name) => {
    ticked.value = ticked.peek().includes(name) ? ticked.peek().filter((other) => other !== name) : [...ticked.peek(), name];
  };
  return [
    h(Field, {
      key: 'user', name: 'user', type: 'search', label: t('grants.whom'), placeholder: t('auth.user'),
      hint: isPartial ? t('grants.typeName') : '', autocapitalize: 'none', spellcheck: false,
      onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => { typed.value = currentTarget.value.trim(); },
      onKeyDown(/** @type {KeyboardEvent} */ event) { // Enter ticks a name; only the button shares
        if (event.key !== 'Enter' || !exact) return;
        event.preventDefault();
        if (names.has(exact) && !ticked.peek().includes(exact)) flip(exact);
      },
    }),
    h('ul', { key: 'names', id: 'recipients', class: 'recipients', 'aria-label': t('grants.whom') }, [...names].map((name) => h('li', { key: name },
      h(Checkbox, { name: 'whom', value: name, checked: ticked.value.includes(name), onChange: () => flip(name) },
        icon(name === everyone ? 'people' : 'user'), h('bdi', null, nameOf(name)))))),
    isOpen && ticked.value.includes(everyone) && h(OpenSignup, { key: 'signup' }),
  ];
}

/** The existing grants for these targets, or all grants if targets is empty. @param {{targets: Target[]}} props */
function Open({ targets }) {
  const grants = useSignal(/** @type {Grant[]} */ ([]));
  const load = async () => {
    const all = await ownGrants();
    grants.value = targets.length
      ? all.filter((/** @type {Grant} */ { scope, ref }) => targets.some(({ kind, id }) => scopes[kind] === scope && id === ref))
      : all;
  };
  useLayoutEffect(() => { load().catch(tell); }, []);
  if (!grants.value.length) return null;
  const close = async (/** @type {Grant} */ { id }) => {
    await api.closeGrant(id).catch(tell);
    await load().catch(tell);
  };
  const complete = async (/** @type {Grant} */ { user, ref }) => {
    await api.openTo(user, 'albums', ref).catch(tell);
    await load().catch(tell);
  };
  return h('section', null,
    h('h3', null, t('grants.now')),
    h('ul', { class: 'grants', id: 'grants' }, grants.value.map((grant) => {
      const name = grant.scope === 'library' ? t('grants.whole') : grant.name ?? '';
      return h('li', { key: grant.id, 'data-grant': grant.id, 'data-user': grant.user },
        icon(grant.user === everyone ? 'people' : 'user'),
        h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, nameOf(grant.user))),
          h('span', { class: 'item-sub muted small' }, h('bdi', null, name))),
        h(Button, { icon: 'close', action: 'close', label: t('grants.close', { name, user: nameOf(grant.user) }), run: () => close(grant) }),
        grant.left_out_files && h(LeftOut, { files: grant.left_out_files, add: () => complete(grant) }));
    })));
}
