// @ts-check
// The options audio and subtitle, which list tracks as in 1:codec=aac,default;2.

/** @typedef {{source: string, settings: Record<string, string>}} Entry source: a number or a language */

/** @param {string} [text] @returns {Entry[]} */
export const parseTracks = (text = '') => text.split(';').filter((entry) => entry.trim()).map((entry) => {
  const [source, ...settings] = entry.split(/[:,]/).map((word) => word.trim());
  return { source, settings: Object.fromEntries(settings.filter(Boolean).map((setting) => [...setting.split('='), 'true'])) };
});

/** @type {(name: string, value: string) => string} */
export const settingText = (name, value) => (value === 'true' ? name : `${name}=${value}`);

/** @param {Entry[]} entries */
export const tracksText = (entries) => entries.map(({ source, settings }) => {
  const words = Object.entries(settings).filter(([, value]) => value).map(([name, value]) => settingText(name, value));
  return words.length ? `${source}:${words.join(',')}` : source;
}).join(';');

/** Whether a list names all its tracks by their numbers, and so suits only one file. @param {string} [text] */
export function isByNumber(text) {
  const entries = parseTracks(text);
  return entries.length > 0 && entries.every(({ source }) => /^\d+$/.test(source));
}

/** The entry that becomes the default track. @param {Entry[]} entries */
export const mainOf = (entries) => entries.find(({ settings }) => settings.default === 'true') ?? entries.at(0);
