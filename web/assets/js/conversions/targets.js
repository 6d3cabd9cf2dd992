// @ts-check
// The buttons that convert the files of the drop zone with one click, and what each of them loses.
//
// For tests and scripts: [data-format=NAME] and [data-preset=NAME], with data-lost=true|false once that is known; #tray-losses.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { icon } from '../ui/components.js';
import { decimal } from '../format.js';
import { formatText, known, learn, purposeText } from './formats.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { LossList, lossTexts, useOutcomes } from './outcomes.js';
import { loadPresets, presetFacts, presets } from './presets.js';

/** @typedef {{output_format: string, preset?: string}} Output */

const mostChecked = 128; // files

/**
 * @param {object} props
 * @param {import('./submit.js').Input[]} props.items those that are being uploaded have no id
 * @param {boolean} props.hasVideo
 * @param {(output: Output) => unknown} props.choose
 * @param {import('../ui/components.js').Children} [props.children] further buttons
 */
export function Targets({ items, hasVideo, choose, children }) {
  useEffect(() => { learn().then(loadPresets).catch((error) => toast(error.message, 'bad')); }, []);
  /** @type {<T extends {kind: string}>(all: T[]) => T[]} */
  const suited = (all) => (hasVideo ? ['video', 'audio'] : ['audio']).flatMap((kind) => all.filter((one) => one.kind === kind));
  /** @type {{text: string, title: string, output: Output}[]} */
  const all = [
    ...suited(known.value.formats).map((one) => ({ text: one.name.toUpperCase(), title: formatText(one), output: { output_format: one.name } })),
    ...suited(presets.value).map((one) => ({ text: purposeText(one), title: presetFacts(one), output: { output_format: one.format, preset: one.name } })),
  ];
  const arrived = items.filter(({ id }) => id);
  const count = arrived.length === items.length ? arrived.length : 2 ** Math.floor(Math.log2(arrived.length)); // do not ask again for each upload
  const checked = arrived.slice(0, Math.min(count, mostChecked));
  const outcomes = useOutcomes(checked, all.map(({ output }) => output));
  const speaksForAll = checked.length === 0 || checked.length === items.length; // without files, only the mesh refuses
  const targets = all.map((target, at) => ({
    ...target, isKnown: at in outcomes, losses: lossTexts(outcomes[at], checked.length),
    isRefused: speaksForAll && outcomes[at]?.refused === Math.max(1, checked.length),
  }));
  const buttons = (/** @type {boolean} */ arePresets) => targets.filter(({ output, isRefused }) => !isRefused && Boolean(output.preset) === arePresets)
    .map(({ text, title, output, losses, isKnown }) => h('button', {
      key: text, class: 'button compact', type: 'button', title: [title, ...losses].join('\n'), onClick: () => choose(output),
      'data-preset': output.preset, 'data-format': arePresets ? undefined : output.output_format, 'data-lost': isKnown ? losses.length > 0 : undefined,
    }, text, icon('alert', 'icon-small')));
  const lossy = Map.groupBy(targets.filter(({ losses }) => losses.length), ({ losses }) => losses.join('\n'));
  return [
    h('div', { key: 'formats' }, buttons(false)),
    h('div', { key: 'presets' }, buttons(true), children),
    lossy.size > 0 && h('details', { key: 'losses', id: 'tray-losses', class: 'tray-earlier', open: targets.every(({ isRefused }) => isRefused) },
      h('summary', null, t(targets.some(({ isRefused }) => isRefused) ? 'tray.lossesAndRefusals' : 'tray.losses')),
      checked.length < items.length && h('p', { class: 'small muted' }, t('tray.lossesOfSome', { n: decimal(checked.length), all: decimal(items.length) })),
      h('dl', null, [...lossy].map(([key, same]) => h('div', { key },
        h('dt', null, same.map(({ text }) => text).join(' · ')), h('dd', null, h(LossList, { texts: same[0].losses })))))),
  ];
}
