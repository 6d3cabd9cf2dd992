// Converts a song with a generated client, and prints the responses as TypeScript, which compiles only if they have their types.
import createClient from 'openapi-fetch';
import type { components, paths } from './malla.js';

declare const process: { argv: string[] };
type Schemas = components['schemas'];

const [baseUrl, token] = process.argv.slice(2);
const client = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });

console.log(`import type { components } from './malla.js';`);
function print<Name extends keyof Schemas>(name: Name, { data, error }: { data?: Schemas[Name]; error?: Schemas['Problem'] }) {
  if (!data) throw new Error(`${name}: ${error?.detail}`);
  console.log(`(${JSON.stringify(data)}) satisfies components['schemas']['${name}'];`);
  return data;
}

const { items } = print('MediaList', await client.GET('/media', { params: { query: { kind: 'audio', sort: '-created' } } }));
const { job_id: id } = print('Converting', await client.POST('/convert', {
  body: { input_file: items[0].id, output_format: 'mp3', priority: 'low', options: { bitrate: '96k', channels: 1, from: '0:00.1', to: 0.5, copy: 'never' } },
}));
let job: Schemas['Job'];
do {
  await new Promise((resolve) => setTimeout(resolve, 100));
  job = print('Job', await client.GET('/jobs/{id}', { params: { path: { id } } }));
} while (job.status === 'pending' || job.status === 'processing');
if (job.status !== 'completed' || job.options.channels !== 1) throw new Error(JSON.stringify(job));

print('Conversions', await client.GET('/formats'));
print('WorkerStats', await client.GET('/workers/stats'));
print('NodeList', await client.GET('/nodes'));
print('VersionInfo', await client.GET('/version'));
print('MeshSettings', await client.GET('/settings', { params: { query: { fields: true } } }));

({ role: 'viewer', limits: { bytes: 1e9, jobs: null } }) satisfies Schemas['AccountChange'];
({ purpose: 'phone', options: { video_codec: 'libx265', crf: 28, resolution: '720p' } }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not a format
({ output_format: 'mp5' }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not a purpose
({ purpose: 'fax' }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not a priority
({ priority: 'urgent' }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not an option
({ options: { bit_rate: '96k' } }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not a value of the option
({ options: { preset: 'quick' } }) satisfies Schemas['ConvertRequest'];
// @ts-expect-error: not a status
'done' satisfies Schemas['Job']['status'];
// @ts-expect-error: not a value of the setting
({ ack: 'one' }) satisfies Schemas['SettingsChange'];
