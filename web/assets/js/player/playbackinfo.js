// @ts-check
// Explains how a video plays in this browser: directly or converted, why, at what conversion speed, and what helps if it stutters.
//
// For tests and scripts: #how-it-plays and #playback, with [data-method]; #playback [data-action=convert|lower].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { openConvert } from '../conversions/convert.js';
import { byId } from '../ui/dom.js';
import { decimal, listed } from '../format.js';
import { currentLanguage, t } from '../i18n.js';
import { titleOf } from '../media.js';
import { Button, Note } from '../ui/components.js';
import { stutters } from './playback.js';
import { current } from './queue.js';
import { openSheet } from '../ui/dialog.js';
import { playsFile } from './source.js';
import { onlyPlays } from '../state.js';
import { lower, quality, qualityText, shown } from './tracks.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {{method: 'direct' | 'remux' | 'transcode', reasons?: {part: string, format: string}[], speed?: number}} Playback */

const probe = document.createElement('video');
const ofAudio = /^(mp4a|ac-3|ec-3|opus|vorbis|flac|mp3|alac|dts|mlp|1$)/i; // codecs, as browsers name them
const tooSlow = 1.1; // conversion speed relative to real time; less leaves no time for the download

/** The item's container and codecs that this browser supports, using the API's names. @param {Item} item */
export function supportedOf(item) {
  const [video, audio] = ['video', 'audio'].map((type) => item.streams.find((stream) => stream.type === type)?.codec);
  if (playsFile(probe, item)) return [item.type, video, audio];
  const names = item.codecs?.split(', ') ?? [];
  const plays = (/** @type {string | undefined} */ name) => name && ['mp4', 'webm'].some((type) => probe.canPlayType(`video/${type}; codecs="${name}"`));
  const codecs = [(!video || plays(names.find((name) => !ofAudio.test(name)))) && video, (!audio || plays(names.find((name) => ofAudio.test(name)))) && audio];
  return [codecs.some((one, at) => !one && [video, audio][at]) && probe.canPlayType(item.type ?? '') && item.type, ...codecs];
}

/**
 * Fetches the playback method of an item, and polls it while the item is playing.
 * @param {Item} item
 */
function usePlayback(item) {
  const playback = useSignal(/** @type {Playback | null} */ (null));
  const isOn = current.value?.id === item.id;
  const chosen = isOn ? quality.value || shown.value : '';
  useEffect(() => {
    const ask = () => api.list(`media/${item.id}/playback`, { supports: supportedOf(item).filter(Boolean).join(), quality: chosen })
      .then((answer) => { playback.value = answer; }, () => {}); // the page works without it
    const timer = isOn ? setInterval(ask, 4000) : 0;
    ask();
    return () => clearInterval(timer);
  }, [item.id, isOn, chosen]);
  return playback.value;
}

/** @type {Record<string, string>} */
const formats = {
  h264: 'H.264', mpeg2video: 'MPEG-2', mpeg1video: 'MPEG-1', mpeg4: 'MPEG-4', ac3: 'Dolby Digital', eac3: 'Dolby Digital Plus',
  truehd: 'Dolby TrueHD', matroska: 'MKV', msvideo: 'AVI', quicktime: 'MOV', mp2t: 'MPEG-TS',
};

/** The common name of a codec or container. @param {string} format */
export function formatText(format) {
  const name = format.replace(/^\w+\/(x-)?/, '');
  return formats[name] ?? name.toUpperCase();
}

/** Describes the playback method in one sentence. @param {Playback} playback */
function sentenceOf({ method, reasons = [], speed }) {
  if (method === 'direct') return t('playback.direct');
  const [{ part, format }] = reasons;
  const why = part === 'quality' ? t('playback.smaller') : t(method === 'remux' ? 'playback.remux' : 'playback.transcode', { format: formatText(format) });
  return speed ? t('playback.speed', { why, speed: decimal(speed, speed < 10 ? 1 : 0) }) : why;
}

/** @param {Playback} playback */
const isSlow = ({ speed = Infinity }) => speed < tooSlow;

/** The languages of an item's streams of a type. @param {Item} item @param {string} type */
function languagesOf({ streams }, type) {
  const names = new Intl.DisplayNames([currentLanguage()], { type: 'language' });
  const codes = streams.filter((stream) => stream.type === type).map(({ language = '' }) => language)
    .filter((code) => /^[a-z]{2,3}$/.test(code) && code !== 'und');
  return [...new Set(codes.map((code) => names.of(code) ?? code))];
}

/** @param {{item: Item, close?: () => void}} props */
const ConvertCopy = ({ item, close }) => !onlyPlays.value && h(Button,
  { icon: 'convert', class: 'compact', action: 'convert', run: () => { close?.(); openConvert([item], 'web'); } }, t('playback.convert'));

/** The note on the page of a film. @param {{item: Item}} props */
export function HowItPlays({ item }) {
  const playback = usePlayback(item);
  const [audio, subtitles] = ['audio', 'subtitle'].map((type) => languagesOf(item, type));
  const tracks = [
    audio.length > 0 && t('playback.audio', { names: listed(audio) }),
    subtitles.length > 0 && t('playback.subtitles', { names: listed(subtitles) }),
  ].filter(Boolean).join(' · ');
  const slow = playback !== null && isSlow(playback);
  return h('div', { id: 'how-it-plays', 'data-method': playback?.method },
    h(Note, {
      icon: slow ? 'clock' : playback?.method === 'transcode' ? 'convert' : 'check', look: slow ? 'warn' : '',
      title: playback ? sentenceOf(playback) : t('playback.title'), text: slow ? t('playback.slow') : tracks,
    },
      slow && h(ConvertCopy, { item })));
}

/** @param {{item: Item}} props */
function Help({ item }) {
  const playback = usePlayback(item);
  if (!playback) return h('p', { class: 'muted', 'aria-busy': 'true' }, t('state.loading'));
  const close = () => /** @type {HTMLDialogElement} */ (byId('sheet')).close();
  const slow = isSlow(playback);
  const isEncoding = playback.method === 'transcode' && !playback.speed; // its first seconds are not encoded yet
  const needs = decimal((item.size * 8) / item.duration / 1e6, 1);
  const advice = slow || (stutters.value && isEncoding)
    ? t('playback.slow')
    : stutters.value && (playback.method === 'transcode' ? t('playback.network') : t('playback.networkNeeds', { n: needs }));
  return h('div', { id: 'playback', 'data-method': playback.method },
    h(Note, { icon: advice ? 'clock' : 'check', look: advice ? 'warn' : '', title: sentenceOf(playback), text: advice },
      advice && playback.method === 'transcode' && h(ConvertCopy, { item, close }),
      advice && lower.value && h(Button, { icon: 'settings', class: 'compact', action: 'lower', run: () => { quality.value = lower.peek(); close(); } },
        t('play.lower', { quality: qualityText(lower.value) }))));
}

/** Opens a dialog that explains how the current video plays, and what helps if it stutters. @param {Item} item */
export const openPlayback = (item) => openSheet({ title: t('playback.title'), name: titleOf(item), children: h(Help, { item }) });
