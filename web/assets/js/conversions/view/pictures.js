// @ts-check
// What a comparison shows: a frame before and after at a position, or a few seconds in motion from there, and the thumbnails of the timeline.

import { computed, signal } from '../../../vendor/preact/signals.js';
import { refusalOf } from '../order.js';
import { call } from '../../request.js';
import { whenever } from '../whenever.js';

/** @typedef {{type: string, width: number, height: number, data: string}} Picture */
/**
 * @typedef {object} Preview
 * @property {number} at_seconds
 * @property {number} [seconds] the length of a finished result
 * @property {Picture} original
 * @property {Picture} [result]
 * @property {Picture} [motion] a clip with the original above the result
 * @property {number[]} crop
 * @property {boolean} [subtitles_hidden]
 * @property {boolean} [approximate]
 */
/** @typedef {Record<string, unknown>} Query */

const dragging = 125; // ms without a move until the node is asked
export const thumbnailCount = 8;

/** The URL of a picture. @param {Picture} picture */
export const addressOf = ({ type, data }) => `data:${type};base64,${data}`;

/**
 * Asks a question that changes nothing: with a body by POST, otherwise by GET.
 * @param {string} path
 * @param {object | undefined} json
 * @param {Query} query null is left out
 * @param {AbortSignal} cancelled
 */
export function askNode(path, json, query, cancelled) {
  const words = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== null).map(([name, value]) => [name, String(value)]));
  return call(`${path}${path.includes('?') ? '&' : '?'}${words}`, { method: json ? 'POST' : 'GET', json, repeats: true, reads: true, cancelled });
}

/** @template Q */
export class Pictures {
  /** The seconds to compare; null lets the node choose. */
  position = signal(/** @type {number | null} */ (null));
  preview = signal(/** @type {Preview | null} */ (null));
  failure = signal('');
  thumbnails = signal(/** @type {string[]} */ ([]));
  /** Whether the user wants motion. */
  moves = signal(false);
  /** The motion from the frame that is shown, once it has arrived. */
  clip = signal(/** @type {Picture | null} */ (null));
  clipFailure = signal('');

  #shown = signal(''); // the question of the preview
  #pinned = /** @type {number | null} */ (null); // the position that the node chose
  #subject;
  #ask;

  /**
   * @param {() => Q | null} subject what is compared; null while that is unknown
   * @param {(subject: Q, query: Query, cancelled: AbortSignal) => Promise<Preview>} ask
   */
  constructor(subject, ask) {
    this.#subject = subject;
    this.#ask = ask;
  }

  /** Whether the preview is that of the current subject and position. */
  isShown = computed(() => this.#shown.value === JSON.stringify(this.#question()));

  /** The seconds that the timeline shows. */
  at = computed(() => this.position.value ?? this.preview.value?.at_seconds ?? 0);

  #question() {
    const subject = this.#subject();
    return subject && { subject, at: this.position.value };
  }

  /**
   * Starts to follow the subject, and returns the function that cancels everything.
   * @param {() => number | undefined} length of the film
   * @param {(query: Query, cancelled: AbortSignal) => Promise<Preview>} [thumbnail] without it, the timeline has none
   */
  start(length, thumbnail) {
    const previewing = whenever(() => this.#question(), async (question, cancelled) => {
      this.failure.value = '';
      if (this.isShown.peek()) return; // a setting has changed that the picture does not depend on
      const preview = await this.#ask(question.subject, { at: question.at ?? this.#pinned }, cancelled);
      this.#pinned ??= preview.at_seconds + 0.001;
      [this.clip.value, this.preview.value, this.#shown.value] = [null, preview, JSON.stringify(question)];
    }, (error) => { this.failure.value = refusalOf(error).text; }, () => (this.position.peek() === null ? 0 : dragging));

    const lacksClip = () => this.moves.value && this.isShown.value && !this.clip.value;
    const filming = whenever(() => (lacksClip() ? this.#question() : null), async ({ subject, at }, cancelled) => {
      this.clipFailure.value = '';
      this.clip.value = (await this.#ask(subject, { at: at ?? this.#pinned, motion: true }, cancelled)).motion ?? null;
    }, (error) => { this.clipFailure.value = refusalOf(error).text; });

    const drawing = whenever(() => (this.preview.value && length()) || null, async (seconds, cancelled) => {
      for (let n = 0; thumbnail && n < thumbnailCount; n++) {
        const { original } = await thumbnail({ at: (seconds * (n + 0.5)) / thumbnailCount, thumbnail: true }, cancelled);
        this.thumbnails.value = [...this.thumbnails.peek(), addressOf(original)];
      }
    }, () => {}); // the timeline works without them
    return () => [previewing, filming, drawing].forEach((stop) => stop());
  }
}
