// @ts-check
// The files that the Convert dialog or view is open for, their settings, and the request that starts their conversion.

import { signal } from '../../vendor/preact/signals.js';
import { Draft } from './draft.js';
import { kindOf, optionAbout, optionText } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { refusalText } from '../nodetext.js';
import { remember, remembered } from '../prefs.js';
import { convertMany } from './submit.js';

/** @typedef {import('./submit.js').Input} Input */
/** @typedef {{text: string, field?: string}} Refusal */

/** An error of the API in the words of the page. @param {Error & {body?: {field?: string}}} error @returns {Refusal} */
export function refusalOf({ message, body: { field } = {} }) {
  const labelled = (/** @type {string} */ name) => (optionAbout(name) ? t('convert.quoted', { text: optionText(name) }) : name);
  const text = field && message.startsWith(`${field}: `) ? refusalText(message) : message;
  return { field, text: text.replace(/\b([a-z]+(_[a-z]+)+|crf|(?<=later than )from)\b(?![.=]\w)/g, labelled) };
}

export class Order {
  priority = signal('normal');
  refusal = signal(/** @type {Refusal | null} */ (null));
  /** The files of a batch that were refused. */
  refused = signal(/** @type {{item: Input, why: string}[]} */ ([]));

  /** The formats must be loaded. @param {Input[]} items */
  constructor(items) {
    this.items = signal(items);
    this.kind = items.some((item) => item.kind !== 'audio') ? 'video' : 'audio';
    const last = remembered(`format.${this.kind}`, '');
    this.draft = new Draft(kindOf(last) === this.kind ? last : { video: 'mp4', audio: 'mp3' }[this.kind] ?? '');
  }

  /** The kinds of output that suit the files. */
  get kinds() {
    return this.kind === 'video' ? ['video', 'audio'] : ['audio'];
  }

  /** Starts the conversions, and returns whether all were accepted. The others stay, so that the user can try other settings. */
  async submit() {
    const [all, request, priority] = [this.items.peek(), this.draft.request.peek(), this.priority.peek()];
    [this.refusal.value, this.refused.value] = [null, []];
    const { refused, wrong } = await convertMany(all, { ...request, ...(priority !== 'normal' && { priority }) });
    const [accepted, format] = [all.length - refused.length, request.output_format.toUpperCase()];
    if (accepted) {
      toast(all.length === 1 ? t('convert.accepted', { name: all[0].name, format }) : tn('convert.acceptedAll', accepted, { format }), 'good');
      if (kindOf(request.output_format) === this.kind) remember(`format.${this.kind}`, request.output_format);
    }
    if (!refused.length) return true;
    this.items.value = refused.map(({ item }) => item);
    if (!accepted && wrong) this.refusal.value = refusalOf(wrong);
    else [this.refusal.value, this.refused.value] = [{ text: tn('convert.refused', refused.length) }, refused];
    return false;
  }
}
