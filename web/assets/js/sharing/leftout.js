// @ts-check
// The songs of a shared album that its link or grant leaves out, with the offer to add them.
//
// For tests and scripts: .left-out li, [data-action=complete].

import { h } from '../../vendor/preact/preact.js';
import { Button } from '../ui/components.js';
import { t, tn } from '../i18n.js';

/** @param {{files: string[], add: () => unknown}} props */
export const LeftOut = ({ files, add }) => h('div', { class: 'left-out small' },
  h('p', { class: 'muted' }, t('links.leftOut')),
  h('ul', null, files.map((path) => h('li', { key: path }, h('bdi', null, path)))),
  h(Button, { class: 'compact', action: 'complete', run: add }, tn('links.addLeftOut', files.length)));
