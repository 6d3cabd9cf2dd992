// @ts-check
// The dialog in which an administrator allows a child the videos up to an age.
//
// For tests and scripts: #sheet-age.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { openSheet } from '../ui/dialog.js';
import { t } from '../i18n.js';

const none = -1;
const oldest = 18;

/**
 * @param {{id: string, username: string, max_age?: number}} child
 * @param {() => Promise<unknown>} saved
 */
export function openAgeLimit({ id, username, max_age: now = none }, saved) {
  const ages = [none, ...Array(oldest + 1).keys()];
  openSheet({
    title: t('people.age'), name: username, confirm: t('edit.confirm'),
    async run(typed) {
      await api.changeUser(id, { max_age: Number(typed.get('age')) });
      await saved();
    },
    children: h('div', { class: 'field' },
      h('label', { for: 'sheet-age' }, t('people.house.is')),
      h('select', { class: 'select', id: 'sheet-age', name: 'age', 'aria-describedby': 'sheet-age-hint' },
        ages.map((age) => h('option', { key: age, value: age, selected: age === now }, age === none ? t('people.age.none') : t('people.age.upTo', { age })))),
      h('span', { class: 'hint', id: 'sheet-age-hint' }, t('people.age.hint'))),
  });
}
