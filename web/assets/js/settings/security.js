// @ts-check
// The security settings: two-factor authentication, single sign-on, sessions, app passwords and API tokens.
//
// For tests and scripts: #second-on #second-off; #provider-on #provider-off; [data-session=ID], #sessions-end; [data-token=NAME],
// #token-add; #new-token; [data-app=NAME], #app-add #app-password; #quick-connect.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import { later } from '../router.js';
import * as api from '../api.js';
import { ago, date } from '../format.js';
import { attempt, toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { Button, Line, Part } from '../ui/components.js';
import { ForOtherDevices } from '../sharing/loopback.js';
import { Secret } from '../ui/secret.js';
import { Qr } from '../ui/qr.js';
import { Field, openSheet } from '../ui/dialog.js';
import { prepare } from '../failoversetup.js';
import { user } from '../state.js';

/** @typedef {{id: string, client: string, from: string, current?: boolean, began_at: string, seen_at: string}} Session */
/** @typedef {{id: string, name: string, scopes: string[], expires_at?: string, used_at?: string, token?: string, no_trash?: boolean}} Token */

const sessions = signal(/** @type {Session[]} */ ([]));
const tokens = signal(/** @type {Token[]} */ ([]));
const provider = signal(''); // name of the single sign-on provider
const jellyfin = signal(false); // whether Jellyfin apps are allowed
const failure = signal('');
const scopes = ['read', 'upload', 'convert', 'links', 'webhooks', 'backup', 'everything'];

async function load() {
  try {
    const [mine, scripts, about, mesh] = await Promise.all([api.list('auth/sessions', {}), api.list('auth/tokens', {}), api.version(), api.settings()]);
    jellyfin.value = Boolean(mesh.jellyfin);
    provider.value = api.remoteAPI ? '' : about.provider ?? ''; // the provider redirects to the node's own page
    sessions.value = mine.sessions;
    tokens.value = scripts.tokens;
    failure.value = '';
  } catch (error) {
    failure.value = /** @type {Error} */ (error).message;
  }
}

/** Runs an action, shows the result in a toast, and reloads the lists. @param {() => Promise<unknown>} what @param {string} done */
async function change(what, done) {
  await attempt(what, done);
  await load();
}

export function Access() {
  useEffect(() => { load(); }, []);
  return [
    h(Part, { title: t('access.title') },
      !user.value?.no_password && h(Line, { name: t('access.second'), hint: t('access.second.hint') },
        user.value?.second_factor
          ? h(Button, { id: 'second-off', run: turnOff }, t('access.second.off'))
          : h(Button, { id: 'second-on', run: turnOn }, t('access.second.on'))),
      provider.value && !user.value?.no_password && h(Line, { name: t('provider.enter', { provider: provider.value }), hint: t('provider.hint') },
        user.value?.connected
          ? h(Button, { id: 'provider-off', run: disconnect }, t('provider.disconnect'))
          : h(Button, { id: 'provider-on', run: connect }, t('provider.connect'))),
      failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
      sessions.value.map((one) => h('div', { key: one.id, class: 'setting', 'data-session': one.id },
        h('div', null, h('bdi', null, one.client || t('access.session')), h('p', { class: 'small muted' },
          [one.current ? t('access.session.this') : t('access.session.seen', { when: ago(one.seen_at) }), one.from].filter(Boolean).join(' · '))),
        !one.current && h(Button, { action: 'end', run: () => change(() => api.endSession(one.id), t('access.session.ended')) }, t('access.session.end')))),
      sessions.value.length > 1 && h(Line, { name: t('access.others'), hint: t('access.others.hint') },
        h(Button, { id: 'sessions-end', run: endOthers }, t('access.others.end')))),
    h(Part, { title: t('apps.title') },
      h(Line, { name: t('apps.lead'), hint: t('apps.hint') }, h(Button, { id: 'app-add', icon: 'plus', run: addApp }, t('apps.add'))),
      jellyfin.value && h(Line, { name: t('apps.jellyfin'), hint: t('apps.jellyfin.hint', { address: `${api.apiOrigin || location.origin}/jellyfin` }) },
        h(Button, { id: 'quick-connect', run: quickConnect }, t('apps.connect'))),
      tokens.value.filter(isApp).map((one) => h('div', { key: one.id, class: 'setting', 'data-app': one.name },
        h('div', null, h('bdi', null, one.name), h('p', { class: 'small muted' }, [
          one.scopes.includes('files') && t('apps.writes'),
          one.no_trash && t('apps.noTrash.on'),
          one.used_at ? t('access.session.seen', { when: ago(one.used_at) }) : t('access.token.unused'),
        ].filter(Boolean).join(' · '))),
        h(Button, {
          icon: 'trash', class: 'danger', action: 'remove', label: t('access.token.remove', { name: one.name }),
          run: () => change(() => api.removeToken(one.id), t('access.token.removed', { name: one.name })),
        })))),
    h(Part, { title: t('access.tokens') },
      h(Line, { name: t('access.tokens.lead'), hint: h('a', { href: '/docs', target: '_blank' }, t('access.tokens.docs')) },
        h(Button, { id: 'token-add', icon: 'plus', run: addToken }, t('access.token.add'))),
      tokens.value.filter((one) => !isApp(one)).map((one) => h('div', { key: one.id, class: 'setting', 'data-token': one.name },
        h('div', null, h('bdi', null, one.name), h('p', { class: 'small muted' }, [
          one.scopes.filter((scope) => scope !== 'backup' || user.peek()?.role === 'admin').map((scope) => t('access.scope.' + scope)).join(', '),
          one.expires_at ? t('access.token.ends', { date: date(one.expires_at) }) : t('access.token.endless'),
          one.used_at ? t('access.session.seen', { when: ago(one.used_at) }) : t('access.token.unused'),
        ].join(' · '))),
        h(Button, {
          icon: 'trash', class: 'danger', action: 'remove', label: t('access.token.remove', { name: one.name }),
          run: () => change(() => api.removeToken(one.id), t('access.token.removed', { name: one.name })),
        })))),
  ];
}

const endOthers = () => change(async () => {
  api.keepToken((await api.endOthers()).access_token);
  prepare(); // the failover token expired with the old session
}, t('access.others.ended'));

const Password = () => h(Field, { name: 'password', type: 'password', label: t('auth.pass'), autocomplete: 'current-password' });

async function turnOn() {
  try {
    const { secret, url } = await api.beginSecond();
    openSheet({
      title: t('access.second'), confirm: t('access.second.on'),
      async run(typed) {
        const { recovery_codes: codes } = await api.setSecond(String(typed.get('password')), secret, String(typed.get('code')));
        if (user.value) user.value = { ...user.value, second_factor: true };
        setTimeout(() => openSheet({ title: t('access.recovery'), children: [
          h('p', { key: 'text' }, t('access.recovery.text')),
          h('pre', { key: 'codes', class: 'recovery', id: 'recovery-codes' }, codes.join('\n')),
        ] }));
      },
      children: [
        h('p', { key: 'text' }, t('access.second.text')),
        h(Qr, { key: 'qr', text: url, label: t('access.second.qr') }),
        h('p', { key: 'secret', class: 'small muted' }, t('access.second.byHand'), ' ',
          h('a', { href: url }, h('code', { id: 'second-secret' }, secret.match(/.{1,4}/g)?.join(' ')))),
        h(Field, { key: 'code', name: 'code', label: t('access.code'), autocomplete: 'one-time-code', inputmode: 'numeric' }),
        h(Password, { key: 'password' }),
      ],
    });
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
}

const turnOff = () => openSheet({
  title: t('access.second'), confirm: t('access.second.off'), danger: true,
  async run(typed) {
    await api.setSecond(String(typed.get('password')));
    if (user.value) user.value = { ...user.value, second_factor: false };
    toast(t('access.second.isOff'), 'good');
  },
  children: h(Password, null),
});

const connect = () => openSheet({
  title: t('provider.enter', { provider: provider.value }), confirm: t('provider.connect'),
  async run(typed) {
    const { url } = await api.connectProvider(String(typed.get('password')));
    const leave = () => location.assign(url);
    setTimeout(() => { if (!later(leave)) leave(); }); // closing the dialog calls history.back(), which would cancel this navigation
  },
  children: h(Password, null),
});

const disconnect = () => change(async () => {
  await api.disconnectProvider();
  if (user.value) user.value = { ...user.value, connected: false };
}, t('provider.disconnected'));

/** @param {Token} token */
const isApp = ({ scopes: [scope] }) => scope === 'apps';

/** @param {{id: string, value: string, label: string}} props */
const ToType = ({ id, value, label }) => h('div', { class: 'field' }, h('label', { for: id }, label), h(Secret, { id, value, label }));

/** The choices of what a new app may do with files. */
function AppAccess() {
  const writes = useSignal(false);
  return [
    h('label', { key: 'files', class: 'choice' }, h('input', { type: 'checkbox', name: 'files', onChange: () => (writes.value = !writes.value) }),
      h('span', null, t('apps.files'))),
    writes.value && h('label', { key: 'trash', class: 'choice' },
      h('input', { type: 'checkbox', name: 'no_trash', 'aria-describedby': 'app-trash-hint' }), h('span', null, t('apps.noTrash'))),
    writes.value && h('p', { key: 'hint', id: 'app-trash-hint', class: 'small muted' }, t('apps.noTrash.hint')),
  ];
}

const addApp = () => openSheet({
  title: t('apps.add'), confirm: t('access.token.confirm'),
  async run(typed) {
    const made = await api.addApp({
      name: String(typed.get('name')), files: typed.has('files'), no_trash: typed.has('no_trash') || undefined,
      password: String(typed.get('password') ?? '') || undefined,
    });
    await load();
    setTimeout(() => openSheet({ title: t('apps.add'), name: made.name, children: [
      h('p', { key: 'text' }, t('apps.text')),
      h(ToType, { key: 'server', id: 'app-server', value: api.apiOrigin || location.origin, label: t('apps.server') }),
      h(ForOtherDevices, { key: 'local', link: api.apiOrigin, id: 'app-other' }),
      h(ToType, { key: 'webdav', id: 'app-webdav', value: `${api.apiOrigin || location.origin}/dav/`, label: t('apps.webdav') }),
      h(ToType, { key: 'user', id: 'app-user', value: made.username, label: t('auth.user') }),
      h(ToType, { key: 'password', id: 'app-password', value: made.app_password, label: t('auth.pass') }),
      h(Qr, { key: 'qr', text: made.app_password, label: t('apps.qr') }),
      h('p', { key: 'qr-text', class: 'small muted' }, t('apps.qr.text')),
      h(ToType, { key: 'key', id: 'app-key', value: made.api_key, label: t('apps.key') }),
      h('p', { key: 's3-text', class: 'small muted' }, t('apps.s3.text')),
      h(ToType, { key: 's3', id: 'app-s3', value: `${api.apiOrigin || location.origin}/s3`, label: t('apps.s3') }),
      h(ToType, { key: 'access', id: 'app-access', value: made.id, label: t('apps.access') }),
    ] }));
  },
  children: [
    h(Field, { key: 'name', name: 'name', label: t('apps.name') }),
    h(AppAccess, { key: 'access' }),
    !user.peek()?.no_password && h(Field, {
      key: 'password', name: 'password', type: 'password', label: t('auth.pass'), autocomplete: 'current-password',
      hint: t('access.token.password.hint'),
    }),
  ],
});

const quickConnect = () => openSheet({
  title: t('apps.connect'), confirm: t('apps.connect.confirm'),
  async run(typed) {
    const { name } = await api.quickConnect(String(typed.get('code')), String(typed.get('password') ?? '') || undefined);
    toast(t('apps.connect.done', { name }), 'good');
    await load();
  },
  children: [
    h(Field, { key: 'code', name: 'code', inputmode: 'numeric', required: true, label: t('apps.connect.code'), hint: t('apps.connect.hint') }),
    !user.peek()?.no_password && h(Field, {
      key: 'password', name: 'password', type: 'password', label: t('auth.pass'), autocomplete: 'current-password',
      hint: t('access.token.password.hint'),
    }),
  ],
});

const addToken = () => openSheet({
  title: t('access.token.add'), confirm: t('access.token.confirm'),
  async run(typed) {
    const made = await api.addToken({
      name: String(typed.get('name')), scopes: typed.getAll('scope'), days: Number(typed.get('days')),
      password: String(typed.get('password') ?? '') || undefined,
    });
    await load();
    setTimeout(() => openSheet({ title: t('access.token.add'), name: made.name, children: [
      h('p', { key: 'text' }, t('access.token.text')),
      h(Secret, { key: 'token', id: 'new-token', value: made.token, label: t('access.token.label') }),
    ] }));
  },
  children: [
    h(Field, { key: 'name', name: 'name', label: t('access.token.name') }),
    h('fieldset', { key: 'scopes', class: 'choices' }, h('legend', { class: 'label' }, t('access.token.scopes')),
      h('div', { class: 'choice-list' }, scopes.map((scope) => h('label', { key: scope, class: 'choice' },
        h('input', { type: 'checkbox', name: 'scope', value: scope, defaultChecked: scope === 'read' }), h('span', null, t('access.scope.' + scope)))))),
    h(Field, {
      key: 'days', name: 'days', type: 'number', required: true, min: 0, max: 3650, value: '365', label: t('access.token.days'),
      hint: t('access.token.days.hint'),
    }),
    !user.peek()?.no_password && h(Field, {
      key: 'password', name: 'password', type: 'password', label: t('auth.pass'), autocomplete: 'current-password',
      hint: t('access.token.password.hint'),
    }),
  ],
});
