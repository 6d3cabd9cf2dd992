// @ts-check
// The dialog for sharing items, albums, playlists or the whole library with other users, and for revoking that access.
//
// For tests and scripts: #library-open, [data-action=open] of menus; #sheet [name=whom][value=everyone|one] #sheet-user, #grants
// [data-grant][data-user] with [data-action=close].

import { useLayoutEffect } from '../vendor/preact/hooks.js';
import { h } from '../vendor/preact/preact.js';
import { useSignal } from '../vendor/preact/signals.js';
import * as api from './api.js';
import { toast } from './frame.js';
import { t } from './i18n.js';
import { LeftOut } from './leftout.js';
import { Button, icon } from './components.js';
import { AnyVersion } from './linkform.js';
import { each } from './remove.js';
import { Field, openSheet } from './dialog.js';

/** @typedef {{id: string, scope: string, ref?: string, name?: string, user: string, left_out_files?: string[]}} Grant */
/** @typedef {{kind: 'media' | 'albums' | 'playlists', id: string, video?: boolean}} Thing */

const everyone = 'everyone';
/** @type {Record<string, string>} */
const scopes = { media: 'media', albums: 'album', playlists: 'playlist' }; // kind of a thing -> scope of its grants

/** @param {string} user */
const nameOf = (user) => (user === everyone ? t('grants.everyone') : user);

/** @param {unknown} error */
const tell = (error) => toast(/** @type {Error} */ (error).message, 'bad');

/**
 * Opens the dialog.
 * @param {string} name display name of what is shared
 * @param {Thing[]} things empty for the whole library
 */
export function openToOthers(name, things) {
  openSheet({
    title: t('grants.title'),
    name,
    confirm: t('grants.confirm'),
    async run(typed) {
      const user = typed.get('whom') === everyone ? everyone : String(typed.get('user')).trim();
      /** @type {Grant[]} */
      const made = await (things.length ? each(things, ({ kind, id, video }) => api.openTo(user, kind, id, video && typed.has('any_version'))) : Promise.all([api.openTo(user)]));
      toast(t('grants.done', { name, user: nameOf(user) }), 'good', { label: t('delete.undo'), run: () => each(made, ({ id }) => api.closeGrant(id)).catch(tell) });
    },
    children: h(Whom, { things }),
  });
}

/** The choice of recipient, followed by the existing grants. @param {{things: Thing[]}} props */
function Whom({ things }) {
  const whom = useSignal('one');
  const choice = (/** @type {string} */ value, /** @type {string} */ text) => h('label', { class: 'choice' },
    h('input', { type: 'radio', name: 'whom', value, checked: whom.value === value, onChange: () => { whom.value = value; } }), h('span', null, text));
  return [
    h('p', { key: 'text', class: 'muted small' }, t('grants.text')),
    h('fieldset', { key: 'whom', class: 'choices' }, h('legend', { class: 'label' }, t('grants.whom')),
      h('div', { class: 'choice-list' }, choice('one', t('grants.one')), choice(everyone, t('grants.everyone')))),
    whom.value === 'one' && h(Field, { key: 'user', name: 'user', label: t('auth.user'), autocapitalize: 'none', spellcheck: false }),
    things.some(({ video }) => video) && h(AnyVersion, { key: 'versions' }),
    h(Open, { key: 'open', things }),
  ];
}

/** The existing grants for these things, or all grants if things is empty. @param {{things: Thing[]}} props */
function Open({ things }) {
  const grants = useSignal(/** @type {Grant[]} */ ([]));
  const load = async () => {
    const { grants: all } = await api.list('grants', {});
    grants.value = things.length ? all.filter((/** @type {Grant} */ { scope, ref }) => things.some(({ kind, id }) => scopes[kind] === scope && id === ref)) : all;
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
        h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, nameOf(grant.user))), h('span', { class: 'item-sub muted small' }, h('bdi', null, name))),
        h(Button, { icon: 'close', action: 'close', label: t('grants.close', { name, user: nameOf(grant.user) }), run: () => close(grant) }),
        grant.left_out_files && h(LeftOut, { files: grant.left_out_files, add: () => complete(grant) }));
    })));
}
