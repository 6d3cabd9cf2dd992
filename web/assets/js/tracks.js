// @ts-check
// The available and selected audio track, subtitles and quality of the current item. Languages are remembered; the quality lasts until the
// page is closed.

import { batch, computed, effect, signal, untracked } from '../vendor/preact/signals.js';
import { t } from './i18n.js';
import { forget, heightOf, masterOf, nothing, readOffer } from './masterplaylist.js';
import { remember, remembered } from './prefs.js';
import { current, isLong } from './queue.js';
import { takesPlaylists } from './source.js';

/** @typedef {import('./media.js').Item} Item */
/** @typedef {import('./masterplaylist.js').Track} Track */
/** @typedef {import('./hls.js').Wish} Wish */

const choosesItself = takesPlaylists(document.createElement('video')); // native HLS picks the quality itself
const patience = 1500; // ms that a video waits for its track list, to apply the preferred language

/** The available qualities and tracks. */
export const offer = signal(nothing);
/** The names of the selected quality and tracks; '' means the default, or no subtitles. */
export const quality = signal('');
export const sound = signal('');
export const caption = signal('');
/** The quality that is being streamed, if there are several. */
export const shown = signal('');

/** The track of subtitles that is chosen. */
export const captions = computed(() => offer.value.captions.find(({ name }) => name === caption.value));

/** The default selection, which plays an item unchanged. @type {Wish} */
const plain = { quality: '', sound: '', burn: '' };

/** The key by which a track is remembered: its language, else its number, which is the same throughout a series. @param {Track} track */
const languageOf = ({ language, name }) => language || name;

/**
 * The name of the first track in a language, or ''. Forced subtitles are the last choice, since they lack most of the dialogue.
 * @param {Track[]} tracks
 * @param {string} language
 */
function inLanguage(tracks, language) {
  const all = tracks.filter((track) => language && languageOf(track) === language);
  return (all.find(({ isForced }) => !isForced) ?? all[0])?.name ?? '';
}

/**
 * The available quality closest to the one chosen for another video, without needing more bandwidth.
 * @param {string[]} qualities
 * @param {string} wanted
 */
function nearest(qualities, wanted) {
  if (qualities.includes(wanted) || !wanted.startsWith('v')) return wanted;
  return qualities.find((name) => heightOf(name) < heightOf(wanted)) ?? '';
}

/** The selected quality and tracks for the current item. */
export const wish = computed(() => ({ quality: nearest(offer.value.qualities, quality.value), sound: sound.value, burn: captions.value?.isPicture ? caption.value : '' }));

/** The label of a quality. @param {string} name */
export const qualityText = (name) => (name === 'copy' ? t('choices.original') : `${Math.min(heightOf(name), offer.value.height)}p`);

/** The next quality below the current one; '' if there is none. */
export const lower = computed(() => {
  const seen = wish.value.quality || shown.value;
  return offer.value.qualities.find((name) => heightOf(name) < heightOf(seen || 'copy')) ?? '';
});

/** @param {Item} item */
const hasOffer = (item) => item.kind === 'video' || isLong(item);

/**
 * Loads an item's qualities and tracks, and applies the remembered languages.
 * @param {Item} item
 */
async function learn(item) {
  const told = await masterOf(item).then(readOffer, () => nothing);
  if (id.peek() !== item.id) return;
  const heard = inLanguage(told.sounds, remembered('sound', ''));
  batch(() => {
    offer.value = choosesItself ? { ...told, qualities: [] } : told;
    sound.value = heard === told.sounds[0]?.name ? '' : heard;
    caption.value = inLanguage(told.captions, remembered('captions', ''));
  });
}

const id = computed(() => current.value?.id);
let learning = Promise.resolve();
effect(() => {
  id.value;
  const item = current.peek();
  untracked(() => batch(() => {
    offer.value = nothing;
    sound.value = caption.value = shown.value = '';
  }));
  learning = item && hasOffer(item) ? learn(item) : Promise.resolve();
});

/** Reloads the current item's tracks, and selects a new subtitle track if there is one. */
export async function learnAgain() {
  const item = current.peek();
  if (!item) return;
  const before = offer.peek().captions.map(({ name }) => name);
  forget(item);
  const told = await masterOf(item).then(readOffer, () => nothing);
  const fresh = told.captions.find(({ name }) => !before.includes(name));
  if (id.peek() !== item.id || !fresh) return;
  offer.value = { ...offer.peek(), captions: told.captions };
  chooseCaption(fresh.name);
}

/**
 * Waits briefly for the tracks of an item that is about to play, but only if the user has a preference to apply.
 * @param {Item} item
 */
export async function ready(item) {
  const chosen = remembered('sound', '') || remembered('captions', '') || quality.peek();
  if (chosen && hasOffer(item)) await Promise.race([learning, new Promise((done) => { setTimeout(done, patience); })]);
}

/** The selection for an item. Items other than the current one get the defaults. @param {Item} item */
export const wishFor = (item) => (id.peek() === item.id ? wish.peek() : plain);

/** @param {string} name */
export function chooseSound(name) {
  const track = offer.peek().sounds.find((one) => one.name === name);
  if (!track) return;
  remember('sound', languageOf(track));
  sound.value = track === offer.peek().sounds[0] ? '' : name;
}

/** @param {string} name '' turns subtitles off */
export function chooseCaption(name) {
  const track = offer.peek().captions.find((one) => one.name === name);
  if (track) remember('language of captions', languageOf(track));
  remember('captions', track ? languageOf(track) : '');
  caption.value = name;
}

/** Toggles between the last used subtitles and none. */
export function toggleCaptions() {
  const all = offer.peek().captions;
  if (!all.length) return; // keep the remembered language for other videos
  chooseCaption(caption.peek() ? '' : inLanguage(all, remembered('language of captions', '')) || (all[0]?.name ?? ''));
}
