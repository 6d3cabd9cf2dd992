// @ts-check
// Shows subtitles over a video, both for direct play and for streams.

import { effect, untracked } from '../../vendor/preact/signals.js';
import { textPart } from './segments.js';
import { byId } from '../ui/dom.js';
import { toast } from '../ui/frame.js';
import { t } from '../i18n.js';
import { delay } from './captionsettings.js';
import { current } from './queue.js';
import { captions } from './tracks.js';

/** @typedef {import('./masterplaylist.js').Track} Track */

const video = /** @type {HTMLVideoElement} */ (byId('video-player'));

/** @type {HTMLTrackElement | null} */
let element = null;
let shown = /** @type {Track | undefined} */ (undefined);

function hide() {
  if (!element) return;
  element.track.mode = 'disabled'; // Chromium keeps drawing the current cue of a track that is only removed
  element.removeEventListener('load', appear);
  URL.revokeObjectURL(element.src);
  element.remove();
  element = null;
  moved = 0;
}

let moved = 0; // delay already applied to the cues, in seconds

/** Shows the subtitle track and applies the delay to its cues. */
function appear() {
  if (!element) return;
  element.track.mode = 'showing';
  const by = delay.peek() - moved;
  if (!by || !element.track.cues?.length) return;
  for (const cue of element.track.cues) {
    cue.startTime += by;
    cue.endTime += by;
  }
  moved = delay.peek();
}
video.addEventListener('loadeddata', appear);

/** @param {Track | undefined} track */
async function show(track) {
  shown = track;
  hide();
  const item = current.peek();
  if (!track || track.isPicture || !item) return;
  try {
    const text = await textPart(item, `${track.name}/captions.vtt`);
    if (shown !== track) return;
    element = Object.assign(document.createElement('track'), {
      kind: 'subtitles', label: track.language, srclang: track.language, src: URL.createObjectURL(new Blob([text], { type: 'text/vtt' })),
    });
    element.addEventListener('load', appear); // WebKit hides the track again until it has loaded
    video.append(element);
    appear();
  } catch (error) {
    if (shown === track) toast(t('play.captions.failed', { detail: error.message }), 'bad');
  }
}

effect(() => {
  delay.value; // rerun when the delay changes
  appear();
});

effect(() => {
  const track = captions.value;
  untracked(() => show(track));
});
