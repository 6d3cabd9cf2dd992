// @ts-check
// Translates the English messages of the nodes, such as the details of errors.

import { currentLanguage, has, nodeTexts, t } from './i18n.js';
import { translate } from './translate.js';

/** Rows are redrawn often, with the same messages. @type {Map<string, string>} */
const recent = new Map();
const mostRecent = 1000;

/** A message in the language of the page; '' if there is no translation. @param {string} message */
export function translated(message) {
  const { messages } = nodeTexts();
  if (!messages) return '';
  if (recent.size > mostRecent) recent.clear();
  const key = `${currentLanguage()} ${message}`;
  if (!recent.has(key)) recent.set(key, translate(messages, message));
  return recent.get(key) ?? '';
}

/** A message in the language of the page, or else as it is. @type {(message: string) => string} */
export const localised = (message) => translated(message) || message;

/** The reason why one of several files was refused, which may start with the name of a field. @param {string} message */
export function refusalText(message) {
  const [, field, rest] = /^([a-z_.]+): (.+)$/s.exec(message) ?? [];
  if (!field) return localised(message);
  return /^[A-Z]/.test(rest) ? localised(rest) : `${fieldText(field)}: ${localised(rest)}`;
}

/** @typedef {{code: string, reason: string, cure?: string}} Idle why a node has no work */

/**
 * Says why a node has no work, and what helps. A code that this page does not know yet stays in English.
 * @param {string} node
 * @param {Idle} idle
 */
export function idleText(node, { code, reason, cure = '' }) {
  const texts = has('idle.' + code) ? { reason: t('idle.' + code), cure: t('idle.cure.' + code) } : { reason, cure };
  return t('idle.text', { node, ...texts }).trim();
}

/** The labels that the nodes give to fields. @type {Map<string, string>} */
export const fieldLabels = new Map();

/** The name of a field of the API in the language of the page. @param {string} field */
export function fieldText(field) {
  const { fields = {} } = nodeTexts();
  const key = [field.replace('options.', 'option.'), field.replace('tags.', 'tag.'), 'mesh.' + field].find(has);
  return Object.hasOwn(fields, field) ? fields[field] : key ? t(key) : fieldLabels.get(field) ?? field;
}

/**
 * A note of a conversion in the language of the page, or else in English.
 * @param {{code?: string, args?: Record<string, string>, text: string}} note
 */
export function noteText({ code = '', args = {}, text }) {
  const { notes = {}, tracks = {} } = nodeTexts();
  if (!Object.hasOwn(notes, code)) return localised(text);
  const [kind, number = ''] = (args.track ?? '').split(':');
  return notes[code].replace(/\{(\w+)\}/g, (_, name) => (name === 'track' ? `${tracks[kind]} ${number}`.trim() : args[name]));
}
