// @ts-check
// The mesh-wide settings, for administrators.
//
// For tests and scripts: #mesh-settings [name=NAME], where NAME is one of the API's; #mesh-save; #overruled.

import { useEffect } from '../vendor/preact/hooks.js';
import { h } from '../vendor/preact/preact.js';
import { useSignal } from '../vendor/preact/signals.js';
import * as api from './api.js';
import { minutes, span } from './format.js';
import { toast } from './frame.js';
import { has, t } from './i18n.js';

/** @typedef {Record<string, string | number | null>} Values as returned by GET /settings */
/** @typedef {{setting: string, flag: string, node: string, value: string, holds: string}} Overruled */
/** @typedef {{name: string, help: string, type: string, unit?: string, choices?: string[], group?: string}} Field as GET /settings?fields=true describes it */

/** Groups that come first, in this order. */
const groups = ['people', 'provider', 'online', 'limits', 'keeping', 'safety', 'zones'];

/** The number of API units (bytes or seconds) per displayed unit. @type {Record<string, number>} */
const units = { bytes: 1e9, days: 86400, hours: 3600, minutes: 60, seconds: 1, megabits: 1e6 / 8 };

/** Settings that are shown in another unit than the node suggests. @type {Record<string, string>} */
const shownIn = { zone_bandwidth: 'megabits' }; // like the speed of an internet connection

/** The unit in which a setting is shown. One minute would be 0.000694 days. @param {Field} field @param {unknown} value */
function unitOf({ name, unit = '' }, value) {
  const isShort = ['days', 'hours'].includes(unit) && Number(value) > 0 && Number(value) < units.hours;
  return isShort ? 'minutes' : shownIn[name] ?? unit;
}

/** The translation if there is one, else the node's English text. @param {string} key @param {string} otherwise */
const said = (key, otherwise) => (has('mesh.' + key) ? t('mesh.' + key) : otherwise);

/** Rounds a number for display, but never to 0, which often means "no limit". @param {number} n */
const rounded = (n) => Number(n < 1 ? n.toPrecision(3) : n.toFixed(3));

/** Converts an API value to the text of its input. @param {Field} field @param {string | number | null} value */
const written = ({ unit = '' }, value) => (value === null ? '' : String(units[unit] ? rounded(Number(value) / units[unit]) : value));

/** Spells out a time that is less than its unit, such as 2 hours in a field for days. @param {string} unit @param {string} text of the input */
function shortTime(unit, text) {
  const seconds = Math.round(Number(text) * units[unit]);
  if (!['days', 'hours', 'minutes'].includes(unit) || !(seconds > 0 && seconds < units[unit])) return '';
  return ` (${seconds < 60 ? span(seconds) : minutes(seconds)})`;
}

/** Converts the text of an input to its API value. @param {Field} field @param {string} text */
function read({ type, unit = '' }, text) {
  if (type === 'text') return text.trim();
  if (type === 'boolean') return text === 'true';
  return text.trim() === '' && type === 'limit' ? null : Math.round(Number(text) * (units[unit] ?? 1));
}

/** The form for the mesh-wide settings. */
export function MeshSettings() {
  const now = useSignal(/** @type {(Values & {agreed: boolean, overruled?: Overruled[]}) | null} */ (null));
  const described = useSignal(/** @type {Field[]} */ ([]));
  const failure = useSignal('');
  const busy = useSignal(false);
  const attempt = async (/** @type {() => Promise<void>} */ what) => {
    busy.value = true;
    failure.value = '';
    await what().catch((error) => { failure.value = error.message; });
    busy.value = false;
  };
  useEffect(() => {
    attempt(async () => {
      const answer = await api.settings('?fields=true');
      described.value = answer.fields ?? []; // an older node has none
      now.value = answer;
    });
  }, []);
  const values = now.value;
  const fields = described.value.filter((field) => field.group).map((field) => ({ ...field, unit: unitOf(field, values?.[field.name]) }));
  const usable = Boolean(values?.agreed) && fields.length > 0;
  const save = (/** @type {SubmitEvent & {currentTarget: HTMLFormElement}} */ event) => {
    event.preventDefault();
    const typed = new FormData(event.currentTarget);
    const changed = fields.filter((field) => values && String(typed.get(field.name)) !== written(field, values[field.name]));
    if (changed.length === 0) return;
    attempt(async () => {
      now.value = await api.changeSettings(Object.fromEntries(changed.map((field) => [field.name, read(field, String(typed.get(field.name)))])));
      toast(t('mesh.saved'), 'good');
    });
  };
  return h('form', { class: 'setting-part', id: 'mesh-settings', onSubmit: save },
    h('h2', null, t('mesh.title')), h('p', { class: 'small muted' }, t(values && !usable ? 'mesh.old' : 'mesh.text')),
    values && fields.length > 0 && [...new Set([...groups, ...fields.map((field) => String(field.group))])].map((title) => h('fieldset', { key: title, class: 'setting-group', disabled: !values.agreed },
      h('legend', null, said(title, title)), fields.filter((field) => field.group === title).map((field) => h(Row, { key: field.name, field, value: written(field, values[field.name]) })))),
    values?.overruled && h('div', { class: 'notice warn', id: 'overruled' }, values.overruled.map((one) => h('p', { key: one.node + one.flag }, t('mesh.overruled', { ...one })))),
    failure.value && h('p', { class: 'notice bad', role: 'alert' }, failure.value),
    usable && h('div', { class: 'setting-foot' }, h('button', { class: 'button primary', id: 'mesh-save', disabled: busy.value, 'aria-busy': busy.value ? 'true' : undefined }, t('mesh.save'))));
}

/** @param {{field: Field, value: string}} props */
function Row({ field: { name, help, choices, unit = '', type }, value }) {
  const id = `mesh-${name}`;
  const about = { id, name, key: value + unit, 'aria-describedby': `${id}-hint` }; // the key resets the input when the saved value changes
  const text = { type: { url: 'url', secret: 'password' }[unit] ?? 'text', placeholder: unit === 'url' ? 'https://' : '', spellcheck: false };
  const number = { type: 'number', min: 0, step: 'any', ...(type === 'limit' ? { placeholder: t('mesh.unlimited') } : { required: true }) };
  return h('div', { class: 'setting' },
    h('div', null, h('label', { for: id }, said(name, name)), h('p', { class: 'small muted', id: `${id}-hint` }, said(`${name}.hint`, help))),
    h('span', { class: 'setting-value' },
      choices ? h('select', { class: 'select compact', ...about }, choices.map((choice) => h('option', { key: choice, value: choice, selected: choice === value }, said(`${name.replace('oidc_', '')}.${choice}`, choice))))
        : h('input', { class: 'input compact', ...about, defaultValue: value, autocomplete: 'off', ...(type === 'text' ? text : number) }),
      unit in units && h('span', { class: 'muted small' }, said(unit, 'GB'), shortTime(unit, value))));
}
