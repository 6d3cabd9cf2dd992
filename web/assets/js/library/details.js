// @ts-check
// The dialog with an item's technical details and tags.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { bytes, clock, dateTime, decimal, listed } from '../format.js';
import { has, t, tn } from '../i18n.js';
import { gainOf } from '../player/loudness.js';
import { titleOf } from '../media.js';
import { openSheet } from '../ui/dialog.js';
import { isWaiting } from '../sync.js';
import { Versions } from './versions.js';

/** @typedef {import('../media.js').Stream} Stream */
/** @typedef {[name: string, text?: string]} Fact */

/** @param {Fact} fact */
const rowOf = ([name, text]) => [h('dt', null, name), h('dd', null, h('bdi', null, text))];

/** @param {Stream} stream */
const textOf = ({ codec, width, height, fps, channels, sample_rate: rate, bit_rate: bits, language, title }) => [
  codec, width && `${width} × ${height}`, fps && `${decimal(fps, 2)} fps`, channels && `${channels} ch`,
  rate && `${decimal(rate / 1000, 1)} kHz`, bits && `${decimal(bits / 1000)} kbit/s`, language, title,
].filter(Boolean).join(' · ');

const first = ['title', 'artist', 'album_artist', 'album', 'track', 'disc', 'date', 'genre', 'composer']; // tags to show first

/** @param {string} name of a tag */
const rank = (name) => (first.indexOf(name) + first.length + 1) % (first.length + 1);

/** Whether a tag holds loudness data for players; see loudness.js. @param {string} name */
const isGain = (name) => /^(replaygain|r128)_/.test(name);

/** The replication status of a file, and the homes that have it. @param {{item: import('../media.js').Item}} props */
function Copies({ item }) {
  const { id } = item;
  const text = useSignal(t('state.loading'));
  const homes = useSignal(/** @type {string[]} */ ([]));
  useEffect(() => {
    api.list(`media/${id}/copies`, {}).then(({ wanted, enough, external, zones = [] }) => {
      homes.value = zones;
      text.value = external ? t('details.copies.external') : enough ? tn('details.copies.enough', wanted) : t('details.copies.few');
    }, (error) => { text.value = error.message; });
  }, [id]);
  return [
    h('dt', null, t('details.copies')), h('dd', { id: 'copies' }, text.value),
    homes.value.length > 0 && [h('dt', null, t('details.homes')), h('dd', { id: 'copies-homes' }, h('bdi', null, listed(homes.value)))],
    isWaiting(item) && [h('dt', { 'data-waiting': '' }, t('sync.waiting')), h('dd', null, t('sync.hint.changes'))],
  ];
}

/**
 * @param {import('../media.js').Item} item
 * @param {Pick<Parameters<typeof Versions>[0], 'play' | 'download'>} actions for its versions
 */
export function openDetails(item, actions) {
  /** @type {Fact[]} */
  const file = [[t('details.file'), item.path || item.name], [t('details.format'), item.type], [t('details.size'), bytes(item.size)]];
  /** @type {Fact[]} */
  const facts = [[t('details.length'), clock(item.duration)], [t('details.added'), dateTime(item.created_at)]];
  for (const stream of item.streams) if (['video', 'audio', 'subtitle'].includes(stream.type)) facts.push([t('details.' + stream.type), textOf(stream)]);
  const names = Object.keys(item.tags).filter((name) => !isGain(name));
  for (const name of names.toSorted((a, b) => rank(a) - rank(b))) facts.push([has('tag.' + name) ? t('tag.' + name) : name, item.tags[name]]);
  const gain = gainOf(item, 'track');
  if (!Number.isNaN(gain)) facts.push([t('details.loudness'), t('details.louder', { n: `${gain > 0 ? '+' : ''}${decimal(gain, 1)}` })]);
  openSheet({
    title: t('details.title'), name: titleOf(item),
    children: [
      h('dl', { key: 'facts', class: 'job-list' }, file.map(rowOf), h(Copies, { item }), facts.map(rowOf)),
      h(Versions, { key: 'versions', item, ...actions }),
    ],
  });
}
