// @ts-check
// The available and selected audio track, subtitles and quality of the current item. A choice of language becomes the user's preference;
// the quality lasts until the page is closed.

import { batch, computed, effect, signal, untracked } from '../../vendor/preact/signals.js';
import { t } from '../i18n.js';
import { languages, preferredCaptions, preferredSound, refreshLanguages, setLanguages } from './languages.js';
import { forget, heightOf, masterOf, nothing, readOffer } from './masterplaylist.js';
import { remember, remembered } from '../prefs.js';
import { current, isLong } from './queue.js';
import { takesPlaylists } from './source.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('./masterplaylist.js').Track} Track */
/** @typedef {import('./hls.js').Choice} Choice */

const choosesItself = takesPlaylists(document.createElement('video')); // native HLS picks the quality itself
const patience = 1500; // ms that a video waits for its track list, to apply the preferred language

/** @param {Promise<unknown>} work */
const briefly = (work) => Promise.race([work, new Promise((done) => { setTimeout(done, patience); })]);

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

/** The default selection, which plays an item unchanged. @type {Choice} */
const plain = { quality: '', sound: '', burn: '' };

/**
 * The track that was last chosen, if it has no language. Its number is the same throughout a series.
 * @param {Track[]} tracks
 * @param {'sound' | 'captions'} kind
 */
const unlabelled = (tracks, kind) => tracks.find(({ name, language }) => !language && name === remembered(`track of ${kind}`, ''));

/** The language of the audio that is selected. */
const heardLanguage = () => (offer.peek().sounds.find(({ name }) => name === sound.peek()) ?? offer.peek().sounds[0])?.language ?? '';

/** Saves a choice in the player for later videos. This browser keeps it even if the mesh cannot. @param {Partial<import('./languages.js').Languages>} change */
const prefer = (change) => { setLanguages(change).catch(() => {}); };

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
export const choice = computed(() => ({
  quality: nearest(offer.value.qualities, quality.value), sound: sound.value, burn: captions.value?.isPicture ? caption.value : '',
}));

/** The label of a quality. @param {string} name */
export const qualityText = (name) => (name === 'copy' ? t('choices.original') : `${Math.min(heightOf(name), offer.value.height)}p`);

/** The next quality below the current one; '' if there is none. */
export const lower = computed(() => {
  const seen = choice.value.quality || shown.value;
  return offer.value.qualities.find((name) => heightOf(name) < heightOf(seen || 'copy')) ?? '';
});

/** @param {Item} item */
const hasOffer = (item) => item.kind === 'video' || isLong(item);

/**
 * Loads an item's qualities and tracks, and applies the remembered languages.
 * @param {Item} item
 */
async function learn(item) {
  const [offered] = await Promise.all([masterOf(item).then(readOffer, () => nothing), item.kind === 'video' && briefly(refreshLanguages())]);
  if (id.peek() !== item.id) return;
  const heard = unlabelled(offered.sounds, 'sound') ?? preferredSound(offered.sounds) ?? offered.sounds[0];
  batch(() => {
    offer.value = choosesItself ? { ...offered, qualities: [] } : offered;
    sound.value = heard === offered.sounds[0] ? '' : heard.name;
    caption.value = (unlabelled(offered.captions, 'captions') ?? preferredCaptions(offered.captions, heard?.language ?? ''))?.name ?? '';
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
  const offered = await masterOf(item).then(readOffer, () => nothing);
  const fresh = offered.captions.find(({ name }) => !before.includes(name));
  if (id.peek() !== item.id || !fresh) return;
  offer.value = { ...offer.peek(), captions: offered.captions };
  chooseCaption(fresh.name);
}

/**
 * Waits briefly for the tracks of an item that is about to play, but only if the user has a preference to apply.
 * @param {Item} item
 */
export async function ready(item) {
  const { audio_language: audio, subtitle_mode: mode } = languages.peek();
  const chosen = audio || mode === 'always' || mode === 'foreign' || remembered('track of sound', '') || quality.peek();
  if (chosen && hasOffer(item)) await briefly(learning);
}

/** The selection for an item. Items other than the current one get the defaults. @param {Item} item */
export const choiceFor = (item) => (id.peek() === item.id ? choice.peek() : plain);

/** @param {string} name */
export function chooseSound(name) {
  const track = offer.peek().sounds.find((one) => one.name === name);
  if (!track) return;
  remember('track of sound', track.language ? '' : name);
  if (track.language) prefer({ audio_language: track.language });
  sound.value = track === offer.peek().sounds[0] ? '' : name;
}

/** @param {string} name '' turns subtitles off */
export function chooseCaption(name) {
  const track = offer.peek().captions.find((one) => one.name === name);
  remember('track of captions', track && !track.language ? name : '');
  if (!track) prefer({ subtitle_mode: captions.peek()?.isForced ? 'never' : 'forced' });
  else if (track.isForced) prefer({ subtitle_mode: 'forced' });
  else if (track.language) prefer({ subtitle_language: track.language, subtitle_mode: 'always' });
  caption.value = name;
}

/** Toggles between the last used subtitles and none. */
export function toggleCaptions() {
  const all = offer.peek().captions;
  if (!all.length) return; // keep the remembered language for other videos
  chooseCaption(caption.peek() ? '' : (preferredCaptions(all, heardLanguage(), 'always') ?? all[0]).name);
}
