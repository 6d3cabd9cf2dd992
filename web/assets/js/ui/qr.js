// @ts-check
// Draws a QR code.

import { h } from '../../vendor/preact/preact.js';
import { encode } from '../../vendor/uqr/uqr.js';

/**
 * A QR code. It is dark on light in every theme, because many phones cannot read inverted codes.
 * @param {{text: string, label: string}} props
 */
export function Qr({ text, label }) {
  const { size, data } = encode(text, { border: 3 });
  const dots = data.flatMap((row, y) => row.flatMap((dark, x) => (dark ? `M${x} ${y}h1v1h-1z` : []))).join('');
  return h('svg', { class: 'qr', role: 'img', 'aria-label': label, viewBox: `0 0 ${size} ${size}`, 'shape-rendering': 'crispEdges' },
    h('rect', { width: size, height: size, fill: '#fff' }), h('path', { d: dots, fill: '#000' }));
}
