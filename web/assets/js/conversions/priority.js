// @ts-check
// The conversion priorities that the user may choose.

import { h } from '../../vendor/preact/preact.js';
import { t } from '../i18n.js';
import { user } from '../state.js';

/** The priorities that the user may choose for a job with the given current priority. @param {string} current */
export const offered = (current) => ['high', 'normal', 'low'].filter((name) => name !== 'high' || user.value?.role === 'admin' || current === 'high');

/** @param {{priority: import('../../vendor/preact/signals.js').Signal<string>}} props */
export const PriorityField = ({ priority }) => h('div', { class: 'field' },
  h('label', { for: 'convert-priority' }, t('priority.label')),
  h('select', {
    class: 'select', id: 'convert-priority', value: priority.value,
    onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) => { priority.value = event.currentTarget.value; },
  }, offered(priority.value).map((name) => h('option', { key: name, value: name }, t('priority.' + name)))),
  h('span', { class: 'hint' }, t('priority.hint')));
