// @ts-check
// The card that offers the next episode, from the closing credits on.
//
// For tests and scripts: #video-next with [data-action=play|close].

import { h } from '../../vendor/preact/preact.js';
import { useComputed, useSignal } from '../../vendor/preact/signals.js';
import { Button } from '../ui/components.js';
import { Cover } from '../ui/cover.js';
import { byId } from '../ui/dom.js';
import { t } from '../i18n.js';
import { titleOfEpisode, wide } from '../media.js';
import { duration, position } from './playback.js';
import { following, playingKey, start } from './queue.js';
import { film, isShown } from './videoplayer.js';

const lastSeconds = 30; // in which it is shown if the credits are not known
const lastPart = 0.05; // of a short episode

/** @param {{credits: {readonly value: number}}} props credits: when they start, in seconds */
export function NextEpisode({ credits }) {
  const closedAt = useSignal(''); // key of the entry
  const isLate = useComputed(() =>
    duration.value > 0 && position.value >= Math.min(credits.value, duration.value - Math.min(lastSeconds, duration.value * lastPart)));
  const next = following.value;
  const isEpisode = next?.item.series_id && next.item.series_id === film.value?.series_id && next.key !== playingKey.value;
  if (!isEpisode || !isShown.value || !isLate.value || closedAt.value === playingKey.value) return null;
  const { item, key } = next;
  const leave = (/** @type {() => void} */ act) => () => {
    byId('stage').focus({ preventScroll: true });
    act();
  };
  return h('div', { id: 'video-next', class: 'on-picture' },
    h('button', { type: 'button', 'data-action': 'play', onClick: leave(() => start(key)) },
      h(Cover, { item: wide(item), size: 320 }),
      h('span', { class: 'item-text' },
        h('span', { class: 'muted small' }, t('series.nextEpisode')),
        h('strong', { class: 'item-name' }, h('bdi', null, item.episode && item.title ? `${item.episode}. ${item.title}` : titleOfEpisode(item))))),
    h(Button, { icon: 'close', action: 'close', label: t('dialog.close'), run: leave(() => { closedAt.value = playingKey.peek(); }) }));
}
