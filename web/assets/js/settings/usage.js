// @ts-check
// Usage and quotas: the user's own usage in the settings, and the dialog where administrators set a user's limits.
//
// For tests and scripts: #usage [data-what=bytes|uploads|jobs|shares]; #sheet-bytes #sheet-uploads #sheet-jobs #sheet-shares #sheet-requests.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { bytes, decimal } from '../format.js';
import { t } from '../i18n.js';
import { Line, Part } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';

/** @typedef {{used: number, limit: number | null, left: number | null}} Held */
/** @typedef {{bytes: Held, trash: number, uploads: Held, jobs: Held, shares: Held, requests: number | null}} Usage */
/** @typedef {Record<string, number | null>} Limits null: the default; -1: unlimited */

const kinds = /** @type {const} */ (['bytes', 'uploads', 'jobs', 'shares']);
const gigabyte = 1e9;

/** The settings section that shows the user's usage. */
export function OwnUsage() {
  const usage = useSignal(/** @type {Usage | null} */ (null));
  useEffect(() => { api.usage().then((now) => { usage.value = now; }, () => {}); }, []); // the page works without it
  const now = usage.value;
  return now && h('div', { id: 'usage' },
    h(Part, { title: t('usage.title') }, kinds.map((kind) => h(Row, { key: kind, kind, held: now[kind], trash: now.trash }))));
}

/** @param {{kind: typeof kinds[number], held: Held, trash: number}} props */
function Row({ kind, held: { used, limit, left }, trash }) {
  const text = kind === 'bytes' ? bytes : decimal;
  return h('div', { 'data-what': kind },
    h(Line, { name: t(`mesh.limit_${kind}`), hint: kind === 'bytes' && trash > 0 ? t('usage.trash', { size: bytes(trash) }) : '' },
      h('span', { class: 'usage' }, limit === null ? text(used) : [
        t('usage.of', { used: text(used), limit: text(limit), left: text(left ?? 0) }),
        h('meter', { min: 0, max: Math.max(limit, 1), high: Math.max(limit, 1) * 0.9, value: used, 'aria-hidden': 'true' }),
      ])));
}

/**
 * Opens the dialog.
 * @param {{id: string, username: string, limits: Limits}} who
 * @param {(limits: Limits) => Promise<unknown>} save
 */
export function openLimits({ username, limits }, save) {
  const all = [...kinds, 'requests'];
  const written = (/** @type {string} */ kind) => {
    const n = limits[kind] ?? null;
    if (n === null) return '';
    return String(kind === 'bytes' && n > 0 ? n / gigabyte : n);
  };
  openSheet({
    title: t('limits.title'), name: username, confirm: t('mesh.save'),
    run: (typed) => save(Object.fromEntries(all.map((kind) => {
      const text = String(typed.get(kind)).trim();
      const n = Number(text);
      return [kind, text === '' ? null : Math.round(kind === 'bytes' && n > 0 ? n * gigabyte : n)];
    }))),
    children: [h('p', { key: 'text', class: 'muted small' }, t('limits.text')),
      ...all.map((kind) => h(Field, {
        key: kind, name: kind, type: 'number', min: -1, step: 'any', label: t(`mesh.limit_${kind}`) + (kind === 'bytes' ? ' (GB)' : ''),
        value: written(kind), placeholder: t('limits.usual'),
      }))],
  });
}
