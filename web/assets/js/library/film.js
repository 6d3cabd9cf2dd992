// @ts-check
// The page of a film: description, scenes, playback method, cast and crew, its collection, and similar films.
//
// For tests and scripts: #collection [data-action=play|restart|convert|share|later|more], #scenes button, #in-collection, #similar,
// #film-problem.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { convertAll, offersFor, playAt, playFrom, versionActions } from './actions.js';
import { addressOf } from '../router.js';
import { textPart } from '../player/segments.js';
import { ExternalIds } from './externalids.js';
import { clock, minutes } from '../format.js';
import { attempt } from '../ui/frame.js';
import { Heart } from './favourite.js';
import { Hero, People, useAbout } from './hero.js';
import { HowItPlays } from '../player/playbackinfo.js';
import { t } from '../i18n.js';
import { localised } from '../nodetext.js';
import { keys } from '../ui/listkeys.js';
import { Keep } from './device.js';
import { allOf, keepForLater, useFilm } from './lists.js';
import { pictureOf, textOf } from '../previews.js';
import { resolutionOf, titleOf } from '../media.js';
import { MatchNote, matchOffer } from './match.js';
import { MoreButton } from '../ui/menu.js';
import { Button } from '../ui/components.js';
import { picturesOf } from '../player/seek.js';
import { openShare } from '../sharing/share.js';
import { ShelfFrame, ShelfRow } from './shelf.js';
import { onlyPlays } from '../state.js';
import { Failed, Skeleton } from '../ui/placeholders.js';
import { isWaiting } from '../sync.js';
import { recordedText } from './timeline.js';
import { useSuitable, Versions } from './versions.js';
import { cuesOf } from '../player/vtt.js';

/** @typedef {import('../media.js').Item} Item */

/** @param {{id: string, file: string}} props id is that of a film or a file; file is the version to show while it exists */
export function FilmPage({ id, file }) {
  const list = useFilm(file, id);
  const [film] = allOf(list);
  const about = useAbout(film?.id ?? file);
  if (list.failure.value) return h(Failed, { list });
  if (!film || !about) return h(Skeleton, { shape: 'hero' });
  const name = titleOf(film);
  const { position, later_at: later } = film;
  const facts = [
    film.recorded ? recordedText(film.recorded) : film.year, !film.parts && minutes(film.duration), !film.parts && film.version,
    film.seen && t('item.seen'),
  ];
  const trouble = (film.away_at && t('film.away')) || (film.missing_at && t('item.missing')) || (film.lost_at && t('item.lost'));
  return h('div', { class: 'detail' },
    h(Hero, { kind: 'video', name, backdrop: film.backdrop, about, badge: resolutionOf(film), facts },
      h(Button, { icon: 'play', class: 'primary', action: 'play', run: () => playAt([film], 0) },
        position ? `${t('home.continue')} · ${t('begun.left', { span: minutes(film.duration - position) })}` : t('audio.play')),
      position ? h(Button, { icon: 'previous', action: 'restart', label: t('play.fromStart'), run: () => playFrom(film, 0) }) : null,
      !onlyPlays.value && h(Button, { icon: 'convert', action: 'convert', run: () => convertAll([film]) }, t('action.convert')),
      !film.owner && !onlyPlays.value && h(Button, { icon: 'share', action: 'share', run: () => openShare(film) }, t('film.share')),
      h(Button, {
        icon: later ? 'check' : 'clock', action: 'later', label: t('show.later'), pressed: Boolean(later),
        run: () => attempt(() => keepForLater(film, !later), t(later ? 'later.removed' : 'later.added')),
      }),
      !film.parts && h(Keep, { kind: 'film', id: film.id, name, class: '' }),
      h(Heart, { kind: 'media', record: film, name }),
      h(MoreButton, { name, entries: () => [...offersFor(film), matchOffer({ item: film, name, about })] })),
    trouble && h('p', { class: 'notice warn' }, trouble),
    isWaiting(film) && h('p', { class: 'notice', 'data-waiting': '' }, `${t('sync.waiting')}. ${t('sync.hint.changes')}`),
    film.problem && h('p', { class: 'notice', id: 'film-problem' }, localised(film.problem)),
    h(Versions, { item: film, ...versionActions }),
    film.thumbs && h(Scenes, { key: film.id, film }),
    h('div', { class: 'notes' }, h(HowFilmPlays, { film }), h(People, { about }),
      h(ExternalIds, { about, kind: 'film' }), h(MatchNote, { item: film, name, about })),
    about.in_collection && h(ShelfRow,
      { id: 'in-collection', title: about.collection ?? '', cards: about.in_collection.map((media) => ({ media })), sub: ({ media }) => media?.year }),
    about.similar && h(ShelfRow, {
      id: 'similar', title: t('film.similar'), all: addressOf('library', { show: 'films' }), allText: t('film.all'),
      cards: about.similar.map((media) => ({ media })), sub: ({ media }) => media?.year,
    }));
}

/** @param {{film: Item}} props */
const HowFilmPlays = ({ film }) => h(HowItPlays, { item: useSuitable(film) });

const scenes = 8; // of a film without chapters

/** The film's chapters, or evenly spaced scenes if it has fewer than two. @param {{film: Item}} props */
function Scenes({ film }) {
  const chapters = useSignal(/** @type {{from: number, text: string}[]} */ ([]));
  useEffect(() => {
    const left = new AbortController();
    textPart(film, 'chapters.vtt', { signal: left.signal }).then((text) => { chapters.value = cuesOf(text); }, () => {}); // chapters are optional
    return () => left.abort();
  }, [film.id]);
  const pictures = picturesOf(textOf(film.thumbs), film.thumbs ?? '');
  const length = Math.min(scenes, Math.max(1, Math.floor(film.duration)));
  const all = chapters.value.length > 1
    ? chapters.value
    : Array.from({ length }, (_, n) => ({ from: Math.floor((film.duration * n) / length), text: t('film.scene', { n: n + 1 }) }));
  return h(ShelfFrame, { id: 'scenes', title: t('film.scenes') },
    h('ul', { ...keys, id: 'scenes', class: 'shelf scenes', 'aria-labelledby': 'scenes-title' }, all.map(({ from, text }, n) => {
      const middle = (from + (all[n + 1]?.from ?? film.duration)) / 2; // chapters often start with a black frame
      const picture = pictures.findLast((one) => one.from <= middle);
      return h('li', { key: n, class: 'shelf-card', 'data-shape': 'wide' }, h('button', { type: 'button', tabIndex: -1, onClick: () => playFrom(film, from) },
        h('span', { class: 'shelf-art' }, h('span', { class: 'art' }, picture && h('svg', {
          viewBox: `${picture.x} ${picture.y} ${picture.width} ${picture.height}`, preserveAspectRatio: 'xMidYMid slice',
          'aria-hidden': 'true',
        }, h('image', { href: pictureOf(picture.page) })))),
        h('strong', null, h('bdi', null, text || t('film.scene', { n: n + 1 }))), h('span', { class: 'muted number' }, clock(from))));
    })));
}
