// @ts-check
// The star rating dialog.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { t, tn } from '../i18n.js';
import { become } from './lists.js';
import { titleOf } from '../media.js';
import { openSheet } from '../ui/dialog.js';

const star = 20; // rating points per star, on a scale of 1 to 100
const stars = [5, 4, 3, 2, 1, 0];

/** @param {import('../media.js').Item} item */
export function rate(item) {
  const now = Math.round((item.rating ?? 0) / star);
  openSheet({
    title: t('rate.title'), name: titleOf(item), confirm: t('edit.confirm'),
    run: async (typed) => become(item.id, await api.setRating('media', item.id, { rating: Number(typed.get('stars')) * star })),
    children: h('fieldset', { class: 'stars' }, h('legend', { class: 'visually-hidden' }, t('rate.title')), stars.map((n) => h('label', { key: n },
      h('input', { type: 'radio', name: 'stars', value: n, defaultChecked: n === now }), n > 0 && h('span', { 'aria-hidden': 'true' }, '★'.repeat(n)),
      h('span', { class: n ? 'visually-hidden' : '' }, n ? tn('rate.stars', n) : t('rate.none'))))),
  });
}
