// @ts-check
// Detects audiobooks and other long recordings. Unlike songs, they are played once, over several sittings.

/** @typedef {{audiobook?: boolean, duration?: number}} Item */

const longest = 1200; // seconds; anything longer is not treated as a song

/** Whether an item is an audiobook, or a part of one. @param {Item} item */
export const isBook = ({ audiobook }) => Boolean(audiobook);

/** Whether an item ignores the repeat setting for songs. @param {Item} item */
export const isOnce = (item) => isBook(item) || (item.duration ?? 0) > longest;
