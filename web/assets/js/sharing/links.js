// @ts-check
// The list of the user's public links, with their contents, expiry and use count.
//
// For tests and scripts: #links [data-link=ID] with [data-action=change|revoke]; #links-inbox.

import { useLayoutEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { bytes, dateTime } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { LeftOut } from './leftout.js';
import { changeLink, linksChanged, makeLink } from './linkform.js';
import { Button, Empty, icon } from '../ui/components.js';

/** @typedef {import('./linkform.js').Link} Link */

const links = signal(/** @type {Link[] | null} */ (null));

async function load() {
  try {
    links.value = await api.listShares();
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
}
linksChanged.on(load);

/** @param {Link} link */
async function revoke({ id }) {
  try {
    await api.revokeShare(id);
    toast(t('share.revoked'), 'good');
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
  await load();
}

/** Adds the songs of its album that a link leaves out. @param {Link} link */
async function complete({ id }) {
  await api.changeShare(id, { add_left_out: true }).catch((error) => toast(error.message, 'bad'));
  await load();
}

/** The view. */
export function Links() {
  useLayoutEffect(() => { load(); }, []);
  const all = links.value;
  return [
    h('div', { key: 'head', class: 'page-head' }, h('h2', null, t('show.links')),
      h(Button, { id: 'links-inbox', icon: 'upload', class: 'compact', run: () => makeLink(t('links.inbox.name'), { inbox: true }) }, t('links.inbox'))),
    all && all.length > 0 && h('ul', { key: 'links', class: 'grants', id: 'links' }, all.map((link) => h(Row, { key: link.id, link }))),
    all?.length === 0 && h(Empty, { key: 'none', icon: 'link', title: t('links.none'), hint: t('links.noneHint') }),
  ];
}

/** @type {Record<string, string>} */
const icons = { album: 'album', playlist: 'list', items: 'folder', inbox: 'upload' };

/** @param {{link: Link}} props */
function Row({ link }) {
  const used = link.downloads ? tn('links.usedOf', link.downloads, { used: link.used }) : tn('share.used', link.used);
  const facts = [
    link.expires_at ? t('share.until', { when: dateTime(link.expires_at) }) : t('links.never'),
    link.scope === 'inbox' ? t('links.got', { got: bytes(link.got ?? 0), room: bytes(link.room ?? 0) }) : used,
    link.protected && t('links.protected'),
    link.embed && t('links.embedded'),
  ].filter(Boolean).join(' · ');
  const name = link.title || link.media || t('links.inbox.name');
  return h('li', { 'data-link': link.id },
    icon(icons[link.scope ?? ''] ?? 'link'),
    h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, name)),
      h('span', { class: 'item-sub muted small', title: link.used_at && t('links.last', { when: dateTime(link.used_at) }) }, facts)),
    h(Button, { icon: 'edit', action: 'change', label: `${t('links.change')}: ${name}`, run: () => changeLink(link) }),
    h(Button, { icon: 'trash', class: 'danger', action: 'revoke', label: `${t('share.revoke')}: ${name}`, run: () => revoke(link) }),
    link.left_out_files && h(LeftOut, { files: link.left_out_files, add: () => complete(link) }));
}
