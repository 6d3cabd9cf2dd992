// @ts-check
// A button and a drop zone that take files to the Conversions view from elsewhere.
//
// For tests and scripts: #convert-pick, #convert-input, [data-drop=convert].

import { h } from '../../vendor/preact/preact.js';
import { Button, icon } from '../ui/components.js';
import { t } from '../i18n.js';
import { acceptedTypes, addForConverting } from './uploads.js';

/** @param {{currentTarget: HTMLInputElement}} event */
function pick({ currentTarget: input }) {
  const files = [...(input.files ?? [])];
  input.value = ''; // so that the same file can be chosen again
  if (files.length) addForConverting(files);
}

/** The button that opens the file chooser. @param {{icon?: string, children?: import('../ui/components.js').Children}} props */
export const ConvertFileButton = ({ icon: name, children }) => [
  h(Button, { key: 'button', id: 'convert-pick', icon: name, class: 'primary', run: () => document.getElementById('convert-input')?.click() }, children),
  h('input', { key: 'input', id: 'convert-input', type: 'file', accept: acceptedTypes(), multiple: true, hidden: true, onChange: pick }),
];

/** While this is shown, files that are dropped anywhere on the page are for converting; see uploads.js. */
export const ConvertDropZone = () => h('div', { class: 'drop-zone', 'data-drop': 'convert' },
  icon('upload'), h('strong', null, t('guide.drop')), h(ConvertFileButton, null, t('guide.pick')));
