// @ts-check
// The heading of a library page, with its actions.
//
// For tests and scripts: #library-more opens #menu with [data-action=refresh|open]; it has aria-busy until all is refreshed.

import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { openToOthers } from '../sharing/grants.js';
import { t } from '../i18n.js';
import { refresh } from './lists.js';
import { openMenu } from '../ui/menu.js';
import { icon } from '../ui/components.js';
import { onlyPlays } from '../state.js';

/** The menu with actions for the whole library. @param {{load?: () => Promise<unknown>}} props load: refreshes data that is not in lists.js */
export function PageMenu({ load }) {
  const busy = useSignal(false);
  const reload = async () => {
    busy.value = true;
    await Promise.all([refresh(), load?.()]).finally(() => { busy.value = false; });
  };
  return h('button', {
    id: 'library-more', class: 'icon-button', type: 'button', 'aria-label': t('library.more'),
    title: t('library.more'), 'aria-busy': busy.value ? 'true' : undefined,
    onClick: (/** @type {{currentTarget: HTMLElement}} */ { currentTarget }) => openMenu(currentTarget, [
      !onlyPlays.peek() && { action: 'open', icon: 'people', text: t('grants.library'), run: () => openToOthers(t('grants.whole'), []) },
      { action: 'refresh', icon: 'refresh', text: t('library.refresh'), run: reload },
    ]),
  }, icon('more'));
}

/** @param {{title: string, children?: import('../ui/components.js').Children}} props */
export const PageHead = ({ title, children }) =>
  h('div', { class: 'page-head' }, h('h2', null, title), h('div', { class: 'page-actions' }, children, h(PageMenu, null)));
