// @ts-check
// The codec, the mode and the slider of the Convert view. They need no number.
//
// For tests and scripts: #convert-option-video_codec, #convert-mode [data-choice=quality|size|scene], #convert-option-crf, #convert-size.

import { h } from '../../../vendor/preact/preact.js';
import { Choice } from '../../ui/components.js';
import { bytes, percent } from '../../format.js';
import { optionAbout, optionText } from '../formats.js';
import { has, t } from '../../i18n.js';
import { attributesOf, Slider } from '../options.js';

/** @typedef {import('../options.js').Form} Form */
/** @typedef {import('../formats.js').Option} Option */
/** @typedef {{form: Form, option: Option, size: number, isCopied: boolean}} Props size: of the original, in bytes */

const grades = ['excellent', 'veryGood', 'good', 'fair', 'low'];

/** For each codec its lowest CRF, and the highest of each grade. @type {Record<string, number[]>} */
const scales = {
  libx264: [0, 18, 21, 24, 28, 51], libx265: [0, 19, 23, 27, 31, 51], av1: [1, 24, 30, 36, 44, 63],
  'libvpx-vp9': [0, 24, 30, 36, 44, 63], libvpx: [4, 8, 14, 22, 32, 63],
};

const step = 5; // percent of the original's size
const shares = Array.from({ length: 100 / step }, (_, n) => step * (n + 1));

/** The value of size_mb for a share of a file. @type {(size: number, share: number) => string} */
const megabytes = (size, share) => String(Number(((size * share) / 1e8).toPrecision(3)));

/** The options and values that the size slider offers. @param {number} size @returns {[string, string][]} */
export const sizeChoices = (size) => (size ? shares.map((share) => ['size_mb', megabytes(size, share)]) : []);

/** @param {Form['draft']} draft */
const codecOf = (draft) => draft.values.value.video_codec ?? draft.about.value?.codecs?.[0]?.name ?? '';

/** The position in grades. @type {(scale: number[], crf: number) => number} */
const gradeOf = (scale, crf) => Math.max(0, scale.slice(1).findIndex((most) => crf <= most));

/** The CRF with which another codec looks about the same. @type {(crf: number, from: number[], to: number[]) => string} */
function sameQuality(crf, from, to) {
  const at = gradeOf(from, crf);
  return String(Math.max(to[0], Math.round(to[at] + ((to[at + 1] - to[at]) * (crf - from[at])) / (from[at + 1] - from[at]))));
}

/** @param {{form: Form, option: Option}} props */
export function CodecField({ form, option }) {
  const { draft } = form;
  const [value, { crf }] = [codecOf(draft), draft.values.value];
  const choose = (/** @type {string} */ next) => draft.set({
    video_codec: next === option.default ? '' : next,
    ...(crf && scales[value] && scales[next] && { crf: sameQuality(Number(crf), scales[value], scales[next]) }),
  });
  const textOf = (/** @type {string} */ name) =>
    [option.labels?.[name] ?? (name === 'copy' && t('tracks.copy')), has('codec.' + name) && t('codec.' + name)].filter(Boolean).join(' – ') || name;
  const choices = [...new Set([...(option.values ?? []).filter((name) => draft.offers('video_codec', name)), value])];
  return h('div', { class: 'field' }, h('label', { for: 'convert-option-video_codec' }, t('convert.codec')),
    h('select', {
      ...attributesOf(form, 'video_codec'), class: 'select', value,
      onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) => choose(event.currentTarget.value),
    }, choices.map((name) => h('option', { key: name, value: name }, textOf(name)))));
}

/** The mode with its slider; nothing for a codec that has neither. @param {Omit<Props, 'option'>} props */
export function QualityField({ form, size, isCopied }) {
  const { draft } = form;
  const [crf, limit, scene] = ['crf', 'size_mb', 'per_scene'].map((name) => draft.options.value.find((option) => option.name === name));
  const possible = shares.filter((share) => limit && size && draft.offers('size_mb', megabytes(size, share)));
  const values = draft.values.value;
  const mode = values.per_scene === 'true' ? 'scene' : 'size_mb' in values ? 'size' : 'quality';
  const usable = { quality: Boolean(crf), size: possible.length > 0, scene: Boolean(scene) && draft.offers('per_scene', 'true') };
  const modes = /** @type {const} */ (['quality', 'size', 'scene']).filter((name) => usable[name] || (name === mode && mode !== 'quality'));
  /** @type {Record<string, Record<string, string>>} */
  const settings = {
    quality: { per_scene: '', crf: String((scales[codecOf(draft)]?.[3] ?? Number(crf?.default)) - 1) },
    size: { per_scene: '', size_mb: megabytes(size, possible.find((share) => share >= 50) ?? possible[0]) },
    scene: { crf: '', size_mb: '', video_bitrate: '', per_scene: 'true' },
  };
  return modes.length > 0 && h('div', { class: 'field', id: 'convert-mode' },
    h(Choice, {
      label: t('mode.label'), value: mode, choices: modes, text: (name) => t('mode.' + name), choose: (name) => name === mode || draft.set(settings[name]),
    }),
    mode === 'quality' && crf && h(QualitySlider, { form, option: crf, size, isCopied }),
    mode === 'size' && possible.length > 0 && h(SizeSlider, { form, size, least: possible[0] }),
    mode === 'scene' && h('p', { class: 'hint' }, t('mode.sceneHint')));
}

/** @param {Props} props */
function QualitySlider({ form, option, isCopied }) {
  const { crf = '', ...others } = form.draft.values.value;
  const instead = optionAbout('crf')?.conflicts?.find((name) => name in others);
  const [now, scale] = [Number(crf || option.default), scales[codecOf(form.draft)]];
  const said = scale ? `${t('grade.' + grades[gradeOf(scale, now)])} · CRF ${now}` : `CRF ${now}`;
  return h(Slider, {
    ...attributesOf(form, 'crf'), 'aria-label': t('convert.quality'), option, value: crf, set: (value) => form.draft.set({ crf: value }),
    text: instead ? optionText(instead) : isCopied && !crf ? t('compare.original') : said,
  });
}

/** @param {{form: Form, size: number, least: number}} props least: the smallest share that is possible */
function SizeSlider({ form: { draft }, size, least }) {
  const limit = Number(draft.values.value.size_mb) * 1e6 || 0;
  return h(Slider, {
    id: 'convert-size', 'aria-label': optionText('size_mb'), step, option: { name: 'share', type: 'integer', default: '50', min: least, max: 100 },
    value: String(Math.min(100, Math.max(least, Math.round((100 * limit) / size)))), text: `${bytes(limit)} · ${percent(limit / size)}`,
    set: (share) => draft.set({ size_mb: megabytes(size, Number(share)) }),
  });
}
