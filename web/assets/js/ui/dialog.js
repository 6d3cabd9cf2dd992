// @ts-check
// A generic modal form dialog. The caller supplies its fields.

import { h, render } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { channel } from '../channel.js';
import { byId } from './dom.js';
import { toast } from './frame.js';
import { t } from '../i18n.js';
import { icon } from './components.js';

/** @typedef {import('./components.js').Children} Children */

/** Emitted when the action of a dialog has succeeded. */
export const confirmed = channel();

let opened = /** @type {object | null} */ (null); // the options of the current dialog

/**
 * Opens the dialog.
 * @param {object} about
 * @param {string} about.title
 * @param {string} [about.name] what it is about
 * @param {string} [about.confirm] label of the submit button; omit it for a dialog that only informs
 * @param {(fields: FormData) => unknown} [about.run] gets the form data; if it throws, the dialog stays open and shows the error
 * @param {boolean} [about.danger] the action is destructive, so Cancel gets the focus
 * @param {Children} about.children
 */
export function openSheet(about) {
  const dialog = /** @type {HTMLDialogElement} */ (byId('sheet'));
  opened = about;
  render(null, dialog);
  dialog.setAttribute('aria-label', about.title);
  render(h(Sheet, { ...about, isOpen: () => dialog.open && opened === about, close: () => dialog.close() }), dialog);
  dialog.showModal();
  /** @type {HTMLElement | null} */ (dialog.querySelector(about.danger ? '.button[data-close]' : 'input, select, textarea'))?.focus();
}

/**
 * @param {Parameters<typeof openSheet>[0] & {isOpen: () => boolean, close: () => void}} props isOpen: the dialog may have been
 *   closed or reused before run finishes
 */
function Sheet({ title, name, confirm, run, danger, children, isOpen, close }) {
  const busy = useSignal(false);
  const failure = useSignal('');
  const submit = async (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    busy.value = true;
    failure.value = '';
    try {
      await run?.(fields);
      if (isOpen()) close();
      if (run) confirmed.emit();
    } catch (error) {
      if (isOpen()) failure.value = error.message;
      else if (error.status !== 401) toast(error.message, 'bad'); // an expired session is reported for the whole page
    }
    busy.value = false;
  };
  return h('form', { onSubmit: submit },
    h('div', { class: 'dialog-head' },
      h('div', null, h('h2', null, title), name && h('p', null, h('bdi', null, name))),
      h('button', { class: 'icon-button', type: 'button', 'data-close': '', 'aria-label': t('dialog.close'), title: t('dialog.close') }, icon('close'))),
    h('div', { class: 'dialog-body' }, children, failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value)),
    h('div', { class: 'dialog-foot' },
      h('button', { class: 'button', type: 'button', 'data-close': '' }, t(confirm ? 'dialog.cancel' : 'dialog.close')),
      confirm && h('button', {
        class: `button ${danger ? 'danger' : 'primary'}`, id: 'sheet-submit', disabled: busy.value,
        'aria-busy': busy.value ? 'true' : undefined,
      }, confirm)));
}

/**
 * A labelled input for the dialog. run() gets its value under `name`.
 * @param {{name: string, label: string, value?: string, hint?: string} & Record<string, unknown>} props
 */
export const Field = ({ name, label, value = '', hint, ...more }) => h('div', { class: 'field' },
  h('label', { for: `sheet-${name}` }, label),
  h('input', { class: 'input', id: `sheet-${name}`, name, defaultValue: value, autocomplete: 'off', ...more }),
  hint && h('span', { class: 'hint' }, hint));
