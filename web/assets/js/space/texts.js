// @ts-check
// What the list says about a file.

import { bytes, clock, fullDate, minutes } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { formatText } from '../player/playbackinfo.js';

/** @typedef {import('./report.js').File} File */

/** @param {string} codec */
export const codecText = (codec) => (codec ? formatText(codec) : t('space.codec.unknown'));

/** @param {File} file */
export function afterwardsText({ state, size_bytes: size, expected_size_bytes: expected, original_size_bytes: original }) {
  if (original) return bytes(size);
  if (expected) return t('space.about', { size: bytes(expected) });
  return state === 'waiting' ? t('space.littleSaving') : '';
}

/** A reason that this page does not know yet shows as the state. @param {File} file */
export function stateText(file) {
  const { state, reason = '', machines = 1, eta_seconds: left, undo_until: until, damage_at_seconds: damage } = file;
  if (has('space.reason.' + reason)) return t('space.reason.' + reason);
  switch (state) {
    case 'converting': return [tn('space.converting', machines), left !== undefined && t('jobs.left', { span: minutes(left) })].filter(Boolean).join(', ');
    case 'replaced': return until ? t('space.replaced.until', { date: fullDate(until) }) : t('space.replaced');
    case 'damaged': return damage === undefined ? t('space.damaged') : t('space.damaged.at', { time: clock(damage) });
    default: return t('space.state.' + state);
  }
}
