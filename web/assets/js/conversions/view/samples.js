// @ts-check
// Asks the node what a conversion would do: its plan, a frame before and after, and its size and time. A change cancels what it makes obsolete.

import { computed, effect, signal } from '../../../vendor/preact/signals.js';
import { isLadder, kindOf } from '../formats.js';
import { refusalOf } from '../order.js';
import { askNode, Pictures } from './pictures.js';
import { subtitleFields } from '../subtitlefiles.js';
import { whenever } from '../whenever.js';

/** @typedef {import('../order.js').Refusal} Refusal */
/** @typedef {{codec?: string, width?: number, height?: number, fps?: number, channels?: number}} TrackFormat */
/**
 * @typedef {object} Track
 * @property {string} type
 * @property {number} [number]
 * @property {string} [language]
 * @property {string} [title]
 * @property {boolean} [default]
 * @property {boolean} [forced]
 * @property {string} [file] the subtitle file that it comes from
 * @property {string} action copy, encode, burn or drop
 * @property {string} reason
 * @property {TrackFormat} source
 * @property {TrackFormat} [output]
 */
/**
 * @typedef {object} Plan
 * @property {string} output_format
 * @property {Record<string, unknown>} options
 * @property {Track[]} tracks
 * @property {{code?: string, text: string, lost: boolean}[]} [note_details]
 * @property {number} input_size_bytes
 * @property {number} [input_seconds]
 * @property {boolean} [finds_crf]
 */
/**
 * @typedef {object} Estimate
 * @property {{size_bytes: number, duration_seconds: number, crf?: number}} expected
 * @property {number[]} [size_range_bytes]
 * @property {number[]} [duration_range_seconds]
 * @property {number} [wait_seconds]
 * @property {number} machines
 * @property {number} [paused_machines]
 * @property {string} [next]
 */

const typing = 200; // ms without a change until the node is asked

/** Options that do not change the picture at a position. */
const isBesidePicture = /^(audio|subtitle|channels$|sample_rate$|bit_depth$|loudness$|bitrate$|camera_data$)/;

/** Whether the picture needs the CRF that the estimate finds. That of one scene is found with the picture. @param {Plan | null} plan */
const needsEstimate = (plan) => Boolean(plan?.finds_crf) && plan?.options.per_scene !== 'true';

export class Samples {
  /** The last plan that was accepted. */
  plan = signal(/** @type {Plan | null} */ (null));
  /** Why the current settings are refused. */
  refusal = signal(/** @type {Refusal | null} */ (null));
  estimate = signal(/** @type {Estimate | null} */ (null));
  estimateFailure = signal('');
  pictures = new Pictures(() => this.#compared(), ({ request, crf }, query, cancelled) => this.#ask('preview', request, cancelled, { ...query, crf }));

  #planned = signal(''); // the request of the plan
  #pictured = signal(''); // the last request for which a picture was shown
  #crf = signal(0); // that an estimate has found
  #draft;
  #item;
  #subtitleFiles;

  /** @param {import('../order.js').Order} order */
  constructor({ items, draft, subtitleFiles }) {
    this.#draft = draft;
    this.#item = items.peek()[0];
    this.#subtitleFiles = subtitleFiles;
  }

  /** The fields of a request that add subtitle files. Their names are not sent, but make it another question. @param {string} format */
  #files(format) {
    return kindOf(format) === 'video' ? { ...subtitleFields(this.#item), names: this.#subtitleFiles.value?.filter(Boolean) ?? [] } : {};
  }

  /** The current settings as a request, without the input. */
  #request = computed(() => ({ ...this.#draft.request.value, ...this.#files(this.#draft.format.value) }));

  /** Whether the plan is that of the current settings. */
  isPlanned = computed(() => this.#planned.value === JSON.stringify(this.#request.value));

  /** @param {string} route @param {object} request @param {AbortSignal} cancelled @param {Record<string, unknown>} [query] */
  #ask(route, request, cancelled, query = {}) {
    return askNode(`/convert/${route}`, { input_file: this.#item.id, temporary: this.#item.temporary, ...request, names: undefined }, query, cancelled);
  }

  /** What the pictures show. */
  #compared() {
    const { output_format: format = '', options = {} } = this.plan.value ?? {};
    const findsCRF = needsEstimate(this.plan.value);
    if (!this.isPlanned.value || (findsCRF && !this.#crf.value)) return null;
    const shown = Object.fromEntries(Object.entries(options).filter(([name]) => !isBesidePicture.test(name) || 'size_mb' in options));
    for (const end of ['from', 'to']) if (end in shown && !('size_mb' in options)) Object.assign(shown, { from: undefined, to: undefined, copy: 'never' });
    const needsFiles = 'burn_subtitles' in options || 'size_mb' in options;
    return { request: { output_format: format, options: shown, ...(needsFiles && this.#files(format)) }, crf: findsCRF ? this.#crf.value : null };
  }

  /** Starts to follow the draft, and returns the function that cancels everything. */
  start() {
    const planning = whenever(() => (this.#draft.isFitted.value && !this.isPlanned.value ? this.#request.value : null), async (request, cancelled) => {
      const plan = await this.#ask('plan', { ...request, estimate: true }, cancelled);
      [this.plan.value, this.refusal.value, this.#planned.value] = [plan, null, JSON.stringify(request)];
    }, (error) => { [this.refusal.value, this.#planned.value] = [refusalOf(error), '']; }, () => (this.plan.peek() ? typing : 0));

    const { isShown, failure } = this.pictures;
    const previewing = this.pictures.start(() => this.plan.value?.input_seconds,
      (query, cancelled) => this.#ask('preview', { output_format: 'mkv' }, cancelled, query));

    // The estimate would take processors from the picture, so it waits for that, unless the picture needs its CRF.
    const releasing = effect(() => {
      if (this.isPlanned.value && (isShown.value || failure.value || needsEstimate(this.plan.value))) this.#pictured.value = this.#planned.value;
    });
    const planned = () => {
      const { output_format: format = '', options } = this.plan.value ?? {};
      const isDue = this.isPlanned.value && this.#pictured.value === this.#planned.value;
      return isDue && !isLadder(format) ? { output_format: format, options, ...this.#files(format) } : null;
    };
    const forgetting = effect(() => { if (!this.isPlanned.value) [this.estimate.value, this.estimateFailure.value, this.#crf.value] = [null, '', 0]; });
    const estimating = whenever(planned, (request, cancelled) => this.#refine(request, cancelled), (error) => {
      this.estimateFailure.value = refusalOf(error).text;
      if (needsEstimate(this.plan.peek())) failure.value = this.estimateFailure.value;
    });
    return () => [planning, previewing, releasing, forgetting, estimating].forEach((stop) => stop());
  }

  /** Improves the estimate until the node has taken all its samples. @param {object} request @param {AbortSignal} cancelled */
  async #refine(request, cancelled) {
    for (let cursor = null; cursor !== undefined;) {
      /** @type {Estimate} */
      const estimate = await this.#ask('estimate', request, cancelled, { cursor });
      const crf = estimate.expected.crf ?? 0;
      if (cursor === null || !estimate.next || Math.abs(crf - this.#crf.peek()) > 3) this.#crf.value = crf;
      [this.estimate.value, cursor] = [estimate, estimate.next];
    }
  }
}
