// @ts-check
// The list of rules, and the details of one.
//
// For tests and scripts: #rule-add; #rules [data-rule=ID][data-status] with [data-action=pause|resume|details|delete]; #rule-problems, #rule-retry.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { Button, Empty } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { bytes, decimal } from '../format.js';
import { learn } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { usePolled } from '../polled.js';
import { presetFacts } from './presets.js';
import { openNewRule, previewText } from './ruleform.js';

/**
 * @typedef {object} Rule
 * @property {string} id
 * @property {string} [folder]
 * @property {string} [playlist_name]
 * @property {number} [next_episodes]
 * @property {string} preset
 * @property {string} format
 * @property {Record<string, unknown>} options
 * @property {string[]} [codecs]
 * @property {string[]} [not_codecs]
 * @property {number} [min_height]
 * @property {number} [max_height]
 * @property {number} [min_bit_rate]
 * @property {number} [min_age_days]
 * @property {number} [max_bytes]
 * @property {boolean} [replace]
 * @property {boolean} [allow_convert_only]
 * @property {number} [min_ssim]
 * @property {string} status
 * @property {number} converting
 * @property {number} versions
 * @property {number} size_bytes
 * @property {number} failed
 * @property {number} skipped
 * @property {number} replaced
 * @property {number} saved_bytes
 * @property {import('./ruleform.js').Preview & {waiting?: string}} [remaining]
 * @property {{media_id: string, path: string, reason: string}[]} [problems]
 */

const gigabyte = 1e9;

/** @param {Rule} rule */
function nameOf({ folder, playlist_name: playlist, next_episodes: episodes }) {
  if (episodes) return tn('rules.next', episodes);
  return folder === '/' ? t('rules.library') : folder ?? playlist ?? t('rules.files.playlist');
}

/** @param {Rule} rule */
const factsOf = (rule) => [
  rule.replace ? tn('rules.saved', rule.replaced, { size: bytes(rule.saved_bytes) }) : tn('rules.versions', rule.versions, { size: bytes(rule.size_bytes) }),
  rule.max_bytes && t('rules.atMost', { size: bytes(rule.max_bytes) }),
  rule.converting && t('rules.converting', { n: decimal(rule.converting) }),
  rule.failed && t('rules.failed', { n: decimal(rule.failed) }),
  rule.skipped && tn('rules.skipped', rule.skipped),
].filter(Boolean).join(' · ');

/** @param {Rule} rule */
const conditionsOf = (rule) => /** @type {[string, unknown][]} */ ([
  ['rules.codecs', rule.codecs?.join(', ')], ['rules.notCodecs', rule.not_codecs?.join(', ')],
  ['rules.minHeight', rule.min_height], ['rules.maxHeight', rule.max_height],
  ['rules.minBitRate', (rule.min_bit_rate ?? 0) / 1e6], ['rules.minAge', rule.min_age_days], ['rules.minSSIM', rule.min_ssim],
]).filter(([, value]) => value).map(([label, value]) => `${t(label)}: ${value}`);

/** @param {string} id @param {() => unknown} changed */
async function openDetails(id, changed) {
  /** @type {[Rule, void]} */
  const [rule] = await Promise.all([api.rule(id), learn()]);
  const retry = () => attempt(() => api.retryRule(id).then(() => openDetails(id, changed)));
  openSheet({
    title: t('rules.details'),
    name: nameOf(rule),
    confirm: rule.replace ? undefined : t('presets.saveConfirm'),
    run: (fields) => api.changeRule(id, { max_bytes: Math.round(Number(fields.get('max_bytes')) * gigabyte) }).then(changed),
    children: h('div', { class: 'join-part' },
      h('p', { class: 'small muted' },
        [presetFacts(rule), ...conditionsOf(rule), rule.allow_convert_only && t('rules.allowsConvertOnly')].filter(Boolean).join(' · ')),
      h('p', null, factsOf(rule)),
      rule.remaining && h('p', { class: 'notice' }, previewText(rule.remaining)),
      rule.remaining?.waiting && h('p', { class: 'notice warn' }, localised(rule.remaining.waiting)),
      !rule.replace && h(Field, {
        name: 'max_bytes', label: t('rules.storageLimit'), type: 'number', min: 0, step: 'any',
        value: rule.max_bytes ? String(rule.max_bytes / gigabyte) : '',
      }),
      rule.problems && h('ul', { class: 'small refused', id: 'rule-problems' },
        rule.problems.map(({ media_id: key, path, reason }) => h('li', { key }, h('strong', null, h('bdi', null, path)), ` ${localised(reason)}`))),
      rule.problems && h(Button, { id: 'rule-retry', icon: 'refresh', run: retry }, t('rules.retry'))),
  });
}

const attempt = (/** @type {() => Promise<unknown>} */ work) => work().catch((/** @type {Error} */ error) => toast(error.message, 'bad'));

/** @param {{rule: Rule, changed: () => unknown}} props */
function Row({ rule, changed }) {
  const name = nameOf(rule);
  const action = rule.status === 'paused' ? 'resume' : 'pause';
  const remove = () => openSheet({
    title: t('rules.delete'), name, confirm: t('automation.delete'), danger: true, run: () => api.deleteRule(rule.id).then(changed),
    children: h('p', null, t(rule.replace ? 'rules.delete.replaced' : 'rules.delete.text')),
  });
  return h('li', { class: 'node-row', 'data-rule': rule.id, 'data-status': rule.status },
    h('div', { class: 'grow' },
      h('div', { class: 'name' }, h('bdi', null, name), h('span', { class: 'badge' }, `→ ${rule.preset}`),
        rule.replace && h('span', { class: 'badge warn' }, t('rules.replaces')),
        rule.allow_convert_only && h('span', { class: 'badge' }, t('rules.allowsConvertOnly')),
        h('span', { class: `badge ${rule.status === 'active' ? 'good' : 'warn'}` }, t('rules.status.' + rule.status))),
      h('p', { class: 'small muted' }, factsOf(rule))),
    h('div', { class: 'job-actions' },
      h(Button, { class: 'compact', action, run: () => attempt(() => api.changeRule(rule.id, { paused: action === 'pause' }).then(changed)) },
        t('rules.' + action)),
      h(Button, { class: 'compact', action: 'details', run: () => attempt(() => openDetails(rule.id, changed)) }, t('rules.details')),
      h(Button, { icon: 'trash', action: 'delete', label: `${t('rules.delete')} ${name}`, run: remove })));
}

/** The section. */
export function Rules() {
  const list = usePolled(/** @type {() => Promise<Rule[]>} */ (api.rules));
  const rules = list.items.value;
  return h('section', { class: 'card automation' },
    h('div', { class: 'card-head' }, h('h2', null, t('rules.title')),
      h(Button, { id: 'rule-add', icon: 'plus', class: 'push compact', run: () => openNewRule() }, t('rules.add'))),
    list.failure.value && h('p', { class: 'notice bad', role: 'alert' }, list.failure.value),
    h('ul', { class: 'node-list', id: 'rules' }, rules?.map((rule) => h(Row, { key: rule.id, rule, changed: () => list.load() }))),
    rules?.length === 0 && h(Empty, { icon: 'convert', title: t('rules.none'), hint: t('rules.noneHint') }));
}
