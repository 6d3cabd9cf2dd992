// @ts-check
// A button that opens the browser's file chooser. A label for the input would do that too, but the keyboard cannot reach it.

import { h } from '../../vendor/preact/preact.js';
import { icon } from './components.js';

/**
 * @param {object} props
 * @param {string} props.input id of the file input
 * @param {string} [props.icon]
 * @param {string} [props.class]
 * @param {import('./components.js').Children} [props.children]
 */
export const FileButton = ({ input, icon: name, class: look = '', children }) => h('button', {
  type: 'button', class: `button ${look}`.trim(), 'data-input': input, onClick: () => document.getElementById(input)?.click(),
}, name && icon(name, 'icon-small'), h('span', null, children));
