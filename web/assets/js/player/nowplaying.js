// @ts-check
// The player for signed-in users: the bar with its queue. When expanded, it shows the lyrics or the queue beside the cover.
//
// For tests and scripts: #lyrics-toggle, #playlist-toggle, #audio-side.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Bar, isLarge, Press, setLarge } from './playerbar.js';
import { CastButton } from './castbutton.js';
import { Choices } from './playermenu.js';
import { Heart } from '../library/favourite.js';
import { t } from '../i18n.js';
import { titleOf } from '../media.js';
import { icon } from '../ui/components.js';
import { current, entries } from './queue.js';
import { alone, user } from '../state.js';
import { QueueToggle, UpNext } from './upnext.js';
import { Lines } from './lyrics.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {'' | 'lyrics' | 'queue'} Side '': the lyrics if there are any, else the queue; on phones, the cover */

const side = signal(/** @type {Side} */ (''));

/** @param {{item: Item}} props */
function Beside({ item }) {
  const lyrics = useSignal(/** @type {import('./lyrics.js').Text | null | undefined} */ (undefined)); // null: it has none
  useEffect(() => { api.words(item.id).then((text) => { lyrics.value = text; }, () => { lyrics.value = null; }); }, []);
  const showsQueue = side.value === 'queue' || (!side.value && lyrics.value === null);
  return h('div', { class: `bar-side ${side.value ? 'chosen' : ''}`, id: 'audio-side' },
    showsQueue
      ? h(UpNext, { isFixed: true })
      : lyrics.value ? h(Lines, { item, text: lyrics.value }) : lyrics.value === null && h('p', { class: 'muted' }, t('words.none')));
}

/** @param {{id: string, name: Side, icon: string, text: string}} props */
const SideButton = ({ id, name, icon: image, text }) => h('button', {
  id, class: 'button compact quiet', type: 'button', 'aria-pressed': side.value === name, onClick: () => { side.value = side.peek() === name ? '' : name; },
}, icon(image, 'icon-small'), h('span', null, text));

export function NowPlaying() {
  if (!(user.value || alone.value) || !entries.value.length) return null;
  const item = current.value;
  const large = isLarge.value;
  const showLyrics = () => {
    side.value = 'lyrics';
    setLarge(true);
  };
  return [
    !large && h(UpNext, { key: 'queue' }),
    h(Bar, {
      key: 'bar', heart: item && user.value && h(Heart, { kind: 'media', record: item, name: titleOf(item) }),
      side: item && h(Beside, { key: item.id, item }),
    },
      large
        ? [
          h(SideButton, { key: 'lyrics', id: 'lyrics-toggle', name: 'lyrics', icon: 'lyrics', text: t('words.title') }),
          h(SideButton, { key: 'queue', id: 'playlist-toggle', name: 'queue', icon: 'queue', text: t('playlist.title') }),
        ]
        : [
          item?.words && h(Press, { key: 'lyrics', id: 'lyrics-toggle', icon: 'lyrics', label: t('words.title'), run: showLyrics }),
          h(QueueToggle, { key: 'queue' }),
        ],
      h(CastButton, null), h(Choices, null)),
  ];
}
