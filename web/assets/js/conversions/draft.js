// @ts-check
// The settings of a conversion while they are chosen. A preset only fills them in, so what a form shows is what is requested.

import { batch, computed, signal } from '../../vendor/preact/signals.js';
import { isLadder, known, optionAbout } from './formats.js';
import { isByNumber, mainOf, parseTracks } from './tracklist.js';

/** @typedef {import('./formats.js').Option} Option */
/** @typedef {import('./formats.js').Purpose} Preset */
/** @typedef {Record<string, string>} Values */

/** The track that was chosen for an audio format. It is always parked, and leaves the tracks of a video as they are. */
const onlyTrack = 'only_track';

/** Options that suit only one file. They outlast a change of the preset. @type {(name: string, value: string) => boolean} */
const isForOneFile = (name, value) => ['from', 'to', onlyTrack].includes(name)
  || (['audio', 'subtitle', 'burn_subtitles'].includes(name) && isByNumber(value));

/** @type {(name: string, value: string) => boolean} */
const dropsAllTracks = (name, value) => name.endsWith('_languages') && value === 'none';

/** The options that cannot be set beside one, and that one itself. @param {string} name @returns {string[]} */
const rivalsOf = (name) => (name === onlyTrack ? rivalsOf('audio') : [name, ...(optionAbout(name)?.conflicts ?? [])]);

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
  /** The chosen options as text, the newest last. */
  #wishes = signal(/** @type {Values} */ ({}));
  /** The options that were set last, and the number of changes. Even one that changes nothing needs a new check. */
  #last = signal({ newest: /** @type {string[]} */ ([]), turn: 0 });
  /** The options that do not go with the others; see fitting.js. */
  #unfit = signal(/** @type {string[]} */ ([]));
  /** What is left of lists of tracks among those. */
  #instead = signal(/** @type {Values} */ ({}));
  #fitted = signal(''); // the settings for which that is known
  /** The choices that the node refuses; null until it has answered. */
  refused = signal(/** @type {Set<string> | null} */ (null));
  /** Whether those are the choices that it refuses with the current settings. */
  hasChoices = signal(false);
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

  /** The options that count. */
  values = computed(() => {
    const unfit = this.#unfit.value;
    const instead = only(this.#instead.value, (name) => unfit.includes(name.replace('_languages', '')));
    return { ...only(this.#wishes.value, (name) => !unfit.includes(name)), ...instead };
  });

  /** The options that wait until they go with the others. */
  unused = computed(() => only(this.#wishes.value, (name) => this.#unfit.value.includes(name)));

  /** Whether the node has checked the current settings. */
  isFitted = computed(() => this.#fitted.value === JSON.stringify(this.wanted()));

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
    const [its, own] = [asText(basis?.options ?? {}), this.#wishes.value];
    const isSame = Object.keys({ ...its, ...own }).every((name) => its[name] === own[name] || (!(name in its) && isForOneFile(name, own[name])));
    return basis?.format === this.format.value && isSame ? basis : null;
  });

  /** The format and the options, for POST /convert. */
  request = computed(() => ({ output_format: this.format.value, options: this.values.value }));

  /** The options that suit any file. */
  general = computed(() => only(this.values.value, (name, value) => !isForOneFile(name, value)));

  /** The options for any format and codec. What was parked is older, and counts before its stand-in. */
  everything() {
    return { ...this.#parked, ...this.#wishes.peek(), ...this.#parked };
  }

  /** All that the user has chosen for this format. */
  wanted() {
    return { format: this.format.value, wishes: this.#wishes.value, ...this.#last.value };
  }

  /** @param {string[]} newest */
  #changed(newest) {
    this.#last.value = { newest, turn: this.#last.peek().turn + 1 };
  }

  /** Records which options of some settings must wait. @param {ReturnType<Draft['wanted']>} wanted @param {string[]} unfit @param {Values} instead */
  fit(wanted, unfit, instead) {
    [this.#fitted.value, this.#unfit.value, this.#instead.value] = [JSON.stringify(wanted), unfit, instead];
  }

  /** Whether a value is worth offering. The name may also be output_format or purpose. @param {string} name @param {string} value */
  offers(name, value) {
    return !this.refused.value?.has(`${name}=${value}`);
  }

  forgetUnused() {
    this.resume(this.format.peek(), { ...this.values.peek(), ...this.#parked });
  }

  /** Changes all that the user has chosen, also what is parked. @param {(options: Values) => Values} change */
  rewrite(change) {
    this.#refit(() => {
      [this.#wishes.value, this.#parked] = [change({ ...this.#wishes.peek(), ...this.#parked }), {}];
      this.#changed([]);
    });
  }

  /** Continues with earlier settings. @param {string} format @param {Record<string, unknown>} options */
  restore(format, options) {
    batch(() => {
      this.#parked = {};
      [this.format.value, this.#wishes.value, this.#unfit.value] = [format, asText(options), []];
      this.#changed([]);
    });
  }

  /** Like restore, for what everything has returned. @param {string} format @param {Values} options */
  resume(format, options) {
    this.#refit(() => this.restore(format, options));
  }

  /** Replaces the settings with those of a preset, or with the defaults. @param {Preset | null} preset */
  choosePreset(preset) {
    const preceding = asText(this.basis.peek()?.options ?? {});
    const own = only({ ...this.#wishes.peek(), ...this.#parked },
      (name, value) => preceding[name] !== value && (isForOneFile(name, value) || dropsAllTracks(name, value)));
    batch(() => {
      this.basis.value = preset;
      this.restore(preset?.format ?? this.format.peek(), preset?.options ?? {});
      const its = this.#wishes.peek();
      const free = only(own, (name) => !rivalsOf(name).some((other) => other in its));
      this.#place(free);
      this.#wishes.value = { ...its, ...this.#wishes.peek() };
    });
  }

  /** @param {string} format */
  chooseFormat(format) {
    this.#refit(() => {
      if (isLadder(format) && this.preset.peek()) this.choosePreset(null); // its codec may not play in every browser
      this.format.value = format;
      this.#changed([]);
    });
  }

  /** Chooses the one track of an audio format. @param {string} number */
  chooseOnlyTrack(number) {
    this.#refit(() => {
      this.#parked[onlyTrack] = number;
      this.#changed(['audio']);
    });
  }

  /** Sets options, and clears those that conflict with them. '' clears one. @param {Values} changes */
  set(changes) {
    const [before, given] = [this.#wishes.peek(), only(changes, (_, value) => value !== '')];
    const cleared = [...Object.keys(changes), ...Object.keys(given).flatMap((name) => optionAbout(name)?.conflicts ?? [])];
    // The bit rate of a preset is for its own number of channels.
    if ('channels' in changes && !this.#editsPreset && before.audio_bitrate === this.basis.peek()?.options.audio_bitrate) cleared.push('audio_bitrate');
    if (cleared.includes('audio')) cleared.push(onlyTrack);
    const stays = (/** @type {string} */ name) => !cleared.includes(name);
    this.#parked = only(this.#parked, stays);
    const change = () => {
      this.#wishes.value = { ...only(before, stays), ...given };
      this.#changed(Object.keys(given));
      this.#unfit.value = this.#unfit.peek().filter(stays);
    };
    if (`${this.about.peek()?.kind}_codec` in changes) this.#refit(change);
    else batch(change);
  }

  /** What the format and its codec take of some options. An audio format has exactly one track. @param {Values} all */
  #taken(all) {
    const isAudio = this.about.peek()?.kind === 'audio';
    const main = isAudio && (all[onlyTrack] ?? mainOf(parseTracks(all.audio))?.source);
    const track = main ? { audio: main, audio_languages: '' } : null;
    const given = only({ ...all, ...track }, (name, value) => value !== '' && !(isAudio && dropsAllTracks(name, value)));
    return only(given, (name, value) => accepts(this.options.peek().find((option) => option.name === name), value));
  }

  /** Makes some options the chosen ones, and parks those that do not apply. @param {Values} all */
  #place(all) {
    const taken = this.#taken(all);
    this.#wishes.value = taken;
    this.#parked = only({ ...(taken.audio && { audio: '' }), ...all }, (name, value) => taken[name] !== value); // '': a video keeps its usual tracks
  }

  /** Changes the format or the codec, and keeps the choices that still apply. @param {() => void} change */
  #refit(change) {
    batch(() => {
      change();
      const all = this.everything();
      const choice = `${this.about.peek()?.kind}_codec`; // it decides on the other options
      this.#unfit.value = [];
      this.#wishes.value = this.#taken(only(all, (name) => name === choice));
      this.#place(all);
    });
  }
}
