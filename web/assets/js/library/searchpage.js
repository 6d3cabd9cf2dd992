// @ts-check
// The search page: the best match, results by type, and matching lines of lyrics and subtitles.
//
// For tests and scripts: #library-search, #found-types [data-type=NAME], #best, #library (songs), #quotes, #found-NAME.

import { useEffect, useLayoutEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { playFrom } from './actions.js';
import { addressOf, asked, view } from '../router.js';
import * as api from '../api.js';
import { Cover } from '../ui/cover.js';
import { clock, minutes } from '../format.js';
import { t, tn } from '../i18n.js';
import { Items } from './itemlist.js';
import { Row } from './items.js';
import { keys } from '../ui/listkeys.js';
import { allOf, useLatest, useMedia, useSearch } from './lists.js';
import { tag, titleOf } from '../media.js';
import { Button, Empty } from '../ui/components.js';
import { splitAtWords } from './search.js';
import { useSelectable } from './selectionbar.js';
import { faceOf, ShelfFrame, ShelfRow } from './shelf.js';
import { Failed, Skeleton } from '../ui/placeholders.js';
import { useTone } from '../player/covercolour.js';
import { SearchField } from './filters.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./lists.js').Card} Card */
/** @typedef {{media: Item, at: number, text: string}} Quote */

const few = 4; // songs beside the best match, and quotes among other results
const mostQuotes = 50;
const pause = 300; // ms without typing before lyrics and subtitles are searched

/** A text with the words of the search marked. @param {string} text */
const marked = (text) => splitAtWords(text, asked('q')).map((part, n) => (n % 2 ? h('mark', { key: n }, part) : part));

/** @param {string} type */
const addressOfType = (type) => addressOf('library', { show: 'search', q: asked('q'), type });

/** The subtitle of a result. @param {Card} card */
function subOf({ album, series, media, artist, playlist }) {
  if (media) return media.kind === 'audio' ? tag(media, 'artist') : [media.year, minutes(media.duration)].filter(Boolean).join(' · ');
  if (series) return tn('series.episodes', series.episodes);
  if (artist) return tn('songs.count', artist.songs);
  return playlist ? playlist.count > 0 && tn('library.count', playlist.count) : album?.artist;
}

/**
 * Searches lyrics and subtitles, and returns the matching lines as they arrive.
 * @param {string} q
 */
function useQuotes(q) {
  const found = useSignal({ q, quotes: /** @type {Quote[]} */ ([]), isDone: false, hasGaps: false });
  useEffect(() => {
    let isWanted = true;
    const timer = setTimeout(async () => {
      let quotes = /** @type {Quote[]} */ ([]);
      let hasGaps = false;
      for (let cursor = '', isDone = false; isWanted && !isDone;) {
        const part = await api.list('search/text', { q, cursor }).catch((error) => ({ quotes: [], skipped: error.status !== 400 })); // 400: too few letters
        hasGaps ||= Boolean(part.skipped);
        quotes = [...quotes, ...part.quotes];
        cursor = part.next;
        isDone = !cursor || quotes.length >= mostQuotes;
        if (isWanted) found.value = { q, quotes, isDone, hasGaps };
      }
    }, pause);
    return () => { isWanted = false; clearTimeout(timer); };
  }, [q]);
  return found.value.q === q ? found.value : { quotes: [], isDone: false, hasGaps: false };
}

/** @param {{card: Card, type: string}} props type: of the shelf that has it */
function Best({ card, type }) {
  const { name, page, picture, shape, play } = faceOf(card);
  const title = h('bdi', null, marked(name));
  return h(ShelfFrame, { id: 'best', title: t('search.best') },
    h('div', { id: 'best', class: 'best toned', 'data-shape': shape, style: useTone(picture.poster) },
      h(Cover, { item: picture, size: 320 }),
      h('div', null,
        h('h3', null, page ? h('a', { href: page }, title) : title),
        h('p', { class: 'muted' }, h('bdi', null, [t('search.one.' + type), subOf(card)].filter(Boolean).join(' · '))),
        h(Button, { icon: 'play', class: 'primary', action: 'play', run: play }, t('audio.play')))));
}

/** @param {{cards: Card[], total?: number}} props */
function SomeSongs({ cards, total = 0 }) {
  const songs = cards.map(({ media }) => /** @type {Item} */ (media));
  const items = () => songs;
  useSelectable(async () => songs.slice(0, few), songs.slice(0, few).map(({ id }) => id));
  return h(ShelfFrame, { id: 'songs', title: t('show.songs'), all: total > few ? addressOfType('songs') : '', allText: tn('home.allStarted', total) },
    h('ul', { ...keys, id: 'library', class: 'items', 'aria-labelledby': 'songs-title' }, songs.slice(0, few).map((item, at) => h(Row, {
      key: item.id, record: { value: item }, items, at, differs: () => ({ title: marked(titleOf(item)), by: marked(tag(item, 'artist')) }),
    }))));
}

/** @param {{q: string}} props */
const AllSongs = ({ q }) => h(Items, {
  list: useLatest(useMedia({ q, kind: 'audio', audiobook: 'false', versions: 'false', whose: 'all', sort: 'title' })), look: 'list',
  differs: (item) => ({ title: marked(titleOf(item)) }),
});

/** @param {{quotes: Quote[], most: number}} props */
const Quotes = ({ quotes, most }) =>
  h(ShelfFrame, { id: 'quotes', title: t('search.type.quotes'), all: quotes.length > most ? addressOfType('quotes') : '', allText: t('home.all') },
    h('ul', { ...keys, id: 'quotes', class: 'items', 'aria-labelledby': 'quotes-title' }, quotes.slice(0, most).map(({ media, at, text }) => h(Row, {
      key: media.id, record: { value: media }, items: () => [media], at: 0,
      differs: () => ({ by: ['“', marked(text), '”', at > 0 && ` · ${clock(at)}`], play: () => playFrom(media, at - 1) }),
    }))));

/** The pages that list all of a type. @type {Record<string, string>} */
const wholes = { artists: 'artists', series: 'series', films: 'films', albums: 'albums', books: 'books', episodes: 'everything', videos: 'everything' };

/** @param {{q: string}} props */
function Found({ q }) {
  const list = useLatest(useSearch(q));
  const { quotes, isDone, hasGaps } = useQuotes(q);
  if (list.failure.value) return h(Failed, { list });
  const [best, ...shelves] = allOf(list);
  if (!best && !quotes.length) return list.ready.value && isDone
    ? h(Empty, { icon: 'search', title: t('library.noMatch'), hint: t(hasGaps ? 'search.gaps' : 'search.noneHint') })
    : h(Skeleton, { shape: 'rows' });
  const types = [...shelves.map(({ name }) => name), ...(quotes.length ? ['quotes'] : [])];
  const type = types.includes(asked('type')) ? asked('type') : '';
  const songs = shelves.find(({ name }) => name === 'songs');
  const bestType = shelves.find(({ cards }) => faceOf(cards[0]).id === faceOf(best.cards[0]).id)?.name ?? 'songs';
  return h('div', { class: `found ${type ? 'of-type' : ''}` },
    h('nav', { id: 'found-types', class: 'chips', 'aria-label': t('search.types') }, ['', ...types].map((one) =>
      h('a', { key: one, href: addressOfType(one), 'data-type': one, 'aria-current': one === type ? 'page' : undefined }, t('search.type.' + (one || 'all'))))),
    !type && best && h('div', { class: 'found-top' }, h(Best, { card: best.cards[0], type: bestType }), songs && h(SomeSongs, songs)),
    type === 'songs' && h('div', null, h(AllSongs, { q })),
    shelves.filter(({ name }) => name !== 'songs' && (!type || name === type)).map(({ name, cards, total = 0 }) => h(ShelfRow, {
      key: name, id: `found-${name}`, title: t('search.type.' + name), cards, sub: subOf, named: marked,
      all: total > cards.length && wholes[name] ? addressOf('library', { show: wholes[name], q, whose: 'all' }) : '', allText: tn('home.allStarted', total),
    })),
    quotes.length > 0 && (!type || type === 'quotes') && h(Quotes, { quotes, most: type ? mostQuotes : few }),
    hasGaps && h('p', { class: 'muted small', role: 'status' }, t('search.gaps')));
}

/** The view. */
export function SearchPage() {
  const q = asked('q').trim();
  const isShown = view.value === 'library';
  useLayoutEffect(() => { if (isShown && !q) document.getElementById('library-search')?.focus(); }, [isShown]); // on phones, a keyboard would cover results
  return [
    h('div', { key: 'field', class: 'search-field' }, h(SearchField, null)),
    q ? h(Found, { key: 'found', q }) : h(Empty, { key: 'hint', icon: 'search', title: t('search.title'), hint: t('search.hint') }),
  ];
}
