// @ts-check
// Plays an item's HLS stream in a media element with hls.js, which is loaded on first use.

import { clip } from './segments.js';
import { t } from '../i18n.js';
import { isLadder, nameOf } from './masterplaylist.js';

/** @typedef {import('../media.js').Item} Item */
/** @typedef {import('../../vendor/hls.js/hls.js').LoaderContext} Context */
/** @typedef {import('../../vendor/hls.js/hls.js').LoaderCallbacks<Context>} Answers */

/**
 * The selected quality, audio track and burned-in (image) subtitle track, by name; '' means the default. captions is a text subtitle track,
 * for devices where the page cannot overlay one.
 * @typedef {{quality: string, sound: string, burn: string, captions?: string}} Choice
 */

/**
 * An open stream.
 * @typedef {object} Stream
 * @property {(choice: Choice) => void} choose switches the quality or audio track
 * @property {() => boolean} hasStarted whether it has buffered something; until then, hls.js does not follow a seek
 * @property {() => string} repair recovers from a decoding error; returns 'format' if that is impossible, else ''
 * @property {() => void} close
 */

/**
 * Stream callbacks. shows gets the current quality. failed gets 'format' or an error message, or '' if the stream has recovered and
 * playback should resume.
 * @typedef {{shows: (quality: string) => void, failed: (why: string) => void}} Listener
 */

const root = new URL('/hls/', location.href).href; // placeholder base URL for hls.js; segments.js resolves the real ones
const ahead = 40; // seconds to buffer: enough to survive a node failure, without much wasted encoding
const first = 1; // seconds to buffer before a video is started: enough for its first frame
const near = 5; // failures within this many seconds of video count as the same one
const late = 0.9; // load time / duration of a segment above which the mesh is too busy for this quality
const soon = 0.4; // load time / duration of a segment below which a better quality is tried
const usualLine = 8; // Mbit/s, assumed until the first segment is measured

/**
 * Creates the hls.js loader class for one item.
 * @param {Item} item
 * @param {string} burn
 * @param {string} master the master playlist, already fetched
 * @param {(error: {status?: number, message: string}) => void} refused
 */
const loaderOf = (item, burn, master, refused) => class {
  context = /** @type {Context | null} */ (null);
  stats = {
    asked: performance.now(), aborted: false, loaded: 0, retry: 0, total: 0, chunkCount: 0, bwEstimate: 0,
    // Time the download from its first byte, so that encoding time does not lower the bandwidth estimate.
    loading: { get start() { return this.first || performance.now(); }, first: 0, end: 0 },
    parsing: { start: 0, end: 0 },
    buffering: { start: 0, first: 0, end: 0 },
  };
  #over = new AbortController();

  /** @param {Context} context @param {unknown} _ @param {Answers} answers */
  async load(context, _, { onSuccess, onError }) {
    this.context = context;
    const { stats } = this;
    const [part, query] = context.url.slice(root.length).split('?');
    const came = (/** @type {number} */ bytes) => {
      stats.loading.first ||= performance.now();
      stats.loaded += bytes;
    };
    try {
      const whole = part === 'master.m3u8' ? new Blob([master]) : await clip(item, part, { burn, query, signal: this.#over.signal, came });
      const data = await (context.responseType === 'arraybuffer' ? whole.arrayBuffer() : whole.text());
      if (this.#over.signal.aborted) return;
      came(0);
      stats.loaded = stats.total = whole.size;
      stats.loading.end = performance.now();
      onSuccess({ url: context.url, data, code: 200 }, stats, context, null);
    } catch (error) {
      if (this.#over.signal.aborted) return;
      refused(error);
      onError({ code: error.status ?? 0, text: error.message }, context, null, stats);
    }
  }

  abort() {
    this.stats.aborted = true;
    this.#over.abort();
  }

  destroy() { this.#over.abort(); }
};

const once = { maxTimeToFirstByteMs: Infinity, maxLoadTimeMs: Infinity, timeoutRetry: null, errorRetry: null }; // segments.js does the retries

/**
 * @param {HTMLMediaElement} media
 * @param {Item} item
 * @param {{at: number, choice: Choice, master: string} & Listener} about at: seconds
 * @returns {Promise<Stream>}
 */
export async function openStream(media, item, { at, choice, master, shows, failed }) {
  const { default: Hls } = await import('../../vendor/hls.js/hls.js').catch(() => { throw new Error(t('error.network')); });
  const { Events, ErrorTypes } = Hls;
  let refusal = /** @type {{status?: number, message: string} | null} */ (null);
  let wanted = choice;
  const isEncoded = !isLadder(master); // while it plays
  const line = /** @type {{connection?: {downlink?: number}}} */ (navigator).connection?.downlink || usualLine;
  const hls = new Hls({
    loader: loaderOf(item, choice.burn, master, (error) => { refusal = error; }),
    manifestLoadPolicy: { default: once }, playlistLoadPolicy: { default: once }, fragLoadPolicy: { default: once },
    startPosition: at || -1,
    abrEwmaDefaultEstimate: line * 1e6,
    capLevelToPlayerSize: !isEncoded,
    testBandwidth: false, // the test would encode a segment that is never shown
    maxBufferLength: ahead, maxMaxBufferLength: item.kind === 'video' ? first : ahead, backBufferLength: 60,
    enableWorker: false, // segments need no transmuxing
    subtitleStreamController: undefined, subtitleTrackController: undefined, timelineController: undefined, // captions.js shows subtitles, also for direct play
    emeController: undefined, cmcdController: undefined, interstitialsController: undefined,
  });

  /** A ladder may have a quality in SDR and in HDR. The range that plays is kept. @param {string} name */
  function levelOf(name) {
    const named = hls.levels.filter(({ uri }) => nameOf(uri) === name);
    const range = hls.levels[hls.currentLevel]?.videoRange ?? 'SDR';
    return hls.levels.indexOf(named.find(({ videoRange }) => videoRange === range) ?? named[0]);
  }
  const soundOf = (/** @type {string} */ name) => hls.audioTracks.findIndex(({ url }) => nameOf(url) === name);

  let best = -1; // highest useful level that the mesh can encode in time
  hls.on(Events.MANIFEST_PARSED, (_, { firstLevel }) => {
    best = levelOf('copy'); // the original is the best quality, and needs no encoding
    if (best < 0) best = hls.levels.length - 1;
    if (isEncoded) hls.autoLevelCapping = firstLevel;
    hls.startLevel = levelOf(wanted.quality);
    if (hls.startLevel >= 0) hls.loadLevel = hls.startLevel;
    else if (isEncoded) hls.startLevel = firstLevel;
  });
  hls.on(Events.FRAG_LOADED, (_, { frag }) => {
    if (!isEncoded || frag.type !== 'main' || frag.sn === 'initSegment') return;
    const { asked } = /** @type {{asked: number}} */ (/** @type {unknown} */ (frag.stats));
    const pace = (performance.now() - asked) / 1000 / frag.duration;
    if (pace > late) best = Math.max(0, Math.min(best, frag.level - 1));
    const next = pace < soon && frag.level === hls.autoLevelCapping ? frag.level + 1 : hls.autoLevelCapping;
    hls.autoLevelCapping = Math.min(next, best);
  });
  hls.on(Events.AUDIO_TRACKS_UPDATED, () => { if (soundOf(wanted.sound) >= 0) hls.audioTrack = soundOf(wanted.sound); });
  hls.on(Events.LEVEL_SWITCHING, (_, { uri }) => shows(nameOf(uri)));
  hls.on(Events.ERROR, (_, { fatal, type, details }) => {
    if (!fatal) return;
    if (type === ErrorTypes.NETWORK_ERROR) failed(refusal?.message ?? details);
    else failed(details === Hls.ErrorDetails.MANIFEST_INCOMPATIBLE_CODECS_ERROR ? 'format' : repair(true)); // hls.js has already retried
  });

  let hasStarted = false;
  hls.on(Events.FRAG_BUFFERED, () => { hasStarted ||= media.buffered.length > 0; });

  let mendedAt = -Infinity;

  /** Resumes at the current position. Drops the current quality if it fails there a second time. */
  function repair(isHopeless = false) {
    const { currentTime } = media;
    if (isHopeless || Math.abs(currentTime - mendedAt) < near) {
      if (hls.levels.length < 2) return 'format';
      hls.removeLevel(Math.max(0, hls.currentLevel));
    }
    mendedAt = currentTime;
    hls.recoverMediaError();
    hls.startLoad(currentTime); // otherwise loading would restart at the initial position
    media.currentTime = currentTime;
    return '';
  }

  media.addEventListener('play', () => { hls.config.maxMaxBufferLength = ahead; }, { once: true });
  hls.attachMedia(media);
  if (at) media.currentTime = at; // hls.js seeks later; until then the position must not read as 0
  hls.loadSource(`${root}master.m3u8`);

  return {
    choose(next) {
      if (next.quality !== wanted.quality) hls.nextLevel = levelOf(next.quality);
      if (next.sound !== wanted.sound) hls.audioTrack = Math.max(0, soundOf(next.sound));
      wanted = next;
    },
    hasStarted: () => hasStarted,
    repair,
    close: () => hls.destroy(),
  };
}
