// @ts-check
// The list of webhooks, the dialog that adds one, and their deliveries.
//
// For tests and scripts: #webhook-add, #webhook-secret; #webhooks [data-webhook=ID] with [data-action=deliveries|delete]; #webhook-test;
// #deliveries [data-delivery=NUMBER][data-status] [data-action=repeat].

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { Button, Empty } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';
import { byId } from '../ui/dom.js';
import { dateTime } from '../format.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { Secret } from '../ui/secret.js';
import { usePolled } from '../polled.js';
import { user } from '../state.js';

/** @typedef {{id: string, url: string, events: string[], secret?: string, pending: number, dropped?: number, stopped?: boolean}} Webhook */
/**
 * @typedef {{number: number, event: string, status: string, created_at: string, next_attempt_at?: string,
 *   response_status?: number, error?: string}} Delivery
 */

const events = ['job.completed', 'job.failed', 'media.added', 'previews.ready'];
const adminEvents = ['node.down', 'node.up'];
/** @type {Record<string, string>} */
const badgeClasses = { delivered: 'good', failed: 'bad', withheld: 'warn' };

/** @param {() => unknown} changed */
const openAdd = (changed) => openSheet({
  title: t('webhooks.add'),
  confirm: t('webhooks.add'),
  async run(fields) {
    /** @type {Webhook} */
    const { url, secret = '' } = await api.addWebhook({ url: String(fields.get('url')).trim(), events: fields.getAll('events') });
    changed();
    openSheet({
      title: t('webhooks.secret'),
      name: url,
      children: [
        h('p', { key: 'text' }, t('webhooks.secret.text')),
        h(Secret, { key: 'secret', id: 'webhook-secret', label: t('webhooks.secret'), value: secret }),
      ],
    });
  },
  children: [
    h(Field, { key: 'url', name: 'url', label: t('webhooks.url'), type: 'url', required: true, placeholder: 'https://example.com/malla' }),
    h('fieldset', { key: 'events', class: 'choices' }, h('legend', { class: 'label' }, t('webhooks.events')),
      h('div', { class: 'choice-list' },
        [...events, ...(user.peek()?.role === 'admin' ? adminEvents : [])].map((name) => h('label', { key: name, class: 'choice' },
          h('input', { type: 'checkbox', name: 'events', value: name, defaultChecked: name.startsWith('job.') }), h('span', null, name))))),
  ],
});

/** @param {{id: string}} props */
function Deliveries({ id }) {
  const list = usePolled(/** @returns {Promise<Delivery[]>} */ () => api.deliveries(id), () => /** @type {HTMLDialogElement} */ (byId('sheet')).open);
  const send = (/** @type {Promise<unknown>} */ request) => request.then(() => list.load(), (/** @type {Error} */ error) => toast(error.message, 'bad'));
  return h('div', { class: 'join-part' },
    h(Button, { id: 'webhook-test', run: () => send(api.testWebhook(id)) }, t('webhooks.test')),
    list.failure.value && h('p', { class: 'notice bad', role: 'alert' }, list.failure.value),
    list.items.value?.length === 0 && h('p', { class: 'muted' }, t('webhooks.noDeliveries')),
    h('ul', { class: 'node-list', id: 'deliveries' },
      list.items.value?.map((one) => h('li', { key: one.number, class: 'node-row', 'data-delivery': one.number, 'data-status': one.status },
        h('div', { class: 'grow' },
          h('div', { class: 'name' }, one.event, h('span', { class: `badge ${badgeClasses[one.status] ?? ''}` }, t('webhooks.status.' + one.status))),
          h('p', { class: 'small muted' }, [dateTime(one.created_at), one.response_status && `HTTP ${one.response_status}`, localised(one.error ?? ''),
            one.error && one.next_attempt_at && t('webhooks.next', { time: dateTime(one.next_attempt_at) })].filter(Boolean).join(' · '))),
        h(Button, { class: 'compact', action: 'repeat', run: () => send(api.repeatDelivery(id, one.number)) }, t('webhooks.repeat'))))));
}

/** @param {{webhook: Webhook, changed: () => unknown}} props */
function Row({ webhook: { id, url, events: subscribed, pending, dropped, stopped }, changed }) {
  const remove = () => openSheet({
    title: t('webhooks.delete'), name: url, confirm: t('automation.delete'), danger: true,
    run: () => api.deleteWebhook(id).then(changed), children: h('p', null, t('webhooks.delete.text')),
  });
  const facts = [stopped && t('webhooks.stopped'), subscribed.join(', '),
    pending && tn('webhooks.pending', pending), dropped && tn('webhooks.dropped', dropped)];
  return h('li', { class: 'node-row', 'data-webhook': id },
    h('div', { class: 'grow' }, h('div', { class: 'name' }, h('bdi', null, url)), h('p', { class: 'small muted' }, facts.filter(Boolean).join(' · '))),
    h('div', { class: 'job-actions' },
      h(Button, {
        class: 'compact', action: 'deliveries',
        run: () => openSheet({ title: t('webhooks.deliveries'), name: url, children: h(Deliveries, { id }) }),
      }, t('webhooks.deliveries')),
      h(Button, { icon: 'trash', action: 'delete', label: `${t('webhooks.delete')} ${url}`, run: remove })));
}

/** The section. */
export function Webhooks() {
  const list = usePolled(/** @type {() => Promise<Webhook[]>} */ (api.webhooks));
  const webhooks = list.items.value;
  const changed = () => list.load();
  return h('section', { class: 'card automation' },
    h('div', { class: 'card-head' }, h('h2', null, t('webhooks.title')),
      h(Button, { id: 'webhook-add', icon: 'plus', class: 'push compact', run: () => openAdd(changed) }, t('webhooks.add'))),
    list.failure.value && h('p', { class: 'notice bad', role: 'alert' }, list.failure.value),
    h('ul', { class: 'node-list', id: 'webhooks' }, webhooks?.map((webhook) => h(Row, { key: webhook.id, webhook, changed }))),
    webhooks?.length === 0 && h(Empty, { icon: 'link', title: t('webhooks.none'), hint: t('webhooks.noneHint') }));
}
