// @ts-check
// The lists of albums, audiobooks and artists, and their detail pages.

import { h } from '../../vendor/preact/preact.js';
import { edit, offersForAll, saveCollection } from './actions.js';
import { addressOf } from '../router.js';
import { CollectionCard, CollectionPage, Heading, nextPartOf } from './collections.js';
import { minutes } from '../format.js';
import { openToOthers } from '../sharing/grants.js';
import { Heart } from './favourite.js';
import { t, tn } from '../i18n.js';
import { Items } from './itemlist.js';
import { Card, nameLink, Row } from './items.js';
import { letterOf, Letters } from './letters.js';
import { keys } from '../ui/listkeys.js';
import { makeLink } from '../sharing/linkform.js';
import { allOf, useAlbums, useArtists, useDescription, useLatest, useMedia } from './lists.js';
import { artistPageOf, pageOf, tag } from '../media.js';
import { choosePicture } from './coverpicker.js';
import { ShelfRow } from './shelf.js';
import { onlyPlays } from '../state.js';
import { Nothing } from '../ui/placeholders.js';
import { filters, Genres, noFavourites, sortOf, Tools } from './filters.js';
import { Wall } from '../ui/grid.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./lists.js').Album} Album */
/** @typedef {import('./lists.js').Artist} Artist */
/**
 * @template T
 * @typedef {import('../store.js').Signal<T>} Signal
 */

/** @param {{album?: Signal<Album>}} props */
export const AlbumCard = ({ album }) => album && h(CollectionCard,
  { kind: 'album', record: album.value, name: album.value.title, sub: [album.value.artist, album.value.year].filter(Boolean).join(' · ') });

/** @type {(albums: number, songs: number) => string} */
const counted = (albums, songs) => [albums > 0 && tn('albums.count', albums), tn('songs.count', songs)].filter(Boolean).join(' · ');

/** @param {{artist?: Signal<Artist>}} props */
const ArtistCard = ({ artist }) =>
  artist && h(CollectionCard, { kind: 'artist', record: artist.value, name: artist.value.name, sub: counted(artist.value.albums, artist.value.songs) });

const albumSorts = ['artist', 'name', '-created', '-plays', '-played'];

/** All albums, or all audiobooks. @param {{books?: boolean}} props */
export function Albums({ books = false }) {
  const name = books ? 'books' : 'albums';
  const sort = sortOf(name, albumSorts);
  const list = useLatest(useAlbums({ ...filters(), audiobook: String(books), sort, letter: letterOf(sort) }));
  const nothing = books
    ? { icon: 'book', title: t('books.none'), hint: t('books.noneHint') }
    : { icon: 'album', title: t('albums.none'), hint: t('albums.noneHint') };
  const none = h(Nothing, { key: 'nothing', list, shape: 'cards', ...nothing, ...noFavourites() });
  return [
    h(Tools, { key: 'tools', view: name, sorts: albumSorts, more: !books && h(Genres, { kind: 'audio' }) }),
    h(Letters, { key: 'letters', list, sort, sorts: albumSorts }),
    h(Wall, {
      ...keys, key: 'wall', id: 'library', class: 'items', 'aria-label': t('show.' + name), ids: list.ids.value, more: () => list.more(),
      card: (key) => h(AlbumCard, { key, album: list.of(key) }),
    }),
    books ? h(LooseBooks, { key: 'loose', none }) : none,
  ];
}

/** Audiobooks that are one file without an album. @param {{none: import('../ui/components.js').Children}} props none: shown if the list is empty */
function LooseBooks({ none }) {
  const list = useMedia({ ...filters(), audiobook: 'true', album: 'none', versions: 'false', sort: 'title' });
  const items = () => list.records();
  if (!list.ids.value.length) return none;
  return h(Wall, {
    ...keys, id: 'loose-books', class: 'items', 'aria-label': t('show.books'), ids: list.ids.value,
    card: (key, at) => h(Card, { key, record: list.of(key), items: () => [items()[at]], at: 0 }),
  });
}

/** All artists. */
export function Artists() {
  const list = useLatest(useArtists({ ...filters(), audiobook: 'false', letter: letterOf('name') }));
  return [
    h(Tools, { key: 'tools', view: 'artists', sorts: [] }),
    h(Letters, { key: 'letters', list, sort: 'name', sorts: ['name'] }),
    h(Wall, {
      ...keys, key: 'wall', id: 'library', class: 'items', 'aria-label': t('show.artists'), ids: list.ids.value, more: () => list.more(),
      card: (key) => h(ArtistCard, { key, artist: list.of(key) }),
    }),
    h(Nothing, { key: 'nothing', list, shape: 'cards', icon: 'user', title: t('albums.none'), hint: t('albums.noneHint'), ...noFavourites() }),
  ];
}

/**
 * Menu entries that apply to all songs of a collection.
 * @param {() => Promise<import('../media.js').Item[]>} all
 * @param {boolean} mine
 * @returns {(import('../ui/menu.js').Entry | false)[]}
 */
const offers = (all, mine) => [
  ...offersForAll(all),
  mine && { action: 'edit', icon: 'edit', text: t('action.edit'), run: async () => edit(await all()) },
];

/** The description of an album or artist, from its .nfo file. @param {{song: string, of: string}} props song: id of any of its songs */
function About({ song, of }) {
  const [{ plot } = {}] = allOf(useDescription(song, of));
  return plot ? h('section', { class: 'about' }, h('h2', null, t('about.title')), h('p', null, h('bdi', null, plot))) : null;
}

/** @param {Item} item */
const trackOf = ({ track, disc }) => h('span', { class: 'number muted small item-track' }, [disc && disc > 1 && `${disc}.`, track]);

/** One album, or an audiobook: its songs by disc and track. @param {{id: string}} props */
export function AlbumPage({ id }) {
  const list = useMedia({ album: id });
  const others = allOf(useAlbums({ artist: id })); // the artist's albums, including this one
  const songs = allOf(list);
  const [first] = songs;
  if (!first) return h(Nothing, { list, shape: 'hero', icon: 'album', title: t('state.gone'), hint: t('state.goneHint') });
  const album = others.find((one) => one.id === (first.album_id ?? id)); // may load after the songs
  const name = tag(first, 'album');
  const artist = tag(first, 'album_artist') || tag(first, 'artist');
  const poster = album?.poster ?? first.poster;
  const mine = !first.owner && !onlyPlays.value;
  const all = () => list.all();
  const seconds = songs.reduce((sum, item) => sum + item.duration, 0);
  const heading = h(Heading, {
    kind: 'album', name, poster, owner: first.owner, items: songs, heart: album && h(Heart, { kind: 'albums', record: album, name }),
    ...(first.audiobook && { from: nextPartOf, start: t(songs.some(({ seen, position }) => seen || position) ? 'home.continue' : 'audio.play') }),
    by: album && artist ? h('a', { href: addressOf('library', { artist: album.artist_id }) }, h('bdi', null, artist)) : h('bdi', null, artist),
    sub: [
      album?.year ?? first.year, first.audiobook ? tn('books.parts', songs.length) : tn('songs.count', songs.length), minutes(seconds),
    ].filter(Boolean).join(' · '),
    more: [
      ...offers(all, mine),
      { action: 'download', icon: 'download', text: t('action.download'), run: () => saveCollection('album', id, all) },
      mine && Boolean(album?.folder) && { action: 'picture', icon: 'album', text: t('action.picture'), run: () => choosePicture(`${album?.folder}/cover`) },
      mine && { action: 'share', icon: 'share', text: t('action.share'), run: () => makeLink(name, { album: id }) },
      mine && { action: 'open', icon: 'people', text: t('grants.action'), run: () => openToOthers(name, [{ kind: 'albums', id }]) },
    ],
  });
  const below = [
    h(About, { key: 'about', song: first.id, of: 'album' }),
    others.length > 1 && h(ShelfRow, {
      key: 'others', id: 'albums', title: t('albums.moreBy', { name: artist }),
      cards: others.filter((one) => one !== album).map((one) => ({ album: one })), sub: (card) => card.album?.year,
    }),
  ];
  return h(CollectionPage, { poster, heading, below },
    h(Items, {
      list, look: 'list', counted: false,
      differs: (item) => ({ lead: trackOf(item), by: tag(item, 'artist') === artist ? '' : nameLink(tag(item, 'artist'), artistPageOf(item)) }),
    }));
}

const mostPlayed = 5; // songs

/** The page of an artist: most played songs, albums, then all songs. @param {{id: string}} props */
export function ArtistPage({ id }) {
  const list = useMedia({ artist: id });
  const albums = useAlbums({ artist: id });
  const first = list.of(list.ids.value[0])?.value;
  if (!first || !(albums.ready.value || albums.failure.value)) {
    return h(Nothing, { list: first ? albums : list, shape: 'hero', icon: 'user', title: t('state.gone'), hint: t('state.goneHint') });
  }
  return h(OneArtist, { id, list, first, albums: allOf(albums) });
}

/** @param {{id: string, list: import('../store.js').List<Item>, first: Item, albums: Album[]}} props */
function OneArtist({ id, list, first, albums }) {
  const named = tag(first, 'album_artist') || tag(first, 'artist');
  const artist = allOf(useArtists({ q: named.split(';')[0], whose: first.owner ? 'shared' : '' })).find((one) => one.id === id);
  const name = artist?.name ?? named;
  const poster = artist?.poster ?? first.poster;
  const all = () => list.all();
  const top = list.records().filter(({ plays }) => plays).sort((a, b) => (b.plays ?? 0) - (a.plays ?? 0)).slice(0, mostPlayed);
  const heading = h(Heading, {
    kind: 'artist', name, poster, owner: first.owner, items: list.records(),
    heart: artist && h(Heart, { kind: 'artists', record: artist, name }), more: offers(all, !first.owner && !onlyPlays.value),
    sub: counted(albums.length, list.ids.value.length),
  });
  const differs = (/** @type {Item} */ item) => ({ by: nameLink(tag(item, 'album'), pageOf(item)) });
  return h(CollectionPage, { poster, heading },
    top.length > 0 && list.ids.value.length > mostPlayed && h('section', { key: 'top' }, h('h2', { id: 'top-title' }, t('artist.top')),
      h('ul', { ...keys, id: 'top', class: 'items', 'aria-labelledby': 'top-title' },
        top.map((item, at) => h(Row, { key: item.id, record: list.of(item.id), items: () => top, at, differs })))),
    albums.length > 0 && h(ShelfRow, {
      key: 'albums', id: 'albums', title: t('show.albums'),
      cards: albums.toSorted((a, b) => (b.year ?? 0) - (a.year ?? 0)).map((album) => ({ album })), sub: ({ album }) => album?.year,
    }),
    h(About, { key: 'about', song: first.id, of: 'artist' }),
    h('section', { key: 'songs' }, h('h2', null, t('show.songs')), h(Items, { list, look: 'list', counted: false, differs })));
}
