// @ts-check
// The list of files that were skipped in an upload or an external folder.
//
// For tests and scripts: #skipped.

import { h } from '../../vendor/preact/preact.js';
import { tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { openSheet } from '../ui/dialog.js';

/** @typedef {{path: string, reason: string}} Skipped */

/** Shows the files, grouped by the reason. @param {Skipped[]} files */
export const showSkipped = (files) => openSheet({
  title: tn('skipped.count', files.length),
  children: h('div', { id: 'skipped', class: 'skipped' }, [...new Set(files.map(({ reason }) => reason))].map((why) => h('section', { key: why },
    h('h3', null, localised(why)),
    h('ul', { class: 'muted small' }, files.filter(({ reason }) => reason === why).map(({ path }) => h('li', { key: path }, h('bdi', null, path))))))),
});
