// @ts-check
// The DLNA setting: administrators choose what TVs on the local network can browse. DLNA has no authentication.
//
// For tests and scripts: #televisions-show, whose values are those of the setting televisions.

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { useSignal } from '../../vendor/preact/signals.js';
import * as api from '../api.js';
import { attempt, toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { Line, Part, Select } from '../ui/components.js';

/** The DLNA section of the settings. */
export function Televisions() {
  const shown = useSignal('off');
  const choices = useSignal(/** @type {Map<string, string>} value -> what it is called */ (new Map()));
  const load = async () => {
    const [settings, people, lists] = await Promise.all([api.settings(), api.list('users', {}), api.list('playlists', {})]);
    const all = new Map([['off', t('dlna.off')]]);
    if (people.users.some((/** @type {{house?: boolean}} */ who) => who.house)) all.set('house', t('dlna.house'));
    for (const { username } of people.users) all.set(`user:${username}`, t('dlna.user', { name: username }));
    for (const { id, name, rules } of lists.playlists) if (!rules) all.set(`playlist:${id}`, t('dlna.playlist', { name }));
    if (!all.has(settings.televisions)) all.set(settings.televisions, settings.televisions); // a playlist of another administrator
    choices.value = all;
    shown.value = settings.televisions;
  };
  const choose = async (/** @type {string} */ value) => {
    await attempt(() => api.changeSettings({ televisions: value }), t('mesh.saved'));
    await load();
  };
  useEffect(() => { load().catch((error) => toast(error.message, 'bad')); }, []);
  return h(Part, { title: t('dlna.title') },
    h(Line, { name: t('dlna.lead'), hint: t('dlna.hint') },
      choices.value.size > 0 && h(Select, {
        id: 'televisions-show', label: t('dlna.lead'), value: shown.value, choices: [...choices.value.keys()],
        text: (value) => choices.value.get(value) ?? value, choose,
      })));
}
