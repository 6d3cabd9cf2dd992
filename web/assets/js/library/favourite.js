// @ts-check
// The favourite button (a heart).
//
// For tests and scripts: [data-action=favourite], with aria-pressed.

import { h } from '../../vendor/preact/preact.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { setFavourite } from './lists.js';
import { icon } from '../ui/components.js';

/** @typedef {import('./lists.js').Liked} Liked */

/**
 * @param {Liked} kind
 * @param {{id: string, favourite_at?: string}} record
 */
export const toggleFavourite = (kind, { id, favourite_at: since }) => setFavourite(kind, id, !since).catch((error) => toast(error.message, 'bad'));

/**
 * @param {object} props
 * @param {Liked} props.kind
 * @param {{id: string, favourite_at?: string}} props.record
 * @param {string} props.name
 * @param {number} [props.tabIndex]
 */
export function Heart({ kind, record, name, tabIndex }) {
  const label = t('favourite.name', { name });
  return h('button', {
    class: 'icon-button heart', type: 'button', tabIndex, 'data-action': 'favourite',
    'aria-pressed': Boolean(record.favourite_at), 'aria-label': label, title: label,
    onClick: () => toggleFavourite(kind, record),
  }, icon(record.favourite_at ? 'heart-full' : 'heart'));
}
