// @ts-check
// The home page: the Continue section, then shelves of new and frequently played items. The node selects them; see GET /home.
//
// For tests and scripts: #home, #continue [data-name=NAME] with [data-action=play], #shelf-NAME.

import { h } from '../../vendor/preact/preact.js';
import { dismissal, offersFor, playAt } from './actions.js';
import { addressOf, view } from '../router.js';
import { Cover } from '../ui/cover.js';
import { day, minutes } from '../format.js';
import { Guide, isGuided } from './guide.js';
import { HomeNotes, isScanning } from './homenotes.js';
import { isOnHome } from './homeshelves.js';
import { t, tn } from '../i18n.js';
import { allOf, useHome } from './lists.js';
import { pageOf, tag, titleOf, titleOfEpisode, wide } from '../media.js';
import { contextMenu, MoreButton } from '../ui/menu.js';
import { Button, Empty, icon } from '../ui/components.js';
import { FileButton } from '../ui/filebutton.js';
import { now } from '../player/queue.js';
import { ShelfRow } from './shelf.js';
import { addSource } from '../settings/sources.js';
import { onlyPlays, user } from '../state.js';
import { ConvertFileButton } from '../uploads/convertfile.js';
import { Failed, Skeleton } from '../ui/placeholders.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./lists.js').Card} Card */

const most = 5; // items in Continue; a link leads to the rest

/** The display name: that of the series or album, else the item's title. @param {Item} item */
const nameOf = (item) => item.series || (item.kind === 'audio' && item.album) || titleOf(item);

/** The remaining time, or a label saying that this is the next episode or part. @param {Item} item */
const leftOf = (item) => (item.position
  ? t('begun.left', { span: minutes(item.duration - item.position) })
  : t(item.series_id ? 'begun.next' : 'begun.nextPart'));

/** The label of the episode or part. @param {Item} item */
function partOf(item) {
  if (!item.series) return nameOf(item) === titleOf(item) ? '' : titleOf(item);
  return item.season && item.episode ? t('home.episode', { season: item.season, episode: item.episode }) : titleOfEpisode(item);
}

/** @param {{item: Item}} props */
const Progress = ({ item }) => h('progress', { value: (item.position ?? 0) / item.duration, 'aria-hidden': 'true' });

/** @param {Item} item */
const entriesOf = (item) => () => [dismissal(item), ...offersFor(item)];

/** @param {{item: Item}} props */
const More = ({ item }) => h(MoreButton, { name: nameOf(item), entries: entriesOf(item) });

/** The large card for the most recently played item. @param {{item: Item}} props */
function Latest({ item }) {
  const isOn = now.value.id === item.id && !now.value.paused;
  const page = pageOf(item);
  const above = item.series || (item.kind === 'audio' ? tag(item, 'artist') : '');
  const isVideo = item.kind === 'video';
  return h('div',
    { class: 'latest on-picture', 'data-name': item.name, 'data-shape': isVideo ? 'wide' : 'square', onContextMenu: contextMenu(entriesOf(item)) },
    h(Cover, isVideo ? { item: { kind: item.kind, poster: item.backdrop }, size: 1280 } : { item, size: 640 }),
    h('div', { class: 'latest-text' },
      above && h('p', null, h('bdi', null, above)),
      h('h3', null, h('bdi', null, item.series ? titleOfEpisode(item) : nameOf(item))),
      h('p', null, [partOf(item), leftOf(item)].filter(Boolean).join(' · ')),
      item.position ? h(Progress, { item }) : null,
      h('div', { class: 'hero-actions' },
        h('button', { class: 'button primary', type: 'button', 'data-action': 'play', onClick: () => playAt([item], 0) },
          icon(isOn ? 'pause' : 'play', 'icon-small'), h('span', null, t(isOn ? 'audio.pause' : item.position ? 'home.continue' : 'audio.play'))),
        page && h('a', { class: 'button', href: page }, icon(isVideo && !item.series ? 'info' : 'list', 'icon-small'),
          h('span', null, t(item.series_id ? 'home.episodes' : isVideo ? 'about.title' : 'home.parts'))),
        h(More, { item }))));
}

/** @param {{item: Item}} props */
const Started = ({ item }) => h('li', { 'data-name': item.name, onContextMenu: contextMenu(entriesOf(item)) },
  h('button', { type: 'button', 'data-action': 'play', onClick: () => playAt([item], 0) },
    h('span', { class: 'started-art', 'data-shape': item.kind === 'audio' ? 'square' : 'wide' },
      h(Cover, { item: wide(item), size: 320 }), item.position ? h(Progress, { item }) : null),
    h('span', { class: 'started-text' }, h('strong', null, h('bdi', null, nameOf(item))),
      h('span', { class: 'muted' }, [partOf(item), leftOf(item)].filter(Boolean).join(' · ')))),
  h(More, { item }));

/** @param {{cards: Card[]}} props */
function Continue({ cards }) {
  const items = cards.map(({ media }) => media).filter((item) => item !== undefined);
  const [latest, ...others] = items.slice(0, most);
  return h('section', { id: 'continue', 'aria-labelledby': 'continue-title' },
    h('h2', { id: 'continue-title', class: 'visually-hidden' }, t('show.continue')),
    h('div', { class: others.length ? 'continue' : '' }, h(Latest, { key: latest.id, item: latest }),
      others.length > 0 && h('ul', { class: 'started' }, others.map((item) => h(Started, { key: item.id, item })))),
    items.length > most && h('p', { class: 'continue-all' },
      h('a', { href: addressOf('library', { show: 'continue' }) }, tn('home.allStarted', items.length))));
}

/** Returns the function that gives a card's subtitle, by shelf name. @type {(shelf: string) => (card: Card) => import('../ui/components.js').Children} */
const subOf = (shelf) => ({ album, series, media }) => {
  const record = album ?? series ?? media;
  if (shelf === 'new' || shelf === 'recent') return record && day(record.created_at);
  if (shelf === 'shared' && record?.owner) return t('home.from', { name: record.owner });
  return series ? tn('series.episodes', series.episodes) : album?.artist ?? media?.year;
};

/** The "see all" link of each shelf. @type {Record<string, [question: Record<string, string>, text: string]>} */
const wholes = {
  later: [{ show: 'later' }, 'home.all'],
  new: [{ show: 'recent' }, 'home.allNew'],
  recent: [{ show: 'recent' }, 'home.allNew'],
  played: [{ show: 'albums' }, 'home.allAlbums'],
  films: [{ show: 'films' }, 'film.all'],
  series: [{ show: 'series' }, 'home.allSeries'],
  albums: [{ show: 'albums' }, 'home.allAlbums'],
  shared: [{ show: 'everything', whose: 'shared' }, 'home.allShared'],
};

/** @param {{name: string, cards: Card[]}} props */
function Shelf({ name, cards }) {
  const [question, text] = wholes[name] ?? [];
  return h(ShelfRow, {
    id: `shelf-${name}`, title: t('home.' + name), all: question && addressOf('library', question), allText: text && t(text), cards,
    sub: subOf(name),
  });
}

/** The welcome message for an empty library. */
const Welcome = () => h('div', { class: 'welcome', id: 'home-empty' },
  h('span', { class: 'welcome-icons', 'aria-hidden': 'true' }, icon('film'), icon('convert'), icon('music')),
  h('h2', null, t(onlyPlays.value ? 'home.emptyForViewers' : 'home.empty')),
  h('p', { class: 'muted' }, t(onlyPlays.value ? 'home.emptyForViewersHint' : 'home.emptyHint')),
  !onlyPlays.value && h('div', { class: 'welcome-actions' },
    h(ConvertFileButton, { icon: 'convert' }, t('guide.step.convert')),
    h(FileButton, { input: 'file-input', icon: 'upload' }, t('upload.choose')),
    h(FileButton, { input: 'folder-input', icon: 'folder' }, t('upload.folder')),
    user.value?.role === 'admin' && h(Button, { id: 'home-source', icon: 'node', run: addSource }, t('guide.folder'))));

const kinds = ['films', 'series', 'albums'];

/**
 * Leaves out shelves that would repeat others. While a library is first filled everything is new, and a single kind is all that is new.
 * @param {import('./lists.js').Shelf[]} shelves
 * @param {boolean} isFilling
 */
function withoutRepeats(shelves, isFilling) {
  const ofKinds = shelves.filter(({ name }) => kinds.includes(name));
  const mixed = shelves.filter(({ name }) => ['new', 'recent', 'shared'].includes(name));
  if (!isFilling) return ofKinds.length === 1 && mixed.length > 0 ? shelves.filter((shelf) => shelf !== ofKinds[0]) : shelves;
  const isOther = (/** @type {Card} */ { media }) => media && media.shelf !== 'film';
  const others = mixed.map((shelf) => ({ ...shelf, cards: shelf.cards.filter(isOther) })).filter(({ cards }) => cards.length);
  return [...shelves.filter((shelf) => !mixed.includes(shelf)), ...others];
}

/** The view. */
export function Home() {
  const list = useHome();
  const shelves = allOf(list);
  if (list.failure.value && !shelves.length) return h(Failed, { list });
  if (!list.ready.value) return h(Skeleton, { shape: 'hero' });
  const isFilling = isGuided() || isScanning();
  const shown = withoutRepeats(shelves.filter(({ name }) => isOnHome(name)), isFilling);
  return h('div', { id: 'home', class: 'home' },
    user.value?.role === 'admin' && view.value === 'library' && h(HomeNotes, null),
    isGuided() && h(Guide, null),
    !shelves.length && !isFilling && h(Welcome, null),
    shelves.length > 0 && !shown.length && h(Empty, { icon: 'home', title: t('home.hidden'), hint: t('home.hiddenHint') }),
    shown.map(({ name, cards }) => (name === 'continue' ? h(Continue, { key: name, cards }) : h(Shelf, { key: name, name, cards }))));
}
