// @ts-check
// The view Save space: what replacing the videos of a folder saves, and how far that is.
//
// For tests and scripts: #space with #space-choose and #space-add; #space-states [data-choice=all|STATE]; #space-previous, #space-next.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { calm } from '../channel.js';
import { checked } from './checks.js';
import { Button, Choice, Empty } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { Files } from './files.js';
import { FolderPicker } from '../library/folderpicker.js';
import { decimal } from '../format.js';
import { t } from '../i18n.js';
import { useReport } from './report.js';
import { addressOf, asked, go, view } from '../router.js';
import { addSource } from '../settings/sources.js';
import { onlyPlays, user } from '../state.js';
import { Summary } from './summary.js';

/** @type {import('./report.js').State[]} */
const states = ['converting', 'waiting', 'replaced', 'damaged', 'stays'];

/** @param {string} folder */
const show = (folder) => go(addressOf('space', { folder: folder.replace(/^\/+|\/+$/g, '') }));

/** @param {string} folder */
const chooseFolder = (folder) => openSheet({
  title: t('space.choose'),
  confirm: t('space.choose.confirm'),
  run: (fields) => show(String(fields.get('folder'))),
  children: h(FolderPicker, { label: t('rules.files.folder'), hint: t('rules.folder.hint'), start: folder, picked: () => {} }),
});

/** The view. */
export function SaveSpace() {
  if (view.value !== 'space' || !user.value) return null;
  const folder = asked('folder') || '/';
  if (onlyPlays.value) return [h('h1', { key: 'title', class: 'page-title' }, t('space.title')), h('p', { key: 'why' }, t('space.onlyPlays'))];
  return [
    h('div', { key: 'head', class: 'page-head' },
      h('h1', { class: 'page-title' }, t('space.title')),
      h(Button, { id: 'space-choose', icon: 'folder', class: 'compact', run: () => chooseFolder(folder) }, t('space.choose')),
      user.value.role === 'admin' &&
        h(Button, { id: 'space-add', icon: 'plus', class: 'compact', run: () => addSource(({ as = '' }) => show(as)) }, t('sources.add'))),
    h(FolderReport, { key: `folder ${folder}`, folder }),
  ];
}

/** @param {{folder: string}} props */
function FolderReport({ folder }) {
  const state = useSignal('');
  const cursors = useSignal(/** @type {string[]} */ ([])); // of the pages after the first, up to the current one
  const live = useReport({ folder, state: state.value, cursor: cursors.value.at(-1) });
  useEffect(() => checked.on(calm(live.load)), [live]);
  const report = live.report.value;
  const failure = live.failure.value && h('p', { key: 'failure', class: 'notice bad', role: 'alert' }, live.failure.value);
  if (live.isMissing.value || report?.videos === 0) {
    const hint = t(user.value?.role === 'admin' ? 'space.none.admin' : 'space.none.user');
    return [failure, h(Empty, { key: 'none', icon: 'film', title: folder === '/' ? t('space.none') : t('space.none.in', { folder }), hint })];
  }
  if (!report) return failure || h('div', { class: 'skeleton of-rows', 'aria-hidden': 'true' }, [1, 2, 3].map((key) => h('div', { key })));

  const turn = (/** @type {string[]} */ to) => {
    cursors.value = to;
    document.getElementById('space-states')?.scrollIntoView({ block: 'center' });
  };
  const count = (/** @type {string} */ name) => (name === 'all' ? report.videos : report.counts[/** @type {import('./report.js').State} */ (name)]);
  const { next } = report;
  return [
    failure,
    h(Summary, { key: 'summary', report, changed: live.load }),
    h('div', { key: 'states', id: 'space-states' }, h(Choice, {
      label: t('space.column.state'), value: state.value || 'all',
      choices: ['all', ...states.filter((name) => report.counts[name] > 0 || name === state.value)],
      text: (name) => `${t('space.state.' + name)} ${decimal(count(name))}`,
      choose: (name) => { [state.value, cursors.value] = [name === 'all' ? '' : name, []]; },
    })),
    h(Files, { key: 'files', report, changed: live.load }),
    h('div', { key: 'pages', class: 'space-actions' },
      cursors.value.length > 0 && h(Button, { id: 'space-previous', run: () => turn(cursors.value.slice(0, -1)) }, t('space.previous')),
      next && h(Button, { id: 'space-next', run: () => next !== cursors.value.at(-1) && turn([...cursors.value, next]) }, t('space.next'))),
  ];
}
