// An app built on @jellyfin/sdk. It starts a film at the first node and prints what it saw. When its input ends,
// it continues at the second node and prints again.
import { text } from 'node:stream/consumers';

const [, , sdk, first, second, username, password] = process.argv;
const { Jellyfin } = await import(`${sdk}/index.js`);
const apis = await import(`${sdk}/utils/api/index.js`);
const jellyfin = new Jellyfin({ clientInfo: { name: 'SDK', version: '1.0' }, deviceInfo: { name: 'Living room', id: 'tv-1' } });

async function find(address) {
  const server = jellyfin.discovery.findBestServer(await jellyfin.discovery.getRecommendedServers([`${address}/jellyfin`]));
  if (!server) throw new Error(`the SDK does not accept ${address}`);
  return server;
}
/** Loads an address without a token, as players do. */
async function load(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response;
}
/** Returns the addresses in a playlist. */
const entries = async (url) => (await (await load(url)).text()).split('\n').filter((line) => line && line[0] !== '#').map((line) => new URL(line, url));
const isSegment = async (url) => (await (await load(url)).text()).includes('moof');
const names = ({ data }) => data.Items.map((item) => item.Name);

const server = await find(first);
const api = jellyfin.createApi(server.address);
const { data: login } = await apis.getAuthenticationApi(api).authenticateUserByName({ authenticateUserByName: { Username: username, Pw: password } });
api.update({ accessToken: login.AccessToken });
const libraries = names(await apis.getUserViewApi(api).getUserViews());
const found = await apis.getLibraryApi(api).getItems({ searchTerm: 'hea', recursive: true, includeItemTypes: ['Movie', 'Series'] });
const itemId = found.data.Items[0].Id;
const part = await apis.getVideoApi(api).getVideoStream({ itemId, _static: true }, { headers: { Range: 'bytes=0-99' }, responseType: 'arraybuffer' });
const { data: info } = await apis.getMediaInfoApi(api).getPostedPlaybackInfo({ itemId, playbackInfoDto: { EnableDirectPlay: false } });
const segments = async () => entries((await entries(api.basePath + info.MediaSources[0].TranscodingUrl))[0]);
const report = (seconds) => apis.getSessionApi(api).reportPlaybackProgress({ playbackProgressInfo: { ItemId: itemId, PositionTicks: seconds * 1e7 } });
await report(6);
console.log(JSON.stringify({ libraries, found: names(found), range: [part.status, part.data.length, part.headers['content-range']], segment: await isSegment((await segments())[0]) }));

await text(process.stdin);
const other = await find(second);
api.update({ basePath: other.address });
const played = [];
for (const url of await segments()) played.push(await isSegment(url));
await report(12);
const { data: resume } = await apis.getLibraryApi(api).getResumeItems();
console.log(JSON.stringify({
  sameServer: other.systemInfo.Id === server.systemInfo.Id,
  segments: played.length > 1 && played.every(Boolean),
  resume: resume.Items.map((item) => [item.Name, item.UserData.PlaybackPositionTicks]),
}));
