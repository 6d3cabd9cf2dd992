// @ts-check
// The buttons with which administrators pause, drain or remove a node, or set its hours.
//
// For tests and scripts: [data-action=pause|resume|hours|drain|undrain|forget], then #sheet-submit.

import { h } from '../../vendor/preact/preact.js';
import * as api from '../api.js';
import { attempt } from '../ui/frame.js';
import { t } from '../i18n.js';
import { Button } from '../ui/components.js';
import { Field, openSheet } from '../ui/dialog.js';

/** @typedef {{name: string, done: () => void}} About the node's name, and a callback for after the action */

/** Pauses or resumes conversions on a node. @param {About & {paused?: boolean}} props */
export function PauseButton({ name, paused, done }) {
  const text = t(paused ? 'node.resume' : 'node.pause');
  return h(Button, { class: 'compact', action: paused ? 'resume' : 'pause', label: `${text} ${name}`, run: async () => {
    await attempt(() => api.changeNode(name, { paused: !paused }), `${name}: ${text}`);
    done();
  } }, text);
}

/** Limits a node's conversions to certain hours. @param {About & {hours?: string}} props */
export const HoursButton = ({ name, hours, done }) => h(Button, { class: 'compact', action: 'hours', label: `${t('node.hours')} ${name}`, run: () => openSheet({
  title: t('node.hours.title'), name, confirm: t('node.hours.confirm'),
  async run(form) {
    await api.changeNode(name, { hours: form.get('hours') });
    done();
  },
  children: h(Field, { name: 'hours', label: t('node.hours.label'), value: hours, hint: t('node.hours.hint') }),
}) }, t('node.hours'));

/** Drains a node: moves all files off it, so that it can be removed. @param {About} props */
export const DrainButton = ({ name, done }) => h(Button, { class: 'compact', action: 'drain', label: `${t('node.drain')} ${name}`, run: () => openSheet({
  title: t('node.drain.title'), name, confirm: t('node.drain.confirm'), danger: true,
  async run() {
    await api.drainNode(name);
    done();
  },
  children: h('p', null, t('node.drain.text')),
}) }, t('node.drain'));

/** Cancels draining. @param {About} props */
export const UndrainButton = ({ name, done }) => h(Button, { class: 'compact', action: 'undrain', label: `${t('node.undrain')} ${name}`, run: async () => {
  await attempt(() => api.undrainNode(name), `${name}: ${t('node.undrain')}`);
  done();
} }, t('node.undrain'));

/** Removes an offline, drained or convert-only node from the mesh. @param {About & {convertOnly?: boolean}} props */
export const ForgetButton = ({ name, convertOnly = false, done }) =>
  h(Button, { class: 'compact', action: 'forget', label: `${t('node.forget')} ${name}`, run: () => forget(name, convertOnly, done) }, t('node.forget'));

/** Asks whether to remove a node. @param {string} name @param {boolean} convertOnly it has no files to lose @param {() => void} done */
const forget = (name, convertOnly, done) => openSheet({
  title: t('node.forget.title'), name, confirm: t('node.forget.confirm'), danger: true,
  async run() {
    try {
      await api.forgetNode(name, false);
    } catch (error) {
      if (error.status !== 409 || convertOnly) throw error;
      setTimeout(() => force(name, done, error.message)); // after this dialog has closed
      return;
    }
    done();
  },
  children: h('p', null, t(convertOnly ? 'node.forget.convertOnly' : 'node.forget.text')),
});

/**
 * Asks whether to remove a node even though files will be lost.
 * @param {string} name
 * @param {() => void} done
 * @param {string} why the reason that the removal was refused
 */
const force = (name, done, why) => openSheet({
  title: t('node.force.title'), name, confirm: t('node.force.confirm'), danger: true,
  async run() {
    await api.forgetNode(name, true);
    done();
  },
  children: [h('p', { key: 'why', class: 'notice warn' }, why), h('p', { key: 'text' }, t('node.force.text'))],
});
