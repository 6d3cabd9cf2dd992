// @ts-check
// Media Session integration: shows the current item on lock screens and handles media keys. Also sets the playing item for the page title.

import { effect } from '../../vendor/preact/signals.js';
import { pictureOf } from '../previews.js';
import { logoURL, posterOf, tag, titleOf } from '../media.js';
import { duration, position, previous, seek, seekBy } from './playback.js';
import { current, hasNext, isLong, paused, step } from './queue.js';
import { playing } from '../state.js';

effect(() => {
  const item = current.value;
  const artist = tag(item, 'artist');
  playing.value = item && !paused.value ? `${artist ? `${artist} – ` : ''}${titleOf(item)}` : '';
});

/** The number of seconds that a skip key jumps. */
const leap = () => (current.peek() && isLong(/** @type {import('./queue.js').Item} */ (current.peek())) ? 30 : 10);

const session = navigator.mediaSession; // some browsers lack it on plain HTTP

if (session) {
  /** @type {Partial<Record<MediaSessionAction, MediaSessionActionHandler>>} */
  const handlers = {
    play: () => { paused.value = false; },
    pause: () => { paused.value = true; },
    previoustrack: previous,
    nexttrack: () => hasNext.peek() && step(),
    seekbackward: ({ seekOffset }) => seekBy(-(seekOffset ?? leap())),
    seekforward: ({ seekOffset }) => seekBy(seekOffset ?? leap()),
    seekto: ({ seekTime }) => seek(seekTime ?? 0),
  };
  for (const [action, handle] of Object.entries(handlers)) {
    try {
      session.setActionHandler(/** @type {MediaSessionAction} */ (action), handle);
    } catch {
      // This browser does not know the action.
    }
  }
  effect(() => {
    const item = current.value;
    const poster = item && pictureOf(posterOf(item, 640));
    session.metadata = item && new MediaMetadata({
      title: titleOf(item),
      artist: tag(item, 'artist'),
      album: tag(item, 'album'),
      artwork: [poster ? { src: new URL(poster, location.href).href } : { src: logoURL, type: 'image/svg+xml' }],
    });
  });
  effect(() => { session.playbackState = current.value ? (paused.value ? 'paused' : 'playing') : 'none'; });
  effect(() => {
    if (current.value && duration.value > 0) session.setPositionState?.({ duration: duration.value, position: Math.min(position.value, duration.value) });
  });
}
