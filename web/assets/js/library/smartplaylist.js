// @ts-check
// The form for the rules of a smart playlist.
//
// For tests and scripts: #sheet-NAME, where NAME is one of those of the API's rules.

import { h } from '../../vendor/preact/preact.js';
import { addressOf, go } from '../router.js';
import * as api from '../api.js';
import { t } from '../i18n.js';
import { refreshPlaylists } from './lists.js';
import { Field, openSheet } from '../ui/dialog.js';

/** @typedef {import('./lists.js').Rules} Rules */

const numbers = ['from_year', 'to_year', 'added_days', 'unplayed_days', 'min_plays', 'max_plays', 'min_rating', 'limit'];
const sorts = ['title', 'artist', '-created', '-plays', '-played', 'played', 'random'];

/** Asks for the name and the rules of a new playlist, and opens it. */
export const newRules = () => openSheet({
  title: t('rules.new'), confirm: t('edit.confirm'),
  children: [h(Field, { key: 'name', name: 'name', label: t('playlists.name'), required: true }), h(Form, { key: 'rules', rules: { kind: 'audio' } })],
  async run(typed) {
    const { id } = await api.addRules(String(typed.get('name')).trim(), read(typed));
    refreshPlaylists();
    go(addressOf('library', { playlist: id }));
  },
});

/** @param {{id: string, name: string, rules?: Rules}} playlist */
export const changeRules = ({ id, name, rules = {} }) => openSheet({
  title: t('rules.change'), name, confirm: t('edit.confirm'), children: h(Form, { rules }),
  async run(typed) {
    await api.editPlaylist(id, { rules: read(typed) });
    refreshPlaylists();
  },
});

/**
 * Reads the rules from the form. Empty fields are ignored.
 * @param {FormData} typed
 * @returns {Rules}
 */
function read(typed) {
  const text = (/** @type {string} */ name) => String(typed.get(name) ?? '').trim();
  /** @type {Rules} */
  const rules = Object.fromEntries(['kind', 'genre', 'artist', 'sort'].map((name) => [name, text(name)]).filter(([, value]) => value));
  for (const name of numbers) if (text(name)) rules[name] = Number(text(name));
  if (typed.has('favourite')) rules.favourite = true;
  return rules;
}

/** @param {{rules: Rules}} props */
function Form({ rules }) {
  const value = (/** @type {string} */ name) => String(rules[name] ?? '');
  return [
    h('p', { key: 'hint', class: 'hint' }, t('rules.hint')),
    h('div', { key: 'fields', class: 'fields' },
      h(Choose, {
        name: 'kind', label: t('rules.kind'), value: value('kind'), choices: ['audio', 'video', ''],
        text: (one) => t('rules.kind.' + (one || 'both')),
      }),
      h(Field, { name: 'genre', label: t('tag.genre'), value: value('genre') }),
      h(Field, { name: 'artist', label: t('tag.artist'), value: value('artist') }),
      numbers.map((name) => h(Field, { key: name, name, label: t('rules.' + name), value: value(name), type: 'number', min: name === 'max_plays' ? 0 : 1 })),
      h(Choose, { name: 'sort', label: t('library.sort'), value: value('sort'), choices: sorts, text: (one) => t('sort.' + one) })),
    h('label', { key: 'favourite', class: 'choice' }, h('input',
      { type: 'checkbox', id: 'sheet-favourite', name: 'favourite', defaultChecked: Boolean(rules.favourite) }), h('span', null, t('rules.favourite'))),
  ];
}

/** @param {{name: string, label: string, value: string, choices: string[], text: (value: string) => string}} props */
const Choose = ({ name, label, value, choices, text }) => h('div', { class: 'field' }, h('label', { for: `sheet-${name}` }, label),
  h('select', { class: 'select', id: `sheet-${name}`, name }, choices.map((one) => h('option', { key: one, value: one, selected: one === value }, text(one)))));
