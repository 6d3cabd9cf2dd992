// @ts-check
// Text matching that ignores case and accents, like the API's search.

/** @type {Record<string, string>} */
const bare = {
  ß: 'ss', ς: 'σ', ø: 'o', ł: 'l', ı: 'i', đ: 'd', ð: 'd', ħ: 'h', ŧ: 't', ŋ: 'n', þ: 'th', æ: 'ae', œ: 'oe', ə: 'e', ɓ: 'b', ɗ: 'd',
  ƙ: 'k', ƴ: 'y', ĸ: 'q',
};
const letters = new RegExp(`[${Object.keys(bare).join('')}]`, 'g');
// The Japanese voicing marks (U+3099, U+309A) change the syllable, so they do not count as accents.
const accents = /(?![\u3099\u309a])(?=\p{Mn})[\p{Script=Inherited}\p{Script=Hebrew}]/gu;

/** @param {string} text */
export const folded = (text) => text.normalize('NFKD').replace(accents, '').toLowerCase().replace(letters, (letter) => bare[letter]).normalize('NFC');

/**
 * Returns a function that tests whether a text contains all words of the query.
 * @param {string} typed
 * @returns {(text: string) => boolean}
 */
export function search(typed) {
  const words = folded(typed).split(/\s+/).filter(Boolean);
  return (text) => {
    const there = folded(text);
    return words.every((word) => there.includes(word));
  };
}

/**
 * Splits a text for highlighting: every second part matches a word of the query.
 * @param {string} text
 * @param {string} typed
 */
export function splitAtWords(text, typed) {
  const chars = [...text.normalize()];
  const starts = [0]; // where each letter begins in the folded text
  const plain = chars.map((letter) => {
    const one = folded(letter);
    starts.push(starts[starts.length - 1] + one.length);
    return one;
  }).join('');
  const found = folded(typed).split(/\s+/).filter(Boolean).map((word) => [plain.indexOf(word), word.length]).filter(([at]) => at >= 0);
  const parts = [''];
  chars.forEach((letter, n) => {
    const isFound = found.some(([at, length]) => starts[n] >= at && starts[n] < at + length);
    if (isFound === (parts.length % 2 === 1)) parts.push('');
    parts[parts.length - 1] += letter;
  });
  return parts;
}
