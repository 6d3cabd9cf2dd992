// @ts-check
// The dialogs that start replacing: one adds the rule, the other lets it write to an external folder.
//
// For tests and scripts: #space-confirm with input[name=allow].

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { Checkbox } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { listed } from '../format.js';
import { t, tn } from '../i18n.js';
import { user } from '../state.js';

/** @param {string} path */
export const folderName = (path) => (path === '/' ? t('rules.library') : path);

/** @param {string} id */
const allow = (id) => api.changeSource(id, { allow_replace: true });

const allowHint = () => h('p', { class: 'small muted' }, t('sources.allowReplaceHint', { name: user.value?.username }));

/** @param {import('./report.js').Report} report @param {() => unknown} changed */
export function openStart({ folder, counts, read_only: readOnly = [], rules_below: below = [] }, changed) {
  const offered = readOnly.filter(({ id }) => id);
  const isNeeded = offered.length === 1 && offered[0].videos === counts.waiting;
  const paused = below.filter((rule) => rule.paused).map((rule) => rule.folder);
  openSheet({
    title: t('space.start.title'),
    name: folderName(folder),
    confirm: t('space.start.confirm'),
    async run(fields) {
      for (const id of fields.getAll('allow')) await allow(String(id));
      await api.addRule({ folder, preset: 'save-space', replace: true });
      await changed();
    },
    children: h('div', { id: 'space-confirm', class: 'join-part' },
      h('p', null, tn('space.start.what', counts.waiting)),
      paused.length > 0 && h('p', { class: 'notice warn' }, t('space.start.overrules', { folders: listed(paused) })),
      h('ul', { class: 'space-terms' }, ['proof', 'originals', 'disk', 'names'].map((term) => h('li', { key: term }, t('space.start.term.' + term)))),
      offered.length > 0 && h('div', null,
        offered.map(({ id, dir }) => h(Checkbox, { key: id, name: 'allow', value: id, required: isNeeded }, t('space.allow', { dir }))),
        allowHint())),
  });
}

/** @param {import('./report.js').ReadOnlyFolder} folder @param {() => unknown} changed */
export const openAllow = ({ id = '', dir }, changed) => openSheet({
  title: t('sources.allowReplace'),
  name: dir,
  confirm: t('sources.allowReplace'),
  run: () => allow(id).then(changed),
  children: h('div', { class: 'join-part' }, h('p', null, t('space.start.term.originals')), allowHint()),
});
