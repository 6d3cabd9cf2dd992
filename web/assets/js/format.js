// Formats numbers, sizes, durations and dates in the language of the page.

import { currentLanguage } from './i18n.js';

const made = new Map(); // cached formatters: creating one takes longer than drawing a row

/** Returns a cached Intl formatter for the language of the page. Dates and times also follow the browser's region. */
function writer(Kind, options) {
  const where = Kind === Intl.DateTimeFormat ? atHome() : currentLanguage();
  const key = `${where} ${Kind.name} ${JSON.stringify(options)}`;
  if (!made.has(key)) made.set(key, new Kind(where, options));
  return made.get(key);
}

/** The language of the page combined with the browser's region. For example, "en-DE" uses a 24-hour clock. */
function atHome() {
  try {
    const languages = navigator.languages.map((name) => new Intl.Locale(name));
    const country = languages.find(({ language, region }) => region && language === languages[0].language) ?? languages[0].maximize();
    return `${currentLanguage()}-${country.region}`;
  } catch {
    return currentLanguage(); // some browsers report the system locale "c"
  }
}

const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

/** 1536 -> "1.5 KB" (powers of 1000, like the API's limits). */
export function bytes(n) {
  if (!Number.isFinite(n)) return '–';
  let unit = 0;
  let value = n;
  while (Math.abs(value) >= 999.5 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${decimal(value, unit > 0 && Math.abs(value) < 100 ? 1 : 0)} ${units[unit]}`;
}

export function decimal(n, digits = 0) {
  if (!Number.isFinite(n)) return '–';
  return writer(Intl.NumberFormat, { maximumFractionDigits: digits }).format(n);
}

/** 0.423 -> "42 %" */
export function percent(part, digits = 0) {
  if (!Number.isFinite(part)) return '–';
  return writer(Intl.NumberFormat, { style: 'percent', maximumFractionDigits: digits }).format(part);
}

/** Joins names: "a, b and c". */
export function listed(names) {
  return writer(Intl.ListFormat, { type: 'conjunction' }).format(names);
}

/** Formats seconds like a clock: 75 -> "1:15". */
export function clock(seconds) {
  if (!Number.isFinite(seconds) || seconds < 0) return '–';
  const whole = Math.floor(seconds);
  const h = Math.floor(whole / 3600);
  const m = Math.floor((whole % 3600) / 60);
  const s = String(whole % 60).padStart(2, '0');
  return h ? `${h}:${String(m).padStart(2, '0')}:${s}` : `${m}:${s}`;
}

/** A span of time in words: 4.2 -> "4.2 s", 75 -> "1 min 15 s". */
export function span(seconds) {
  if (!Number.isFinite(seconds)) return '–';
  if (seconds < 10) return `${decimal(seconds, 1)} s`;
  if (seconds < 60) return `${Math.round(seconds)} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${Math.round(seconds % 60)} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** A duration rounded to minutes: 4370 -> "1 h 13 min". */
export function minutes(seconds) {
  const all = Math.max(1, Math.round(seconds / 60));
  return all < 60 ? `${all} min` : `${Math.floor(all / 60)} h ${all % 60} min`;
}

/** Like span, but in days from two days up. @param {number} seconds */
export function long(seconds) {
  if (seconds < 2 * 86400) return span(seconds);
  return writer(Intl.NumberFormat, { style: 'unit', unit: 'day', unitDisplay: 'long' }).format(Math.floor(seconds / 86400));
}

/** A date, or the time if it is today. */
export function date(value) {
  const when = new Date(value);
  if (Number.isNaN(when.getTime())) return '–';
  const now = new Date();
  if (when.toDateString() === now.toDateString()) {
    return hour(when);
  }
  const year = when.getFullYear() === now.getFullYear() ? undefined : 'numeric';
  return writer(Intl.DateTimeFormat, { day: 'numeric', month: 'short', year }).format(when);
}

/** The name of a day within the last week, else its date: "Today", "Yesterday", "Sunday", "3 Mar". */
export function day(value) {
  const when = new Date(value);
  const ago = Math.round((new Date().setHours(0, 0, 0, 0) - new Date(value).setHours(0, 0, 0, 0)) / 86_400_000);
  if (!(ago < 7)) return date(value);
  const name = ago < 2 ? writer(Intl.RelativeTimeFormat, { numeric: 'auto' }).format(-ago, 'day') : writer(Intl.DateTimeFormat, { weekday: 'long' }).format(when);
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** A date with its year: "11 Jul 2019". @param {string} value */
export function fullDate(value) {
  return writer(Intl.DateTimeFormat, { dateStyle: 'medium' }).format(new Date(value));
}

/** A month with its year: "July 2019". @param {string} value */
export function month(value) {
  return writer(Intl.DateTimeFormat, { month: 'long', year: 'numeric' }).format(new Date(value));
}

/** A time of day, to the minute. */
export function hour(value) {
  return writer(Intl.DateTimeFormat, { hour: 'numeric', minute: '2-digit' }).format(new Date(value));
}

/** A time of day, to the second; '' if the value is invalid. */
export function time(value) {
  const when = new Date(value);
  return Number.isNaN(when.getTime()) ? '' : writer(Intl.DateTimeFormat, { timeStyle: 'medium' }).format(when);
}

export function dateTime(value) {
  const when = new Date(value);
  if (Number.isNaN(when.getTime())) return '–';
  return writer(Intl.DateTimeFormat, { dateStyle: 'medium', timeStyle: 'short' }).format(when);
}

/** How long ago: "3 seconds ago". Times before 1970 mean never. */
export function ago(value) {
  const when = new Date(value);
  if (!(when.getTime() > 0)) return '–';
  const seconds = Math.min(0, Math.round((when.getTime() - Date.now()) / 1000));
  const format = writer(Intl.RelativeTimeFormat, { numeric: 'auto' });
  if (seconds > -60) return format.format(seconds, 'second');
  if (seconds > -3600) return format.format(Math.round(seconds / 60), 'minute');
  if (seconds > -86400) return format.format(Math.round(seconds / 3600), 'hour');
  return format.format(Math.round(seconds / 86400), 'day');
}
