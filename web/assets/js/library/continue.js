// @ts-check
// The Continue row above a list: items that were started but not finished.
//
// For tests and scripts: #begun [data-name=NAME].

import { h } from '../../vendor/preact/preact.js';
import { playAt } from './actions.js';
import { Cover } from '../ui/cover.js';
import { minutes } from '../format.js';
import { t } from '../i18n.js';
import { allOf, useMedia } from './lists.js';
import { titleOf, wide } from '../media.js';
import { RowArrows } from '../ui/rowarrows.js';

const most = 12; // items; the Continue page has them all

/** @param {{shelf?: string}} props shelf: only videos of this kind */
export function ContinueRow({ shelf }) {
  const list = useMedia({ continue: 'true' });
  const items = allOf(list).filter((item) => !shelf || item.shelf === shelf).slice(0, most);
  if (items.length === 0) return null;
  return h('section', { class: 'begun', 'aria-label': t('show.continue') },
    h('ul', { id: 'begun' }, items.map((item, at) => {
      const left = !item.position ? t(item.series_id ? 'begun.next' : 'begun.nextPart') : t('begun.left', { span: minutes(item.duration - item.position) });
      return h('li', { key: item.id, 'data-name': item.name },
        h('button', { type: 'button', onClick: () => playAt(items, at) },
          h(Cover, { item: wide(item) }, h('progress', { value: (item.position ?? 0) / item.duration, 'aria-hidden': 'true' })),
          h('span', { class: 'item-text' }, h('strong', { class: 'item-name' }, h('bdi', null, titleOf(item))),
            h('span', { class: 'item-sub muted small' }, left))));
    })),
    h(RowArrows, { of: 'begun' }));
}
