// @ts-check
// The settings of a conversion while they are chosen. A preset only fills them in, so what a form shows is what is requested.

import { batch, computed, signal } from '../../vendor/preact/signals.js';
import { known, optionAbout } from './formats.js';

/** @typedef {import('./formats.js').Option} Option */
/** @typedef {import('./formats.js').Purpose} Preset */
/** @typedef {Record<string, string>} Values */

/** Options that suit only one file. They outlast a change of the preset, and are not saved in one. @type {(name: string, value: string) => boolean} */
const isForOneFile = (name, value) => name === 'from' || name === 'to'
  || (['audio', 'subtitle', 'burn_subtitles'].includes(name) && /^\d+(:default)?(;\d+(:default)?)*$/.test(value));

/** @type {(name: string, value: string) => boolean} */
const dropsAllTracks = (name, value) => name.endsWith('_languages') && value === 'none';

/** @type {(values: Values, keep: (name: string, value: string) => boolean) => Values} */
const only = (values, keep) => Object.fromEntries(Object.entries(values).filter(([name, value]) => keep(name, value)));

/** @type {(options: Record<string, unknown>) => Values} */
const asText = (options) => Object.fromEntries(Object.entries(options).map(([name, value]) => [name, String(value)]));

/** Whether an option can have a value, as far as the page can tell. @type {(option: Option | undefined, value: string) => boolean} */
function accepts(option, value) {
  if (option?.values?.length) return option.values.includes(value);
  return option !== undefined && !(option.type === 'integer' && Number(value) > (option.max ?? Infinity));
}

export class Draft {
  /** The chosen options, as text. */
  values = signal(/** @type {Values} */ ({}));
  /** The preset that was chosen last. */
  basis = signal(/** @type {Preset | null} */ (null));
  /** Choices that the format or the codec does not take. They return with one that does. @type {Values} */
  #parked = {};
  #editsPreset;

  /** @param {string} format @param {boolean} [editsPreset] then the preset's options are the user's own */
  constructor(format, editsPreset = false) {
    this.#editsPreset = editsPreset;
    this.format = signal(format);
  }

  /** The description of the format. */
  about = computed(() => known.value.formats.find(({ name }) => name === this.format.value));

  /** The options of the format and its codec. */
  options = computed(() => {
    const { kind = '', codecs = [], options = [] } = this.about.value ?? {};
    const choice = `${kind}_codec`;
    const listed = codecs.find(({ name }) => name === this.values.value[choice])?.options ?? options;
    const labels = Object.fromEntries(codecs.filter(({ name }) => name !== 'copy').map(({ name, label }) => [name, label]));
    const values = [...Object.keys(labels), 'copy'];
    return listed.map((option) => (option.name === choice && codecs.length ? { ...option, values, labels } : option));
  });

  /** The preset, if the settings are still its own. */
  preset = computed(() => {
    const basis = this.basis.value;
    const [its, own] = [asText(basis?.options ?? {}), this.values.value];
    const isSame = Object.keys({ ...its, ...own }).every((name) => its[name] === own[name] || (!(name in its) && isForOneFile(name, own[name])));
    return basis?.format === this.format.value && isSame ? basis : null;
  });

  /** The format and the options, for POST /convert. */
  request = computed(() => ({ output_format: this.format.value, options: this.values.value }));

  /** The options that suit any file. */
  general = computed(() => only(this.values.value, (name, value) => !isForOneFile(name, value)));

  /** Replaces the settings with those of a preset, or with the defaults. @param {Preset | null} preset */
  choosePreset(preset) {
    const preceding = asText(this.basis.peek()?.options ?? {});
    const own = only({ ...this.#parked, ...this.values.peek() },
      (name, value) => preceding[name] !== value && (isForOneFile(name, value) || dropsAllTracks(name, value)));
    batch(() => {
      this.basis.value = preset;
      this.format.value = preset?.format ?? this.format.peek();
      this.values.value = asText(preset?.options ?? {});
      const isFree = (/** @type {string} */ name) => ![name, ...(optionAbout(name)?.conflicts ?? [])].some((other) => other in this.values.peek());
      this.set(only(own, (name, value) => isFree(name) && this.#takes(name, value)));
      this.#parked = only(own, isFree);
    });
  }

  /** @param {string} format */
  chooseFormat(format) {
    this.#refit(() => { this.format.value = format; });
  }

  /** Sets options, and clears those that conflict with them. '' clears one. @param {Values} changes */
  set(changes) {
    const before = this.values.peek();
    const cleared = Object.keys(only(changes, (_, value) => value !== '')).flatMap((name) => optionAbout(name)?.conflicts ?? []);
    // The bit rate of a preset is for its own number of channels.
    if ('channels' in changes && !this.#editsPreset && before.audio_bitrate === this.basis.peek()?.options.audio_bitrate) cleared.push('audio_bitrate');
    this.#parked = only(this.#parked, (name) => !(name in changes) && !cleared.includes(name));
    const change = () => { this.values.value = only({ ...only(before, (name) => !cleared.includes(name)), ...changes }, (_, value) => value !== ''); };
    if (`${this.about.peek()?.kind}_codec` in changes) this.#refit(change);
    else change();
  }

  /** Whether the format and its codec take a value. An audio format has exactly one track. @param {string} name @param {string} value */
  #takes(name, value) {
    if (this.about.peek()?.kind === 'audio' && ((name === 'audio' && /[;:]/.test(value)) || dropsAllTracks(name, value))) return false;
    return accepts(this.options.peek().find((option) => option.name === name), value);
  }

  /** Changes the format or the codec, and keeps the choices that still apply. @param {() => void} change */
  #refit(change) {
    batch(() => {
      change();
      const all = { ...this.#parked, ...this.values.peek() };
      const choice = `${this.about.peek()?.kind}_codec`; // it decides on the other options
      this.values.value = only(all, (name, value) => name === choice && this.#takes(name, value));
      this.values.value = only(all, (name, value) => this.#takes(name, value));
      this.#parked = only(all, (name) => !(name in this.values.peek()));
    });
  }
}
