// @ts-check
// Detects a long press, which selects a row or card on touch screens.

const long = 450; // ms
const far = 10; // pixels: a finger that moves more is scrolling

let timer = 0;
let from = { x: 0, y: 0 };
let isHeld = false; // the long press has fired, so suppress the click

/** Returns the event handlers for an element that supports a long press. @param {() => void} run */
export const longPress = (run) => ({
  /** @param {PointerEvent} event */
  onPointerDown({ pointerType, clientX: x, clientY: y, target }) {
    if (pointerType !== 'touch' || (target instanceof Element && target.closest('.grip'))) return;
    from = { x, y };
    timer = setTimeout(() => { isHeld = true; run(); }, long);
  },
  /** @param {MouseEvent} event */
  onContextMenu(event) { if (timer) event.preventDefault(); },
});

function end() {
  clearTimeout(timer);
  timer = 0;
}

addEventListener('pointerdown', () => { end(); isHeld = false; }, true);
addEventListener('keydown', () => { isHeld = false; }, true);
addEventListener('pointerup', end, true);
addEventListener('pointercancel', end, true);
addEventListener('pointermove', ({ clientX, clientY }) => { if (Math.hypot(clientX - from.x, clientY - from.y) > far) end(); }, true);
addEventListener('click', (event) => {
  if (!isHeld) return;
  isHeld = false;
  event.preventDefault();
  event.stopPropagation();
}, true);
