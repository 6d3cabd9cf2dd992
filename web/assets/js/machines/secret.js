// @ts-check
// The dialog for rotating the mesh secret, for administrators.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { listed } from '../format.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { openSheet } from '../ui/dialog.js';

/** Lists removed nodes that still know the secret, and asks whether to rotate it. */
export async function openSecret() {
  try {
    const { phase, known_to: known = [] } = await api.secret();
    const isSettled = phase === 'settled';
    openSheet({
      title: t('secret.title'), confirm: isSettled ? t('secret.confirm') : undefined, danger: isSettled,
      async run(typed) {
        await api.replaceSecret(typed.has('end'));
        toast(t('secret.done'), 'good');
      },
      children: [
        h('p', { key: 'text' }, t('secret.text')),
        known.length > 0 && h('p', { key: 'known', class: 'notice warn' }, t('secret.known', { nodes: listed(known) })),
        isSettled ? h('label', { key: 'end', class: 'choice' },
          h('input', { type: 'checkbox', name: 'end', defaultChecked: known.length > 0 }), h('span', null, t('secret.end')))
          : h('p', { key: 'busy', class: 'notice' }, t('secret.busy')),
      ],
    });
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
}
