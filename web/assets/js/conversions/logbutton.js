// @ts-check
// Lets administrators open the log of any user's conversion, to find out why it failed.
//
// For tests and scripts: [data-action=log]; #sheet .job-log.

import { h } from '../../vendor/preact/preact.js';
import { jobLog } from '../api.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { openSheet } from '../ui/dialog.js';

/** The name of a conversion, which opens its log. @param {{job: import('./jobs.js').Job}} props */
export const LogButton = ({ job }) => h('button', {
  class: 'link-button', type: 'button', 'data-action': 'log',
  'aria-label': t('jobs.logName', { name: job.input_file }), title: t('job.log'), onClick: () => open(job),
}, h('bdi', null, job.input_file));

/** @param {import('./jobs.js').Job} job */
async function open(job) {
  try {
    const text = await jobLog(job.job_id);
    openSheet({ title: t('job.log'), children: h('pre', { class: 'job-log', tabIndex: 0, role: 'region', 'aria-label': t('job.log') }, text) });
  } catch (error) {
    toast(/** @type {Error} */ (error).message, 'bad');
  }
}
