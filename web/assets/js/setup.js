// @ts-check
// Connects the modules of the library, its dialogs and the players. Conversions have their own module, and the layout around the views is
// in shell.js.
//
// These ids and attributes are for tests and scripts as well, and stay:
//
//	sign-in      #tab-login #login-user #login-pass #login-submit #login-error
//	             #tab-signup #signup-user #signup-pass #signup-submit #signup-error
//	             #setup-user #setup-pass #setup-submit #setup-error (page opened with #setup=TOKEN)
//	session      #session-user (the name) #logout #live[data-state=live|reconnecting|polling]
//	node         #api-badge, its dialog #nodes-dialog with #nodes [data-node] and #nodes-url
//	convert      see conversions/convert.js
//	job          #job-dialog [data-status] #job-pieces [data-seq][data-state] #job-show-pieces #job-show-log #job-log #job-copy
//	share        #share-dialog #share-minutes #share-create #share-link #share-file (inputs) #share-copy
//	toasts       #toasts [data-action=toast] takes back what was done
//	unplayable   #unplayable-dialog #unplayable-convert #unplayable-download

import { h, render } from '../vendor/preact/preact.js';
import { effect } from '../vendor/preact/signals.js';
import './library/actions.js';
import './offline.js';
import * as api from './api.js';
import './player/captions.js';
import { startCast } from './player/cast.js';
import { calm } from './channel.js';
import { openConvert } from './conversions/convert.js';
import { converted } from './conversions/submit.js';
import { byId } from './ui/dom.js';
import './conversions/notifications.js';
import './conversions/outputs.js';
import { startFrame, toast } from './ui/frame.js';
import { applyStatsEvent } from './library/homenotes.js';
import { openPlayback } from './player/playbackinfo.js';
import { t } from './i18n.js';
import { startJobDetails } from './conversions/jobdetails.js';
import { applyJobEvent, applyQueueEvent, jobs, loadJobsSoon, loadStats, loadStatsSoon } from './conversions/jobs.js';
import './ui/backbutton.js';
import { follow } from './live.js';
import { applyMediaEvent, refresh, refreshFolders } from './library/lists.js';
import { download, mediaGone } from './media.js';
import { startMenu } from './ui/menu.js';
import { startNodes } from './machines/nodes.js';
import { NowPlaying } from './player/nowplaying.js';
import { applyMeshEvent, startQuorum } from './quorum.js';
import './player/plays.js';
import { changed, gone } from './player/queue.js';
import './player/savedqueue.js';
import { revealSectionOf } from './library/sections.js';
import { signedIn, signedOut, startSession } from './session.js';
import { openShare, startShare } from './sharing/share.js';
import './player/shortcuts.js';
import './player/skipintro.js';
import { afterDrawing } from './startup.js';
import { user, waitingChanges } from './state.js';
import { actions, explain } from './player/videoplayer.js';
import { applyNodeEvent } from './failoversetup.js';
import './player/mediasession.js';
import { applyTrashEvent, trash } from './library/trash.js';
import './player/unplayable.js';
import { startUploads } from './uploads/uploads.js';
import { loadWaitingSoon } from './uploads/waiting.js';
import { loadZones } from './machines/zones.js';

let live = /** @type {ReturnType<typeof follow> | null} */ (null); // the stream of events while somebody is signed in
const loadZonesSoon = calm(loadZones, 1000, 5000);
const refreshShared = calm(() => Promise.all([loadScope(), refresh()]), 200, 2000);

actions.value = [
  { icon: 'convert', label: 'action.convert', run: (item) => openConvert([item]) },
  { icon: 'share', label: 'action.share', own: true, run: openShare },
  { icon: 'download', label: 'action.download', run: download },
  { icon: 'info', label: 'playback.title', run: openPlayback },
];
explain.value = openPlayback;
render(h(NowPlaying, null), byId('playing'));
startFrame();
startMenu();
startUploads();
startJobDetails();
startShare();
startNodes();
startCast();
wire();
startSession();

function wire() {
  mediaGone.on((/** @type {{id: string}} */ item) => gone(item.id));
  converted.on(() => { loadJobsSoon(); loadStatsSoon(); });
  api.delayed.on((/** @type {number} */ seconds) => { if (seconds > 3) toast(t('many.wait')); });
  signedIn.on(begin);
  signedOut.on(() => { live?.stop(); live = null; });
  startQuorum();
  refreshWhileSyncing();
}

// refreshWhileSyncing refetches the lists when the number of waiting changes differs, because no event says which items they belong to.
function refreshWhileSyncing() {
  const refreshSoon = calm(refresh, 100, 2000);
  let before = 0;
  effect(() => {
    if (waitingChanges.value !== before) refreshSoon();
    before = waitingChanges.value;
  });
}

/** @param {{role: string}} who */
async function begin({ role }) {
  const from = api.newestIndex(); // the lists are at least this new
  await afterDrawing();
  if (!user.peek()) return;
  live?.stop();
  live = follow(['job', 'queue', 'media', 'folders', 'shared', 'trash', 'node', 'mesh', ...(role === 'admin' ? ['stats'] : [])], { from });
  live.event.on((/** @type {string} */ name, /** @type {any} */ data) => {
    if (name === 'job') applyJobEvent(data);
    if (name === 'queue') applyQueueEvent(data);
    if (name === 'media') applyMediaEvent(data);
    if (name === 'media') revealSectionOf(data);
    if (name === 'folders') refreshFolders();
    if (name === 'shared') refreshShared();
    if (name === 'media' && data.size !== undefined) changed(data);
    if (name === 'media' || name === 'trash') applyTrashEvent(name, data);
    if (name === 'mesh') applyMeshEvent(data);
    if (name === 'stats') applyStatsEvent(data);
    if (name === 'node') applyNodeEvent(data);
    if (name === 'node') loadZonesSoon();
    if (name === 'mesh' || name === 'node') loadWaitingSoon();
  });
  live.resync.on(fetchAll);
  for (const load of [trash.load(), jobs.load(), loadStats(), loadZones()]) load.catch(() => {}); // the library fetches its own visible lists
}

// fetchAll refetches everything after events may have been missed.
async function fetchAll() {
  loadWaitingSoon();
  if (user.peek()?.role === 'admin') api.workerStats().then(applyStatsEvent, () => {}); // the next event says it too
  await Promise.all([loadScope(), refresh(), trash.load(), jobs.load(), loadStats()]);
}

/** Finds out whether the lists should include the items of others, which depends on what is shared. */
async function loadScope() {
  const now = await api.me().catch(() => null); // the next event tries again
  const before = user.peek();
  if (now && before && now.username === before.username && now.whose !== before.whose) user.value = { ...before, whose: now.whose };
}
