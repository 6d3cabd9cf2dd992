// @ts-check
// The dialogs for creating, showing and editing a public link.
//
// For tests and scripts: #sheet-title #sheet-expires_at #sheet-starts_at #sheet-downloads #sheet-password #sheet-room #sheet-submit; then
// #link-made #link-copy, and #feed-made #feed-copy.

import { useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { channel } from '../channel.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { ForOtherDevices } from './loopback.js';
import { Field, openSheet } from '../ui/dialog.js';

/**
 * A public link, as the API returns it.
 * @typedef {object} Link
 * @property {string[]} [left_out_files] songs of its album that it does not include
 * @property {string} id
 * @property {string} media description of its contents
 * @property {string} [scope]
 * @property {string} [title]
 * @property {boolean} protected
 * @property {number} [downloads]
 * @property {string} [starts_at]
 * @property {string} [expires_at]
 * @property {number} used
 * @property {string} [used_at]
 * @property {number} [room]
 * @property {number} [got]
 * @property {boolean} [any_version] set only if it is for one video
 */
/** @typedef {{media: string[]} | {album: string} | {playlist: string} | {inbox: true}} What */

const giga = 1e9;
const week = 7 * 24 * 3600 * 1000; // ms

/** Emitted when a link is created or changed. */
export const linksChanged = channel();

/** Formats a date for a datetime-local input, in the user's time zone. @param {Date} at */
const local = (at) => new Date(at.getTime() - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

/** @param {FormDataEntryValue | null} typed @param {string} none */
const moment = (typed, none) => (typed ? new Date(String(typed)).toISOString() : none);

/** Converts the form's values to the API's fields. @param {FormData} typed @param {boolean} inbox @param {boolean} video */
const termsOf = (typed, inbox, video) => ({
  ...(video && { any_version: typed.has('any_version') }),
  title: String(typed.get('title')).trim(),
  expires_at: moment(typed.get('expires_at'), 'never'),
  starts_at: moment(typed.get('starts_at'), ''),
  ...(inbox ? { room: Math.round(Number(typed.get('room')) * giga) } : { downloads: Number(typed.get('downloads')) }),
  ...(typed.get('open') ? { password: '' } : typed.get('password') && { password: String(typed.get('password')) }),
});

/** The option to share a film or an episode, and not just its file. @param {{on?: boolean}} props */
export const AnyVersion = ({ on }) =>
  h('label', { class: 'choice' }, h('input', { type: 'checkbox', name: 'any_version', defaultChecked: on }), h('span', null, t('links.anyVersion')));

/** @param {{link?: Link, inbox: boolean, video: boolean}} props */
const Terms = ({ link, inbox, video }) => [
  h(Field, { key: 'title', name: 'title', label: t('links.title'), value: link?.title, hint: t('links.title.hint') }),
  h(Field, {
    key: 'end', name: 'expires_at', type: 'datetime-local', label: t('links.until'),
    value: link ? link.expires_at && local(new Date(link.expires_at)) : local(new Date(Date.now() + week)), hint: t('links.until.hint'),
  }),
  h(Field, {
    key: 'start', name: 'starts_at', type: 'datetime-local', label: t('links.from'),
    value: link?.starts_at && local(new Date(link.starts_at)), hint: t('links.from.hint'),
  }),
  inbox
    ? h(Field, {
      key: 'room', name: 'room', type: 'number', required: true, min: '0.001', step: 'any', label: t('links.room'),
      value: String((link?.room ?? 5 * giga) / giga),
    })
    : h(Field, {
      key: 'downloads', name: 'downloads', type: 'number', min: '0', max: '1000', label: t('links.downloads'),
      value: link?.downloads ? String(link.downloads) : '', hint: t('links.downloads.hint'),
    }),
  h(Field, {
    key: 'password', name: 'password', type: 'password', autocomplete: 'new-password', label: t('links.password'),
    hint: t(link?.protected ? 'links.password.stays' : 'links.password.hint'),
  }),
  link?.protected && h('label', { key: 'open', class: 'choice' }, h('input', { type: 'checkbox', name: 'open' }), h('span', null, t('links.password.none'))),
  video && h(AnyVersion, { key: 'versions', on: link?.any_version }),
];

/**
 * Asks for the settings of a new link, then creates and shows it.
 * @param {string} name display name of what is shared
 * @param {What} what
 * @param {boolean} [video] it is one video
 */
export function makeLink(name, what, video = false) {
  const inbox = 'inbox' in what;
  openSheet({
    title: t(inbox ? 'links.inbox' : 'share.title'),
    name,
    confirm: t('share.create'),
    async run(typed) {
      const made = await api.makeShare({ ...what, ...termsOf(typed, inbox, video) });
      linksChanged.emit();
      // After this dialog has closed.
      setTimeout(() => showLink(name, new URL(made.page, api.apiOrigin).href, made.feed && new URL(made.feed, api.apiOrigin).href));
    },
    children: h(Terms, { inbox, video }),
  });
}

/** @param {Link} link */
export function changeLink(link) {
  const inbox = link.scope === 'inbox';
  const video = 'any_version' in link;
  openSheet({
    title: t('links.change'),
    name: link.media,
    confirm: t('links.save'),
    async run(typed) {
      await api.changeShare(link.id, termsOf(typed, inbox, video));
      linksChanged.emit();
      toast(t('links.changed'), 'good');
    },
    children: h(Terms, { link, inbox, video }),
  });
}

/** @param {string} name @param {string} address @param {string} [feed] */
const showLink = (name, address, feed) => openSheet({ title: t('links.made'), name, children: h(Made, { address, feed }) });

/**
 * A URL with a copy button.
 * @param {{id: string, label: string, copy: string, address: string, main?: boolean}} props
 */
function Address({ id, label, copy: text, address, main = false }) {
  const input = useRef(/** @type {HTMLInputElement | null} */ (null));
  const copied = useSignal('');
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(address);
      copied.value = 'share.copied';
    } catch { // plain HTTP has no Clipboard API
      input.current?.select();
      copied.value = document.execCommand('copy') ? 'share.copied' : 'share.copyByHand';
    }
  };
  return h('div', { class: 'share-row' },
    h('input', { class: 'input', id: `${id}-made`, 'aria-label': label, readOnly: true, value: address, ref: input, onFocus: () => input.current?.select() }),
    h('button', { class: `button ${main ? 'primary' : ''}`, id: `${id}-copy`, type: 'button', onClick: copy }, copied.value ? t(copied.value) : text));
}

/** The new link's URL, which is shown only once, and its podcast feed URL. @param {{address: string, feed?: string}} props */
export const Made = ({ address, feed }) => [
  h(Address, { key: 'address', id: 'link', label: t('share.link'), copy: t('share.copy'), address, main: true }),
  h(ForOtherDevices, { key: 'qr', link: address, id: 'link-other', qr: true }),
  feed && h(Address, { key: 'feed', id: 'feed', label: t('links.feed'), copy: t('links.feed.copy'), address: feed }),
  feed && h('p', { key: 'about', class: 'muted small' }, t('links.feed.hint')),
  h('p', { key: 'once', class: 'muted small' }, t('links.once')),
];
