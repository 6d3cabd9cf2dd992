// @ts-check
// The app's entry point: renders the navigation and the views. Switching views never reloads the document, so music and uploads continue.
//
// For tests and scripts: #nav a[href="/app/NAME"][aria-current=page]; #main[data-view=NAME], where NAME is one of router.js.

import { h, render } from '../vendor/preact/preact.js';
import { effect } from '../vendor/preact/signals.js';
import { follow, view } from './router.js';
import { ConversionParts } from './conversions/automation.js';
import { Dashboard } from './machines/dashboard.js';
import { Device } from './library/device.js';
import { byId, setText } from './ui/dom.js';
import { t } from './i18n.js';
import { Library } from './library/library.js';
import { here } from './pages.js';
import { People } from './settings/people.js';
import './setup.js';
import { signedIn, signedOut } from './session.js';
import { Settings } from './settings/settings.js';
import { Sections, SideBar, Tabs } from './ui/sidebar.js';
import { SaveSpace } from './space/space.js';
import { actions } from './player/videoplayer.js';
import { onlyPlays, playing, user } from './state.js';
import { SyncBanners } from './sync.js';
import { ChooseFiles, Uploads } from './uploads/uploads.js';

/** The i18n keys of the views' names. @type {Record<import('./router.js').View, string>} */
const names = {
  library: 'library.title', conversions: 'jobs.title', dashboard: 'nav.machines', people: 'people.title', device: 'device.short',
  settings: 'settings.title', space: 'space.title',
};

/** @param {import('./router.js').View} name */
const nameOf = (name) => t(names[name]);

function show() {
  byId('main').dataset.view = view.value;
  setText(byId('view-name'), here.value === 'search' ? t('search.title') : nameOf(view.value));
}

signedIn.on((/** @type {{username: string, role: string}} */ who) => { user.value = who; });
signedOut.on(() => { user.value = null; });
render(h(SideBar, null), byId('nav'));
render(h(SyncBanners, null), byId('sync'));
render(h(Tabs, null), byId('tabs'));
render(h(Sections, null), byId('sections'));
render(h(ChooseFiles, null), byId('add'));
render(h(Uploads, null), byId('transfers'));
render(h(Library, null), byId('shelves'));
render(h(ConversionParts, null), byId('conversions'));
render(h(SaveSpace, null), byId('space'));
render(h(Dashboard, null), byId('dashboard'));
render(h(People, null), byId('people'));
render(h(Settings, null), byId('settings'));
render(h(Device, null), byId('device'));
effect(show);
// The buttons over the video.
effect(() => { if (onlyPlays.value) actions.value = actions.peek().filter(({ label }) => label === 'action.download' || label === 'playback.title'); });
effect(() => { document.title = [playing.value || (view.value !== 'library' && nameOf(view.value)), 'malla'].filter(Boolean).join(' · '); });
document.addEventListener('click', follow);
