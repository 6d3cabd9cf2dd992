// @ts-check
// The About section of the settings, with the logo and the notice that TMDB's terms require.
//
// For tests and scripts: #settings .attribution.

import { h } from '../../vendor/preact/preact.js';
import { Line, Part } from '../ui/components.js';
import { t } from '../i18n.js';

/** TMDB's logo and notice. The logo must keep its proportions, and be less prominent than malla's. */
export const Attribution = () => h('p', { class: 'attribution small muted' },
  h('a', { href: 'https://www.themoviedb.org', target: '_blank', rel: 'noopener noreferrer' },
    h('img', { src: '/assets/tmdb.svg', alt: 'TMDB', width: 56, height: 24 })),
  t('match.notice'));

/** The section. @returns {import('../ui/components.js').Children} */
export const About = () => h(Part, { title: t('settings.about') },
  h(Line, { name: 'malla', hint: t('settings.about.malla') }),
  h(Line, { name: t('settings.about.online'), hint: t('settings.about.online.hint') }),
  h(Attribution, null));
