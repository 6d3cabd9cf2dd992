// @ts-check
// The graphics cards of a node with the results of their tests, for administrators.
//
// For tests and scripts: #node-cards .graphics-card[data-state=testing|works|fails] with li[data-passed].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { listCards } from '../api.js';
import { decimal } from '../format.js';
import { has, t } from '../i18n.js';
import { localised } from '../nodetext.js';

/**
 * @typedef {object} Test
 * @property {string} step
 * @property {boolean} passed
 * @property {string} [encoder]
 * @property {string} [codec]
 * @property {number} [bit_depth]
 * @property {number} [fps]
 * @property {string} [reason]
 * @property {string} [cure_code]
 * @property {string} [cure]
 */
/** @typedef {{name: string, testing?: boolean, tests: Test[]}} Card as GET /nodes/:id/cards returns it */

const whileTesting = 3000; // milliseconds between requests
const afterwards = 30_000;

/** @param {{name: string}} props name: of the node */
export function GraphicsCards({ name }) {
  const cards = useSignal(/** @type {Card[]} */ ([]));
  useEffect(() => {
    let timer = 0;
    let isShown = true;
    const load = async () => {
      cards.value = (await listCards(name).catch(() => ({ cards: cards.peek() }))).cards; // an older node has no such list
      if (isShown) timer = setTimeout(load, cards.peek().some((card) => card.testing) ? whileTesting : afterwards);
    };
    load();
    return () => { isShown = false; clearTimeout(timer); };
  }, [name]);
  return cards.value.map((card) => h(GraphicsCard, { key: card.name, card }));
}

/** @param {{card: Card}} props */
function GraphicsCard({ card: { name, testing, tests } }) {
  const works = tests.some(({ step, passed }) => step === 'encode' && passed);
  const state = testing ? 'testing' : works ? 'works' : 'fails';
  return h('details', { class: 'graphics-card small', 'data-state': state },
    h('summary', null, h('bdi', null, name), ' ', h('span', { class: `badge ${badgeClasses[state]}` }, t('graphics.' + state))),
    works && h('p', { class: 'muted' }, t('graphics.tip')),
    h('ul', null, tests.map((test, i) => h(Result, { key: i, test, next: tests[i + 1] }))));
}

/** @type {Record<string, string>} */
const badgeClasses = { testing: 'info', works: 'good', fails: 'warn' };

/** A test. It leaves a reason or cure to the next one if that has the same. @param {{test: Test, next?: Test}} props */
function Result({ test: { step, passed, encoder = 'FFmpeg', codec = '', bit_depth: bits = 8, fps, reason, cure_code: code, cure }, next }) {
  const what = t('graphics.step.' + step, { encoder, codec: codec.toUpperCase() });
  const outcome = fps ? t('graphics.fps', { fps: decimal(fps) }) : t(passed ? 'graphics.works' : 'graphics.fails');
  return h('li', { 'data-passed': String(passed) },
    h('span', null, bits > 8 ? t('graphics.bits', { what, bits }) : what), h('span', { class: passed ? 'muted' : '' }, outcome),
    reason && reason !== next?.reason && h('code', null, localised(reason)),
    cure && cure !== next?.cure && h('p', { class: 'notice' }, has('graphics.cure.' + code) ? t('graphics.cure.' + code) : cure));
}
