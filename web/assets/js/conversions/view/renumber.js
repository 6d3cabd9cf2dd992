// @ts-check
// Options choose subtitles by their number. Those of subtitle files shift when a file comes or goes: by the user's hand, in the film's folder,
// or because a reload forgets dropped ones. So the choices follow the files.

import { askNode } from './pictures.js';
import { t } from '../../i18n.js';
import { subtitleFields } from '../subtitlefiles.js';
import { isByNumber, parseTracks, tracksText } from '../tracklist.js';
import { whenever } from '../whenever.js';

/** @typedef {import('../order.js').Order} Order */
/** @typedef {import('../draft.js').Values} Values */

/** The name of each subtitle track's file, in the order of their numbers; '' for one inside the film. @param {Order} order @param {AbortSignal} cancelled */
async function listFiles(order, cancelled) {
  const [film] = order.items.peek();
  const json = { input_file: film.id, temporary: film.temporary, output_format: 'mkv', estimate: true, ...subtitleFields(film) };
  /** @type {import('./samples.js').Plan} */
  const { tracks } = await askNode('/convert/plan', { ...json, options: { scan_type: 'progressive' } }, {}, cancelled); // which needs no samples
  return tracks.filter(({ type, number }) => type === 'subtitle' && number).map(({ file = '' }) => file);
}

/**
 * The options that mean the same tracks among other files. A new file is kept.
 * @param {Values} options
 * @param {string[]} before
 * @param {string[]} now
 * @returns {Values}
 */
function renumbered(options, before, now) {
  /** The new number of a track; 0 if it is gone. Files in different folders may have one name. @param {number} number */
  const follow = (number) => {
    const name = before[number - 1];
    const rank = before.slice(0, number - 1).filter((other) => other === name).length;
    return now.flatMap((other, at) => (other === name ? at + 1 : []))[rank] ?? 0;
  };
  const { subtitle, subtitle_languages: languages, burn_subtitles: burn, ...next } = options;
  const known = before.map((_, at) => follow(at + 1));
  const fresh = now.flatMap((_, at) => (known.includes(at + 1) ? [] : { source: String(at + 1), settings: {} }));
  const burned = isByNumber(burn) ? follow(Number(burn)) : burn;
  if (burned) next.burn_subtitles = String(burned);
  if (!isByNumber(subtitle) && languages !== 'none') return { ...next, ...(subtitle && { subtitle }), ...(languages && { subtitle_languages: languages }) };
  const kept = parseTracks(subtitle).map((entry) => ({ ...entry, source: String(follow(Number(entry.source))) })).filter(({ source }) => source !== '0');
  const list = tracksText([...kept, ...fresh]);
  return { ...next, ...(list ? { subtitle: list } : { subtitle_languages: 'none' }) };
}

/**
 * Starts to follow the subtitle files of a film, and returns the function that stops that.
 * @param {Order} order
 */
export function followSubtitles(order) {
  /** Returns whether the files have changed. @param {AbortSignal} cancelled */
  const follow = async (cancelled) => {
    const [now, before] = [await listFiles(order, cancelled), order.subtitleFiles.peek()];
    const hasChanged = before !== null && JSON.stringify(before) !== JSON.stringify(now);
    if (hasChanged) order.draft.rewrite((options) => renumbered(options, before, now));
    order.subtitleFiles.value = now;
    return hasChanged;
  };
  let isFirst = true;
  const own = () => subtitleFields(order.items.value[0]).subtitles?.map(({ name }) => name) ?? [];
  const stop = whenever(own, async (_, cancelled) => {
    const isNews = isFirst; // later changes are the user's own
    isFirst = false;
    order.notice.value = (await follow(cancelled)) && isNews ? t('subtitles.changed') : '';
  }, () => {}); // the plan of the settings fails too, and says why
  order.isCurrent = async () => {
    const hasChanged = await follow(new AbortController().signal).catch(() => false);
    order.notice.value = hasChanged ? t('subtitles.changed') : '';
    return !hasChanged;
  };
  return stop;
}
