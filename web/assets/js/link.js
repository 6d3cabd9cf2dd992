// @ts-check
// The page of a public link, for visitors without an account, and its small player. They use the same players as the library.
//
// For tests and scripts: #link [data-item=ID] with [data-action=play|download]; #link-play #link-all; #link-password #link-open of one
// with a password; of a link that opens nothing #link-gone; what takes files is in inbox.js.

import { h, render } from '../vendor/preact/preact.js';
import { effect, useSignal } from '../vendor/preact/signals.js';
import { Bar } from './player/playerbar.js';
import './player/captions.js';
import { Choices } from './player/playermenu.js';
import { Cover } from './ui/cover.js';
import { byId } from './ui/dom.js';
import { bytes, clock, dateTime } from './format.js';
import { startFrame, toast } from './ui/frame.js';
import { t, tn } from './i18n.js';
import { Embedded } from './sharing/embedded.js';
import { Inbox } from './sharing/inbox.js';
import { icon } from './ui/components.js';
import { failed } from './player/playback.js';
import { problemText } from './problem.js';
import { current, entries, now, play, restore, setRepeat, toggle } from './player/queue.js';
import './player/shortcuts.js';
import { film } from './player/videoplayer.js';

/** @typedef {import('./media.js').Item} Item */
/**
 * The contents of the link, which the server embeds in the page.
 * @typedef {object} Opening
 * @property {string} title
 * @property {string} by
 * @property {string} [expires_at] missing: never
 * @property {Item[]} items
 * @property {boolean} [counted] playing or saving counts towards the download limit, so nothing is preloaded
 * @property {string} [all] URL of an archive of all items
 * @property {'later' | 'never'} [refused] it cannot be opened now
 * @property {boolean} [locked] it asks for a password
 * @property {boolean} [inbox] it accepts uploads
 * @property {number} [room] bytes that can still be uploaded
 */

const place = byId('link');
const isFramed = document.documentElement.classList.contains('framed');
const opening = /** @type {Opening | null} */ (JSON.parse(place.dataset.link || 'null'));

/** @param {Item} item */
const savedFrom = (item) => `${item.url}?download=1`;

/** @param {Item} item */
function save(item) {
  const link = document.createElement('a');
  link.href = savedFrom(item);
  link.download = ''; // the node sends the file name
  link.click();
}

/** The i18n keys for each reason why a link does not open. */
const refusals = { gone: ['link.gone', 'link.gone.hint'], later: ['link.later', 'link.later.hint'], never: ['link.refused', 'link.refused.hint'] };

/** @param {{why: keyof typeof refusals}} props */
function Gone({ why }) {
  const [title, hint] = refusals[why];
  return h('div', { class: 'card linked-gone', id: 'link-gone' }, icon('link'), h('h1', null, t(title)), h('p', { class: 'muted' }, t(hint)));
}

/** @param {Opening} props */
const About = ({ by, expires_at: end, items }) => h('p', { class: 'muted linked-about' },
  h('span', null, t('link.by'), ' ', h('bdi', null, by)),
  items.length > 1 && h('span', null, tn('link.count', items.length)),
  end && h('span', null, t('share.until', { when: dateTime(end) })));

/** @param {{item: Item}} props */
const Save = ({ item }) => h('a', { class: 'button', href: savedFrom(item), download: '', 'data-action': 'download' },
  icon('download'), h('span', null, t('action.download'), ' ', h('span', { class: 'small' }, bytes(item.size))));

/** @param {{items: Item[]}} props */
function Play({ items }) {
  const plays = items.some(({ id }) => id === now.value.id) && !now.value.paused;
  return h('button',
    { class: 'button primary', type: 'button', id: 'link-play', 'data-action': 'play', onClick: () => (current.peek() ? toggle() : play(items, 0)) },
    icon(plays ? 'pause' : 'play'), h('span', null, t(plays ? 'audio.pause' : 'audio.play')));
}

/** @param {Opening} props */
function One(props) {
  const [item] = props.items;
  return h('article', { class: `linked-one ${item.kind}`, 'data-item': item.id },
    (item.kind === 'audio' || (props.counted && !film.value)) && h(Cover, { item, size: 640 }),
    h('div', { class: 'linked-text' },
      h('h1', null, h('bdi', null, props.title)),
      (item.artist || item.album) && h('p', { class: 'linked-artist' }, h('bdi', null, [item.artist, item.album].filter(Boolean).join(' · '))),
      h(About, props),
      h('div', { class: 'row' }, h(Play, props), h(Save, { item }))));
}

/** @param {Opening} props */
function Several(props) {
  const { items, all } = props;
  return [
    h('header', { key: 'head', class: 'linked-one' },
      h(Cover, { item: items.find(({ poster }) => poster) ?? items[0], size: 640 }),
      h('div', { class: 'linked-text' },
        h('h1', null, h('bdi', null, props.title)),
        h(About, props),
        h('div', { class: 'row' }, h(Play, props),
          h('a', { class: 'button', id: 'link-all', href: all, download: '' }, icon('download'), h('span', null, t('link.all')))))),
    h('ol', { key: 'items', class: 'card linked-items' },
      items.map((item, at) => h('li', { key: item.id, 'data-item': item.id, 'aria-current': item.id === now.value.id ? 'true' : undefined },
        h('button', {
          class: 'icon-button', type: 'button', 'data-action': 'play', 'aria-label': `${t('audio.play')}: ${item.title}`,
          onClick: () => play(items, at),
        }, icon('play')),
        h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, item.title)),
          item.artist && h('span', { class: 'item-sub muted small' }, h('bdi', null, item.artist))),
        h('span', { class: 'muted small' }, item.duration ? clock(item.duration) : ''),
        h('a', {
          class: 'icon-button', href: savedFrom(item), download: item.name, 'data-action': 'download',
          'aria-label': `${t('action.download')}: ${item.title}`,
        }, icon('download'))))),
  ];
}

/** Asks for the link's password, and reloads the page if it is correct. */
function Locked() {
  const failure = useSignal('');
  const open = async (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const password = new FormData(event.currentTarget).get('password');
    const answer = await fetch(`${location.pathname}/password`, { method: 'POST', body: JSON.stringify({ password }) }).catch(() => null);
    if (answer?.ok) return location.reload();
    if (!answer) failure.value = t('link.offline');
    else failure.value = answer.status === 401 ? t('link.wrong') : problemText(answer.status, await answer.json().catch(() => null));
  };
  return h('form', { class: 'card linked-gone', onSubmit: open }, icon('key'), h('h1', null, t('link.locked')),
    h('label', { for: 'link-password', class: 'muted' }, t('link.locked.hint')),
    h('input', { class: 'input', id: 'link-password', name: 'password', type: 'password', autocomplete: 'off', required: true }),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    h('button', { class: 'button primary', id: 'link-open' }, t('link.open')));
}

/** @param {Opening} props */
function Page(props) {
  if (props.refused) return h(Gone, { why: props.refused });
  if (isFramed) return h(Embedded, props);
  if (props.locked) return h(Locked, null);
  if (props.inbox) return h(Inbox, { title: props.title, by: props.by, until: props.expires_at, room: props.room ?? 0 });
  return h(props.all ? Several : One, props);
}

failed.on((/** @type {import('./player/queue.js').Entry} */ { item }, /** @type {string} */ why) => {
  toast(why === 'format' ? t('link.unplayable', { name: item.name }) : t('play.failed', { name: item.name, detail: why }),
    'bad', { label: t('action.download'), run: () => save(item) });
});

startFrame();
place.replaceChildren();
render(opening ? h(Page, opening) : h(Gone, { why: 'gone' }), place);
if (opening?.items?.length) {
  setRepeat('off');
  if (!opening.counted && !isFramed) restore({ entries: opening.items.map((item, order) => ({ key: String(order + 1), item, order })), key: '1' });
  render(h(() => entries.value.length > 0 && (!isFramed || current.value) && h(Bar, null, h(Choices, null)), null), byId('playing'));
  effect(() => { document.title = [film.value?.title ?? opening.title, 'malla'].join(' · '); });
}
