// @ts-check
// The sections of the Conversions view: jobs, rules, presets and webhooks.
//
// For tests and scripts: #conversion-parts [data-part=jobs|rules|presets|webhooks].

import { h } from '../../vendor/preact/preact.js';
import { Batches } from './batches.js';
import { Conversions } from './conversions.js';
import { t } from '../i18n.js';
import { Presets } from './presets.js';
import { addressOf, asked, view } from '../router.js';
import { Rules } from './rules.js';
import { onlyPlays, user } from '../state.js';
import { Tray } from './tray.js';
import { WaitingUploads } from '../uploads/waitinglist.js';
import { Webhooks } from './webhooks.js';

/** @type {Record<string, () => import('../ui/components.js').Children>} */
const parts = { jobs: Conversions, rules: Rules, presets: Presets, webhooks: Webhooks };

/** The view. */
export function ConversionParts() {
  const mayAutomate = Boolean(user.value) && !onlyPlays.value;
  const chosen = mayAutomate && Object.hasOwn(parts, asked('part')) ? asked('part') : 'jobs';
  if (view.value !== 'conversions') return null;
  return [
    h('h2', { key: 'title', class: 'page-title' }, t('jobs.title')),
    h(WaitingUploads, { key: 'waiting' }),
    mayAutomate && h('nav', {
      key: 'parts', id: 'conversion-parts', class: 'chips', 'aria-label': t('automation.parts'),
    }, Object.keys(parts).map((name) => h('a', {
      key: name, href: addressOf('conversions', name === 'jobs' ? {} : { part: name }), 'data-part': name, 'aria-current': name === chosen ? 'page' : undefined,
    }, t(name === 'jobs' ? 'automation.jobs' : `${name}.title`)))),
    mayAutomate && chosen === 'jobs' && h(Tray, { key: 'tray' }),
    mayAutomate && chosen === 'jobs' && h(Batches, { key: 'batches' }),
    h(parts[chosen], { key: chosen }),
  ];
}
