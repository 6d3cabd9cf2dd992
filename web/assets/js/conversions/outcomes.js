// @ts-check
// Asks the node which outputs are possible for some files, and what they would lose.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { icon } from '../ui/components.js';
import { kindOf } from './formats.js';
import { tn } from '../i18n.js';
import { noteText, refusalText } from '../nodetext.js';
import { call } from '../request.js';
import { partsOf } from './submit.js';
import { subtitleFields } from './subtitlefiles.js';

/** @typedef {import('./submit.js').Input} Input */
/** @typedef {{output_format: string, preset?: string, options?: Record<string, unknown>}} Output */
/** @typedef {{note: {code?: string, text: string}, files: number}} Loss */
/** @typedef {{refused: number, error: string, losses: Loss[]}} Outcome refused: the number of files; 1 if there are none */

const [mostPairs, mostFiles] = [5000, 500]; // of one request
const arriving = 100; // ms without a change until the node is asked

/**
 * Returns an outcome for each output. Without items, only the options and the mesh decide.
 * @param {Input[]} items
 * @param {Output[]} outputs
 * @param {AbortSignal} cancelled
 */
export async function outcomesOf(items, outputs, cancelled) {
  const all = outputs.map(() => /** @type {Outcome} */ ({ refused: 0, error: '', losses: [] }));
  for (const [kind, places] of Map.groupBy(outputs.keys(), (at) => kindOf(outputs[at].output_format))) {
    const parts = items.length ? partsOf(items, Math.min(mostFiles, Math.floor(mostPairs / places.length))) : [[]];
    for (const part of parts) {
      const json = {
        input_files: part.map(({ id }) => id), temporary: part[0]?.temporary, outputs: places.map((at) => outputs[at]),
        ...(kind === 'video' && part.length > 0 && subtitleFields(part[0])),
      };
      /** @type {{outcomes: Partial<Outcome>[]}} */
      const { outcomes } = await call('/convert/outcomes', { method: 'POST', json, repeats: true, reads: true, cancelled });
      outcomes.forEach((outcome, n) => add(all[places[n]], outcome));
    }
  }
  return all;
}

/** @param {Outcome} sum @param {Partial<Outcome>} more */
function add(sum, { refused = 0, error = '', losses = [] }) {
  Object.assign(sum, { refused: sum.refused + refused, error: sum.error || error });
  for (const loss of losses) {
    const same = sum.losses.find(({ note }) => note.text === loss.note.text);
    if (same) same.files += loss.files;
    else sum.losses.push(loss);
  }
}

/** The outcomes of some outputs; empty until the node has answered. @param {Input[]} items @param {Output[]} outputs */
export function useOutcomes(items, outputs) {
  const answer = useSignal({ question: '', outcomes: /** @type {Outcome[]} */ ([]) });
  const question = JSON.stringify([items.map((item) => [item.id, item.temporary, subtitleFields(item).subtitles?.map(({ name }) => name)]), outputs]);
  useEffect(() => {
    const run = new AbortController();
    const ask = () => outcomesOf(items, outputs, run.signal).then((outcomes) => { answer.value = { question, outcomes }; }, () => {}); // the job tells too
    const timer = setTimeout(ask, arriving);
    return () => { clearTimeout(timer); run.abort(); };
  }, [question]);
  return answer.value.question === question ? answer.value.outcomes : [];
}

/** What an output loses or refuses, in sentences. @param {Outcome | undefined} outcome @param {number} files that were asked about */
export function lossTexts(outcome, files) {
  const { refused = 0, error = '', losses = [] } = outcome ?? {};
  const [why, texts] = [refusalText(error), losses.map(({ note }) => noteText(note))];
  if (files <= 1) return refused ? [why] : texts;
  const counted = losses.map((loss, at) => tn('losses.files', loss.files, { text: texts[at] }));
  return refused ? [tn('losses.refused', refused, { text: why }), ...counted] : counted;
}

/** @param {{texts: string[]}} props */
export const LossList = ({ texts }) => h('ul', { class: 'losses small' }, texts.map((text) => h('li', { key: text }, icon('alert', 'icon-small'), text)));
