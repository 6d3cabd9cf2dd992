// @ts-check
// Keeps a draft within what the node accepts. Choices that it would always refuse are not offered. If two settings do not go together, the
// newer one counts, and the other waits. The node alone knows the rules, so the page has none to keep up to date.

import { batch, computed } from '../../vendor/preact/signals.js';
import { choicesOf, known, optionAbout } from './formats.js';
import { outcomesOf } from './outcomes.js';
import { parseTracks, tracksText } from './tracklist.js';
import { whenever } from './whenever.js';

/** @typedef {import('./draft.js').Draft} Draft */
/** @typedef {import('./draft.js').Values} Values */
/** @typedef {import('./outcomes.js').Output} Output */
/** @typedef {(outputs: Output[]) => Promise<boolean[]>} Judge tells which outputs are accepted */

const [dragging, resting] = [40, 200]; // ms without a change until the settings, and then the choices, are checked
const codecs = ['video_codec', 'audio_codec'];

/** @type {(values: Values, names: string[]) => Values} */
const some = (values, names) => Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name)));

/**
 * Returns the options to leave out, so that the others are accepted. If the newest cannot be, it is a mistake that the user must see.
 * @param {ReturnType<Draft['wanted']>} wanted
 * @param {Judge} judge
 */
async function unfitOf({ format, wishes, newest }, judge) {
  const output = (/** @type {string[]} */ names) => ({ output_format: format, options: some(wishes, names) });
  let left = [...new Set([...newest, ...codecs, ...Object.keys(wishes).reverse()])].filter((name) => name in wishes);
  const [isWhole, isPossible] = await judge([output(left), output([])]);
  if (isWhole || !isPossible) return [];
  for (let kept = /** @type {string[]} */ ([]); left.length;) { // an option may become possible through one that comes after it
    const next = left[(await judge(left.map((name) => output([...kept, name])))).indexOf(true)];
    if (!next) break;
    [kept, left] = [[...kept, next], left.filter((name) => name !== next)];
  }
  return left.some((name) => newest.includes(name)) ? [] : left;
}

/**
 * Returns what is possible of the lists of tracks that must wait. Without them, the tracks that the user has unticked would return.
 * @param {ReturnType<Draft['wanted']>} wanted
 * @param {string[]} unfit
 * @param {Judge} judge
 */
async function restOfTracks({ format, wishes }, unfit, judge) {
  const others = some(wishes, Object.keys(wishes).filter((name) => !unfit.includes(name)));
  const rest = /** @type {Values} */ ({});
  for (const name of unfit.filter((one) => optionAbout(one)?.type === 'list')) {
    const forms = parseTracks(wishes[name]).flatMap((entry) => [entry, { ...entry, settings: some(entry.settings, ['default']) }]);
    const verdicts = await judge(forms.map((form) => ({ output_format: format, options: { ...others, [name]: tracksText([form]) } })));
    const possible = forms.filter((_, at) => verdicts[at] && (at % 2 === 0 || !verdicts[at - 1])); // each track as it is, or else without settings
    if (possible.length) rest[name] = tracksText(possible);
    else if (name === 'subtitle') rest.subtitle_languages = 'none';
  }
  const [isAccepted] = Object.keys(rest).length ? await judge([{ output_format: format, options: { ...others, ...rest } }]) : [];
  return isAccepted ? rest : {};
}

/**
 * The outputs of which one must be accepted for each choice, by its key; see Draft.offers.
 * @param {Draft} draft
 * @param {[string, string][]} more options and values besides those of the selects
 * @param {import('./formats.js').Purpose[]} presets
 * @returns {[string, Output[]][]}
 */
function choicesToCheck(draft, more, presets) {
  const [format, values] = [draft.format.value, draft.values.value];
  const encoders = codecs.filter((name) => values[name] !== 'copy');
  const listed = draft.options.value.flatMap((option) => {
    const own = option.name.startsWith('target_') ? [optionAbout(option.name)?.example ?? ''] : choicesOf(option, '');
    return own.filter(Boolean).map((value) => [option.name, value]);
  });
  const bases = [some(values, encoders.filter((name) => name === 'video_codec')), some(values, encoders), values];
  /** @type {(key: string, outputs: Output[]) => [string, Output[]]} */
  const entry = (key, outputs) => [key, outputs];
  return [
    ...known.value.formats.map(({ name }) => entry(`output_format=${name}`, [{ output_format: name }])),
    ...presets.map(({ name, format: its, options: { video_codec: codec } }) =>
      entry(`purpose=${name}`, [{ output_format: its, options: { video_codec: codec } }])),
    ...[...listed, ...more].map(([name, value]) =>
      entry(`${name}=${value}`, bases.map((base) => ({ output_format: format, options: { ...base, [name]: value } })))),
  ];
}

/**
 * Returns the keys of the choices of which no output is accepted. Most pass with their first.
 * @param {[string, Output[]][]} choices
 * @param {Judge} judge
 */
async function refusedOf(choices, judge) {
  let open = choices;
  for (let turn = 0; open.some(([, outputs]) => outputs[turn]); turn++) {
    const asked = open.filter(([, outputs]) => outputs[turn]);
    const verdicts = await judge(asked.map(([, outputs]) => outputs[turn]));
    open = open.filter((choice) => !verdicts[asked.indexOf(choice)]);
  }
  return new Set(open.map(([key]) => key));
}

/**
 * Starts to follow a draft, and returns the function that stops that.
 * @param {Draft} draft
 * @param {object} [about]
 * @param {() => import('./submit.js').Input[]} [about.items] one file; several may differ, so they do not count
 * @param {() => unknown} [about.extras] changes with the subtitle files of that file
 * @param {() => [string, string][]} [about.choices] options and values that further controls offer
 * @param {() => import('./formats.js').Purpose[]} [about.presets] that are offered
 */
export function keepFitted(draft, { items = () => [], extras = () => null, choices = () => [], presets = () => [] } = {}) {
  /** @type {(cancelled: AbortSignal) => Judge} */
  const judge = (cancelled) => async (outputs) =>
    (await outcomesOf(items().length === 1 ? items() : [], outputs, cancelled)).map(({ refused }) => !refused);

  const fitting = whenever(() => ({ wanted: draft.wanted(), extras: extras() }), async ({ wanted }, cancelled) => {
    const unfit = await unfitOf(wanted, judge(cancelled)).catch(() => []); // without an answer, the request itself shows what is wrong
    const instead = await restOfTracks(wanted, unfit, judge(cancelled)).catch(() => ({}));
    if (!cancelled.aborted) batch(() => draft.fit(wanted, unfit, instead));
  }, () => {}, () => dragging);

  const question = () => (draft.isFitted.value ? { all: choicesToCheck(draft, choices(), presets()), extras: extras() } : null);
  const offer = (/** @type {Set<string>} */ refused) => { [draft.refused.value, draft.hasChoices.value] = [refused, true]; };
  const offering = whenever(question, async ({ all }, cancelled) => {
    const refused = await refusedOf(all, judge(cancelled));
    offer(refused.has(`output_format=${draft.format.peek()}`) ? new Set() : refused); // then its error says why
  }, () => offer(new Set()), () => (draft.refused.peek() ? resting : 0));
  const asked = computed(() => JSON.stringify(question()));
  const outdating = asked.subscribe(() => { draft.hasChoices.value = false; });
  return () => [fitting, offering, outdating].forEach((stop) => stop());
}
