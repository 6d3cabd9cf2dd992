// @ts-check
// The small player, which other sites show in a frame. It loads only the poster until somebody presses it.
//
// For tests and scripts: #link-play.

import { h } from '../../vendor/preact/preact.js';
import { clock } from '../format.js';
import { t } from '../i18n.js';
import { current, play } from '../player/queue.js';
import { icon } from '../ui/components.js';
import { Cover } from '../ui/cover.js';

/** @param {{title: string, items: import('../media.js').Item[]}} props */
export function Embedded({ title, items }) {
  const [first] = items;
  const playing = current.value;
  const item = playing ?? items.find(({ poster }) => poster) ?? first;
  return h('div', { class: 'embedded on-picture' },
    h(Cover, { item, size: 1280 }),
    h('header', null,
      h('h1', null, h('bdi', null, title)),
      items.length === 1 && !playing && first.duration > 0 && h('span', { class: 'number' }, clock(first.duration))),
    !playing && h('button', { type: 'button', id: 'link-play', 'aria-label': `${t('audio.play')}: ${title}`, onClick: () => play(items, 0) },
      h('span', null, icon('play'))));
}
