#!/usr/bin/env bash
# Packs what a released malla leaves on the disk, for the releases after it to open: make.sh PROGRAM ARCHIVE.tar.gz
# The archive has data/, the directory of a node that was killed, with a snapshot, a log and a journal; and state, what the
# node itself said then that the mesh agrees on. alice, whose password is below, is the administrator.
set -eu
malla=$(realpath "$1") archive=$(realpath "$2") work=$(mktemp -d)
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
port=${PORT:-18000}
export MALLA_SERVER=http://127.0.0.1:$port XDG_CONFIG_HOME=$work/config

serve() {
	"$malla" serve --data "$1" --name release --http "127.0.0.1:$port" --gossip "127.0.0.1:$((port + 1))" --peer "127.0.0.1:$((port + 2))" --advertise 127.0.0.1 \
		--reserve 100MB --capacity 1GB --trash-keep 3650d --jobs-keep 3650d > log 2>&1 &
	node=$!
	until "$malla" health "127.0.0.1:$port" --ready > /dev/null 2>&1; do sleep 0.2; done
}

token() { curl -sSf "$MALLA_SERVER/auth/login" --json '{"username": "alice", "password": "wonderland 1865"}' | sed 's/.*"access_token":"\([^"]*\)".*/\1/'; }
ask() { curl -sSf -H "Authorization: Bearer $login" -X "$1" "$MALLA_SERVER$2" --json "$3" > /dev/null; }

mkdir Album Disk
# Names that differ only in case, or in how an accent is written, are several files.
python3 - <<'FILES'
import unicodedata, wave
names = ["Song.wav", "song.wav", "Vol. 2 - Intro", "deleted.wav", "restored.wav", "shared.wav"] + [unicodedata.normalize(f, "Café.wav") for f in ("NFC", "NFD")] + ["Album/track.wav", "Disk/intro.wav", "Disk/end.wav"]
for i, name in enumerate(names):
    with open(name, "wb") as f, wave.open(f, "wb") as sound:
        sound.setparams((1, 2, 8000, 0, "NONE", ""))
        sound.writeframes(b"\1\2" * (800 + i))
FILES
ffmpeg -v error -f lavfi -i color=red:s=48x48:r=1:d=1 -frames:v 1 front.jpg
cp front.jpg Album/cover.jpg
ffmpeg -v error -f lavfi -i sine=duration=2 -i front.jpg -map 0 -map 1 -c:a libmp3lame -b:a 64k -c:v copy -disposition:v attached_pic \
	-metadata title="Última canción" -metadata artist="Müller & Söhne" -metadata album=Album -metadata track=3/9 Última.mp3
ffmpeg -v error -f lavfi -i testsrc2=s=96x64:r=25:d=2 -f lavfi -i sine=duration=2 -c:v libx264 -pix_fmt yuv420p -c:a aac -b:a 32k -metadata title="A film" film.mp4

serve first
until grep -q 'setup=' log; do sleep 0.1; done
token=$(sed -n 's/.*setup=\([^ ]*\).*/\1/p' log | head -n 1)
curl -sSf "$MALLA_SERVER/auth/setup" --json "{\"token\": \"$token\", \"username\": \"alice\", \"password\": \"wonderland 1865\"}" > /dev/null
echo "scoop muck dizzy" | "$malla" login bob --signup --password-stdin
"$malla" put "Vol. 2 - Intro" Song.wav
echo "wonderland 1865" | "$malla" login alice --password-stdin
"$malla" put ./*.mp3 film.mp4 ./*.wav Album
"$malla" convert film.mp4 mp3 --wait
"$malla" share shared.wav --minutes 10080
"$malla" rm --yes deleted.wav
"$malla" playlist add Evening Última.mp3 film.mp4 Última.mp3
login=$(token)
ask PATCH /media/film.mp4 '{"tags": {"title": "Another title", "artist": "Ana"}}'
until [ "$(curl -s -o picture -w '%{http_code}' -H "Authorization: Bearer $login" "$MALLA_SERVER/media/film.mp4/poster?size=320")" = 200 ]; do sleep 0.2; done
ask POST /media/song.wav/grants '{"user": "bob"}'
"$malla" backup --with-files -o backup.tar
kill $node
wait $node || true

"$malla" restore backup.tar --data data # which begins with a snapshot
cp first/secret data/secret
serve data
login=$(token)
ask PUT /media/film.mp4/position '{"seconds": 1}'
kill $node # which tells the mesh of positions
wait $node || true
serve data
echo "wonderland 1865" | "$malla" login alice --password-stdin
"$malla" rm --yes restored.wav
"$malla" trash restore restored.wav
"$malla" convert song.wav flac --wait
touch -d '1 hour ago' Disk/*
"$malla" folders add Disk
until "$malla" folders | grep -q ' 2  .* ok'; do sleep 0.2; done
"$malla" backup -o end.tar
kill -9 $node

tar -xOf end.tar --wildcards 'state/*' > state
rm data/raft/ballast
tar -czf "$archive" data state
