// @ts-check
// The dialogs for creating, showing and editing a public link.
//
// For tests and scripts: #sheet-title #sheet-expires_at #sheet-starts_at #sheet-downloads #sheet-password #sheet-room #sheet-submit; then
// #link-made #link-copy, #feed-made #feed-copy, and #frame-made #frame-copy. The checkboxes are [name=embed] and [name=cdn].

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
 * @property {boolean} [embed]
 * @property {boolean} [cdn] set only if it is for one ladder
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

/** @typedef {{inbox: boolean, video: boolean, ladder: boolean}} Target which options a link has */

/** Converts the form's values to the API's fields. @param {FormData} typed @param {Target} target @param {Link} [link] */
const termsOf = (typed, { inbox, video, ladder }, link) => ({
  ...((typed.has('embed') || link?.embed) && { embed: typed.has('embed') }), // older nodes do not know it
  ...(ladder && { cdn: typed.has('cdn') }),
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

/** An option for web sites. @param {{name: 'embed' | 'cdn', link?: Link, label: string, hint: string}} props */
const ForSites = ({ name, link, label, hint }) => h('label', { class: 'choice' }, h('input', { type: 'checkbox', name, defaultChecked: link?.[name] }),
  h('span', null, label, h('br', null), h('span', { class: 'muted small' }, hint)));

/** @param {{link?: Link} & Target} props */
const Terms = ({ link, inbox, video, ladder }) => [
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
  !inbox && h(ForSites, { key: 'embed', name: 'embed', link, label: t('links.embed'), hint: t('links.embed.hint') }),
  ladder && h(ForSites, { key: 'cdn', name: 'cdn', link, label: t('links.cdn'), hint: t('links.cdn.hint') }),
];

/**
 * Asks for the settings of a new link, then creates and shows it.
 * @param {string} name display name of what is shared
 * @param {What} what
 * @param {string} [kind] of the item, if it is only one
 */
export function makeLink(name, what, kind = '') {
  const inbox = 'inbox' in what;
  const target = { inbox, video: kind === 'video', ladder: kind === 'ladder' };
  openSheet({
    title: t(inbox ? 'links.inbox' : 'share.title'),
    name,
    confirm: t('share.create'),
    async run(typed) {
      const made = await api.makeShare({ ...what, ...termsOf(typed, target) });
      linksChanged.emit();
      const whole = (/** @type {string | undefined} */ address) => address && new URL(address, api.apiOrigin).href;
      const frame = made.embed ? frameOf(whole(made.player) ?? '', made.title || made.media) : '';
      const children = h(Made, { address: whole(made.page) ?? '', feed: whole(made.feed), frame });
      setTimeout(() => openSheet({ title: t('links.made'), name, children })); // after this dialog has closed
    },
    children: h(Terms, target),
  });
}

/** @param {Link} link */
export function changeLink(link) {
  const target = { inbox: link.scope === 'inbox', video: 'any_version' in link, ladder: 'cdn' in link };
  openSheet({
    title: t('links.change'),
    name: link.media,
    confirm: t('links.save'),
    async run(typed) {
      await api.changeShare(link.id, termsOf(typed, target, link));
      linksChanged.emit();
      toast(t('links.changed'), 'good');
    },
    children: h(Terms, { link, ...target }),
  });
}

/** The HTML that shows the small player on another site. @param {string} player @param {string} title */
function frameOf(player, title) {
  const quoted = (/** @type {string} */ text) => `"${text.replace(/[&"<>]/g, (sign) => `&#${sign.charCodeAt(0)};`)}"`;
  return `<iframe src=${quoted(player)} title=${quoted(title)} allow="fullscreen; picture-in-picture" `
    + 'style="width: 100%; aspect-ratio: 16 / 9; border: 0"></iframe>';
}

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

/** The new link's URL, which is shown only once, its podcast feed and its frame. @param {{address: string, feed?: string, frame?: string}} props */
export const Made = ({ address, feed, frame }) => [
  h(Address, { key: 'address', id: 'link', label: t('share.link'), copy: t('share.copy'), address, main: true }),
  h(ForOtherDevices, { key: 'qr', link: address, id: 'link-other', qr: true }),
  frame && h(Address, { key: 'frame', id: 'frame', label: t('links.frame'), copy: t('links.frame.copy'), address: frame }),
  frame && h('p', { key: 'paste', class: 'muted small' }, t('links.frame.hint')),
  feed && h(Address, { key: 'feed', id: 'feed', label: t('links.feed'), copy: t('links.feed.copy'), address: feed }),
  feed && h('p', { key: 'about', class: 'muted small' }, t('links.feed.hint')),
  h('p', { key: 'once', class: 'muted small' }, t('links.once')),
];
