// @ts-check
// The player's menus: "Subtitles and sound", and the settings for quality, speed, chapter and sleep timer. Each appears only if there is a choice.
//
// For tests and scripts: #languages-toggle, #languages with the selects #choice-captions #choice-sound; #choices-toggle, #choices with
// #choice-quality #choice-speed #choice-chapter #choice-sleep.

import { h } from '../../vendor/preact/preact.js';
import { Press } from './playerbar.js';
import { chapter, chapters } from './chapters.js';
import { clock, hour } from '../format.js';
import { currentLanguage, t } from '../i18n.js';
import { delay, delays, setSize, size, sizes } from './captionsettings.js';
import { icon, Select } from '../ui/components.js';
import { duration, seek } from './playback.js';
import { current } from './queue.js';
import { endsAt, minutes, sleep, sleepAfter } from './sleep.js';
import { hasSpeed, setSpeed, speed, speeds } from './speed.js';
import { film, hasSmallWindow, toggleSmallWindow } from './videoplayer.js';
import { caption, chooseCaption, chooseSound, offer, quality, qualityText, shown, sound, choice } from './tracks.js';

/** @typedef {import('./masterplaylist.js').Track} Track */

/**
 * The label of a track: its language and title, plus a number if those are not unique.
 * @param {Track[]} tracks
 * @param {string} name
 */
function trackText(tracks, name) {
  const at = tracks.findIndex((track) => track.name === name);
  const { language, title, isPicture, isForced } = tracks[at];
  const names = [language && languageText(language), title].filter(Boolean);
  if (names.length === 0) return t('choices.track', { n: at + 1 });
  const alike = tracks.filter((track) => track.language === language && track.title === title && track.isPicture === isPicture && track.isForced === isForced);
  const label = names.length > 1 && title.toLowerCase().includes(names[0].toLowerCase()) ? title : names.join(' – '); // "English (SDH)"
  const text = label + (alike.length > 1 ? ` ${alike.indexOf(tracks[at]) + 1}` : '');
  if (isForced && !/forced|forzad/i.test(title)) return t('choices.forced', { name: text });
  return isPicture ? t('choices.picture', { name: text }) : text;
}

/** The name of a language, for a menu. @param {string} language */
export function languageText(language) {
  const text = new Intl.DisplayNames([currentLanguage()], { type: 'language' }).of(language) ?? language;
  return text[0].toUpperCase() + text.slice(1);
}

/** The label of a sleep timer option. The selected duration also shows its end time. @param {string} option */
function sleepText(option) {
  if (!minutes.includes(option)) return t('sleep.' + (option || 'never'));
  const text = t('sleep.minutes', { n: option });
  return option === sleep.value ? `${text} (${hour(endsAt.value)})` : text;
}

/** @param {{name: string, value: string, choices: string[], text: (value: string) => string, choose: (value: string) => void}} props */
const Choice = ({ name, ...select }) =>
  h('label', { class: 'play-choice' }, h('span', null, t('choices.' + name)), h(Select, { id: `choice-${name}`, label: t('choices.' + name), ...select }));

function Tracks() {
  const { captions, sounds } = offer.value;
  return [
    film.value && captions.length === 0 && h('p', { key: 'none', class: 'muted' }, t(sounds.length > 1 ? 'choices.noCaptions' : 'choices.noTracks')),
    captions.length > 0 && h(Choice, {
      key: 'captions', name: 'captions', value: caption.value, choices: ['', ...captions.map(({ name }) => name)], choose: chooseCaption,
      text: (name) => (name ? trackText(captions, name) : t('choices.none')),
    }),
    caption.value && !captions.find(({ name }) => name === caption.value)?.isPicture && [
      h(Choice, { key: 'size', name: 'size', value: size.value, choices: sizes, choose: setSize, text: (one) => t(`choices.size.${one || '100'}`) }),
      h(Choice, {
        key: 'delay', name: 'delay', value: String(delay.value), choices: delays.map(String), choose: (to) => { delay.value = Number(to); },
        text: (to) => (to === '0' ? t('choices.inTime') : t(Number(to) > 0 ? 'choices.later' : 'choices.sooner', { n: Math.abs(Number(to)) })),
      }),
    ],
    sounds.length > 1 && h(Choice, {
      key: 'sound', name: 'sound', value: sound.value || sounds[0].name, choices: sounds.map(({ name }) => name), choose: chooseSound,
      text: (name) => trackText(sounds, name),
    }),
  ];
}

function All() {
  const { qualities } = offer.value;
  return [
    !film.value && h(Tracks, { key: 'tracks' }),
    film.value && qualities.length > 0 && h(Choice, {
      key: 'quality', name: 'quality', value: choice.value.quality, choices: ['', ...qualities], choose: (name) => { quality.value = name; },
      text: (name) => (name ? qualityText(name) : shown.value ? t('choices.auto.now', { now: qualityText(shown.value) }) : t('choices.auto')),
    }),
    hasSpeed.value && h(Choice, {
      key: 'speed', name: 'speed', value: String(speed.value), choices: speeds.map(String), choose: (to) => setSpeed(Number(to)),
      text: (to) => (to === '1' ? t('choices.normal') : `${to} ×`),
    }),
    chapters.value.length > 1 && h(Choice, {
      key: 'chapter', name: 'chapter', value: String(chapter.value?.from ?? 0),
      choices: chapters.value.map(({ from }) => String(from)), choose: (from) => seek(Number(from)),
      text: (from) => `${clock(Number(from))} ${chapters.value.find((one) => String(one.from) === from)?.text ?? ''}`,
    }),
    h(Choice, {
      key: 'sleep', name: 'sleep', value: sleep.value,
      choices: ['', ...minutes, ...(chapters.value.length > 1 ? ['chapter'] : []), 'item'], choose: sleepAfter, text: sleepText,
    }),
    film.value && hasSmallWindow && h('button', { key: 'small', class: 'button compact', type: 'button', onClick: toggleSmallWindow },
      icon('small-window', 'icon-small'), h('span', null, t('video.small'))),
  ];
}

/** The buttons and their menus. */
export function Choices() {
  if (!current.value) return null;
  const tracks = t('choices.tracks');
  return [
    film.value && [
      h('button', {
        key: 'toggle', id: 'languages-toggle', class: 'button compact quiet', type: 'button', title: tracks, 'aria-label': tracks,
        popovertarget: 'languages',
      },
        icon('captions'), h('span', null, tracks)),
      h('div', { key: 'tracks', id: 'languages', class: 'play-choices', popover: 'auto', role: 'group', 'aria-label': tracks }, h(Tracks, null)),
    ],
    h(Press, {
      key: 'toggle', id: 'choices-toggle', icon: sleep.value ? 'moon' : 'settings', label: t('choices.title'), popovertarget: 'choices',
      run: () => {},
    }),
    h('div', { key: 'choices', id: 'choices', class: 'play-choices', popover: 'auto', role: 'group', 'aria-label': t('choices.title') },
      duration.value > 0 && h(All, null)),
  ];
}
