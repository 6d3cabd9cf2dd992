// @ts-check
// The buttons of a job in the list.
//
// For tests and scripts: a temporary result has .job-expiry and [data-action=keep|discard]; a finished job has [data-action=compare|again],
// and a ladder in the library [data-action=delete].

import { h } from '../../vendor/preact/preact.js';
import { compare, convertAgain, isComparable } from './afterwards.js';
import { Button, Select } from '../ui/components.js';
import { isLadder } from './formats.js';
import { t } from '../i18n.js';
import { openJob } from './jobdetails.js';
import { cancel, outputAction, retry, setPriority } from './jobs.js';
import { isOver } from './jobtext.js';
import { offered } from './priority.js';
import { expiryText } from './tempfiles.js';

/** @typedef {import('./jobs.js').Job} Job */

/** The buttons, and when a temporary result expires. @param {{job: Job}} props */
export function Actions({ job }) {
  const isTemporary = job.temporary && job.status === 'completed' && !job.output_file && !job.expected;
  return [
    isTemporary && h('p', { key: 'expiry', class: 'small muted job-expiry' }, job.result ? expiryText(job.result) : t('temp.resultGone')),
    h(Buttons, { key: 'buttons', job }),
  ];
}

/** @param {{job: Job}} props */
function Buttons({ job }) {
  const { result } = job;
  const output = job.status === 'completed' && (job.output_file || result);
  const use = (/** @type {string} */ action) => () => new Promise((done) => { outputAction.emit(action, job, done); });
  const over = isOver(job);
  const repeats = job.status === 'completed' && Boolean(job.input_id) && !job.rule_id;
  const ladder = isLadder(job.output_format);
  const uses = [['download', 'action.download'], ['share', 'action.share'], ...(ladder && result ? [] : [['play', 'jobs.play']])];
  return h('div', { class: 'job-actions' },
    output && uses.map(([action, text]) => h(Button, { key: action, icon: action, action, class: 'compact', run: use(action) }, t(text))),
    ladder && output && !result && h(Button, { key: 'delete', icon: 'trash', action: 'delete', class: 'compact', run: use('delete') }, t('delete.confirm')),
    isComparable(job) && h(Button, { key: 'compare', icon: 'eye', action: 'compare', class: 'compact', run: () => compare(job) }, t('compare.title')),
    repeats && h(Button, { key: 'again', icon: 'convert', action: 'again', class: 'compact', run: () => convertAgain(job) }, t('convert.again')),
    result && [
      h(Button, { key: 'keep', icon: 'plus', action: 'keep', class: 'compact', run: use('keep') }, t('temp.keep')),
      h(Button, { key: 'discard', icon: 'trash', action: 'discard', class: 'compact', run: use('discard') }, t('temp.delete')),
    ],
    job.status === 'failed' &&
      !job.rule_id && h(Button, { key: 'retry', icon: 'refresh', action: 'retry', class: 'compact', run: () => retry(job) }, t('jobs.again')),
    !over && h(Button, { key: 'cancel', icon: 'close', action: 'cancel', class: 'compact', run: () => cancel(job) }, t('jobs.cancel')),
    h(Button, {
      key: 'details', icon: 'info', action: 'details', class: 'compact', label: t('jobs.detailsName', { name: job.input_file }),
      run: () => openJob(job),
    }, t('jobs.details')),
    !over && job.priority && h(Select, {
      key: 'priority', class: 'job-priority', label: t('priority.label'), value: job.priority, choices: offered(job.priority),
      text: (name) => t('priority.' + name), choose: (name) => setPriority(job, name),
    }));
}
