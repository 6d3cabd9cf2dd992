// @ts-check
// Asks the node what a conversion would do: its plan, a frame before and after, and its size and time. A change cancels what it makes obsolete.

import { computed, effect, signal } from '../../../vendor/preact/signals.js';
import { refusalOf } from '../order.js';
import { call } from '../../request.js';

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
/** @typedef {{type: string, width: number, height: number, data: string}} Picture */
/** @typedef {{at_seconds: number, original: Picture, result?: Picture, crop: number[], subtitles_hidden?: boolean}} Preview */
/** @typedef {{expected: {size_bytes: number, duration_seconds: number, crf?: number}, machines: number, next?: string}} Estimate */

const typing = 250; // ms without a change until the node is asked
export const thumbnailCount = 8;

/** Options that do not change the picture at a position. */
const isBesidePicture = /^(audio|subtitle|channels$|sample_rate$|bit_depth$|loudness$|bitrate$|camera_data$)/;

/** The URL of a picture. @param {Picture} picture */
export const addressOf = ({ type, data }) => `data:${type};base64,${data}`;

/**
 * Runs work whenever its question changes, after cancelling the previous run. It does not run for null.
 * @template Q
 * @param {() => Q | null} question
 * @param {(question: Q, cancelled: AbortSignal) => Promise<void>} work
 * @param {(error: Error) => void} fail
 * @param {() => number} [delay] in ms
 */
function whenever(question, work, fail, delay = () => 0) {
  const text = computed(() => JSON.stringify(question()));
  return effect(() => {
    const [asked, run] = [JSON.parse(text.value), new AbortController()];
    const timer = asked && setTimeout(() => work(asked, run.signal).catch((error) => run.signal.aborted || fail(error)), delay());
    return () => { clearTimeout(timer); run.abort(); };
  });
}

export class Samples {
  /** The last plan that was accepted. */
  plan = signal(/** @type {Plan | null} */ (null));
  /** Why the current settings are refused. */
  refusal = signal(/** @type {Refusal | null} */ (null));
  /** The seconds to compare; null lets the node choose. */
  position = signal(/** @type {number | null} */ (null));
  preview = signal(/** @type {Preview | null} */ (null));
  previewFailure = signal('');
  estimate = signal(/** @type {Estimate | null} */ (null));
  estimateFailure = signal('');
  thumbnails = signal(/** @type {string[]} */ ([]));

  #planned = signal(''); // the request of the plan
  #previewed = signal(''); // the question of the preview
  #compared = signal(''); // the last request for which a picture was shown
  #crf = signal(0); // that an estimate has found
  #pinned = /** @type {number | null} */ (null); // the position that the node chose
  #draft;
  #input;

  /** @param {import('../submit.js').Input} item @param {import('../draft.js').Draft} draft */
  constructor({ id, temporary }, draft) {
    this.#draft = draft;
    this.#input = { input_file: id, temporary };
  }

  /** Whether the plan is that of the current settings. */
  isPlanned = computed(() => this.#planned.value === JSON.stringify(this.#draft.request.value));

  /** Whether the preview is that of the current settings and position. */
  isShown = computed(() => this.isPlanned.value && this.#previewed.value === JSON.stringify(this.#previewQuestion()));

  /** @param {string} route @param {object} request @param {AbortSignal} cancelled @param {Record<string, unknown>} [query] */
  #ask(route, request, cancelled, query = {}) {
    const words = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== null).map(([name, value]) => [name, String(value)]));
    return call(`/convert/${route}?${words}`, { method: 'POST', json: { ...this.#input, ...request }, repeats: true, reads: true, cancelled });
  }

  #previewQuestion() {
    const { output_format: format = '', options = {}, finds_crf: findsCRF } = this.plan.value ?? {};
    if (!format || this.refusal.value || (findsCRF && !this.#crf.value)) return null;
    const shown = Object.fromEntries(Object.entries(options).filter(([name]) => !isBesidePicture.test(name) || 'size_mb' in options));
    for (const end of ['from', 'to']) if (end in shown && !('size_mb' in options)) Object.assign(shown, { from: undefined, to: undefined, copy: 'never' });
    return { request: { output_format: format, options: shown }, at: this.position.value, crf: findsCRF ? this.#crf.value : null };
  }

  /** Starts to follow the draft, and returns the function that cancels everything. */
  start() {
    const planning = whenever(() => this.#draft.request.value, async (request, cancelled) => {
      const plan = await this.#ask('plan', { ...request, estimate: true }, cancelled);
      [this.plan.value, this.refusal.value, this.#planned.value] = [plan, null, JSON.stringify(request)];
    }, (error) => { [this.refusal.value, this.#planned.value] = [refusalOf(error), '']; }, () => (this.plan.peek() ? typing : 0));

    const previewing = whenever(() => this.#previewQuestion(), async (question, cancelled) => {
      this.previewFailure.value = '';
      /** @type {Preview} */
      const preview = await this.#ask('preview', question.request, cancelled, { at: question.at ?? this.#pinned, crf: question.crf });
      this.#pinned ??= preview.at_seconds + 0.001;
      [this.preview.value, this.#previewed.value] = [preview, JSON.stringify(question)];
    }, (error) => { this.previewFailure.value = refusalOf(error).text; }, () => (this.position.peek() === null ? 0 : typing / 2));

    // The estimate would take processors from the picture, so it waits for that, unless the picture needs its CRF.
    const releasing = effect(() => {
      if (this.isPlanned.value && (this.isShown.value || this.previewFailure.value || this.plan.value?.finds_crf)) this.#compared.value = this.#planned.value;
    });
    const planned = () => {
      const { output_format: format, options } = this.plan.value ?? {};
      return this.isPlanned.value && this.#compared.value === this.#planned.value ? { output_format: format, options } : null;
    };
    const forgetting = effect(() => { if (!this.isPlanned.value) [this.estimate.value, this.estimateFailure.value, this.#crf.value] = [null, '', 0]; });
    const estimating = whenever(planned, (request, cancelled) => this.#refine(request, cancelled), (error) => {
      this.estimateFailure.value = refusalOf(error).text;
      if (this.plan.peek()?.finds_crf) this.previewFailure.value = this.estimateFailure.value;
    });

    const drawing = whenever(() => (this.preview.value && this.plan.value?.input_seconds) || null, async (seconds, cancelled) => {
      for (let n = 0; n < thumbnailCount; n++) {
        const { original } = await this.#ask('preview', { output_format: 'mkv' }, cancelled, { at: (seconds * (n + 0.5)) / thumbnailCount, thumbnail: true });
        this.thumbnails.value = [...this.thumbnails.peek(), addressOf(original)];
      }
    }, () => {}); // the timeline works without them
    return () => [planning, previewing, releasing, forgetting, estimating, drawing].forEach((stop) => stop());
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
