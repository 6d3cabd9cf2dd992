// @ts-check
// A read-only field with a copy button.

import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { t } from '../i18n.js';
import { Button } from './components.js';

/**
 * A text to be copied, which is shown once.
 * @param {{value: string, id: string, label?: string}} props
 */
export function Secret({ value, id, label = t('share.link') }) {
  const word = useSignal('share.copy');
  const copy = async () => {
    const field = /** @type {HTMLInputElement} */ (document.getElementById(id));
    try {
      await navigator.clipboard.writeText(value);
      word.value = 'share.copied';
    } catch { // plain HTTP has no Clipboard API
      field.select();
      word.value = document.execCommand('copy') ? 'share.copied' : 'share.copyByHand';
    }
  };
  return h('div', { class: 'share-row' },
    h('input', {
      class: 'input', id, readOnly: true, value, 'aria-label': label,
      onFocus: (/** @type {{currentTarget: HTMLInputElement}} */ event) => event.currentTarget.select(),
    }),
    h(Button, { icon: 'copy', run: copy }, t(word.value)));
}
