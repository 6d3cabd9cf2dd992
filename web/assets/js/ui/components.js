// @ts-check
// Small UI components shared by the views.

import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';

/** @typedef {import('../../vendor/preact/preact.js').ComponentChildren} Children */

/**
 * An icon from the sprite. It is hidden from screen readers, so it needs a label or text beside it.
 * @param {string} name
 * @param {string} [look] further classes
 */
export const icon = (name, look = '') => h('svg', { class: `icon ${look}`.trim(), 'aria-hidden': 'true' }, h('use', { href: `#icon-${name}` }));

/**
 * Replaces the {name} placeholders in a text with elements.
 * @param {string} text
 * @param {Record<string, Children>} parts
 */
export const filled = (text, parts) => text.split(/\{(\w+)\}/).map((word, i) => (i % 2 ? parts[word] : word));

/**
 * A button that is disabled until its action has finished. Without children it shows only its `icon`, and `label` is its accessible name.
 * @param {object} props
 * @param {() => unknown} props.run
 * @param {string} [props.icon]
 * @param {string} [props.label] accessible name and tooltip
 * @param {string} [props.class]
 * @param {string} [props.id]
 * @param {string} [props.action] the value of data-action
 * @param {number} [props.tabIndex]
 * @param {boolean} [props.pressed] the state of a toggle button
 * @param {Children} [props.children]
 */
export function Button({ run, icon: name, label, class: look = '', id, action, tabIndex, pressed, children }) {
  const busy = useSignal(false);
  const press = async () => {
    busy.value = true;
    try {
      await run();
    } finally {
      busy.value = false;
    }
  };
  return h('button', {
    id, tabIndex, type: 'button', class: `${children ? 'button' : 'icon-button'} ${look}`.trim(), disabled: busy.value, title: label,
    'aria-label': label, 'aria-pressed': pressed, 'aria-busy': busy.value ? 'true' : undefined, 'data-action': action, onClick: press,
  }, name && icon(name, children ? 'icon-small' : ''), children && h('span', null, children));
}

/**
 * A segmented control, for a few choices.
 * @param {object} props
 * @param {string} props.label
 * @param {string} props.value
 * @param {string[]} props.choices
 * @param {(value: string) => string} props.text returns the label of a choice
 * @param {(value: string) => void} props.choose
 */
export const Choice = ({ label, value, choices, text, choose }) => h('div', { class: 'segments', role: 'group', 'aria-label': label },
  choices.map((name) =>
    h('button', { key: name, type: 'button', 'data-choice': name, 'aria-pressed': name === value, onClick: () => choose(name) }, text(name))));

/**
 * A drop-down, for many choices.
 * @param {object} props
 * @param {string} props.label
 * @param {string} props.value
 * @param {string[]} props.choices
 * @param {(value: string) => string} props.text returns the label of a choice
 * @param {(value: string) => void} props.choose
 * @param {string} [props.class]
 * @param {string} [props.id]
 */
export const Select = ({ label, value, choices, text, choose, class: look = '', id }) => h('select', {
  id, class: `select compact ${look}`.trim(), 'aria-label': label, value,
  onChange: (/** @type {{currentTarget: HTMLSelectElement}} */ event) => choose(event.currentTarget.value),
}, choices.map((name) => h('option', { key: name, value: name }, text(name))));

/**
 * The message for an empty list.
 * @param {{icon: string, title: string, hint: string}} props
 */
export const Empty = ({ icon: name, title, hint }) => h('div', { class: 'empty' }, icon(name), h('strong', null, title), h('p', null, hint));

/**
 * A notice, with optional action buttons.
 * @param {{icon: string, title: Children, text?: Children, look?: string, id?: string, role?: 'alert', children?: Children}} props
 */
export const Note = ({ icon: name, title, text, look = '', id, role, children }) => h('div', { class: `note ${look}`.trim(), id, role }, icon(name),
  h('div', null, h('strong', null, title), text && h('p', { class: 'muted' }, text), h('div', { class: 'note-actions' }, children)));

/** @param {{label: string, on: boolean, set: (on: boolean) => void, id?: string}} props */
export const Switch = ({ label, on, set, id }) =>
  h('button', { id, class: 'switch', type: 'button', role: 'switch', 'aria-checked': on, 'aria-label': label, onClick: () => set(!on) });

/** A checkbox for a form. All other props are attributes of the input. @param {{name: string, children?: Children} & Record<string, unknown>} props */
export const Checkbox = ({ children, ...attributes }) =>
  h('label', { class: 'checkbox' }, h('input', { type: 'checkbox', ...attributes }), h('span', null, children));

/** A section of the settings. @param {{title: string, children?: Children}} props */
export const Part = ({ title, children }) => h('section', { class: 'setting-part' }, h('h2', null, title), children);

/** A row in the settings: label, hint and controls. @param {{name: Children, hint?: Children, children?: Children}} props */
export const Line = ({ name, hint, children }) =>
  h('div', { class: 'setting' }, h('div', null, name, hint && h('p', { class: 'small muted' }, hint)), children);
