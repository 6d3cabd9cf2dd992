// @ts-check
// The mesh-wide settings, for administrators.
//
// For tests and scripts: #mesh-settings [name=NAME], where NAME is one of the API's; #overruled.

import { useEffect, useMemo } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { computed, signal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { openSheet } from '../ui/dialog.js';
import { minutes, span } from '../format.js';
import { toast } from '../ui/frame.js';
import { has, t } from '../i18n.js';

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
const labelOr = (key, otherwise) => (has('mesh.' + key) ? t('mesh.' + key) : otherwise);

/** @type {(name: string, choice: string) => string} */
const choiceText = (name, choice) => labelOr(`${name.replace('oidc_', '')}.${choice}`, choice);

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

/** @type {(to: unknown, from: unknown) => boolean} */
const isLower = (to, from) => Number(to) < Number(from);

/** The changes that need a confirmation, because they delete something, cannot be undone, or let strangers in. @type {Record<string, typeof isLower>} */
const risks = {
  trash_keep: isLower, jobs_keep: isLower, copies: isLower, upgrade: (to) => to === 'finish', signup: (to) => to === 'open',
  oidc_signup: (to) => to === 'open', oidc_issuer: (to, from) => !to && Boolean(from), oidc_admin: (to, from) => to !== from,
};

/** The settings that name a provider of single sign-on. The node accepts them only together. */
const provider = ['oidc_issuer', 'oidc_client', 'oidc_secret'];

/** @typedef {Values & {agreed: boolean, overruled?: Overruled[]}} Answer */

/** The state of the form. Each setting is saved when it changes. */
class Editing {
  saved = signal(/** @type {Answer | null} */ (null));
  described = signal(/** @type {Field[]} */ ([]));
  /** The texts of the inputs that are not saved, by name. */
  drafts = signal(/** @type {Record<string, string>} */ ({}));
  /** Why they are not, by name; '' is for loading. */
  failures = signal(/** @type {Record<string, string>} */ ({}));
  #saving = Promise.resolve(); // changes are saved in order

  fields = computed(() =>
    this.described.value.filter((field) => field.group).map((field) => ({ ...field, unit: unitOf(field, this.saved.value?.[field.name]) })));

  async load() {
    try {
      const answer = await api.settings('?fields=true');
      this.described.value = answer.fields ?? []; // an older node has none
      this.saved.value = answer;
    } catch (error) {
      this.failures.value = { '': error.message };
    }
  }

  /** Whether an input has text that was neither saved nor refused yet. */
  get isTyping() {
    return Object.keys(this.drafts.peek()).some((name) => !this.failures.peek()[name]);
  }

  /** @param {string} name @param {string} text */
  type(name, text) {
    this.drafts.value = { ...this.drafts.peek(), [name]: text };
  }

  /** Saves a changed input, after asking if that is risky. @param {Field} field @param {HTMLInputElement} input */
  async change(field, input) {
    const { name } = field;
    const text = input.value;
    this.type(name, text);
    if (!input.validity.valid) return this.#fail(name, input.validationMessage);
    if (name === 'oidc_secret' && text && !(this.drafts.peek().oidc_issuer ?? this.saved.peek()?.oidc_issuer)) return this.#fail(name, t('mesh.needsIssuer'));
    // Others may have changed it.
    const isRisky = risks[name]?.(read(field, text), await this.#saving.then(() => api.settings()).then((now) => now[name], () => Infinity));
    if (!isRisky) return this.#save(field, text);
    this.#forget({ [name]: text }); // it shows the saved value until this is confirmed
    return openSheet({
      title: labelOr(name, name), confirm: t('mesh.save'), danger: true,
      name: field.choices ? choiceText(name, text) : `${text} ${field.unit ? labelOr(field.unit, '') : ''}`.trim(),
      run: () => this.#save(field, text), children: h('p', null, t('mesh.risk.' + name.replace('oidc_', ''))),
    });
  }

  /** @param {Field} field @param {string} text */
  #save(field, text) {
    const drafts = { ...this.drafts.peek(), [field.name]: text };
    const needsOthers = provider.includes(field.name) || (field.group === 'provider' && !this.saved.peek()?.oidc_issuer);
    const together = needsOthers ? this.fields.peek().filter(({ group, name }) => group === field.group && name in drafts) : [field];
    const sent = Object.fromEntries(together.map(({ name }) => [name, drafts[name]]));
    const change = Object.fromEntries(together.map((one) => [one.name, read(one, sent[one.name])]));
    this.#saving = this.#saving.then(async () => {
      try {
        this.saved.value = await api.changeSettings(change);
        this.#forget(sent);
        toast(t('mesh.saved'), 'good');
      } catch (error) {
        this.#fail(field.name, error.message);
      }
    });
    return this.#saving;
  }

  /** Drops the drafts that are not typed on since, and their failures. @param {Record<string, string>} texts */
  #forget(texts) {
    this.drafts.value = Object.fromEntries(Object.entries(this.drafts.peek()).filter(([name, text]) => texts[name] !== text));
    this.failures.value = Object.fromEntries(Object.entries(this.failures.peek()).filter(([name]) => !(name in texts)));
  }

  /** @param {string} name @param {string} detail */
  #fail(name, detail) {
    const text = t('mesh.notSaved', { detail });
    this.failures.value = { ...this.failures.peek(), [name]: text };
    requestAnimationFrame(() => { if (!document.getElementById('mesh-settings')) toast(text, 'bad'); }); // leaving the page also saves
  }
}

/** The form for the mesh-wide settings. */
export function MeshSettings() {
  const model = useMemo(() => new Editing(), []);
  useEffect(() => {
    const warn = (/** @type {Event} */ event) => { if (model.isTyping) event.preventDefault(); };
    addEventListener('beforeunload', warn);
    model.load();
    return () => removeEventListener('beforeunload', warn);
  }, []);
  const [values, fields, failure] = [model.saved.value, model.fields.value, model.failures.value['']];
  const usable = Boolean(values?.agreed) && fields.length > 0;
  const titles = values && fields.length > 0 ? [...new Set([...groups, ...fields.map((field) => String(field.group))])] : [];
  return h('form', { class: 'setting-part', id: 'mesh-settings', onSubmit: (/** @type {Event} */ event) => event.preventDefault() },
    h('h2', null, t('mesh.title')), h('p', { class: 'small muted' }, t(values && !usable ? 'mesh.old' : 'mesh.text')),
    titles.map((title) => h('fieldset', { key: title, class: 'setting-group', disabled: !usable },
      h('legend', null, labelOr(title, title)), fields.filter((field) => field.group === title).map((field) => h(Row, { key: field.name, field, model })))),
    values?.overruled && h('div', { class: 'notice warn', id: 'overruled' },
      values.overruled.map((one) => h('p', { key: one.node + one.flag }, t('mesh.overruled', { ...one })))),
    failure && h('p', { class: 'notice bad', role: 'alert' }, failure));
}

/** @param {{field: Field, model: Editing}} props */
function Row({ field, model }) {
  const { name, help, choices, unit = '', type } = field;
  const id = `mesh-${name}`;
  const value = model.drafts.value[name] ?? written(field, model.saved.value?.[name] ?? null);
  const failure = model.failures.value[name];
  const about = {
    id, name, value, 'aria-describedby': `${id}-hint`, 'aria-invalid': failure ? 'true' : undefined,
    onInput: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => model.type(name, currentTarget.value),
    onChange: (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => model.change(field, currentTarget),
  };
  /** A saved secret shows as a stand-in, which typing must replace. @param {{currentTarget: HTMLInputElement}} event */
  const replace = ({ currentTarget }) => { if (unit === 'secret' && !(name in model.drafts.peek())) currentTarget.select(); };
  const text = {
    type: { url: 'url', secret: 'password' }[unit] ?? 'text', placeholder: unit === 'url' ? 'https://' : '', spellcheck: false,
    onKeyDown: replace, onPaste: replace,
  };
  const number = { type: 'number', min: 0, step: 'any', ...(type === 'limit' ? { placeholder: t('mesh.unlimited') } : { required: true }) };
  return h('div', { class: 'setting' },
    h('div', null, h('label', { for: id }, labelOr(name, name)), h('p', { class: 'small muted', id: `${id}-hint` }, labelOr(`${name}.hint`, help))),
    h('span', { class: 'setting-value' },
      choices ? h('select', { class: 'select compact', ...about },
        choices.map((choice) => h('option', { key: choice, value: choice }, choiceText(name, choice))))
        : h('input', { class: 'input compact', ...about, autocomplete: 'off', ...(type === 'text' ? text : number) }),
      unit in units && h('span', { class: 'muted small' }, labelOr(unit, 'GB'), shortTime(unit, value))),
    failure && h('p', { class: 'notice bad', role: 'alert' }, failure));
}
