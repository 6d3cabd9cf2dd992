// @ts-check
// The Homes section of the dashboard: what each home stores, and the connection to it.
//
// For tests and scripts: #homes [data-home=NAME][data-link=here|good|slow|unstable|offline] with [data-what=NAME], [data-folder=PATH] and
// [data-pin=NAME] [data-action=unpin].

import { h } from '../../vendor/preact/preact.js';
import { Button, icon } from '../ui/components.js';
import { bytes, date, dateTime, decimal, listed, percent } from '../format.js';
import { t } from '../i18n.js';
import { nameOfPin, openUnpin, sizeOfPin } from './pins.js';
import { onlyPlays } from '../state.js';
import { hasHomes, zones } from './zones.js';

/** @typedef {import('./zones.js').Zone} Zone */
/** @typedef {import('../ui/components.js').Children} Children */

const slowLatency = 0.2; // seconds
const unstableLoss = 0.05;

const badges = { here: 'accent', good: 'good', slow: 'warn', unstable: 'warn', offline: 'bad' };

/** Rates the connection from the page's node to a zone. @param {Zone} zone */
function linkOf({ here, online, latency = 0, loss = 0 }) {
  if (here) return 'here';
  if (!online) return 'offline';
  if (loss >= unstableLoss) return 'unstable';
  return latency >= slowLatency ? 'slow' : 'good';
}

/** The section, if the mesh is in several homes. This home comes first. */
export const Homes = () => (hasHomes.value ? h('section', { class: 'dash-part', 'aria-labelledby': 'homes-title' },
  h('h2', { id: 'homes-title' }, t('homes.title')),
  h('ul', { class: 'node-cards all', id: 'homes' },
    zones.value.toSorted((a, b) => Number(Boolean(b.here)) - Number(Boolean(a.here))).map((zone) => h(Card, { key: zone.name, zone })))) : null);

/** @param {{zone: Zone}} props */
function Card({ zone }) {
  const { name, nodes, online, stored, copying, uploads, folders, pins, since, latency = 0, loss = 0 } = zone;
  const link = linkOf(zone);
  return h('li', { class: 'card node-card home-card', 'data-home': name, 'data-link': link, 'data-level': link === 'offline' ? 'bad' : undefined },
    h('header', null, h('h3', null, h('bdi', null, name)),
      h('span', { class: `badge ${badges[link]}`, title: since && dateTime(since) },
        link === 'offline' && since ? t('homes.since', { when: date(since) }) : t('homes.link.' + link)),
      h('p', { class: 'node-role small muted' }, h('bdi', null, listed(nodes)))),
    h('dl', null,
      h(Fact, { what: 'nodes' }, t('homes.online', { n: decimal(online), all: decimal(nodes.length) })),
      h(Fact, { what: 'uploads' }, t('homes.uploads.' + uploads)),
      (online > 0 || stored > 0) && h(Fact, { what: 'stored' }, bytes(stored)),
      online > 0 && h(Fact, { what: 'copying' }, copying ? bytes(copying) : t('homes.nothing')),
      latency > 0 && [
        h(Fact, { key: 'latency', what: 'latency' }, `${decimal(latency * 1000, latency < 0.01 ? 1 : 0)} ms`),
        h(Fact, { key: 'loss', what: 'loss' }, percent(loss, 1)),
      ]),
    folders.length > 0 && h(Files, { title: t('homes.folders') },
      folders.map((path) => h('li', { 'data-folder': path }, icon('folder', 'icon-small'), h('span', null, h('bdi', null, path))))),
    pins.length > 0 && h(Files, { title: t('homes.pins') }, pins.map((pin) => h(PinRow, { key: pin.id, pin }))));
}

/** @param {{what: string, children?: Children}} props */
const Fact = ({ what, children }) =>
  h('div', { 'data-what': what }, h('dt', { class: 'muted' }, t('homes.fact.' + what)), h('dd', { class: 'number' }, children));

/** @param {{title: string, children?: Children}} props */
const Files = ({ title, children }) => h('div', { class: 'home-files' }, h('h4', { class: 'small muted' }, title), h('ul', null, children));

/** @param {{pin: import('./zones.js').Pin}} props */
function PinRow({ pin }) {
  const name = nameOfPin(pin);
  return h('li', { 'data-pin': name }, icon(pin.kind, 'icon-small'),
    h('span', null, h('bdi', null, name),
      h('span', { class: 'small muted' }, [!pin.gone && sizeOfPin(pin), pin.by && t('pin.by', { name: pin.by })].filter(Boolean).join(' · '))),
    !onlyPlays.value && h(Button, { icon: 'close', action: 'unpin', label: t('pin.stopName', { name }), run: () => openUnpin(pin) }));
}
