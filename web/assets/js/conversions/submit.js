// @ts-check
// Sends conversion requests.

import * as api from '../api.js';
import { channel } from '../channel.js';
import { kindOf } from './formats.js';
import { refusalText } from '../nodetext.js';
import { subtitleFields } from './subtitlefiles.js';

/**
 * A file to convert.
 * @typedef {object} Input
 * @property {string} id
 * @property {string} name
 * @property {string} kind audio or video
 * @property {boolean} [temporary] it is not in the library
 */

/** Emitted when conversions have been accepted, with the ids of the jobs, those of their files, and that of their batch or ''. */
export const converted = channel();

/**
 * Splits files into the lists of single requests. A film with subtitle files from this computer needs its own.
 * @param {Input[]} all
 * @param {number} most files per request
 */
export const partsOf = (all, most = 500) => [...Map.groupBy(all, (item) => (subtitleFields(item).subtitles ? item : Boolean(item.temporary))).values()]
  .flatMap((some) => Array.from({ length: Math.ceil(some.length / most) }, (_, n) => some.slice(n * most, (n + 1) * most)));

/** A random id. crypto.randomUUID needs HTTPS. */
export const newID = () => [...crypto.getRandomValues(new Uint32Array(3))].map((n) => n.toString(36)).join('');

/**
 * The fields that keep the result of a temporary file out of the library. Without a new key, the mesh would return an earlier job with the same
 * content, which may be one of `malla transcode`.
 * @param {Input} input
 */
const scopeOf = ({ temporary }) => (temporary ? { temporary, key: newID() } : {});

/**
 * Requests the conversion of some files. Never rejects: wrong is the last error that refused a whole request.
 * @param {Input[]} all
 * @param {{output_format: string} | undefined} ask the body of POST /convert, without the input
 * @param {string} [batch] for files that belong together, but are sent in several calls
 */
export async function convertMany(all, ask, batch = all.length > 1 ? newID() : '') {
  /** @type {{item: Input, why: string}[]} */
  const refused = [];
  /** @type {Map<string, string>} */
  const accepted = new Map(); // id of the job -> id of its file
  /** @type {(Error & {body?: {field?: string}}) | null} */
  let wrong = null;
  const [parts, isVideo] = [partsOf(all), kindOf(ask?.output_format ?? '') === 'video'];
  for (const part of parts) {
    try {
      const input = { input_files: part.map((item) => item.id ?? item.name), ...(isVideo && subtitleFields(part[0])), ...scopeOf(part[0]) };
      /** @type {{jobs: {job_id: string, error?: string}[]}} */
      const { jobs } = await api.convert({ ...input, ...ask, ...(batch && { batch }) });
      for (const [i, job] of jobs.entries()) {
        if (job.error) refused.push({ item: part[i], why: refusalText(job.error) });
        else if (accepted.has(job.job_id)) parts.push([part[i]]); // temporary files with the same content got one job
        else accepted.set(job.job_id, part[i].id);
      }
    } catch (error) {
      if (batch && error.body?.field === 'batch') { // not all nodes are upgraded
        batch = '';
        parts.push(part);
        continue;
      }
      wrong = error;
      refused.push(...part.map((item) => ({ item, why: error.message })));
    }
  }
  if (accepted.size) converted.emit([...accepted.keys()], [...accepted.values()], batch);
  return { refused, wrong, batch };
}
