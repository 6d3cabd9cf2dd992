// @ts-check
// The Convert view: the whole window for one film, which shows what the conversion will do before it starts.
//
// For tests and scripts: #convert-preset, #convert-notes li[data-lost].

import { useEffect, useMemo } from '../../../vendor/preact/hooks.js';
import { h } from '../../../vendor/preact/preact.js';
import { Comparison } from './comparison.js';
import { icon } from '../../ui/components.js';
import { CropField } from './crop.js';
import { Estimate } from './estimate.js';
import { purposeText } from '../formats.js';
import { t } from '../../i18n.js';
import { noteText } from '../../nodetext.js';
import { FormatField, OptionField, OptionGroups } from '../options.js';
import { offeredPresets, OrderForm, presetsFor, SavePreset } from '../orderform.js';
import { PriorityField } from '../priority.js';
import { CodecField, QualityField, sizeChoices } from './quality.js';
import { followSubtitles } from './renumber.js';
import { Samples } from './samples.js';
import { Timeline } from './timeline.js';
import { BurnField, SubtitleFiles, trackChoices, TrackList, VideoTrack } from './tracks.js';

/** @typedef {import('../order.js').Order} Order */
/** @typedef {import('./samples.js').Track} Track */

/** @param {{order: Order}} props */
export function FilmView({ order }) {
  const { draft } = order;
  const samples = useMemo(() => new Samples(order), [order]);
  useEffect(() => samples.start(), [samples]);
  useEffect(() => followSubtitles(order), [order]);
  useEffect(() => order.start({
    presets: () => presetsFor(order),
    choices: () => [...sizeChoices(samples.plan.value?.input_size_bytes ?? 0), ...trackChoices(draft, samples.plan.value?.tracks ?? [])],
  }), [samples]);
  const refusal = order.refusal.value ?? samples.refusal.value;
  const form = { draft, id: 'convert', wrong: refusal?.field };
  const { tracks = [], options: planned = {}, input_seconds: seconds, input_size_bytes: size = 0 } = samples.plan.value ?? {};
  const { pictures } = samples;
  const isCopied = tracks.some(({ type, action }) => type === 'video' && action === 'copy');
  const [codec, crop, burn, ladder] = ['video_codec', 'crop', 'burn_subtitles', 'ladder']
    .map((name) => draft.options.value.find((option) => option.name === name));
  const own = {
    video_codec: null, crf: null, ladder: null, from: null, to: null,
    crop: crop && h(CropField, { key: 'crop', form, option: crop, found: planned.crop }),
    burn_subtitles: burn && h(BurnField, { key: 'burn', form, option: burn, tracks }),
  };
  return h(OrderForm, { order, refusal, needsButton: true, isPlanned: samples.isPlanned.value || Boolean(refusal), foot: h(Estimate, { order, samples }) },
    h('div', { class: 'convert-film' },
      h('div', { class: 'convert-stage' },
        h(Comparison, { pictures, waiting: t('compare.loading'), remark: samples.refusal.value ? t('compare.refused') : '', instead: labelOfVideo(tracks) }),
        h(Timeline, { form, pictures, seconds }), h(Notes, { samples })),
      h('div', { class: 'convert-settings' },
        h(PresetField, { order }),
        h(FormatField, { form, kinds: order.kinds }),
        ladder && h('p', { id: 'convert-ladder', class: 'hint' }, t('convert.ladderHint')),
        ladder && h(OptionField, { form, option: ladder }),
        codec && h(CodecField, { form, option: codec }),
        codec && h(QualityField, { form, size, isCopied }),
        h(VideoTrack, { tracks }),
        h(TrackList, { form, tracks, type: 'audio', label: t('convert.group.audio') }),
        h(TrackList, { form, tracks, type: 'subtitle', label: t('convert.group.subtitles') }),
        codec && h(SubtitleFiles, { film: order.items.value[0] }),
        h('div', { class: 'option-groups' }, h(OptionGroups, { form, own, more: h(PriorityField, { priority: order.priority }) })),
        h(SavePreset, { order, tracks }))));
}

/** The label of the result while there is no sample. @param {Track[]} tracks */
function labelOfVideo(tracks) {
  const action = tracks.find((track) => track.type === 'video' && track.action !== 'drop')?.action;
  return t(!action ? 'compare.noVideo' : action === 'copy' ? 'compare.copied' : 'compare.result');
}

/** @param {{order: Order}} props */
function PresetField({ order }) {
  const { draft } = order;
  const all = offeredPresets(order);
  const custom = '/'; // no preset has this name
  const value = draft.preset.value?.name ?? (Object.keys(draft.general.value).length ? custom : '');
  return h('div', { class: 'field' }, h('label', { for: 'convert-preset' }, t('convert.for')),
    h('select', {
      class: 'select', id: 'convert-preset', value,
      onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) =>
        draft.choosePreset(all.find(({ name }) => name === event.currentTarget.value) ?? null),
    },
    value === custom && h('option', { value: custom }, t('convert.own')),
    h('option', { value: '' }, t('convert.defaults')),
    all.map((preset) => h('option', { key: preset.name, value: preset.name }, purposeText(preset)))));
}

/** What will be lost or changed. @param {{samples: Samples}} props */
function Notes({ samples: { plan, refusal } }) {
  const notes = refusal.value ? [] : plan.value?.note_details?.toSorted((a, b) => Number(b.lost) - Number(a.lost)) ?? [];
  return h('div', {
    id: 'convert-notes', class: 'convert-notes', role: 'region', tabIndex: notes.length ? 0 : undefined, 'aria-labelledby': 'convert-notes-title',
  },
    h('h3', { id: 'convert-notes-title', hidden: !notes.length }, t('convert.notes')),
    h('ul', { 'aria-live': 'polite' }, notes.map((note) =>
      h('li', { key: note.text, 'data-lost': note.lost }, icon(note.lost ? 'alert' : 'info', 'icon-small'), noteText(note)))));
}
