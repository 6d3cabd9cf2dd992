// @ts-check
// What administrators see at the top of Home: nodes that are down, an overdue backup, and the progress of scans.
//
// For tests and scripts: #mesh-warning, #backup-warning with [data-action=later], #scans [data-source=DIR].

import { useEffect } from '../../vendor/preact/hooks.js';
import { h } from '../../vendor/preact/preact.js';
import { signal } from '../../vendor/preact/signals.js';
import { backupText, useBackupStatus } from '../settings/backup.js';
import { Button, Note } from '../ui/components.js';
import { cure, sentence } from '../machines/findings.js';
import { decimal } from '../format.js';
import { t, tn } from '../i18n.js';
import { localised } from '../nodetext.js';
import { remember, remembered } from '../prefs.js';
import { addressOf } from '../router.js';
import { loadSources, sources } from '../settings/sources.js';

/** @typedef {import('../machines/findings.js').Finding} Finding */
/** @typedef {import('../settings/sources.js').Source} Source */

const week = 7 * 24 * 3600 * 1000; // ms
const whileScanning = 1000; // ms between polls
const otherwise = 15_000;

/** @param {Finding} found */
const isUrgent = ({ kind, level }) => level === 'bad' || kind === 'gone' || kind === 'off';

const worst = signal(/** @type {{found: Finding, heard: number} | null} */ (null));

/** Takes the findings from a stats event. @param {{findings?: Finding[]}} stats */
export function applyStatsEvent({ findings = [] }) {
  const found = findings.find(isUrgent);
  worst.value = found ? { found, heard: Date.now() } : null;
}

function MeshWarning() {
  if (!worst.value) return null;
  const { found, heard } = worst.value;
  return h(Note, { id: 'mesh-warning', icon: 'alert', look: found.level === 'bad' ? 'bad' : 'warn', title: sentence(found, heard), text: cure(found) },
    h('a', { class: 'button compact', href: addressOf('dashboard') }, t('settings.nodes')));
}

const putOff = signal(Number(remembered('backup reminder', '0'))); // when the reminder was put off, in ms

function BackupWarning() {
  const { status } = useBackupStatus();
  if (!status?.overdue || Date.now() < putOff.value + week) return null;
  const later = () => remember('backup reminder', String(putOff.value = Date.now()));
  return h(Note, { id: 'backup-warning', icon: 'download', look: 'warn', title: t('backup.overdue'), text: backupText(status) },
    h('a', { class: 'button compact', href: addressOf('settings', { part: 'backup' }) }, t('backup.make')),
    h(Button, { class: 'compact quiet', action: 'later', run: later }, t('backup.later')));
}

/** Whether a folder is scanned for the first time, or has new files to read. @param {Source} source */
const isFilling = ({ away_at: away, looked_at: looked, to_read: toRead }) => !away && (!looked || Boolean(toRead));

/** Whether the files of a folder are arriving. */
export const isScanning = () => sources.value.some(isFilling);

/** @param {{source: Source}} props */
function Scan({ source: { dir, read = 0, to_read: all, away_at: away, problem = '' } }) {
  const text = away ? localised(problem) || t('scan.away') : all ? tn('scan.progress', all, { read: decimal(read) }) : t('scan.looking');
  return h('li', { 'data-source': dir },
    h('strong', null, h('bdi', null, away ? dir : t('scan.title', { dir }))), h('span', { class: away ? 'bad' : 'muted number' }, text),
    !away && h('progress', { key: Boolean(all), ...(all && { max: all, value: read }), 'aria-label': t('scan.title', { dir }) }));
}

function Scans() {
  const isBusy = isScanning();
  useEffect(() => {
    const timer = setInterval(() => document.hidden || loadSources(), isBusy ? whileScanning : otherwise);
    loadSources();
    return () => clearInterval(timer);
  }, [isBusy]);
  const shown = sources.value.filter((source) => isFilling(source) || !source.looked_at);
  return shown.length > 0 && h('ul', { id: 'scans', class: 'scans' }, shown.map((source) => h(Scan, { key: source.id, source })));
}

/** The notes that apply. */
export const HomeNotes = () => h('div', { class: 'home-notes' }, h(MeshWarning, null), h(BackupWarning, null), h(Scans, null));
