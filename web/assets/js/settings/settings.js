// @ts-check
// The settings sections that are not separate views: browser preferences, the account, and the mesh settings for administrators.
//
// For tests and scripts: #settings [data-choice=NAME]; the switches #television #loudness #skip-button #home-NAME; #password-change; #guide-open.

import { h } from '../../vendor/preact/preact.js';
import { About } from './about.js';
import { Backup } from './backup.js';
import { Access } from './security.js';
import { Televisions } from './dlna.js';
import { openGuide } from '../library/guide.js';
import { homeShelves, isOnHome, setOnHome } from '../library/homeshelves.js';
import { currentLanguage, setLanguage, t } from '../i18n.js';
import { LanguageSettings } from './languagesettings.js';
import { evens, setEvens } from '../player/loudness.js';
import { MeshSettings } from './meshsettings.js';
import { openNodes } from '../machines/nodes.js';
import { here } from '../pages.js';
import { Button, Choice, Line, Part, Switch } from '../ui/components.js';
import { changePassword } from './password.js';
import { signOut } from '../session.js';
import { offersSkip, setOffersSkip } from '../player/skipintro.js';
import { user } from '../state.js';
import { isFar, setFar } from '../ui/television.js';
import { setTheme, theme, themes } from '../ui/theme.js';
import { OwnUsage } from './usage.js';

/** @type {Record<string, string>} */
const languages = { en: 'English', es: 'Español' };

/** @param {Parameters<typeof Switch>[0] & {hint?: string}} props */
const SwitchLine = ({ hint, ...props }) => h(Line, { name: props.label, hint }, h(Switch, props));

const Look = () => [
  h(Part, { title: t('settings.look') },
    h(Line, { name: t('settings.colours') },
      h(Choice, { label: t('settings.colours'), value: theme.value, choices: themes, text: (name) => t('settings.' + name), choose: setTheme })),
    h(Line, { name: t('settings.language') }, h(Choice, {
      label: t('settings.language'), value: currentLanguage(), choices: Object.keys(languages), text: (name) => languages[name],
      choose: setLanguage,
    })),
    h(SwitchLine, { id: 'television', label: t('settings.television'), hint: t('settings.television.hint'), on: isFar.value, set: setFar })),
  user.value && h(Part, { title: t('settings.home') },
    homeShelves.map((name) => h(SwitchLine, { key: name, id: `home-${name}`, label: t('home.' + name), on: isOnHome(name), set: (on) => setOnHome(name, on) })),
    user.value.role === 'admin' && h(Line, { name: t('guide.title'), hint: t('guide.hint') }, h(Button, { id: 'guide-open', run: openGuide }, t('jobs.show')))),
];

const Playing = () => [
  h(Part, { title: t('settings.playing') },
    h(SwitchLine, { id: 'loudness', label: t('settings.loudness'), hint: t('settings.loudness.hint'), on: evens.value, set: setEvens }),
    h(SwitchLine, { id: 'skip-button', label: t('settings.skip'), hint: t('settings.skip.hint'), on: offersSkip.value, set: setOffersSkip })),
  h(LanguageSettings, null),
];

const Account = () => user.value && [
  h(Part, { title: t('settings.account') },
    h(Line, { name: h('bdi', null, user.value.username), hint: user.value.role === 'admin' ? t('settings.administrator') : '' },
      !user.value.no_password && h(Button, { run: changePassword, id: 'password-change' }, t('password.title')),
      h(Button, { run: signOut, icon: 'logout' }, t('session.logout')))),
  h(Access, null),
  h(Part, { title: t('nodes.title') }, h(Line, { name: t('nodes.lead') }, h(Button, { id: 'show-nodes', run: openNodes, icon: 'mesh' }, t('settings.nodes')))),
];

const Server = () => [h(MeshSettings, null), h(Televisions, null)];

/** @type {Record<string, () => import('../ui/components.js').Children>} */
const parts = { look: Look, playing: Playing, account: Account, about: About, storage: OwnUsage, server: Server, backup: Backup };

/** The view. */
export const Settings = () => [h('h1', { class: 'visually-hidden' }, t('settings.title')), parts[here.value] && h(parts[here.value], null)];
