// The Convert dialog. Its presets (purposes), formats and options all come from the API.

import * as api from '../api.js';
import { byId, h, setText, showMessage } from '../ui/dom.js';
import { busy, toast } from '../ui/frame.js';
import { formatText, known, learn, optionText, purposeText } from './formats.js';
import { onLanguage, t, tn } from '../i18n.js';
import { extension } from '../media.js';
import { makeField, valueText } from './options.js';
import { remember, remembered } from '../prefs.js';
import { loadPresets, openSavePreset, presets } from './presets.js';
import { showPriorities } from './priority.js';
import { converted, convertMany } from './submit.js';

let items = []; // to be converted
let purpose = null; // the chosen preset; null for custom settings
let fields = []; // of the chosen format: {option, input, read()}

export function startConvert() {
  byId('convert-format').addEventListener('change', () => {
    remember('format', byId('convert-format').value);
    if (purpose && purpose.format !== byId('convert-format').value) choosePurpose(null);
    showOptions();
  });
  byId('convert-purposes').addEventListener('change', (event) => choosePurpose(presets.value.find((p) => p.name === event.target.value) ?? null));
  byId('convert-form').addEventListener('submit', (event) => {
    event.preventDefault();
    busy(byId('convert-submit'), submit);
  });
  byId('convert-save').addEventListener('click', () => openSavePreset(request(), (saved) => { purpose = saved; showAll(); }));
  onLanguage(() => { if (byId('convert-dialog').open && known.value.formats.length) showAll(); });
}

/** Opens the dialog for some items. */
export async function openConvert(next, wanted = '') {
  items = next;
  purpose = null;
  showItems();
  showMessage(byId('convert-error'), '');
  byId('convert-refused').replaceChildren();
  byId('convert-dialog').showModal();
  byId('convert-submit').disabled = true;
  try {
    await learn();
    await loadPresets().catch(() => { presets.value = known.value.purposes; }); // an older node has only these
    showPriorities(byId('convert-priority'), 'normal');
    byId('convert-priority').value = 'normal';
    purpose = presets.value.find((p) => p.name === wanted) ?? null;
    showAll();
    byId('convert-submit').disabled = false;
    (byId('convert-purposes').querySelector('input:checked') ?? byId('convert-format')).focus();
  } catch (error) {
    showMessage(byId('convert-error'), error.message);
  }
}

const single = () => items.length === 1;
const someVideo = () => items.some((item) => item.kind !== 'audio');

function showItems() {
  setText(byId('convert-name'), single() ? items[0].name : tn('convert.items', items.length));
}

function showAll() {
  showItems();
  showPriorities(byId('convert-priority'), byId('convert-priority').value || 'normal');
  showPurposes();
  showFormats();
}

// showPurposes offers the presets that suit the items: video presets need at least one video.
function showPurposes() {
  const offered = presets.value.filter((p) => p.kind === 'audio' || someVideo());
  const box = byId('convert-purposes');
  box.hidden = offered.length === 0;
  const choice = (value, text) => h('label', { class: 'choice' },
    h('input', { type: 'radio', name: 'purpose', value, checked: value === (purpose?.name ?? '') }), h('span', { text }));
  byId('convert-purpose-list').replaceChildren(choice('', t('convert.own')), ...offered.map((p) => choice(p.name, purposeText(p))));
  showPurposeHint();
}

function showPurposeHint() {
  const said = purpose ? [purpose.format.toUpperCase(), ...Object.entries(purpose.options ?? {}).map(([name, value]) => `${optionText(name)}: ${valueText(name, value)}`)] : [];
  showMessage(byId('convert-purpose-hint'), said.join(' · '));
}

function choosePurpose(next) {
  purpose = next;
  for (const input of byId('convert-purpose-list').querySelectorAll('input')) input.checked = input.value === (purpose?.name ?? '');
  showPurposeHint();
  if (purpose) byId('convert-format').value = purpose.format;
  showOptions();
}

function showFormats() {
  const select = byId('convert-format');
  const before = purpose?.format || select.value || remembered('format', '');
  const groups = ['audio', 'video'].filter((kind) => kind === 'audio' || someVideo());
  const offered = [];
  select.replaceChildren(...groups.map((kind) => {
    const formats = known.value.formats.filter((format) => format.kind === kind);
    offered.push(...formats.map((format) => format.name));
    return h('optgroup', { label: t(kind === 'audio' ? 'details.audio' : 'details.video') }, ...formats.map((format) => h('option', { value: format.name, text: formatText(format) })));
  }));
  const first = someVideo() ? 'mp4' : 'mp3';
  select.value = offered.includes(before) ? before : offered.includes(first) ? first : offered[0];
  showOptions();
}

const chosen = () => known.value.formats.find((format) => format.name === byId('convert-format').value);

// showOptions shows the options of the format and codec. typed has the values to keep, by name.
function showOptions(typed = {}) {
  const format = chosen();
  if (!format) return;
  const usual = purpose?.format === format.name ? purpose.options ?? {} : {};
  const choice = `${format.kind}_codec`;
  const codecs = format.codecs ?? [];
  const { options = [] } = codecs.find((codec) => codec.name === (typed[choice] ?? usual[choice])) ?? format;
  const labels = Object.fromEntries(codecs.map((codec) => [codec.name, codec.label]));
  const values = [...Object.keys(labels), ...(format.kind === 'audio' ? ['copy'] : [])];
  const shown = (option) => (option.name === choice && codecs.length ? { ...option, values, labels } : option);
  fields = options.map((option) => makeField(shown(option), usual[option.name]));
  for (const { option, input } of fields) {
    if (option.name in typed) input.value = typed[option.name];
    input.dispatchEvent(new Event('input'));
    if (option.name !== choice) continue;
    input.addEventListener('change', () => {
      showOptions(request().options);
      byId(input.id).focus();
    });
  }
  byId('convert-fields').replaceChildren(...fields.map((field) => field.el));
  setText(byId('convert-hint'), fields.length ? '' : t('convert.noOptions'));
  byId('convert-hint').hidden = fields.length > 0;
  showOutput(format);
}

// showOutput shows the name of the output file.
function showOutput(format) {
  const soundOnly = format.kind === 'audio' && items.some((item) => item.kind === 'video');
  if (!single()) return setText(byId('convert-output'), t(soundOnly ? 'convert.outputsSound' : 'convert.outputs', { format: format.name }));
  const [item] = items;
  const ext = extension(item.name);
  const stem = ext ? item.name.slice(0, -ext.length - 1) : item.name;
  setText(byId('convert-output'), t(soundOnly ? 'convert.outputSound' : 'convert.output', { name: `${stem}_converted.${format.name}`, from: extension(item.name).toUpperCase() }));
}

function request() {
  const options = {};
  for (const { option, read } of fields) {
    const value = read();
    if (value !== undefined) options[option.name] = value;
  }
  const ask = { output_format: chosen().name, options };
  if (purpose) ask.purpose = purpose.name;
  if (byId('convert-priority').value !== 'normal') ask.priority = byId('convert-priority').value;
  return ask;
}

async function submit() {
  showMessage(byId('convert-error'), '');
  byId('convert-refused').replaceChildren();
  const ask = request();
  try {
    if (single()) await convertOne(ask);
    else await convertAll(ask);
  } catch (error) {
    showMessage(byId('convert-error'), error.message);
    markField(error.body?.field);
  }
  byId('convert-error').scrollIntoView({ block: 'nearest' });
}

// markField highlights and focuses the option that was rejected.
function markField(name) {
  for (const { option, input } of fields) {
    const wrong = name === `options.${option.name}`;
    input.toggleAttribute('aria-invalid', false);
    if (!wrong) continue;
    input.setAttribute('aria-invalid', 'true');
    byId('convert-options').open = true;
    input.focus();
  }
}

async function convertOne(ask) {
  const [item] = items;
  const answer = await api.convert({ input_file: item.id ?? item.name, ...ask });
  byId('convert-dialog').close();
  toast(t(answer.assigned_worker ? 'convert.acceptedOn' : 'convert.accepted', { name: item.name, format: ask.output_format.toUpperCase(), node: answer.assigned_worker }), 'good');
  converted.emit([answer.job_id], [item.id]);
}

// convertAll submits all items. Rejected ones stay in the dialog with the reason, so that the user can try other settings.
async function convertAll(ask) {
  const all = items;
  const { refused, wrong } = await convertMany(all, ask);
  const accepted = all.length - refused.length;
  if (accepted) toast(tn('convert.acceptedAll', accepted, { format: ask.output_format.toUpperCase() }), 'good');
  if (!refused.length) return byId('convert-dialog').close();
  items = refused.map(({ item }) => item);
  showItems();
  if (!accepted && wrong) throw wrong;
  showMessage(byId('convert-error'), tn('convert.refused', refused.length));
  byId('convert-refused').replaceChildren(...refused.map(({ item, why }) => h('li', {}, h('strong', { text: item.name }), ` ${why}`)));
}
