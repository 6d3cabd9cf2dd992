// @ts-check
// The list of series, and the page of a series with its seasons and episodes.
//
// For tests and scripts: #library [data-kind=series], #seasons [data-season=NUMBER].

import { h } from '../../vendor/preact/preact.js';
import { convertAll, edit, offersForAll, playAt } from './actions.js';
import { addressOf, asked } from '../router.js';
import { CollectionCard } from './collections.js';
import { ExternalIds } from './externalids.js';
import { Heart } from './favourite.js';
import { minutes } from '../format.js';
import { Hero, People, useAbout } from './hero.js';
import { t, tn } from '../i18n.js';
import { Items } from './itemlist.js';
import { letterOf, Letters } from './letters.js';
import { keys } from '../ui/listkeys.js';
import { allOf, useDescription, useLatest, useMedia, useSeries } from './lists.js';
import { textOf } from '../previews.js';
import { lastPlayed, titleOfEpisode } from '../media.js';
import { MatchNote, matchOffer } from './match.js';
import { MoreButton } from '../ui/menu.js';
import { Button, Note } from '../ui/components.js';
import { choosePicture } from './coverpicker.js';
import { Keep } from './device.js';
import { KeepCopy } from '../machines/pins.js';
import { onlyPlays } from '../state.js';
import { Nothing, Skeleton } from '../ui/placeholders.js';
import { noFavourites, sortOf, Tools, whose } from './filters.js';
import { shapeOf, Wall } from '../ui/grid.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./lists.js').Series} Series */

const sorts = ['name', '-created'];

/** @param {number} n */
const seasonText = (n) => (n > 0 ? t('series.seasonN', { n }) : t('series.specials'));

/** @param {{series?: import('../store.js').Signal<Series>, isWide?: boolean}} props */
export const SeriesCard = ({ series, isWide }) => series && h(CollectionCard, {
  kind: 'series', record: isWide ? { ...series.value, poster: series.value.backdrop } : series.value, name: series.value.title, from: series.value.next?.id,
  sub: [
    series.value.year, series.value.seasons.length > 1 && tn('series.seasons', series.value.seasons.length),
    tn('series.episodes', series.value.episodes),
  ].filter(Boolean).join(' · '),
});

/** All series. */
export function AllSeries() {
  const sort = sortOf('series', sorts);
  const list = useLatest(useSeries({ q: asked('q'), whose: whose(), favourite: asked('favourite'), sort, letter: letterOf(sort) }));
  const shape = shapeOf(list.records());
  return [
    h(Tools, { key: 'tools', view: 'series', sorts }),
    h(Letters, { key: 'letters', list, sort, sorts }),
    h(Wall, {
      ...keys, key: 'wall', id: 'library', class: 'items', 'aria-label': t('show.series'), ids: list.ids.value, more: () => list.more(), shape,
      card: (key) => h(SeriesCard, { key, series: list.of(key), isWide: shape === 'wide' }),
    }),
    h(Nothing, { key: 'nothing', list, shape: 'cards', icon: 'series', title: t('series.none'), hint: t('series.noneHint'), ...noFavourites() }),
  ];
}

/** One series. @param {{id: string}} props */
export function SeriesPage({ id }) {
  const list = useMedia({ series: id });
  const [known] = allOf(useSeries({ series: id }));
  const episodes = allOf(list);
  const [first] = episodes;
  if (!first) return h(Nothing, { list, shape: 'hero', icon: 'series', title: t('state.gone'), hint: t('state.goneHint') });
  return h(OneSeries, { id, episodes, known });
}

/** @param {{id: string, episodes: Item[], known?: Series}} props */
function OneSeries({ id, episodes, known }) {
  const [first] = episodes;
  const about = useAbout(first.id, 'series');
  const next = nextOf(episodes);
  const seasons = [...new Set(episodes.map(({ season }) => season ?? 0))];
  const chosen = seasons.find((one) => String(one) === asked('season')) ?? (next ?? first).season ?? 0;
  const season = useLatest(useMedia({ series: id, season: String(chosen) }));
  const [ofSeason = {}] = allOf(useLatest(useDescription((episodes.find((one) => (one.season ?? 0) === chosen) ?? first).id, 'season')));
  if (!about) return h(Skeleton, { shape: 'hero' });
  const name = first.series ?? '';
  const mine = !first.owner && !onlyPlays.value;
  const isStarted = next && episodes.some(({ seen, position }) => seen || position);
  const numbered = seasons.filter(Boolean).length;
  return h('div', { class: 'detail' },
    h(Hero, {
      kind: 'series', name, backdrop: ofSeason.backdrop ?? first.backdrop, poster: ofSeason.poster, about,
      facts: [first.year, numbered > 1 ? tn('series.seasons', numbered) : tn('series.episodes', episodes.length)],
    },
      h(Button, { icon: 'play', class: 'primary', action: 'play', run: () => playAt([next ?? first], 0) },
        !isStarted ? t('audio.play') : next.episode ? t('series.continue', { n: next.episode }) : t('home.continue')),
      known && h(Heart, { kind: 'series', record: known, name }),
      h(MoreButton, {
        name,
        entries: () => [
          ...offersForAll(async () => episodes, false),
          seasons.length > 1 && !onlyPlays.value && {
            action: 'convert-season', icon: 'convert', text: t('series.convert', { season: seasonText(chosen) }),
            run: () => convertAll(episodes.filter((one) => (one.season ?? 0) === chosen)),
          },
          mine && { action: 'edit', icon: 'edit', text: t('action.edit'), run: () => edit(episodes, id) },
          mine && Boolean(known?.folder) && { action: 'picture', icon: 'film', text: t('action.picture'), run: () => choosePicture(`${known?.folder}/poster`) },
          matchOffer({ item: first, name, about }),
        ],
      }),
      h(Keep, { kind: 'season', id: `${known?.id ?? id}/${chosen}`, name: `${name} · ${seasonText(chosen)}`, class: '' }),
      h(KeepCopy, { target: { series: known?.id ?? id }, class: '' })),
    h('section', { class: 'episodes', 'aria-label': t('home.episodes') },
      seasons.length > 1 && h('nav', { id: 'seasons', class: 'chips', 'aria-label': t('series.season') }, seasons.map((one) => h('a', {
        key: one, href: addressOf('library', { series: id, season: String(one) }), 'data-season': one, 'aria-current': one === chosen ? 'page' : undefined,
      }, seasonText(one)))),
      h(Items, { list: season, look: 'list', counted: false, differs: (item) => episodeLook(item, Boolean(isStarted) && item.id === next?.id) })),
    h('div', { class: 'notes' }, h(SeasonNote, { season: chosen, plot: ofSeason.plot }), h(People, { about }),
      h(ExternalIds, { about, kind: 'series' }), h(MatchNote, { item: first, name, about })));
}

/** @param {{season: number, plot?: string}} props */
function SeasonNote({ season, plot }) {
  return plot ? h(Note, { icon: 'series', title: seasonText(season), text: plot }) : null;
}

/** @param {{id: string}} props */
function EpisodePlot({ id }) {
  const { plot = '' } = JSON.parse(textOf(`/media/${encodeURIComponent(id)}/description`) || '{}');
  return h('span', { class: 'item-note muted', title: plot }, h('bdi', null, plot));
}

/**
 * @param {Item} item
 * @param {boolean} isNext
 * @returns {import('./items.js').RowLook}
 */
const episodeLook = (item, isNext) => ({
  look: `wide episode ${isNext ? 'next' : ''} ${item.seen && !item.position ? 'seen' : ''}`,
  title: item.episode && item.title ? `${item.episode}. ${item.title}` : titleOfEpisode(item),
  by: [
    isNext && t('series.next'), item.position ? t('begun.left', { span: minutes(item.duration - item.position) }) : minutes(item.duration),
  ].filter(Boolean).join(' · '),
  note: h(EpisodePlot, { id: item.id }),
});

/** The next episode to watch: the last one played if it is unfinished, else the first unwatched one after it. @param {Item[]} episodes */
function nextOf(episodes) {
  return episodes.slice(Math.max(0, lastPlayed(episodes))).find(({ seen, position }) => !seen || position);
}
