// @ts-check
// The dialog in which people change their password.
//
// For tests and scripts: #password-change; #sheet-now #sheet-next [name=keep] #sheet-submit.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { Field, openSheet } from '../ui/dialog.js';
import { prepare } from '../failoversetup.js';
import { user } from '../state.js';

export function changePassword() {
  openSheet({
    title: t('password.title'),
    confirm: t('password.confirm'),
    async run(typed) {
      const { access_token: token } = await api.changePassword(String(typed.get('now')), String(typed.get('next')), typed.has('keep'));
      api.keepToken(token);
      toast(t('password.done'), 'good');
      prepare(); // the failover token expired with the old session
    },
    children: [
      // Password managers look for it.
      h('input', { key: 'name', type: 'text', name: 'username', autocomplete: 'username', hidden: true, defaultValue: user.value?.username }),
      h(Field, { key: 'now', name: 'now', type: 'password', label: t('password.now'), autocomplete: 'current-password' }),
      h(Field, { key: 'next', name: 'next', type: 'password', label: t('password.next'), autocomplete: 'new-password', hint: t('password.hint') }),
      h('label', { key: 'keep', class: 'choice' }, h('input', { type: 'checkbox', name: 'keep' }), h('span', null, t('password.keep'))),
    ],
  });
}
