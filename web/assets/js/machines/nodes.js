// The badge that shows which node's API the page uses, and the dialog for switching nodes.
//
// Every node serves the page, so switching normally opens the other node's page. With ?api=URL this page uses another node's API instead,
// which needs a separate sign-in (see api.js).

import * as api from '../api.js';
import { byId, h, icon, KeyedList, setLabel, setText, showMessage } from '../ui/dom.js';
import { time } from '../format.js';
import { has, onLanguage, t } from '../i18n.js';
import { home, nodeChanged } from '../failover.js';

let here = ''; // name of the node whose API is used; '' until known
let nodes = [];
let strength = null; // how many failures the mesh tolerates
let failure = '';
let looking = 0; // refresh timer while the dialog is open
const lookEvery = 2000;

const looks = { alive: 'good', suspect: 'warn', dead: 'bad', left: '' }; // state -> badge
const list = new KeyedList(byId('nodes'), (node) => node.id ?? node.name, makeNode);

/** Wires the badge and finds out the node's name. */
export async function startNodes() {
  byId('api-badge').addEventListener('click', openNodes);
  byId('nodes-form').addEventListener('submit', (event) => {
    event.preventDefault();
    go((origin) => `${origin}${location.pathname}`);
  });
  byId('nodes-use').addEventListener('click', () => go((origin) => {
    const url = new URL(location.href);
    url.hash = '';
    if (origin === location.origin) url.searchParams.delete('api');
    else url.searchParams.set('api', origin);
    return url.href;
  }));
  document.addEventListener('securitypolicyviolation', (event) => {
    if (event.effectiveDirective === 'connect-src' && api.originOf(event.blockedURI) === home) showBlocked();
  });
  onLanguage(label);
  nodeChanged.on(name);
  await name();
}

async function name() {
  here = '';
  label();
  try {
    here = (await api.version()).node ?? '';
  } catch {
    // The badge shows the address.
  }
  label();
}

function label() {
  const address = new URL(api.apiOrigin).host;
  byId('api-badge').querySelector('.prefix').hidden = !here;
  setText(byId('api-badge').lastElementChild, here || address);
  setLabel(byId('api-badge'), t('nodes.badgeHint', { name: here || address, address }));
  render();
}

/** Opens the dialog. */
export async function openNodes() {
  showMessage(byId('nodes-error'), '');
  byId('nodes-url').value = api.apiOrigin;
  render();
  byId('nodes-dialog').showModal();
  await load();
  clearInterval(looking);
  looking = setInterval(() => (byId('nodes-dialog').open ? load() : clearInterval(looking)), lookEvery);
}

async function load() {
  try {
    ({ nodes, strength } = await api.listNodes());
    failure = '';
  } catch (error) {
    failure = error.status === 401 ? 'nodes.signIn' : 'nodes.unknown';
  }
  render();
}

function render() {
  // Convert-only nodes have no page to switch to: they come last, and only the dashboard lists those that are off.
  const shown = nodes.filter((node) => !node.convert_only || !['dead', 'left'].includes(node.state));
  list.render(shown.sort((a, b) => Number(a.convert_only ?? false) - Number(b.convert_only ?? false) || String(a.name).localeCompare(String(b.name))));
  showMessage(byId('nodes-note'), failure ? t(failure) : strengthText(strength));
}

const isHere = (node) => node.self === true || (here ? node.name === here : api.originOf(node.url) === api.apiOrigin);

function makeNode() {
  const name = h('span');
  const role = h('span', { class: 'badge' });
  const state = h('span', { class: 'badge' });
  const aside = h('span', { class: 'badge warn' });
  const disk = h('span', { class: 'badge warn' });
  const url = h('span', { class: 'url' });
  const link = h('a', { class: 'button compact' });
  const mark = h('span', { class: 'badge accent' });
  const draining = h('span', { class: 'badge' });
  const clock = h('span', { class: 'badge warn' });
  const el = h('li', { class: 'node-row' }, icon('node'), h('div', { class: 'grow' }, h('div', { class: 'name' }, name, role, state, aside, disk, clock, draining), url), link, mark);
  return {
    el,
    update(node) {
      const origin = api.originOf(node.url);
      el.dataset.node = node.name;
      el.classList.toggle('here', isHere(node));
      setText(name, node.name ?? node.id);
      role.hidden = !node.role;
      setText(role, has('nodes.role.' + node.role) ? t('nodes.role.' + node.role) : node.role ?? '');
      role.className = `badge ${node.role === 'leader' ? 'accent' : ''}`;
      state.hidden = !node.state;
      state.className = `badge ${looks[node.state] ?? ''}`;
      setText(state, has('nodes.state.' + node.state) ? t('nodes.state.' + node.state) : node.state ?? '');
      if (node.convert_only) setText(role, t('nodes.role.convertOnly'));
      aside.hidden = !(new Date(node.aside_until) > Date.now());
      setText(aside, t('nodes.aside', { time: time(node.aside_until) }));
      const trouble = [node.log === 'halted' ? 'nodes.log.halted' : 'nodes.disk.' + node.disk, 'nodes.log.' + node.log].find(has);
      disk.hidden = !trouble;
      if (trouble) setText(disk, t(trouble));
      draining.hidden = !node.draining;
      draining.className = `badge ${node.draining === 'empty' ? 'good' : 'warn'}`;
      if (node.draining) setText(draining, t('nodes.badge.' + node.draining));
      clock.hidden = !node.clock_off;
      setText(clock, t('nodes.clock'));
      url.hidden = !origin && Boolean(node.convert_only);
      setText(url, origin || t('nodes.noAddress'));
      mark.hidden = !isHere(node);
      setText(mark, t('nodes.here'));
      link.hidden = isHere(node) || !origin || node.state === 'dead' || node.state === 'left';
      link.href = origin ? `${origin}${location.pathname}` : '';
      setText(link, t('nodes.open'));
      setLabel(link, t('nodes.openName', { name: node.name ?? node.id }));
    },
  };
}

// strengthText describes how many node failures the mesh can tolerate; '' if the node does not report it.
function strengthText(strength) {
  if (!strength?.nodes) return '';
  const { nodes, voters, alive, survives } = strength;
  if (survives < 0) return t('nodes.strength.stopped', { alive, voters, need: Math.floor(voters / 2) + 1 });
  if (nodes === 1) return t('nodes.strength.one');
  if (nodes === 2) return t('nodes.strength.two');
  if (survives === 0) return t('nodes.strength.none');
  return t(survives === 1 ? 'nodes.strength.survives.one' : 'nodes.strength.survives.other', { n: survives });
}

function go(target) {
  const origin = api.originOf(byId('nodes-url').value);
  if (!origin) {
    byId('nodes-url').focus();
    return showMessage(byId('nodes-error'), t('nodes.error.url'));
  }
  location.assign(target(origin));
}

// showBlocked explains that the Content Security Policy blocks calls to addresses outside this mesh.
function showBlocked() {
  showMessage(byId('nodes-error'), t('nodes.blocked', { origin: api.apiOrigin }));
  if (!byId('nodes-dialog').open) openNodes().then(() => showMessage(byId('nodes-error'), t('nodes.blocked', { origin: api.apiOrigin })));
}
