// @ts-check
// The header of a film or series page: a backdrop image with light text, even in the light theme.
//
// For tests and scripts: #collection with [data-action=NAME], #plot.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { Cover } from '../ui/cover.js';
import { decimal, listed } from '../format.js';
import { t } from '../i18n.js';
import { allOf, useDescription } from './lists.js';
import { searchFor } from '../media.js';
import { pictureOf } from '../previews.js';
import { filled, icon, Note } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';

/** @typedef {import('./lists.js').Description} Description */
/** @typedef {import('../ui/components.js').Children} Children */

const patience = 1500; // ms

/**
 * The description for a page. Returns undefined while the page should wait for it, because late text would shift the title.
 * @param {string} id of an item
 * @param {string} [of]
 * @returns {Description | undefined}
 */
export function useAbout(id, of) {
  const list = useDescription(id, of);
  const isLate = useSignal(false);
  useEffect(() => {
    const timer = setTimeout(() => { isLate.value = true; }, patience);
    return () => clearTimeout(timer);
  }, []);
  return allOf(list)[0] ?? (isLate.value || list.failure.value ? {} : undefined);
}

const longest = 260; // characters of a plot shown before "more"

/** @param {{name: string, text: string}} props */
function Plot({ name, text }) {
  if (text.length <= longest) return h('p', { id: 'plot', class: 'hero-plot' }, h('bdi', null, text));
  const all = () => openSheet({ title: t('about.title'), name, children: h('p', { class: 'plot' }, h('bdi', null, text)) });
  return h('p', { id: 'plot', class: 'hero-plot' }, h('bdi', null, text.slice(0, longest).replace(/\s\S*$/, ''), '… '),
    h('button', { class: 'link-button', type: 'button', onClick: all }, t('about.more')));
}

/**
 * @param {object} props
 * @param {'video' | 'series'} props.kind
 * @param {string} props.name
 * @param {string} [props.backdrop]
 * @param {string} [props.poster] shown on top of the backdrop
 * @param {(string | number | false | undefined)[]} props.facts
 * @param {string} [props.badge]
 * @param {Description} props.about
 * @param {Children} [props.children] its buttons
 */
export function Hero({ kind, name, backdrop, poster, facts, badge, about, children }) {
  const failed = useSignal(false);
  const { plot = about.tagline, genres = [], age_rating: age, ratings: [rating] = [], logo } = about;
  const image = logo && !failed.value && pictureOf(logo);
  return h('div', { class: 'hero on-picture', id: 'collection', 'data-kind': kind },
    h(Cover, { item: { kind, poster: backdrop }, size: 1280 }),
    poster && h('div', { class: 'hero-poster' }, h(Cover, { item: { kind, poster }, size: 640 })),
    h('div', { class: 'hero-text' },
      h('h2', { class: name.length > 40 ? 'long' : '' },
        image ? h('img', { src: image, alt: name, onError: () => { failed.value = true; } }) : h('bdi', null, name)),
      h('ul', { class: 'facts' },
        [...facts, genres.slice(0, 3).join(', ')].filter(Boolean).map((fact) => h('li', { key: fact }, h('bdi', null, fact))),
        rating && h('li', { title: rating.source }, icon('star', 'icon-small'),
          h('span', { class: 'visually-hidden' }, t('about.rating')), ' ', decimal(rating.value, 1)),
        [age, badge].filter(Boolean).map((text) => h('li', { key: text, class: 'boxed' }, text))),
      plot && h(Plot, { name, text: plot }),
      h('div', { class: 'hero-actions' }, children)));
}

const mostActors = 6;

/** A sentence with names, each of which links to the search for it. @type {(key: string, names: string[]) => Children} */
const linked = (key, names) => filled(t(key, { names: listed(names.map((_, n) => `{${n}}`)) }),
  Object.fromEntries(names.map((name, n) => [n, h('a', { key: n, href: searchFor(name) }, h('bdi', null, name))])));

/** Cast and crew. @param {{about: Description}} props */
export function People({ about: { people = [] } }) {
  const [actors, directors, writers] = ['actor', 'director', 'writer'].map((job) => people.filter((one) => one.job === job).map(({ name }) => name));
  const lines = [
    actors.length > 0 && linked('about.cast', actors.slice(0, mostActors)),
    directors.length > 0 && linked('about.directors', directors),
    writers.length > 0 && linked('about.writers', writers),
  ].filter(Boolean);
  return lines.length > 0 && h(Note, { id: 'people-of', icon: 'people', title: lines[0], text: lines.length > 1 && [lines[1], lines[2] && ' · ', lines[2]] });
}
