// @ts-check
// The cast button, shown when the browser has found a device.
//
// For tests and scripts: #cast.

import { h } from '../../vendor/preact/preact.js';
import { Press } from './playerbar.js';
import { chooseDevice, isCast, isNear, isReady } from './cast.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';

async function press() {
  try {
    await chooseDevice();
  } catch (error) {
    if (error.name !== 'NotAllowedError') toast(t('cast.failed'), 'bad'); // NotAllowedError: the user closed the picker
  }
}

export function CastButton() {
  if (!(isNear.value && isReady.value) && !isCast.value) return null;
  return h(Press, {
    id: 'cast', icon: 'cast', class: isCast.value ? 'on' : '', 'aria-pressed': isCast.value,
    label: t(isCast.value ? 'cast.change' : 'cast.choose'), run: press,
  });
}
