// @ts-check
// The totals of a folder, its sizes by codec, and the buttons for all of it.
//
// For tests and scripts: #space-summary[data-status=none|RULE'S STATUS], #space-total, #space-saved, #space-codecs [data-codec], #space-start,
// #space-pause, #space-resume, #space-check, #space-checking, #space-read-only [data-action=allow], #space-below a.

import { useLayoutEffect, useRef } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { checkFolder, checking, stopChecking } from './checks.js';
import { Button, Note } from '../ui/components.js';
import { bytes, decimal, percent } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { addressOf } from '../router.js';
import { folderName, openAllow, openStart } from './start.js';
import { codecText } from './texts.js';

/** @typedef {import('./report.js').Report} Report */
/** @typedef {{report: Report, changed: () => unknown}} Props */

const colours = 5; // see space.css

/** @param {Props} props */
export function Summary({ report, changed }) {
  const { rule, size_bytes: now, expected_size_bytes: afterwards, saved_bytes: saved, kept_bytes: kept } = report;
  const total = afterwards < now
    ? t('space.total', { now: bytes(now), afterwards: bytes(afterwards), share: percent(1 - afterwards / now) })
    : bytes(now);
  return h('section', { class: 'card space-summary', id: 'space-summary', 'data-status': rule?.status ?? 'none', 'aria-labelledby': 'space-folder' },
    h('div', { class: 'space-top' },
      h('div', { class: 'space-figures' },
        h('h2', { id: 'space-folder' }, h('bdi', null, folderName(report.folder)), h('span', { class: 'muted' }, ` · ${tn('space.videos', report.videos)}`)),
        h('p', { id: 'space-total' }, total),
        saved > 0 && h('p', { id: 'space-saved' }, h('strong', null, t('space.saved', { size: bytes(saved) })),
          kept > 0 && h('span', { class: 'muted' }, ` ${t('space.kept', { size: bytes(kept) })}`))),
      h('div', { class: 'space-actions' }, h(CheckButton, { report }), h(RuleButton, { report, changed }))),
    h(Codecs, { report }),
    afterwards < now && h('p', { class: 'small muted' }, t('space.estimate')),
    rule && h('p', { class: 'small' },
      h('span', { class: `badge ${rule.status === 'active' ? 'good' : 'warn'}` }, t('rules.status.' + rule.status)), ' ',
      h('a', { href: addressOf('conversions', { part: 'rules' }) }, t('space.rule', { folder: folderName(rule.folder ?? '/'), preset: rule.preset }))),
    report.rules_below && h(RulesBelow, { rules: report.rules_below }),
    h(Checking, null),
    report.read_only && h(ReadOnly, { report, changed }));
}

/** Links to the subfolders that have their own rule. @param {{rules: NonNullable<Report['rules_below']>}} props */
const RulesBelow = ({ rules }) => h('ul', { id: 'space-below', class: 'small join-part' }, rules.map(({ folder, paused }) => h('li', { key: folder },
  h('span', { class: `badge ${paused ? 'warn' : 'good'}` }, t(paused ? 'rules.status.paused' : 'rules.status.active')), ' ',
  h('a', { href: addressOf('space', { folder }) }, t('space.started', { folder })))));

/** @param {Props} props */
function RuleButton({ report, changed }) {
  const { rule } = report;
  if (!rule) {
    const blocked = report.read_only?.filter(({ id }) => !id).reduce((sum, { videos }) => sum + videos, 0) ?? 0;
    const widens = Boolean(report.rules_below); // then Start could be taken for Resume
    return report.without_rule > blocked && h(Button, { id: 'space-start', class: widens ? '' : 'primary', run: () => openStart(report, changed) },
      t(widens ? 'space.startAll' : 'space.start'));
  }
  const action = rule.status === 'paused' ? 'resume' : 'pause';
  const run = () => api.changeRule(rule.id, { paused: action === 'pause' }).then(changed, (/** @type {Error} */ error) => toast(error.message, 'bad'));
  return h(Button, { id: `space-${action}`, class: action === 'resume' ? 'primary' : '', run }, t('rules.' + action));
}

/** @param {{report: Report}} props */
const CheckButton = ({ report }) => report.unchecked > 0 && !checking.value &&
  h(Button, { id: 'space-check', run: () => { checkFolder(report.folder, report.unchecked); } }, t('space.check'));

function Checking() {
  if (!checking.value) return null;
  const { name, done, total, progress } = checking.value;
  return h('div', { class: 'space-checking', id: 'space-checking' },
    h('label', null, t('space.checking', { name, n: decimal(done + 1), total: decimal(Math.max(total, done + 1)) }),
      h('progress', { max: 100, value: progress })),
    h(Button, { class: 'compact', action: 'stop', run: stopChecking }, t('space.checking.stop')),
    h('p', { class: 'small muted' }, t('space.checking.hint')));
}

/** The bar, and its legend. Rare codecs share the last colour. @param {{report: Report}} props */
function Codecs({ report: { codecs, size_bytes: total } }) {
  const bar = useRef(/** @type {HTMLDivElement | null} */ (null));
  const colour = (/** @type {number} */ i) => `space-colour-${Math.min(i, colours - 1)}`;
  useLayoutEffect(() => { // the CSP forbids inline styles
    bar.current?.querySelectorAll('span').forEach((part, i) => { part.style.flexGrow = String(1000 * codecs[i].size_bytes / Math.max(1, total)); });
  });
  return h('div', { id: 'space-codecs' },
    h('div', { class: 'space-bar', ref: bar, 'aria-hidden': 'true' }, codecs.map(({ codec }, i) => h('span', { key: codec, class: colour(i) }))),
    h('ul', { class: 'space-legend', 'aria-label': t('space.codecs') }, codecs.map(({ codec, videos, size_bytes: size }, i) =>
      h('li', { key: codec, 'data-codec': codec }, h('span', { class: colour(i) }), h('strong', null, codecText(codec)), bytes(size),
        h('span', { class: 'muted' }, tn('space.videos', videos))))));
}

/** Says which external folders do not allow replacing. Start offers that to an administrator. @param {Props} props */
function ReadOnly({ report, changed }) {
  const folders = report.read_only?.filter(({ id }) => !id || report.rule) ?? [];
  return folders.length > 0 && h('div', { id: 'space-read-only', class: 'join-part' }, folders.map((folder) => h(Note, {
    key: folder.id ?? folder.path, icon: 'alert', look: 'warn', title: t('space.readOnly', { folder: folderName(folder.path) }),
    text: t(folder.id ? 'space.readOnly.admin' : 'space.readOnly.user'),
  }, folder.id && h(Button, { class: 'compact', action: 'allow', run: () => openAllow(folder, changed) }, t('sources.allowReplace')))));
}
