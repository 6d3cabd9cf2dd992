// @ts-check
// The lyrics of a song. During playback, the current line is highlighted.
//
// For tests and scripts: #words li[aria-current].

import { h } from '../../vendor/preact/preact.js';
import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import * as api from '../api.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { titleOf } from '../media.js';
import { position, seek } from './playback.js';
import { current } from './queue.js';
import { openSheet } from '../ui/dialog.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {{timed: boolean, lines: {at: number, text: string}[]}} Text */

/** @param {Item} item */
export async function openWords(item) {
  try {
    const text = /** @type {Text} */ (await api.words(item.id));
    openSheet({ title: t('words.title'), name: titleOf(item), children: h(Lines, { item, text }) });
  } catch (failed) {
    const error = /** @type {import('../api.js').ApiError} */ (failed);
    if (error.status === 404) toast(t('words.none'));
    else toast(error.message, 'bad');
  }
}

/** @param {{item: Item, text: Text}} props */
export function Lines({ item, text: { timed, lines } }) {
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  const plays = timed && current.value?.id === item.id;
  const sung = plays ? lines.findLastIndex(({ at }) => at <= position.value + 0.2) : -1;
  useEffect(() => {
    const [box, line] = [list.current, /** @type {HTMLElement | undefined} */ (list.current?.children[sung])];
    if (box && line) box.scrollTo({ top: line.offsetTop - box.clientHeight / 2 + line.offsetHeight, behavior: 'smooth' });
  }, [sung]);
  return h('ul', { id: 'words', class: `words ${plays ? 'timed' : ''}`, ref: list, tabIndex: 0, 'aria-label': t('words.title') }, lines.map(({ at, text }, n) =>
    h('li', { key: n, 'aria-current': n === sung ? 'true' : undefined },
      plays && text ? h('button', { type: 'button', onClick: () => seek(at) }, text) : text || '\u00a0')));
}
