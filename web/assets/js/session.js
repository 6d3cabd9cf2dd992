// The session: the sign-in view with its three forms, sign-out, and expiry.

import * as api from './api.js';
import { channel } from './channel.js';
import { clear as forgetKept } from './library/downloads.js';
import { forgetPlaces } from './player/positions.js';
import { alone } from './state.js';
import { byId, setLabel, setText, showMessage } from './ui/dom.js';
import { busy, toast } from './ui/frame.js';
import { has, onLanguage, t } from './i18n.js';
import { home, isAway } from './failover.js';

/** Emitted with {username, role} when a user is signed in, on page load or after an expired session. */
export const signedIn = channel();
/** Emitted when the first administrator's account has been created. */
export const setUp = channel();
/** Emitted when the session ends. The page keeps its state in case the same user signs in again. */
export const signedOut = channel();

const signedOutHere = '#signed-out-here'; // carries a notice across the reload after signing out

let user = null; // who is or last was signed in
let noticeKey = ''; // i18n key of the notice above the forms
const otherTabs = new BroadcastChannel('malla.session'); // carries the name of the user who signed in
let provider = ''; // name of the single sign-on provider

export function currentUser() {
  return user;
}

/** Wires the forms and finds out who is signed in. Resolves when the sign-in view or the app is shown. */
export async function startSession() {
  wireTabs();
  wireReveal();
  wireForm('login', false, (name, pass, code) => api.logIn(name, pass, code));
  wireForm('signup', true, (name, pass) => api.signUp(name, pass));
  wireForm('setup', true, (name, pass, code) => links[link().kind].send(link().token, name, pass, code));
  byId('setup-cancel').addEventListener('click', () => { dropLink(); start(); });
  byId('provider-submit').addEventListener('click', () => busy(byId('provider-submit'), goToProvider));
  byId('logout').addEventListener('click', () => busy(byId('logout'), signOut));
  api.unauthorized.on(expired);
  onLanguage(showNotice);
  otherTabs.onmessage = ({ data }) => makeWay(data);
  addEventListener('hashchange', () => { if (link() || demoPassword()) location.reload(); }); // a link pasted into the open page changes only the hash, which does not reload it
  const password = demoPassword();
  if (password) dropLink();
  await start();
  if (password && !user) {
    byId('login-user').value = 'demo';
    byId('login-pass').value = password;
    byId('login-submit').click();
  }
}

// demoPassword returns the password in the link that malla demo prints. It works only at the demo's address, because elsewhere a
// stranger's link could sign a visitor in to the stranger's account.
function demoPassword() {
  return location.hostname === '127.0.0.1' && !api.remoteAPI && new URLSearchParams(location.hash.slice(1)).get('demo');
}

async function start() {
  if (link()) {
    if (link().kind === 'invite') await learnWaysIn();
    return showAuth('setup');
  }
  const arrival = takeArrival();
  try {
    enter(await api.me());
    if (arrival.startsWith('provider.')) toast(t(arrival), arrival === 'provider.connected' ? 'good' : 'bad');
  } catch (error) {
    if (error.status === 401) return showWaysIn(arrival);
    showAuth('account');
    showMessage(byId('login-error'), error.message);
    if (error.status === 503) setTimeout(start, 1000); // the node has only just started
  }
}

// showWaysIn shows the sign-in options that the node offers: sign-up may be closed, or there may be no administrator yet. It fetches them
// before showing the forms, to avoid a layout shift.
async function showWaysIn(arrival) {
  const about = await learnWaysIn();
  byId('tab-signup').hidden = about.signup_open === false;
  showAuth('account');
  if (about.setup_needed) say('setup.needed');
  if (arrival) say(arrival);
}

async function learnWaysIn() {
  const about = await api.version().catch(() => ({})); // a sign-in attempt will report the error
  provider = api.remoteAPI ? '' : about.provider ?? ''; // the provider redirects to the node's own page
  return about;
}

// takeArrival returns the i18n key for the result of a single sign-on redirect or a sign-out, or '' if there was none.
function takeArrival() {
  if (location.hash === signedOutHere) {
    dropLink();
    return 'session.signedOutHere';
  }
  const word = new URLSearchParams(location.hash.slice(1)).get('provider');
  if (!word) return '';
  dropLink();
  return has('provider.' + word) ? 'provider.' + word : '';
}

async function goToProvider() {
  showMessage(byId('provider-error'), '');
  try {
    location.assign((await api.signInByProvider(link()?.token)).url);
  } catch (error) {
    showMessage(byId('provider-error'), error.message);
  }
}

// The kinds of one-time links, by their parameter name in the URL fragment.
const links = {
  setup: { title: 'setup.title', lead: 'setup.lead', submit: 'setup.submit', send: (token, name, pass) => api.setUp(token, name, pass) },
  invite: { title: 'invite.title', lead: 'invite.lead', submit: 'auth.signup', send: (token, name, pass) => api.signUp(name, pass, token) },
  reset: { title: 'reset.title', lead: 'reset.lead', submit: 'reset.submit', send: (token, name, pass, code) => api.resetPassword(token, pass, code) },
};

// link returns the one-time link that opened the page: {kind, token, name}, or undefined.
function link() {
  const words = new URLSearchParams(location.hash.slice(1));
  const kind = Object.keys(links).find((name) => words.get(name));
  return kind && { kind, token: words.get(kind), name: words.get('user') ?? '' };
}

function showLink() {
  const { kind, name } = link();
  for (const part of ['title', 'lead', 'submit']) {
    const el = byId('setup-' + part);
    el.dataset.i18n = links[kind][part];
    setText(el, t(links[kind][part]));
  }
  byId('setup-user').value = name;
  byId('setup-user').readOnly = Boolean(name); // a reset link is for one account
}

const dropLink = () => history.replaceState(null, '', location.pathname + location.search);

function enter(who) {
  // Reload, so that nothing of the previous user's view remains.
  if (user && user.username !== who.username) return location.reload();
  user = who;
  setText(byId('session-user'), who.username);
  byId('session').hidden = false;
  byId('auth-view').hidden = true;
  byId('app-view').hidden = false;
  for (const field of document.querySelectorAll('#auth-view input')) field.value = '';
  if (!api.bearer()) otherTabs.postMessage(who.username);
  signedIn.emit(who);
}

// makeWay reloads the page when a different user signs in from another tab. Tabs share one cookie, so actions here would run as that user.
// If the reload is declined because of an upload, only the sign-in form remains.
function makeWay(username) {
  if (home || !user || user.username === username) return;
  signedOut.emit();
  showAuth('account');
  say('auth.expired');
  location.reload();
}

function expired() {
  if (!user || byId('app-view').hidden) return;
  api.keepToken('');
  for (const dialog of document.querySelectorAll('dialog[open]')) dialog.close();
  showAuth('account');
  selectTab('login');
  say('auth.expired');
  byId('login-user').value = user.username;
  byId('login-pass').focus();
  signedOut.emit();
}

export async function signOut() {
  let isOnlyHere = false; // the session could not be ended
  try {
    await api.logOut();
  } catch (error) {
    isOnlyHere = error.status === 503 && await canForgetSession();
    if (error.status !== 401 && !isOnlyHere) return toast(t('session.signOutFailed', { detail: error.message }), 'bad');
  }
  api.keepToken('');
  forgetPlaces();
  await forgetKept(); // the next user must not get the downloads
  if (!isOnlyHere) return location.assign('/app/library'); // shows the sign-in form; some other views need no sign-in
  history.replaceState(null, '', `/app/library${signedOutHere}`);
  location.reload();
}

// canForgetSession reports whether this browser is signed out once it drops its token. Only the page's own node can clear the cookie, and
// a 503 may also come from a proxy.
async function canForgetSession() {
  if (isAway()) return false;
  return Boolean(home) || api.me().then(() => false, (error) => error.status === 401);
}

function showAuth(which) {
  byId('session').hidden = true;
  byId('app-view').hidden = !alone.value; // downloaded videos play there
  byId('auth-view').hidden = alone.value;
  for (const kind of ['login', 'signup', 'setup']) showMessage(byId(`${kind}-error`), '');
  if (which === 'setup') showLink();
  byId('setup-form').hidden = which !== 'setup';
  byId('auth-account').hidden = which === 'setup';
  byId('auth-provider').hidden = !provider || (which === 'setup' && link().kind !== 'invite');
  say(api.remoteAPI && which !== 'setup' ? 'auth.remote' : '');
  const first = byId(which === 'setup' ? 'setup-user' : 'login-user');
  (first.readOnly ? byId('setup-pass') : first).focus({ preventScroll: true });
}

// showWaiting tells a new user that an administrator must approve the account.
function showWaiting(username) {
  showAuth('account');
  selectTab('login');
  say('auth.waiting');
  byId('login-user').value = username;
}

function say(key) {
  noticeKey = key;
  showNotice();
}

function showNotice() {
  const notice = byId('auth-notice');
  notice.hidden = !noticeKey;
  if (noticeKey) setText(notice.querySelector('span'), t(noticeKey, { origin: api.apiOrigin }));
  setText(byId('provider-submit'), t('provider.enter', { provider }));
  for (const button of document.querySelectorAll('[data-reveal]')) {
    setLabel(button, t(byId(button.dataset.reveal).type === 'password' ? 'auth.reveal' : 'auth.conceal'));
  }
}

const tabs = ['login', 'signup'];

function selectTab(name) {
  for (const tab of tabs) {
    const button = byId(`tab-${tab}`);
    button.setAttribute('aria-selected', String(tab === name));
    button.tabIndex = tab === name ? 0 : -1;
    byId(`${tab}-panel`).hidden = tab !== name;
  }
}

function wireTabs() {
  for (const tab of tabs) {
    byId(`tab-${tab}`).addEventListener('click', () => selectTab(tab));
    byId(`tab-${tab}`).addEventListener('keydown', (event) => {
      if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return;
      const other = tabs.find((name) => name !== tab);
      selectTab(other);
      byId(`tab-${other}`).focus();
    });
  }
}

function wireReveal() {
  for (const button of document.querySelectorAll('[data-reveal]')) {
    button.addEventListener('click', () => {
      const input = byId(button.dataset.reveal);
      input.type = input.type === 'password' ? 'text' : 'password';
      showNotice();
    });
  }
}

// wireForm handles submitting a form. New accounts are first validated here by the API's rules, so that the error can point to its field.
function wireForm(kind, isNew, send) {
  const form = byId(`${kind}-form`);
  const name = byId(`${kind}-user`);
  const pass = byId(`${kind}-pass`);
  const code = document.getElementById(`${kind}-code`); // two-factor code; shown when the node asks for it
  const problem = (text, field) => {
    showMessage(byId(`${kind}-error`), text);
    for (const input of [name, pass, code].filter(Boolean)) input.setAttribute('aria-invalid', String(input === field));
    field?.focus();
  };
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const username = name.value.trim();
    if (!username) return problem(t('auth.error.noUser'), name);
    if (isNew && !/^[a-zA-Z0-9_.-]{3,32}$/.test(username)) return problem(t('auth.error.user'), name);
    if (!pass.value) return problem(t('auth.error.noPass'), pass);
    if (isNew && pass.value.length < 8) return problem(t('auth.error.pass'), pass);
    problem('');
    return busy(byId(`${kind}-submit`), async () => {
      try {
        const answer = await send(username, pass.value, code?.value || undefined);
        if (answer?.waiting) return showWaiting(username);
        api.keepToken(answer?.access_token);
        const who = await identify(username, pass.value, isNew);
        if (kind === 'setup' && link()?.kind === 'setup') setUp.emit();
        if (kind === 'setup') dropLink();
        enter(who);
      } catch (error) {
        if (code && api.isAboutCode(error)) {
          const typed = Boolean(code.value);
          byId(`${kind}-code-field`).hidden = false;
          code.value = '';
          problem(typed ? t('auth.error.code') : '');
          code.focus();
          return;
        }
        problem(error.message);
        pass.focus();
      }
    });
  });
}

// identify fetches the current user. If creating an account did not start a session, it signs in first.
async function identify(username, password, isNew) {
  for (let opened = !isNew; ; opened = true) {
    try {
      return await api.me();
    } catch (error) {
      if (error.status !== 401) throw error;
      if (opened) throw api.remoteAPI ? error : new api.ApiError(401, t('auth.error.notKept', { origin: location.origin }));
    }
    const answer = await api.logIn(username, password);
    api.keepToken(answer?.access_token);
  }
}
