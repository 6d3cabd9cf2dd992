// An app built on jellyfin-apiclient. It browses, changes settings and starts a film as jellyfin-web does, and prints what it saw.
const [, , library, server, username, password] = process.argv;

// The library expects a browser.
const stored = new Map();
globalThis.window = globalThis.self = globalThis;
globalThis.localStorage = { getItem: (key) => stored.get(key) ?? null, setItem: (key, value) => stored.set(key, value), removeItem: (key) => stored.delete(key) };
const print = console.log;
console.log = console.debug = () => {};
const { ApiClient } = require(library);

const names = ({ Items }) => Items.map((item) => item.Name);
const profile = {
  DirectPlayProfiles: [{ Type: 'Video', Container: 'mp4,m4v', VideoCodec: 'h264', AudioCodec: 'aac' }],
  TranscodingProfiles: [{ Type: 'Video', Container: 'mp4', Protocol: 'hls', VideoCodec: 'h264', AudioCodec: 'aac', MaxAudioChannels: '2' }],
  SubtitleProfiles: [{ Format: 'vtt', Method: 'External' }],
};

async function main() {
  const api = new ApiClient(server, 'Web', '1.0', 'Living room', 'tv-1');
  api.enableAutomaticBitrateDetection = api.enableAutomaticNetworking = false;
  api.serverInfo({ Id: (await api.getPublicSystemInfo()).Id });
  const { AccessToken, User } = await api.authenticateUserByName(username, password);
  const user = User.Id;
  api.serverInfo({ ...api.serverInfo(), AccessToken, UserId: user });
  api.setAuthenticationInfo(AccessToken, user);

  const views = await api.getUserViews({}, user);
  const [{ Id: id }] = await api.getLatestItems({ ParentId: views.Items[0].Id });
  const film = await api.getItem(user, id);
  const actor = await api.getItem(user, film.People[0].Id);
  const settings = await api.getDisplayPreferences('usersettings', user, 'emby');
  await api.updateDisplayPreferences('usersettings', { ...settings, CustomPrefs: { homesection0: 'resume' } }, user, 'emby');
  await api.updateUserConfiguration(user, { ...User.Configuration, AudioLanguagePreference: 'spa' });
  const [source] = (await api.getPlaybackInfo(id, { UserId: user }, profile)).MediaSources;
  const subtitles = await api.getJSON(api.getUrl(source.MediaStreams.find((one) => one.IsForced).DeliveryUrl.replace('.vtt', '.js')));
  await api.reportPlaybackStopped({ ItemId: id, MediaSourceId: source.Id, PositionTicks: 9e7 });
  print(JSON.stringify({
    views: names(views),
    ofActor: names(await api.getItems(user, { Recursive: true, PersonIds: actor.Id, IncludeItemTypes: 'Movie' })),
    genres: names(await api.getGenres(user, { ParentId: film.ParentId })),
    row: (await api.getDisplayPreferences('usersettings', user, 'emby')).CustomPrefs.homesection0,
    audio: source.DefaultAudioStreamIndex,
    converted: (await fetch(api.getUrl(source.TranscodingUrl))).ok,
    cue: subtitles.TrackEvents[0].Text,
    favourite: (await api.updateFavoriteStatus(user, id, true)).IsFavorite,
    resume: names(await api.getResumableItems(user, { MediaTypes: 'Video' })),
  }));
  process.exit(0);
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
