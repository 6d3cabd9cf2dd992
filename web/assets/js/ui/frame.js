// UI shared by all views: the theme and language buttons, toasts, and dialog behaviour.

import { byId, h, icon, iconButton, setIcon, setLabel, setText } from './dom.js';
import { currentLanguage, onLanguage, setLanguage, t } from '../i18n.js';
import { setTheme, theme, themes } from './theme.js';

const icons = { auto: 'auto', light: 'sun', dark: 'moon' }; // of themes

/** Wires theme and language buttons and every dialog of the page. */
export function startFrame() {
  const themeButton = byId('theme-toggle');
  const langButton = byId('lang-toggle');
  const label = () => {
    setIcon(themeButton, icons[theme.value]);
    setLabel(themeButton, t('theme.' + theme.value));
    const other = currentLanguage() === 'es' ? 'en' : 'es';
    setText(langButton, other.toUpperCase());
    setLabel(langButton, t('language.switch'));
  };
  themeButton.addEventListener('click', () => setTheme(themes[(themes.indexOf(theme.value) + 1) % themes.length]));
  document.addEventListener('themechange', label);
  langButton.addEventListener('click', () => setLanguage(currentLanguage() === 'es' ? 'en' : 'es'));
  onLanguage(label);
  setLanguage(currentLanguage());
  for (const dialog of document.querySelectorAll('dialog')) wireDialog(dialog);
}

// wireDialog closes a dialog by its buttons and by a click beside it. A press that began inside and ends outside,
// as when text is selected, does not close it.
function wireDialog(dialog) {
  let pressedOutside = false;
  dialog.addEventListener('pointerdown', (event) => { pressedOutside = event.target === dialog; });
  dialog.addEventListener('click', (event) => {
    if (event.target.closest('[data-close]') || (pressedOutside && event.target === dialog)) dialog.close();
  });
}

/**
 * Shows a toast. kind is '', 'good', 'warn' or 'bad'; each action adds a button. Errors and toasts with a button stay longer, and no
 * toast times out while it is hovered or focused.
 * @param {string} text
 * @param {string} [kind]
 * @param {...{label: string, run: () => unknown}} actions
 */
export function toast(text, kind = '', ...actions) {
  const close = iconButton('close', 'dismiss');
  setLabel(close, t('dialog.close'));
  const names = { good: 'check', warn: 'alert', bad: 'alert' };
  const el = h('div', { class: `toast ${kind}` }, icon(names[kind] ?? 'info'), h('p', { text }), ...actions.map((action) => h('button', {
    class: 'button compact', type: 'button', text: action.label, data: { action: 'toast' }, on: { click: () => { el.remove(); action.run(); } },
  })), close);
  close.addEventListener('click', () => el.remove());
  const toasts = byId('toasts');
  dismissToast(text);
  while (toasts.children.length > 3) toasts.firstElementChild.remove();
  toasts.append(el);
  const leave = () => (el.matches(':hover, :focus-within') ? setTimeout(leave, 1000) : el.remove());
  setTimeout(leave, kind === 'bad' || actions.length ? 9000 : 5000);
}

/** Removes the toast with a text, if it is shown. @param {string} text */
export function dismissToast(text) {
  for (const old of [...byId('toasts').children]) if (old.querySelector('p').textContent === text) old.remove();
}

/** Runs an action and shows a success or error toast. @param {() => Promise<unknown>} what @param {string} done */
export async function attempt(what, done) {
  try {
    await what();
    toast(done, 'good');
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
}

/** Runs a button's action, and disables the button until it has finished. */
export async function busy(button, action) {
  if (button.getAttribute('aria-busy') === 'true') return;
  button.setAttribute('aria-busy', 'true');
  button.disabled = true;
  try {
    await action();
  } finally {
    button.removeAttribute('aria-busy');
    button.disabled = false;
  }
}
