// @ts-check
// Turns an API error into a message in the language of the page. Nodes send errors in English, with a kind (RFC 9457).

import { currentLanguage, has, t } from './i18n.js';
import { fieldText, translated } from './nodetext.js';
import { nodeOffline } from './state.js';

/** @typedef {{type?: string, title?: string, field?: string, detail?: string | {msg?: string}[]}} Problem */

/** Error kinds whose translation is too vague without the node's detail. */
const isVague = ['invalid', 'denied', 'not_found', 'conflict', 'stale', 'not_media', 'full', 'busy'];

/**
 * @param {number} status 0 if there was no response
 * @param {Problem | null} [problem] the body of the answer
 * @param {Record<string, string>} [meanings] kind -> i18n key that overrides the usual message
 */
export function problemText(status, problem, meanings = {}) {
  const kind = problem?.type?.split(':').at(-1) ?? '';
  if (kind in meanings) return t(meanings[kind]);
  if (kind === 'no_leader' && nodeOffline.peek()) return t('sync.refused');
  const detail = detailOf(problem);
  const known = translatedDetail(detail, problem?.field);
  if (known) return known;
  const key = 'problem.' + kind;
  if (has(key) && (currentLanguage() !== 'en' || !detail)) return detail && isVague.includes(kind) ? `${t(key)} (${detail})` : t(key);
  if (detail || problem?.title) return detail || String(problem?.title);
  if (status === 413) return t('problem.proxy_limit'); // a node's own 413 has a detail
  return status ? t('error.status', { status }) : t('error.network');
}

/** The detail as a sentence in the language of the page; '' if there is no translation. @param {string} detail @param {string} [field] */
function translatedDetail(detail, field) {
  const hasField = field && detail.startsWith(`${field}: `);
  const text = translated(hasField ? detail.slice(field.length + 2) : detail);
  return text && `${hasField ? `${fieldText(field)}: ${text}` : text[0].toUpperCase() + text.slice(1)}${/[.?]$/.test(text) ? '' : '.'}`;
}

/** @param {Problem | null | undefined} problem */
function detailOf(problem) {
  const detail = problem?.detail;
  return Array.isArray(detail) ? detail.map((one) => one.msg ?? String(one)).join('; ') : detail ?? '';
}
