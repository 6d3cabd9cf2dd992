// @ts-check
// Plays the clip of a comparison in a loop. It has the original above the result, so the two halves cannot drift apart.

import { useEffect, useRef } from '../../../vendor/preact/hooks.js';

/** @typedef {import('./pictures.js').Picture} Picture */

/**
 * Returns the refs for the canvases of the original and of the result.
 * @param {Picture | null} clip
 * @param {() => void} fail called if the browser cannot play it
 */
export function useMotion(clip, fail) {
  const canvases = [useRef(/** @type {HTMLCanvasElement | null} */ (null)), useRef(/** @type {HTMLCanvasElement | null} */ (null))];
  useEffect(() => {
    if (!clip) return undefined;
    const { type, data, width, height } = clip;
    const src = URL.createObjectURL(new Blob([Uint8Array.from(atob(data), (byte) => byte.charCodeAt(0))], { type }));
    const video = Object.assign(document.createElement('video'), { src, muted: true, loop: true, playsInline: true });
    const whole = Object.assign(document.createElement('canvas'), { width, height: 2 * height }).getContext('2d');
    let isOver = false;
    const draw = () => {
      if (isOver) return;
      // The video may advance between two reads, so it is read once.
      whole?.drawImage(video, 0, 0);
      canvases.forEach(({ current }, half) => whole && current?.getContext('2d')?.drawImage(whole.canvas, 0, -half * height));
      requestAnimationFrame(draw);
    };
    video.play().then(draw, () => isOver || fail());
    return () => {
      isOver = true;
      video.removeAttribute('src');
      video.load();
      URL.revokeObjectURL(src);
    };
  }, [clip]);
  return canvases;
}
