// @ts-check
// Derives a background colour from a cover. The style sheets set its lightness, so that text keeps its contrast.

import { useEffect } from '../../vendor/preact/hooks.js';
import { useSignal } from '../../vendor/preact/signals.js';
import { pictureOf } from '../previews.js';
import { posterOf } from '../media.js';

const side = 12; // width and height of the sample, in pixels
const strongest = 0.045; // chroma

/**
 * Converts a colour to the a and b axes of Oklab; see https://bottosson.github.io/posts/oklab/.
 * @param {number[]} rgb 0 to 255
 */
function axesOf(rgb) {
  const [r, g, b] = rgb.map((part) => (part / 255) ** 2.2);
  const [l, m, s] = [0.4122 * r + 0.5363 * g + 0.0514 * b, 0.2119 * r + 0.6807 * g + 0.1074 * b, 0.0883 * r + 0.2817 * g + 0.63 * b].map(Math.cbrt);
  return [1.978 * l - 2.4286 * m + 0.4506 * s, 0.0259 * l + 0.7828 * m - 0.8087 * s];
}

/** The mean chroma and hue of a picture, as CSS writes them. @param {HTMLImageElement} image */
function toneOf(image) {
  const canvas = Object.assign(document.createElement('canvas'), { width: side, height: side }).getContext('2d', { willReadFrequently: true });
  if (!canvas) return '';
  canvas.drawImage(image, 0, 0, side, side);
  const { data } = canvas.getImageData(0, 0, side, side);
  let [a, b] = [0, 0];
  for (let at = 0; at < data.length; at += 4) {
    const one = axesOf([...data.subarray(at, at + 3)]);
    a += one[0] / side ** 2;
    b += one[1] / side ** 2;
  }
  return `${Math.min(strongest, Math.hypot(a, b) * 1.5).toFixed(3)} ${Math.round((Math.atan2(b, a) * 180) / Math.PI)}`;
}

/** The style of an element with the class toned. @param {string} [poster] */
export function useTone(poster) {
  const tone = useSignal('');
  const address = pictureOf(posterOf({ poster }, 160));
  useEffect(() => {
    const image = new Image();
    image.onload = () => { tone.value = toneOf(image); };
    if (address) image.src = address;
    else tone.value = '';
    return () => { image.onload = null; };
  }, [address]);
  return { '--tone': tone.value || undefined };
}
