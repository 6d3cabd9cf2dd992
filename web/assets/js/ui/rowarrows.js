// @ts-check
// The buttons that scroll a row of cards sideways, for a mouse without a sideways wheel.
//
// For tests and scripts: .row-arrows [data-action=earlier|further].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { icon } from './components.js';
import { t } from '../i18n.js';

const stride = 0.8; // of the row's width

/** @param {{of: string}} props of: the id of the row */
export function RowArrows({ of }) {
  const [atStart, atEnd] = [useSignal(true), useSignal(true)];
  useEffect(() => {
    const row = document.getElementById(of);
    if (!row) return undefined;
    const look = () => {
      atStart.value = row.scrollLeft < 1;
      atEnd.value = row.scrollLeft + row.clientWidth > row.scrollWidth - 2;
    };
    const [size, cards] = [new ResizeObserver(look), new MutationObserver(look)];
    size.observe(row);
    cards.observe(row, { childList: true });
    row.addEventListener('scroll', look, { passive: true });
    return () => {
      size.disconnect();
      cards.disconnect();
      row.removeEventListener('scroll', look);
    };
  }, [of]);
  if (atStart.value && atEnd.value) return null;
  /** Keys move from card to card instead. @type {(action: string, way: number, disabled: boolean) => import('./components.js').Children} */
  const arrow = (action, way, disabled) => h('button', {
    class: 'icon-button', type: 'button', tabIndex: -1, disabled, 'data-action': action, 'aria-label': t('row.' + action), title: t('row.' + action),
    onClick() {
      const row = document.getElementById(of);
      row?.scrollBy({ left: way * stride * row.clientWidth });
    },
  }, icon('chevron'));
  return h('div', { class: 'row-arrows' }, arrow('earlier', -1, atStart.value), arrow('further', 1, atEnd.value));
}
