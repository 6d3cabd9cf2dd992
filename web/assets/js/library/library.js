// @ts-check
// The library and its views, each with its own URL.
//
// For tests and scripts: #library-shuffle, and what its modules name.

import { useLayoutEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { dismissal, playCollection } from './actions.js';
import { ask, asked, view } from '../router.js';
import { AlbumPage, Albums, ArtistPage, Artists } from './albums.js';
import * as api from '../api.js';
import { ContinueRow } from './continue.js';
import { FilmPage } from './film.js';
import { day, minutes } from '../format.js';
import { attempt, toast } from '../ui/frame.js';
import { Home } from './home.js';
import { t } from '../i18n.js';
import { Items } from './itemlist.js';
import { letterOf, Letters } from './letters.js';
import { Links } from '../sharing/links.js';
import { markSeen, useLatest, useMedia } from './lists.js';
import { PageHead } from './pagehead.js';
import { Unknown } from '../ui/placeholders.js';
import { Button } from '../ui/components.js';
import { PlaylistPage, Playlists } from './playlists.js';
import { Recent } from './recent.js';
import { SearchPage } from './searchpage.js';
import { Selection } from './selectionbar.js';
import { AllSeries, SeriesPage } from './series.js';
import { place, shown } from './libraryroute.js';
import { onlyPlays, user } from '../state.js';
import { filters, Genres, isFiltered, lookOf, noFavourites, sortOf, Tools, Unwatched } from './filters.js';
import { HeldNotice, Trash } from './trash.js';
import { Folders } from './folderview.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./lists.js').Question} Question */

/** The views that list items: each has a query, sort orders (the first is the default) and a layout. */
/**
 * @type {Record<string, {question: Question, sorts: string[], look: string, pictures?: 'wide' | 'posters',
 *   showsContinue?: boolean, differs?: (item: Item) => import('./items.js').RowLook, nothing?: [icon: string, title: string,
 *   hint?: string]}>}
 */
const shelves = {
  everything: { question: {}, sorts: ['-created', 'created', 'name', '-name', '-size', '-duration'], look: 'list', showsContinue: true },
  recent: { question: {}, sorts: ['-created'], look: 'grid' },
  songs: {
    question: { kind: 'audio', audiobook: 'false', versions: 'false' },
    sorts: ['title', 'artist', '-created', '-duration', '-plays', '-played'], look: 'list',
  },
  films: { question: { shelf: 'film' }, sorts: ['-created', 'title', '-year', '-duration', '-size'], look: 'grid', pictures: 'posters', showsContinue: true },
  own: { question: { shelf: 'own' }, sorts: ['-recorded', 'recorded', '-created', 'created', '-duration', '-size'], look: 'grid', pictures: 'wide' },
  favourites: { question: { favourite: 'true' }, sorts: ['-favourite', 'title', 'artist', '-plays'], look: 'list' },
  continue: {
    question: { continue: 'true' }, sorts: [], look: 'grid', pictures: 'wide', differs: (item) => ({ more: [dismissal(item)] }),
    nothing: ['play', 'begun.none', 'begun.noneHint'],
  },
  later: { question: { later: 'true' }, sorts: [], look: 'grid', pictures: 'wide', nothing: ['clock', 'later.none', 'later.noneHint'] },
  history: { question: { history: 'true' }, sorts: [], look: 'list', differs: watched, nothing: ['history', 'history.none', 'history.noneHint'] },
  lost: { question: { lost: 'true' }, sorts: [], look: 'list', nothing: ['check', 'lost.none', 'lost.noneHint'] },
  ratings: { question: { age_problem: 'true', whose: 'all' }, sorts: [], look: 'list', nothing: ['check', 'ratings.none'] },
};

/** A row of the history. @param {Item} item */
function watched(item) {
  const forget = { action: 'forget', icon: 'close', text: t('history.remove'), run: () => attempt(() => markSeen(item, false), t('history.removed')) };
  return {
    look: 'wide', more: [forget],
    by: [day(item.watched_at), item.position ? t('begun.left', { span: minutes(item.duration - item.position) }) : t('item.seen')].join(' · '),
  };
}

/** The other views. @type {Record<string, () => import('../ui/components.js').Children>} */
const shows = {
  home: () => h(Home, null),
  search: () => h(SearchPage, null),
  recent: () => [
    h('div', { key: 'head', class: 'page-head' }, h('h2', null, t('show.recent'))), h(Recent, { key: 'kinds' }),
    h(Shelf, { key: 'recent', name: 'recent' }),
  ],
  folders: () => h(Folders, null),
  albums: () => h(Albums, { key: 'albums' }),
  books: () => h(Albums, { key: 'books', books: true }),
  artists: () => h(Artists, null),
  series: () => h(AllSeries, null),
  playlists: () => h(Playlists, null),
  links: () => h(Links, null),
  trash: () => h(Trash, null),
  unknown: () => h(Unknown, null),
};

/** The view. */
export function Library() {
  const { show } = place.value;
  useLayoutEffect(() => {
    // Otherwise an old-style URL would lead to the home page once its filter is cleared.
    if ((show === 'everything' || show === 'search') && view.value === 'library') ask('show', show);
  }, [show]);
  return user.value && h('section', { class: 'library', 'aria-labelledby': 'view-name' },
    h(HeldNotice, { isInTrash: show === 'trash' }), h(Shown, null), h(Selection, null));
}

function Shown() {
  const { album, artist, series, film, file, playlist } = place.value;
  if (album) return h(AlbumPage, { key: album, id: album });
  if (artist) return h(ArtistPage, { key: artist, id: artist });
  if (series) return h(SeriesPage, { key: series, id: series });
  if (film) return h(FilmPage, { key: file || film, id: film, file: file || film });
  if (playlist) return h(PlaylistPage, { key: playlist, id: playlist });
  return shows[shown.value]?.() ?? h(Shelf, { key: shown.value, name: shown.value });
}

/** The button that shuffles the songs matching the current filters. @param {{question: Question}} props */
const Shuffle = ({ question }) => h(Button, {
  id: 'library-shuffle', icon: 'shuffle', class: 'quiet', label: t('shuffle.all'),
  run: async () => {
    try {
      const { items } = await api.list('media', { ...question, ...filters(), kind: 'audio', versions: 'false', sort: 'random', limit: 1000 });
      if (items.length) playCollection(items);
    } catch (error) {
      toast(error.message, 'bad');
    }
  },
}, t('action.shuffle'));

/** A sorted list or grid of items. @param {{name: string}} props */
function Shelf({ name }) {
  const { question, sorts, look: usual, pictures, showsContinue, differs, nothing: [icon, title, hint] = [] } = shelves[name];
  const look = lookOf(name, usual);
  const given = sorts.length === 0; // the server decides the order
  const sort = sortOf(name, sorts);
  const hasLetters = name === 'songs' || name === 'films';
  const chosen = { sort, letter: hasLetters ? letterOf(sort) : '', unwatched: question.shelf && asked('unwatched') };
  const list = useLatest(useMedia(given ? question : { ...filters(), ...question, ...chosen }));
  const genres = question.shelf === 'film' ? 'film' : question.shelf ? 'video' : question.kind;
  const more = [question.shelf && h(Unwatched, { key: 'unwatched' }), h(Genres, { key: 'genres', kind: genres })];
  const nothing = (icon && title && { icon, title: t(title), hint: hint ? t(hint) : '' })
    || noFavourites(name === 'favourites' || undefined) ||
    (asked('whose') === 'shared' && { icon: 'people', title: t('whose.none'), hint: t('whose.noneHint') })
    || (onlyPlays.value && { icon: 'music', title: t('whose.none'), hint: t('whose.askHint') }) || undefined;
  return [
    given ? h(PageHead, { key: 'head', title: t('show.' + name) }) : h(Tools,
      { key: 'tools', view: name, title: name === 'recent' ? t('folder.everything') : t('show.' + name), sorts, look, more },
      !question.shelf && h(Shuffle, { question })),
    showsContinue && !isFiltered() && h(ContinueRow, { key: 'begun', shelf: question.shelf }),
    hasLetters && h(Letters, { key: 'letters', list, sort, sorts }),
    h(Items, { key: 'items', list, look, pictures, differs, nothing, isTimeline: sort?.endsWith('recorded') }),
  ];
}
