// The Share dialog: creates a public link to an item, and lists and revokes its existing links.

import { h as draw, render } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { byId, h, iconButton, KeyedList, pressOne, setLabel, setText, showMessage } from '../ui/dom.js';
import { dateTime } from '../format.js';
import { busy, toast } from '../ui/frame.js';
import { onLanguage, t, tn } from '../i18n.js';
import { makeLink } from './linkform.js';
import { ForOtherDevices } from './loopback.js';

const longest = 7 * 24 * 60; // minutes

let item = null;
let keep = null; // moves the item into the library; set while it is a temporary file
let minutesMade = 0; // lifetime of the link that is shown
const list = new KeyedList(byId('share-list'), (share) => share.token, makeShare);

export function startShare() {
  const input = byId('share-minutes');
  byId('share-presets').addEventListener('click', (event) => {
    const button = event.target.closest('button');
    if (!button) return;
    input.value = button.dataset.minutes;
    showPreset();
  });
  input.addEventListener('input', showPreset);
  byId('share-form').addEventListener('submit', (event) => {
    event.preventDefault();
    busy(byId('share-create'), create);
  });
  byId('share-copy').addEventListener('click', copy);
  byId('share-more').addEventListener('click', () => busy(byId('share-more'), async () => {
    try {
      if (!await enterLibrary()) return;
      byId('share-dialog').close();
      makeLink(item.name, { media: [item.id] }, item.kind);
    } catch (error) {
      showMessage(byId('share-error'), error.message);
    }
  }));
  for (const id of ['share-link', 'share-file']) byId(id).addEventListener('focus', (event) => event.target.select());
  onLanguage(label);
  label();
}

/** A span of minutes in words. */
function minutesText(minutes) {
  if (minutes % 1440 === 0) return tn('time.days', minutes / 1440);
  if (minutes % 60 === 0) return tn('time.hours', minutes / 60);
  return tn('time.minutes', minutes);
}

function label() {
  showMessage(byId('share-keeps'), keep ? t('temp.shareKeeps') : '');
  setText(byId('share-create'), t(keep ? 'temp.shareCreate' : 'share.create'));
  for (const button of byId('share-presets').children) setText(button, minutesText(Number(button.dataset.minutes)));
  setText(byId('share-copy').lastElementChild, t('share.copy'));
  if (minutesMade) setText(byId('share-expires'), t('share.expires', { span: minutesText(minutesMade) }));
}

function showPreset() {
  pressOne(byId('share-presets').children, (button) => button.dataset.minutes === byId('share-minutes').value);
}

/** Keeps a temporary file, because links lead to items. Returns false if the dialog has moved on to another file. */
async function enterLibrary() {
  const file = item;
  const kept = await keep?.();
  if (item !== file) return false;
  if (kept) item = { ...file, ...kept };
  keep = null;
  setText(byId('share-name'), item.name);
  label();
  return true;
}

/** Opens the dialog for an item. */
export const openShare = (next) => open(next, null);

/** Opens the dialog for a temporary file. moveToLibrary returns the id and name of its item. */
export const openShareOfTempFile = (file, moveToLibrary) => open(file, moveToLibrary);

function open(next, moveToLibrary) {
  [item, keep] = [next, moveToLibrary];
  minutesMade = 0;
  label();
  setText(byId('share-name'), item.name);
  byId('share-minutes').value = '60';
  byId('share-result').hidden = true;
  byId('share-existing').hidden = true;
  showMessage(byId('share-error'), '');
  showPreset();
  byId('share-dialog').showModal();
  byId('share-minutes').focus();
  loadShares();
}

async function create() {
  const minutes = Number(byId('share-minutes').value);
  if (!Number.isInteger(minutes) || minutes < 1 || minutes > longest) {
    byId('share-minutes').focus();
    return showMessage(byId('share-error'), t('share.error.minutes', { most: longest }));
  }
  showMessage(byId('share-error'), '');
  try {
    if (!await enterLibrary()) return;
    const answer = await api.share(item.id, minutes);
    byId('share-file').value = new URL(answer.url, api.apiOrigin).href;
    byId('share-link').value = new URL(answer.page, api.apiOrigin).href;
    render(draw(ForOtherDevices, { link: byId('share-link').value, id: 'share-other', qr: true }), byId('share-qr'));
    minutesMade = answer.expires_in_min ?? minutes;
    byId('share-result').hidden = false;
    label();
    byId('share-copy').focus();
    navigator.clipboard?.writeText(byId('share-link').value).then(() => sayCopied(true), () => {}); // on failure, the copy button still works
    loadShares();
  } catch (error) {
    showMessage(byId('share-error'), error.message);
  }
}

// copy uses the Clipboard API, or execCommand where that is unavailable (on plain HTTP).
async function copy() {
  const input = byId('share-link');
  let copied = true;
  try {
    await navigator.clipboard.writeText(input.value);
  } catch {
    input.focus();
    input.select();
    copied = document.execCommand('copy');
  }
  sayCopied(copied);
}

function sayCopied(copied) {
  const text = byId('share-copy').lastElementChild;
  setText(text, t(copied ? 'share.copied' : 'share.copyByHand'));
  setTimeout(() => setText(text, t('share.copy')), 2000);
}

// loadShares lists the item's links. Errors are ignored, because the dialog works without the list.
async function loadShares() {
  const of = item;
  let shares;
  try {
    shares = await api.listShares();
  } catch {
    return;
  }
  if (item !== of) return;
  shares = shares.filter((share) => (share.media_id ? share.media_id === item.id : share.media === item.id || share.media === item.name));
  list.render(shares);
  byId('share-existing').hidden = shares.length === 0;
}

function makeShare() {
  let share = null;
  const when = h('span', { class: 'small' });
  const used = h('span', { class: 'small muted' });
  const revoke = iconButton('trash', 'revoke', 'danger');
  revoke.addEventListener('click', () => busy(revoke, async () => {
    try {
      await api.revokeShare(share.token);
      toast(t('share.revoked'), 'good');
    } catch (error) {
      showMessage(byId('share-error'), error.message);
    }
    await loadShares();
  }));
  return {
    el: h('li', { class: 'share-item' }, h('div', {}, when, used), revoke),
    update(next) {
      share = next;
      setText(when, share.expires_at ? t('share.until', { when: dateTime(share.expires_at) }) : t('links.never'));
      setText(used, share.used ? tn('share.used', share.used) : '');
      setLabel(revoke, t('share.revoke'));
    },
  };
}
