// @ts-check
// The files that the Convert dialog or view is open for, their settings, and the request that starts their conversion.

import { effect, signal } from '../../vendor/preact/signals.js';
import { Draft } from './draft.js';
import { keepFitted } from './fitting.js';
import { kindOf, optionAbout, optionText } from './formats.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { refusalText } from '../nodetext.js';
import { remember, remembered } from '../prefs.js';
import { convertMany } from './submit.js';
import { subtitlesOf } from './subtitlefiles.js';

/** @typedef {import('./submit.js').Input} Input */
/** @typedef {import('./draft.js').Values} Values */
/** @typedef {import('./formats.js').Purpose} Preset */
/** @typedef {{text: string, field?: string}} Refusal */

/** An error of the API in the words of the page. @param {Error & {body?: {field?: string}}} error @returns {Refusal} */
export function refusalOf({ message, body: { field } = {} }) {
  const labelled = (/** @type {string} */ name) => (optionAbout(name) ? t('convert.quoted', { text: optionText(name) }) : name);
  const text = field && message.startsWith(`${field}: `) ? refusalText(message) : message;
  return { field, text: text.replace(/\b([a-z]+(_[a-z]+)+|crf|(?<=later than )from)\b(?![.=]\w)/g, labelled) };
}

const unfinishedOrders = 20; // whose settings are remembered

/** @typedef {{format: string, options: Values, preset?: string, files?: string[] | null}} Settings */

/** The settings that were left without converting, the newest last. @returns {(Settings & {key: string})[]} */
function unfinished() {
  try {
    return [...JSON.parse(remembered('unfinished orders', '[]'))];
  } catch {
    return [];
  }
}

export class Order {
  priority = signal('normal');
  refusal = signal(/** @type {Refusal | null} */ (null));
  /** The files of a batch that were refused. */
  refused = signal(/** @type {{item: Input, why: string}[]} */ ([]));
  /** What the user should know before converting. */
  notice = signal('');
  /** The files that the numbers of subtitles mean; see view/renumber.js. Null until they are known. */
  subtitleFiles = signal(/** @type {string[] | null} */ (null));
  /** Checks that the input is still as it is shown. */
  isCurrent = () => Promise.resolve(true);
  #key;

  /** The formats must be loaded. @param {Input[]} items @param {Preset[]} own presets that only this order has */
  constructor(items, own) {
    this.items = signal(items);
    this.own = own;
    this.#key = [items[0].id, items.at(-1)?.id, items.length].join();
    this.kind = items.some((item) => item.kind !== 'audio') ? 'video' : 'audio';
    const last = remembered(`format.${this.kind}`, '');
    this.draft = new Draft(kindOf(last) === this.kind ? last : { video: 'mp4', audio: 'mp3' }[this.kind] ?? '');
  }

  /** The kinds of output that suit the files. */
  get kinds() {
    return this.kind === 'video' ? ['video', 'audio'] : ['audio'];
  }

  /** Continues with the settings that the user left for these files, and returns whether there are any. @param {Preset[]} presets */
  resume(presets) {
    const { format = '', options = {}, preset, files = null } = unfinished().find(({ key }) => key === this.#key) ?? {};
    if (!kindOf(format)) return false;
    this.draft.basis.value = presets.find(({ name }) => name === preset) ?? null;
    this.draft.resume(format, options);
    this.subtitleFiles.value = files;
    return true;
  }

  /** @param {Settings} [settings] without them, the order is forgotten */
  #remember(settings) {
    const all = [...unfinished().filter(({ key }) => key !== this.#key), ...(settings ? [{ key: this.#key, ...settings }] : [])];
    remember('unfinished orders', JSON.stringify(all.slice(-unfinishedOrders)));
  }

  /**
   * Keeps the settings acceptable, and remembers them when they change. Returns the function that stops that.
   * @param {Pick<NonNullable<Parameters<typeof keepFitted>[1]>, 'choices' | 'presets'>} offered
   */
  start(offered) {
    const extras = () => [this.subtitleFiles.value?.filter(Boolean) ?? [], subtitlesOf({ media: this.items.value[0].id }).map(({ data }) => data.length)];
    const fitting = keepFitted(this.draft, { ...offered, items: () => this.items.value, extras });
    const [{ turn: first }, isResumed] = [this.draft.wanted(), unfinished().some(({ key }) => key === this.#key)];
    const remembering = effect(() => {
      const [{ format, turn }, files] = [this.draft.wanted(), this.subtitleFiles.value];
      if (turn !== first || isResumed) this.#remember({ format, options: this.draft.everything(), preset: this.draft.basis.value?.name, files });
    });
    return () => [fitting, remembering].forEach((stop) => stop());
  }

  /** Waits until the settings are checked, and returns whether they are still those that the user has seen. */
  async #isAsSeen() {
    const { isFitted, unused } = this.draft;
    const seen = Object.keys(unused.peek());
    let stop = () => {};
    await new Promise((done) => { stop = isFitted.subscribe((is) => is && done(null)); });
    stop();
    return Object.keys(unused.peek()).every((name) => seen.includes(name));
  }

  /** Starts the conversions, and returns whether all were accepted. The others stay, so that the user can try other settings. */
  async submit() {
    if (!(await this.isCurrent()) || !(await this.#isAsSeen())) return false;
    const [all, request, priority] = [this.items.peek(), this.draft.request.peek(), this.priority.peek()];
    [this.refusal.value, this.refused.value] = [null, []];
    const { refused, wrong } = await convertMany(all, { ...request, ...(priority !== 'normal' && { priority }) });
    const [accepted, format] = [all.length - refused.length, request.output_format.toUpperCase()];
    if (accepted) {
      toast(all.length === 1 ? t('convert.accepted', { name: all[0].name, format }) : tn('convert.acceptedAll', accepted, { format }), 'good');
      if (kindOf(request.output_format) === this.kind) remember(`format.${this.kind}`, request.output_format);
    }
    if (!refused.length) {
      this.#remember();
      return true;
    }
    this.items.value = refused.map(({ item }) => item);
    if (!accepted && wrong) this.refusal.value = refusalOf(wrong);
    else [this.refusal.value, this.refused.value] = [{ text: tn('convert.refused', refused.length) }, refused];
    return false;
  }
}
