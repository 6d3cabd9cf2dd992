// @ts-check
// The guided start on Home, for administrators: convert a file, add media, invite people, add a machine. Every step can be skipped.
//
// For tests and scripts: #guide[data-step=convert|media|people|machine] [data-step=NAME], #guide-folder, #guide-library #guide-people
// #guide-signup #guide-invite #guide-link, #guide-next, #guide-close.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal, useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { Button, Checkbox, Line, Select } from '../ui/components.js';
import { openSheet } from '../ui/dialog.js';
import { toast } from '../ui/frame.js';
import { t, tn } from '../i18n.js';
import { AddMachineButton } from '../machines/joincodes.js';
import { LinkNotes } from '../settings/people.js';
import { FileButton } from '../ui/filebutton.js';
import { Secret } from '../ui/secret.js';
import { remember, remembered } from '../prefs.js';
import { addressOf, go } from '../router.js';
import { setUp } from '../session.js';
import { addSource } from '../settings/sources.js';
import { user } from '../state.js';
import { ConvertDropZone } from '../uploads/convertfile.js';
import { queued } from '../uploads/uploads.js';

const steps = ['convert', 'media', 'people', 'machine'];
const crowds = ['1', '2', '5', '10', '30', '100']; // people that a link can be for
const signups = ['open', 'approval', 'invite'];

const step = signal(remembered('guide', '')); // '' while the guide is closed
const invitation = signal(/** @type {Awaited<ReturnType<typeof api.invite>> | null} */ (null)); // it cannot be fetched again

/** Whether the guide is on Home. */
export const isGuided = () => user.value?.role === 'admin' && steps.includes(step.value);

/** @param {string} name of a step; '' closes the guide */
function show(name) {
  step.value = name;
  if (!name) invitation.value = null;
  remember('guide', name);
}

const next = () => show(steps[steps.indexOf(step.peek()) + 1] ?? '');

/** Shows Home with the first step. */
export function openGuide() {
  show(steps[0]);
  go(addressOf('library'));
}
setUp.on(() => show(steps[0]));

// An upload completes the step that asks for it.
queued.on((/** @type {{temporary: boolean}[]} */ uploads) => {
  if (uploads.some(({ temporary }) => step.peek() === (temporary ? 'convert' : 'media'))) next();
});

const Media = () => h('div', { class: 'guide-actions' },
  h(Button, { id: 'guide-folder', icon: 'node', class: 'primary', run: () => addSource(next) }, t('guide.folder')),
  h(FileButton, { input: 'file-input', icon: 'upload' }, t('guide.upload')));

function People() {
  const [people, signup, failure] = [useSignal('5'), useSignal(''), useSignal('')];
  const withLibrary = useSignal(true);
  const attempt = (/** @type {Promise<unknown>} */ work) => work.then(() => { failure.value = ''; }, (error) => { failure.value = error.message; });
  const take = (/** @type {{signup: string}} */ settings) => { signup.value = settings.signup; };
  useEffect(() => { attempt(api.settings().then(take)); }, []);
  const saveSignup = (/** @type {string} */ to) => attempt(api.changeSettings({ signup: to }).then(take).then(() => toast(t('mesh.saved'), 'good')));
  const chooseSignup = (/** @type {string} */ to) => {
    if (to !== 'open') return saveSignup(to);
    /** @type {HTMLSelectElement} */ (document.getElementById('guide-signup')).value = signup.peek(); // until this is confirmed
    return openSheet({
      title: t('guide.signup'), name: t('mesh.signup.open'), confirm: t('mesh.save'), danger: true,
      run: () => saveSignup(to), children: h('p', null, t('mesh.risk.signup')),
    });
  };
  const invite = () => attempt(api.invite({ library: withLibrary.peek(), people: Number(people.peek()) }).then((made) => {
    invitation.value = made;
    navigator.clipboard?.writeText(made.url).then(() => toast(t('guide.copied'), 'good'), () => {}); // the link has a button too
  }));
  return [
    h('div', { key: 'choices' },
      h(Line, { name: t('guide.signup'), hint: signup.value === 'open' && t('guide.signup.open') }, signup.value && h(Select, {
        id: 'guide-signup', label: t('guide.signup'), value: signup.value, choices: [...new Set([...signups, signup.value])],
        text: (name) => t('mesh.signup.' + name), choose: chooseSignup,
      })),
      !invitation.value && h(Line, { name: t('invite.people') }, h(Select, {
        id: 'guide-people', label: t('invite.people'), value: people.value, choices: crowds,
        text: (n) => tn('invite.crowd', Number(n)), choose: (n) => { people.value = n; },
      }))),
    invitation.value ? [h(Secret, { key: 'link', id: 'guide-link', value: invitation.value.url }), h(LinkNotes, { key: 'notes', link: invitation.value })] : [
      h(Checkbox, {
        key: 'library', id: 'guide-library', name: 'library', checked: withLibrary.value,
        onChange: () => { withLibrary.value = !withLibrary.peek(); },
      }, t('invite.library')),
      h('div', { key: 'invite', class: 'guide-actions' }, h(Button, { id: 'guide-invite', icon: 'link', class: 'primary', run: invite }, t('guide.invite'))),
    ],
    failure.value && h('p', { key: 'failure', class: 'notice bad', role: 'alert' }, failure.value),
  ];
}

const Machine = () => h('div', { class: 'guide-actions' }, h(AddMachineButton, { look: 'primary' }));

/** @type {Record<string, () => import('../ui/components.js').Children>} */
const bodies = { convert: ConvertDropZone, media: Media, people: People, machine: Machine };

/** The card with the steps. */
export function Guide() {
  const name = step.value;
  const isLast = name === steps.at(-1);
  return h('section', { class: 'card guide', id: 'guide', 'data-step': name, 'aria-labelledby': 'guide-title' },
    h('div', { class: 'guide-side' },
      h('h2', { id: 'guide-title' }, t('guide.title')),
      h('ol', null, steps.map((one, at) => h('li', { key: one },
        h('button', { type: 'button', 'data-step': one, 'aria-current': one === name ? 'step' : undefined, onClick: () => show(one) },
          h('span', { class: 'guide-number' }, at + 1), h('span', null, t('guide.step.' + one))))))),
    h('div', { class: 'guide-body' },
      h('h3', null, t('guide.step.' + name)), h('p', { class: 'muted' }, t('guide.text.' + name)),
      h(bodies[name], { key: name }),
      h(Button, { id: 'guide-next', class: 'compact quiet', run: next },
        t(isLast ? 'guide.finish' : name === 'people' && invitation.value ? 'guide.next' : 'guide.skip'))),
    h(Button, { id: 'guide-close', icon: 'close', label: t('guide.close'), run: () => show('') }));
}
