// @ts-check
// The layout of the mesh diagram: nodes stand in columns, every other column is half a step lower, and lines join neighbours.

/** @typedef {{x: number, y: number}} Spot */

/**
 * Cell sizes by node count: [maximum nodes, size name, minimum width, maximum width, offset of the dot above the cell's centre].
 * @type {[number, string, number, number, number][]}
 */
const sizes = [[8, 'large', 120, 240, 12], [30, 'middle', 92, 160, 11], [Infinity, 'small', 62, 90, 8]];
/** For large meshes on phones. Names are hidden; a node with a problem is named above and below the diagram. @type {typeof sizes[number]} */
const tiny = [Infinity, 'tiny', 36, 60, 0];
const phone = 600; // pixels
const low = 0.92; // height of a cell relative to its width

/**
 * @param {number} n nodes
 * @param {number} width of the picture, in pixels
 * @returns {{spots: Spot[], lines: [number, number][], size: string, height: number}}
 */
export function place(n, width) {
  const usual = sizes.find(([most]) => n <= most) ?? sizes[2];
  const [, size, least, widest, up] = width < phone && usual === sizes[2] ? tiny : usual;
  const most = Math.max(1, Math.floor(width / least));
  const rows = Math.max(1, Math.ceil(n / most));
  const columns = Math.max(1, Math.ceil(n / rows));
  const step = Math.min(width / columns, widest);
  const left = (width - step * columns) / 2;
  const high = Math.min(step, least) * low;
  const drop = columns > 1 ? high / 2 : 0;
  const spots = Array.from({ length: n }, (_, i) => ({
    x: Math.round(left + (i % columns + 0.5) * step),
    y: Math.round((Math.floor(i / columns) + 0.5) * high + (i % columns % 2) * drop - up),
  }));
  return { spots, lines: joined(n, columns), size, height: Math.round(rows * high + drop) };
}

/** Which nodes are joined by a line. @param {number} n @param {number} columns */
function joined(n, columns) {
  /** @type {[number, number][]} */
  const lines = n === 3 && columns === 3 ? [[0, 2]] : [];
  for (let i = 0; i < n; i += 1) {
    const column = i % columns;
    const beside = column + 1 < columns ? [i + 1] : [];
    const below = [i + columns, ...(column % 2 ? [i + columns - 1, ...(column + 1 < columns ? [i + columns + 1] : [])] : [])];
    for (const other of [...beside, ...below]) if (other < n) lines.push([i, other]);
  }
  return lines;
}
