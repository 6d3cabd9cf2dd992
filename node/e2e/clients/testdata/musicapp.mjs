// A music app as people have it: its library is subsonic-api, whose address is the first argument. It says a line when half is done,
// and goes on when it reads one. At last it says what it saw.
import { createInterface } from 'node:readline/promises';

const [, , library, url, username, password] = process.argv;
const { SubsonicAPI } = await import(library);
const app = new SubsonicAPI({ url, auth: { username, password }, post: true });
/** What the app changes: its library leaves it to the app to look whether that was refused. */
const done = async (answer) => {
  const { status, error } = await answer;
  if (status !== 'ok') throw new Error(`refused: ${JSON.stringify(error)}`);
};
const bytes = async (response) => (await response.arrayBuffer()).byteLength;

const { searchResult3: all } = await app.search3({ query: '', songCount: 500, albumCount: 500, artistCount: 500 });
const [song, second] = all.song;
const { albumList2 } = await app.getAlbumList2({ type: 'newest' });
const { album } = await app.getAlbum({ id: albumList2.album[0].id });
const { playlist } = await app.createPlaylist({ name: 'Road', songId: [song.id, second.id] });
const file = await bytes(await app.download({ id: song.id }));

console.log('half');
await createInterface({ input: process.stdin }).question('');

const stream = await app.stream({ id: song.id, maxBitRate: 64, format: 'mp3' });
const small = await bytes(stream);
const end = await bytes(await app.stream({ id: song.id, maxBitRate: 64, format: 'mp3', timeOffset: 60 }));
await done(app.star({ id: song.id }));
await done(app.scrobble({ id: song.id, submission: true }));
await done(app.savePlayQueue({ id: [second.id, song.id], current: song.id, position: 12_000 }));
const { playQueue } = await app.getPlayQueue();
const { song: now } = await app.getSong({ id: song.id });
await done(app.updatePlaylist({ playlistId: playlist.id, songIndexToRemove: [0] }));
const { playlist: shorter } = await app.getPlaylist({ id: playlist.id });

console.log(JSON.stringify({
  songs: all.song.length, album: album.song.length, isWhole: file === song.size, type: stream.headers.get('Content-Type'), small, end,
  isStarred: Boolean(now.starred), plays: now.playCount, current: playQueue.current === song.id, position: playQueue.position, left: shorter.entry.map((one) => one.title),
}));
process.exit();
