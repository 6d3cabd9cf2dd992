// @ts-check
// Translations (English and Spanish). A dictionary is a flat map from key to text; keys ending in .one and .other are for tn().

import { signal } from '../vendor/preact/signals.js';
import { channel } from './channel.js';
import { remember } from './prefs.js';

/** The dictionaries loaded so far. Most users need only one. @type {Record<string, Record<string, string>>} */
const dictionaries = {};
/** @typedef {Partial<Record<'messages' | 'fields' | 'notes' | 'tracks', Record<string, string>>>} NodeTexts translations of what the nodes say in English */
/** @type {Record<string, NodeTexts>} */
const ofNodes = {};
const changed = channel();
const tries = 5;

const language = signal(document.documentElement.lang === 'es' ? 'es' : 'en'); // early.js has chosen it
let plurals = new Intl.PluralRules(language.value);
let numbers = new Intl.NumberFormat(language.value);
await load(language.value);

/** Loads a dictionary. Each retry uses a different URL, because browsers cache a failed module. @param {string} name */
async function load(name) {
  for (let turn = 1; !dictionaries[name]; turn++) {
    const address = `./i18n/${name}.js${turn > 1 ? `?again=${Date.now()}` : ''}`;
    try {
      const loaded = await import(address);
      [dictionaries[name], ofNodes[name]] = [loaded.default, loaded];
    } catch (error) {
      if (turn === tries) {
        document.getElementById('unloaded')?.removeAttribute('hidden');
        throw error;
      }
      await new Promise((done) => { setTimeout(done, 300 * turn); });
    }
  }
}

/** Registers a listener for language changes. Preact components do not need it: they redraw by themselves. */
export const onLanguage = changed.on;

export function currentLanguage() {
  return language.value;
}

/** See nodetext.js. */
export const nodeTexts = () => ofNodes[language.value];

/**
 * The text of a key with {name} replaced by params.name.
 * @param {string} key
 * @param {Record<string, unknown>} [params]
 */
export function t(key, params) {
  const text = dictionaries[language.value][key] ?? key;
  if (!params) return text;
  return text.replace(/\{(\w+)\}/g, (whole, name) => (name in params ? isolated(String(params[name])) : whole));
}

/** Isolates a value that contains bidi control characters, so that it cannot change the direction of the surrounding text. @param {string} name */
const isolated = (name) => (/[\u202a-\u202e\u2066-\u2069]/.test(name) ? `\u2068${name.replace(/[\u2066-\u2069]/g, '')}\u2069` : name);

/**
 * Whether the language has a text for this key.
 * @param {string} key
 */
export function has(key) {
  return key in dictionaries[language.value];
}

/**
 * The text for a number of things: key.one or key.other, with {n}.
 * @param {string} key
 * @param {number} n
 * @param {Record<string, unknown>} [params]
 */
export function tn(key, n, params) {
  return t(`${key}.${plurals.select(n) === 'one' ? 'one' : 'other'}`, { n: numbers.format(n), ...params });
}

/** Translates all elements below root that have data-i18n, data-i18n-label or data-i18n-placeholder. */
export function translate(root = document) {
  for (const el of marked(root, 'data-i18n')) el.textContent = t(el.dataset.i18n ?? '');
  for (const el of marked(root, 'data-i18n-label')) {
    const text = t(el.dataset.i18nLabel ?? '');
    el.setAttribute('aria-label', text);
    if (el.matches('button, a')) el.title = text;
  }
  for (const el of marked(root, 'data-i18n-placeholder')) el.setAttribute('placeholder', t(el.dataset.i18nPlaceholder ?? ''));
}

/** @type {(root: ParentNode, name: string) => NodeListOf<HTMLElement>} */
const marked = (root, name) => root.querySelectorAll(`[${name}]`);

/** @param {string} name */
export async function setLanguage(name) {
  if (!dictionaries[name]) await load(name);
  plurals = new Intl.PluralRules(name);
  numbers = new Intl.NumberFormat(name);
  language.value = name;
  remember('language', name);
  document.documentElement.lang = name;
  translate();
  changed.emit();
}
