// @ts-check
// The settings for the languages with which videos start.
//
// For tests and scripts: #audio-language #subtitle-language #subtitle-mode.

import { h } from '../../vendor/preact/preact.js';
import { Line, Part, Select } from '../ui/components.js';
import { toast } from '../ui/frame.js';
import { currentLanguage, t } from '../i18n.js';
import { languages, setLanguages, subtitleModes } from '../player/languages.js';
import { languageText } from '../player/playermenu.js';

// Others appear once they are chosen in a player.
const common = 'ar bg bn ca cs da de el en es et eu fa fi fr gl he hi hr hu id is it ja ko lt lv ms nl no pl pt ro ru sk sl sr sv ta th tr uk ur vi zh'.split(' ');

/** @param {{field: keyof import('../player/languages.js').Languages, id: string, choices: string[], text: (choice: string) => string}} props */
function Setting({ field, id, choices, text }) {
  const label = t('languages.' + field);
  const choose = (/** @type {string} */ value) => setLanguages({ [field]: value }).catch((error) => toast(error.message, 'bad'));
  return h(Line, { name: label, hint: field === 'subtitle_mode' ? t('languages.hint') : '' },
    h(Select, { id, label, value: languages.value[field], choices, text, choose }));
}

/** The section of the settings. */
export function LanguageSettings() {
  const { audio_language: audio, subtitle_language: subtitles } = languages.value;
  const chosen = [audio, subtitles].filter((tag) => /^[a-z]{2,3}(?:-|$)/.test(tag));
  const choices = ['', ...[...new Set([...common, ...chosen])].sort((a, b) => languageText(a).localeCompare(languageText(b), currentLanguage()))];
  return h(Part, { title: t('languages.title') },
    h(Setting, { field: 'audio_language', id: 'audio-language', choices, text: (tag) => (tag ? languageText(tag) : t('languages.default')) }),
    h(Setting, { field: 'subtitle_language', id: 'subtitle-language', choices, text: (tag) => (tag ? languageText(tag) : t('languages.likeAudio')) }),
    h(Setting, { field: 'subtitle_mode', id: 'subtitle-mode', choices: subtitleModes, text: (mode) => t('languages.' + mode) }));
}
