// @ts-check
// The Compare view: the whole window for an original and its result, or a sample of that.
//
// For tests and scripts: #compare-dialog, with the comparison and the timeline.

import { useEffect } from '../../../vendor/preact/hooks.js';
import { h, render } from '../../../vendor/preact/preact.js';
import { Comparison } from './comparison.js';
import { icon } from '../../ui/components.js';
import { byId } from '../../ui/dom.js';
import { t } from '../../i18n.js';
import { askNode, Pictures } from './pictures.js';
import { Timeline } from './timeline.js';

/**
 * @typedef {object} Subject
 * @property {string} name of the film
 * @property {string} path of the route that answers with a preview
 * @property {object} [json] its body, for a sample
 * @property {number} [seconds] the length of the film, unless the route tells it
 * @property {number} [at] the seconds to show first
 * @property {string} [facts] such as the sizes
 */

const dialog = /** @type {HTMLDialogElement} */ (byId('compare-dialog'));

dialog.addEventListener('close', () => { if (!dialog.open) render(null, dialog); }); // which cancels the requests

/** @param {Subject} subject */
export function openCompare(subject) {
  const pictures = new Pictures(() => subject.path, (path, query, cancelled) => askNode(path, subject.json, query, cancelled));
  pictures.position.value = subject.at ?? null;
  /** @type {HTMLVideoElement} */ (byId('video-player')).pause(); // the view covers it
  render(h(CompareView, { subject, pictures }), dialog);
  dialog.showModal();
}

/** @param {{subject: Subject, pictures: Pictures<string>}} props */
function CompareView({ subject: { name, path, json, seconds, facts }, pictures }) {
  const length = () => pictures.preview.value?.seconds ?? seconds;
  useEffect(() => pictures.start(length, (query, cancelled) => askNode(path, json, query, cancelled)), [pictures]);
  return [
    h('div', { key: 'head', class: 'dialog-head' },
      h('div', null, h('h2', null, t('compare.title')), h('p', null, h('bdi', null, name), facts && ` · ${facts}`)),
      h('button', { class: 'icon-button', type: 'button', 'data-close': '', 'aria-label': t('dialog.close'), title: t('dialog.close') }, icon('close'))),
    h('div', { key: 'stage', class: 'convert-stage' },
      h(Comparison, { pictures, waiting: t(json ? 'compare.loading' : 'compare.reading') }), h(Timeline, { pictures, seconds: length() })),
  ];
}
