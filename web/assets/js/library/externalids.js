// @ts-check
// Links to a film or series at IMDb, TMDB and TheTVDB. They are built from ids, never from URLs in files.
//
// For tests and scripts: #external-ids a.

import { h } from '../../vendor/preact/preact.js';
import { Note } from '../ui/components.js';
import { t } from '../i18n.js';

const sites = [
  { tag: 'imdb', name: 'IMDb', film: 'https://www.imdb.com/title/', series: 'https://www.imdb.com/title/' },
  { tag: 'tmdb', name: 'TMDB', film: 'https://www.themoviedb.org/movie/', series: 'https://www.themoviedb.org/tv/' },
  { tag: 'tvdb', name: 'TheTVDB', film: 'https://thetvdb.com/dereferrer/movie/', series: 'https://thetvdb.com/dereferrer/series/' },
];

/** @param {{about: import('./lists.js').Description, kind: 'film' | 'series'}} props */
export function ExternalIds({ about: { ids = {} }, kind }) {
  const links = sites.filter(({ tag }) => ids[tag]).map((site) => h('a', {
    key: site.tag, class: 'button compact', href: site[kind] + encodeURIComponent(ids[site.tag]), target: '_blank', rel: 'noreferrer',
  }, `${site.name} ${ids[site.tag]}`));
  return links.length > 0 && h(Note, { id: 'external-ids', icon: 'link', title: t('about.links') }, links);
}
