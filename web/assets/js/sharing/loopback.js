// @ts-check
// Warns that a link to localhost works only on this computer, and offers it at an address on the network.
//
// For tests and scripts: [data-loopback] with an input if there is another address.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { answers } from '../failover.js';
import { t } from '../i18n.js';
import { Qr } from '../ui/qr.js';
import { Secret } from '../ui/secret.js';

/** Whether a URL or a host:port leads to the machine on which it is used. @param {string} address */
export function isLoopback(address) {
  const origin = api.originOf(address);
  return origin !== '' && /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|\[::ffff:7f\w\w:\w+\])$/.test(new URL(origin).hostname);
}

/** The network address of a node, best that of the page's node; '' if there is none. A node may advertise one on which it does not listen. */
async function networkOrigin() {
  const nodes = /** @type {{url?: string, state: string, self?: boolean}[]} */ ((await api.listNodes()).nodes);
  const usable = nodes.filter(({ url, state }) => url && state === 'alive' && !isLoopback(url));
  const origin = api.originOf((usable.find(({ self }) => self) ?? usable[0])?.url);
  return origin && await answers(origin, '/health') ? origin : '';
}

/** Hook for a link at a network address; '' if there is none, or no need. @param {string} link */
function useOnNetwork(link) {
  const origin = useSignal('');
  const isNeeded = isLoopback(link);
  useEffect(() => {
    if (isNeeded) networkOrigin().then((found) => { origin.value = found; }, () => {}); // the warning is shown without it
  }, [isNeeded]);
  if (!isNeeded || !origin.value) return '';
  const { pathname, search, hash } = new URL(link);
  return origin.value + pathname + search + hash;
}

/**
 * The warning, if a link needs it.
 * @param {{link: string, id: string, qr?: boolean}} props id: of the field with the other address; qr: adds a QR code, also without a warning
 */
export function ForOtherDevices({ link, id, qr = false }) {
  const other = useOnNetwork(link);
  return [
    isLoopback(link) && h('div', { key: 'warning', class: 'notice warn loopback', 'data-loopback': '', role: 'status' },
      h('p', null, t('loopback.warning'), ' ', t(other ? 'loopback.use' : 'loopback.cure')),
      other && h(Secret, { id, value: other, label: t('loopback.address') })),
    qr && (other || !isLoopback(link)) && h(Qr, { key: 'qr', text: other || link, label: t('links.qr') }),
  ];
}
