// @ts-check
// Matching a film or series with TMDB: the dialog to choose a match, and the note on a film's page.
//
// For tests and scripts: [data-action=match], #match-note, .attribution, #sheet-title, #match-search, #match-more,
// #sheet [name=match][value=ID].

import { useEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { Attribution } from '../settings/about.js';
import * as api from '../api.js';
import { Button, Note } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { refresh } from './lists.js';
import { onlyPlays } from '../state.js';

/** @typedef {{item: import('../media.js').Item, name: string, about: import('./lists.js').Description}} Subject a film, or a series by one of its episodes */

/** @param {Subject} subject */
const mayMatch = ({ item, about }) => Boolean(about.match) && !item.owner && !onlyPlays.value;

/** The menu entry that opens the dialog, or false. @param {Subject} subject */
export const matchOffer = (subject) => mayMatch(subject) && { action: 'match', icon: 'search', text: t('match.title'), run: () => chooseMatch(subject) };

/** Names TMDB as the source, or asks the owner to choose a match. @param {Subject} subject */
export function MatchNote(subject) {
  const { match } = subject.about;
  if (match === 'matched') return h(Attribution, null);
  return match === 'uncertain' && mayMatch(subject) && h(Note, { id: 'match-note', icon: 'search', title: t('match.uncertain') },
    h(Button, { action: 'match', run: () => chooseMatch(subject) }, t('match.title')));
}

/** @param {Subject} subject */
const chooseMatch = ({ item, name }) => openSheet({
  title: t('match.title'), name, confirm: t('match.save'),
  async run(typed) {
    const id = String(typed.get('match'));
    await api.chooseMatch(item.id, id);
    toast(t(id ? 'match.saved' : 'match.removed'), 'good');
    await refresh();
  },
  children: h(Matches, { id: item.id, name }),
});

const longest = 140; // characters of a plot

/** @param {{id: string, name: string}} props */
function Matches({ id, name }) {
  const title = useSignal(name);
  const found = useSignal(/** @type {import('../api.js').Match[]} */ ([]));
  const status = useSignal('');
  const next = useSignal(/** @type {{typed: string, page: number} | null} */ (null));
  const requests = useRef(0);
  /** @param {{typed: string, page: number}} wanted */
  const load = async ({ typed, page }) => {
    const request = ++requests.current;
    status.value = t('match.searching');
    try {
      const list = await api.matches(id, typed, page);
      if (request !== requests.current) return; // a newer search has started
      const shown = page > 1 ? found.peek() : [];
      found.value = [...shown, ...list.matches.filter((one) => !shown.some((other) => other.id === one.id))];
      next.value = list.next_page ? { typed, page: list.next_page } : null;
      status.value = found.value.length ? '' : t('match.nothing');
    } catch (error) {
      if (request === requests.current) status.value = error.message;
    }
  };
  const search = () => {
    next.value = null;
    return load({ typed: title.peek(), page: 1 });
  };
  const more = next.value;
  useEffect(() => { search(); }, []);
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== 'Enter') return;
    event.preventDefault(); // it would submit the dialog
    search();
  };
  /** @type {(value: string, label: string, text: string) => import('../ui/components.js').Children} */
  const option = (value, label, text) => h('label', { key: value, class: 'match' }, h('input', { type: 'radio', name: 'match', value, required: true }),
    h('span', null, h('strong', null, h('bdi', null, label)),
      h('bdi', { class: 'small muted' }, text.length > longest ? `${text.slice(0, longest)}…` : text)));
  return [
    h('div', { key: 'search', class: 'match-search' },
      h('input', {
        id: 'sheet-title', class: 'input', type: 'search', 'aria-label': t('match.query'), defaultValue: name, onKeyDown,
        onInput: (/** @type {{currentTarget: HTMLInputElement}} */ event) => { title.value = event.currentTarget.value; },
      }),
      h(Button, { id: 'match-search', run: search }, t('match.search'))),
    h('p', { key: 'status', class: 'muted', role: 'status' }, status.value),
    h('fieldset', { key: 'list', class: 'choices', 'aria-label': t('match.title') },
      found.value.map((one) =>
        option(one.id, [one.title, one.year, one.original_title !== one.title && one.original_title].filter(Boolean).join(' · '), one.plot ?? '')),
      more && h(Button, { id: 'match-more', run: () => load(more) }, t('match.more')),
      option('', t('match.none'), t('match.noneHint'))),
    h(Attribution, { key: 'tmdb' }),
  ];
}
