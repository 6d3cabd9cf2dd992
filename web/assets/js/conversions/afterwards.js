// @ts-check
// What one can do with a finished conversion besides using its result: compare that with the original, or convert again.

import * as api from '../api.js';
import { openConvert } from './convert.js';
import { bytes } from '../format.js';
import { isLadder, kindOf, learn } from './formats.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { reductionText } from './jobtext.js';
import { inputs, loadInputs } from './tempfiles.js';
import { openCompare } from './view/compare.js';

/** @typedef {import('./jobs.js').Job} Job */

/** Whether a job has made a video that still exists. @param {Job} job */
export const isComparable = (job) =>
  job.status === 'completed' && kindOf(job.output_format) === 'video' && !isLadder(job.output_format) && Boolean(job.output_file || job.result);

/** The input of a replacing rule is not where it was. @param {Job} job */
const pathOf = ({ job_id: id, rule_id: rule, proved, input_id: item = '' }) =>
  (rule && proved ? `/space/${encodeURIComponent(item)}/comparison` : `/jobs/${encodeURIComponent(id)}/comparison`);

/** @param {Job} job @param {number} [at] the seconds of the result to show */
export const compare = (job, at) => openCompare({
  name: job.input_file, path: pathOf(job), at,
  facts: [`${bytes(job.input_size_bytes)} → ${bytes(job.output_size_bytes)}`, reductionText(job)].filter(Boolean).join(', '),
});

/** Opens the Convert view or dialog with the input and the settings of a job. @param {Job} job */
export async function convertAgain({ input_id: id = '', input_file: name, output_format: format, options: chosen = {} }) {
  const options = { ...chosen };
  if (/av1$/.test(String(options.video_codec))) options.video_codec = 'av1'; // the job has the encoder that malla chose
  try {
    await Promise.all([loadInputs(), learn()]);
    const temporary = inputs.peek()?.get(id);
    await openConvert([temporary ? { ...temporary, temporary: true } : await api.media(id)], { format, options });
  } catch (error) {
    toast(error.status === 404 ? t('temp.gone', { name }) : error.message, 'bad');
  }
}
