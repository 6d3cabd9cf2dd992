// @ts-check
// The warning that strangers can sign up, for dialogs that share something with all users.
//
// For tests and scripts: #signup-open with [name=close_signup].

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { Checkbox, icon } from '../ui/components.js';
import { t } from '../i18n.js';
import { user } from '../state.js';

/** The warning. An administrator can close sign-up with the same confirmation; see closeSignup. */
export const OpenSignup = () => h('div', { id: 'signup-open', class: 'signup-open' },
  h('p', { class: 'notice warn' }, icon('alert', 'icon-small'), t('signup.warning')),
  user.value?.role === 'admin' && h(Checkbox, { name: 'close_signup', defaultChecked: true }, t('signup.close')));

/** Lets only invited people sign up, if the form asks for that. Call it before sharing. @param {FormData} typed */
export async function closeSignup(typed) {
  if (!typed.has('close_signup')) return;
  const now = await api.settings();
  const open = ['signup', 'oidc_signup'].filter((name) => now[name] === 'open');
  if (open.length) await api.changeSettings(Object.fromEntries(open.map((name) => [name, 'invite'])));
}
