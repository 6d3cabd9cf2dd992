#!/usr/bin/env bash
# Packs the data directory of release 7303834 after its rules have run: make_level10.sh PROGRAM ARCHIVE.tar.gz
# Keep has versions by save-space, of which only that of plain.mkv has lost nothing. twin.mkv is a copy of hdr.mkv.
# Own has a version by the preset mine, with the same options. In Replace, one film is replaced and one is too small for that.
# The upgrade is held.
set -eu
malla=$(realpath "$1") archive=$(realpath "$2") work=$(mktemp -d) port=${PORT:-18000}
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
export MALLA_SERVER=http://127.0.0.1:$port XDG_CONFIG_HOME=$work/config

"$malla" serve --data data --name release --http "127.0.0.1:$port" --gossip "127.0.0.1:$((port + 1))" --peer "127.0.0.1:$((port + 2))" \
	--advertise 127.0.0.1 --reserve 100MB --capacity 1GB --trash-keep 3650d --jobs-keep 3650d > log 2>&1 &
node=$!
film() { ffmpeg -v error -f lavfi -i smptebars=s=96x64:r=10:d=1 -f lavfi -i sine=d=1:r=48000 -c:v libx264 -c:a ac3 -b:a 32k "$@"; }
hdr() { film -pix_fmt yuv420p10le -color_primaries bt2020 -color_trc smpte2084 -colorspace bt2020nc "$@"; }
mkdir Keep Own Replace
hdr Keep/hdr.mkv
cp Keep/hdr.mkv Keep/twin.mkv
film -pix_fmt yuv420p10le Keep/deep.mkv
film Keep/audio.mp4
film Keep/plain.mkv
hdr -metadata title=Own Own/own.mkv
film -c:v rawvideo Replace/large.mkv
film -crf 40 Replace/small.mkv

until grep -q 'setup=' log; do sleep 0.1; done
token=$(sed -n 's/.*setup=\([^ ]*\).*/\1/p' log | head -n 1)
curl -sSf "$MALLA_SERVER/auth/setup" --json "{\"token\": \"$token\", \"username\": \"alice\", \"password\": \"wonderland 1865\"}" > /dev/null
echo "wonderland 1865" | "$malla" login alice --password-stdin
"$malla" settings upgrade=hold
"$malla" put Keep Own Replace
"$malla" presets save mine mkv --video-codec libx265 --crf 18
"$malla" rules add save-space --folder Keep --yes
"$malla" rules add mine --folder Own --yes
"$malla" rules add save-space --folder Replace --replace --yes
until [ "$("$malla" rules | grep -c '5 versions\|1 version\|1 replaced.* 1$')" = 3 ]; do sleep 0.2; done
kill $node
wait $node || true

rm data/raft/ballast
tar -czf "$archive" data
