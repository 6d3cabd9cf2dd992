// @ts-check
// A minimal WebVTT parser for chapters and thumbnails, not for subtitles; see https://www.w3.org/TR/webvtt1/.

/** @param {string} time h:mm:ss.fff, or without the hours */
const seconds = (time) => time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0);

/** @type {Record<string, string>} */
const signs = { amp: '&', lt: '<', gt: '>', nbsp: ' ' };

/**
 * Parses the cues of a WebVTT file. Times are in seconds.
 * @param {string} text
 * @returns {{from: number, to: number, text: string}[]}
 */
export const cuesOf = (text) => [...text.replaceAll('\r\n', '\n').matchAll(/([\d:.]+)[ \t]+-->[ \t]+([\d:.]+).*\n(.+(?:\n.+)*)/g)]
  .map(([, from, to, body]) => ({ from: seconds(from), to: seconds(to), text: body.replace(/&(\w+);/g, (whole, name) => signs[name] ?? whole) }));
