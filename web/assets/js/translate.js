// @ts-check
// Translates a message by a table of Go formats. Nodes build messages from parts, so the parts are translated too.

/** @typedef {{words: string[], pattern: RegExp, text: string, cost: number}} Rule words: the parts between the values */
/** @typedef {{text: string, left: number}} Reading a translation, and how many characters of the message it leaves as they are */

const verb = /%[+#]?[\d.]*([sqdfgvw])/g;
const separator = /(?<=[.;] )/; // between sentences, or the entries of a list
const mostParts = 10;
const openCost = 8; // characters, for a format that starts with a value: "%s for %s: %s" must not match "Music for Airports: …"
const longest = 1000; // characters of a message

/** @type {WeakMap<Record<string, string>, Rule[]>} */
const compiled = new WeakMap();

/** @param {Record<string, string>} table */
function rulesOf(table) {
  const rules = compiled.get(table) ?? Object.entries(table).map(([format, text]) => {
    const parts = format.replaceAll('%%', '\0').split(verb).map((part) => part.replaceAll('\0', '%')); // words and verbs in turn
    const source = parts.map((part, at) => (at % 2 ? groupFor(part) : part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))).join('');
    const pattern = new RegExp(`^${source.replace(/\. \(\.\*\?\)$/, '.(?: |$$)(.*?)')}$`, 's'); // a last sentence may be missing
    const cost = format.startsWith('%') && text.includes('{+') ? openCost : 0;
    return { words: parts.filter((_, at) => at % 2 === 0).map((word) => word.trim()), pattern, text, cost };
  });
  compiled.set(table, rules);
  return rules;
}

/** @param {string} letter of a verb */
const groupFor = (letter) => ('dfg'.includes(letter) ? '(-?\\d[\\d.e+]*|[+-]Inf|NaN)' : '(.*?)');

/** Finds the translation of one message that leaves the least of it in English. */
class Reader {
  /** @type {Map<string, Reading>} */
  #known = new Map();
  #rules;

  /** @param {Rule[]} rules */
  constructor(rules) {
    this.#rules = rules;
  }

  /** @param {string} message @returns {Reading} */
  read(message) {
    let best = this.#known.get(message);
    if (best) return best;
    best = { text: message, left: message.length };
    this.#known.set(message, best);
    const readings = [...this.#byRules(message), ...this.#inParts(message), ...this.#bare(message)];
    for (const reading of readings) if (reading.left < best.left) best = reading;
    this.#known.set(message, best);
    return best;
  }

  /** @param {string} message @returns {Reading[]} */
  #byRules(message) {
    return this.#rules.flatMap(({ words, pattern, text, cost }) => {
      const values = words.every((word) => message.includes(word)) && pattern.exec(message);
      if (!values) return [];
      let left = cost + values.slice(1).join('').length;
      const filled = text.replace(/\{(\+?)(\d)\}/g, (_, isMessage, n) => {
        if (!isMessage) return values[n];
        const inner = this.read(values[n]);
        left += inner.left - values[n].length;
        return inner.text;
      });
      return { text: filled.trimEnd(), left };
    });
  }

  /** Reads a message as two. @param {string} message @returns {Reading[]} */
  #inParts(message) {
    const parts = message.split(separator);
    if (parts.length > mostParts) return [];
    return parts.slice(1).map((_, at) => {
      const [first, second] = [parts.slice(0, at + 1), parts.slice(at + 1)].map((some) => this.read(some.join('')));
      return { text: first.text + second.text, left: first.left + second.left };
    });
  }

  /** Reads a message without what was added to it: a field's name, punctuation, or a capital letter. @param {string} message @returns {Reading[]} */
  #bare(message) {
    const readings = [];
    const [field] = /^[a-z_.]+: /.exec(message) ?? [];
    if (field) {
      const { text, left } = this.read(message.slice(field.length));
      readings.push({ text: field + text, left: field.length + left });
    }
    if (/[.; ]$/.test(message)) {
      const { text, left } = this.read(message.slice(0, -1));
      readings.push({ text: text + message.at(-1), left: left + 1 });
    }
    if (/^[A-Z]/.test(message)) {
      const { text, left } = this.read(message[0].toLowerCase() + message.slice(1));
      readings.push({ text: text[0].toUpperCase() + text.slice(1), left });
    }
    return readings;
  }
}

/**
 * The translation of a message; '' if the table has none.
 * @param {Record<string, string>} table format -> text, see i18n/messages-es.js
 * @param {string} message
 */
export function translate(table, message) {
  if (message.length > longest || !message.includes(' ')) return ''; // one word is a name
  if (Object.hasOwn(table, message)) return table[message];
  const { text, left } = new Reader(rulesOf(table)).read(message);
  return left < message.length ? text : '';
}
