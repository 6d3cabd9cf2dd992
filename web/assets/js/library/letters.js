// @ts-check
// The A to Z index above a long list. The list starts at the chosen letter.
//
// For tests and scripts: #letters [data-letter=LETTER], where '' is the start.

import { h } from '../../vendor/preact/preact.js';
import { batch } from '../../vendor/preact/signals.js';
import { t } from '../i18n.js';
import { keys } from '../ui/listkeys.js';
import { ask, asked } from '../router.js';

const alphabet = [...'abcdefghijklmnopqrstuvwxyz'];
const alphabetical = ['title', 'name', 'artist'];
const least = 30; // entries; a shorter list needs no index

const isOffered = () => !asked('q') && !asked('favourite');

/** The letter at which a list with this order starts; '' for its start. @param {string} sort */
export const letterOf = (sort) => (alphabetical.includes(sort) && isOffered() && alphabet.includes(asked('letter')) ? asked('letter') : '');

/**
 * @param {{list: import('../store.js').List<any>, sort: string, sorts: string[]}} props sort: the current order, which a letter
 *   replaces if it is not alphabetical
 */
export function Letters({ list, sort, sorts }) {
  const chosen = letterOf(sort);
  if (!isOffered() || (!chosen && list.ids.value.length < least)) return null;
  const choose = (/** @type {string} */ letter) => batch(() => {
    if (letter && !alphabetical.includes(sort)) ask('sort', sorts.find((one) => alphabetical.includes(one)) ?? '');
    ask('letter', letter);
  });
  return h('div', {
    ...keys, id: 'letters', class: 'letters', role: 'group', 'aria-label': t('library.letters'),
  }, ['', ...alphabet].map((letter) => h('button', {
    key: letter, type: 'button', tabIndex: -1, 'data-letter': letter, 'aria-pressed': letter === chosen, onClick: () => choose(letter),
  }, letter.toUpperCase() || t('jobs.all'))));
}
