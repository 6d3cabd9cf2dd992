#!/usr/bin/env bash
# Packs the data directory of release 9d09797 after its rules have run: make.sh PROGRAM ARCHIVE.tar.gz
# The folders Replace and Keep each have a film with AC-3 5.1 and one with stereo AAC. Keep has its surround film twice.
set -eu
malla=$(realpath "$1") archive=$(realpath "$2") work=$(mktemp -d) port=${PORT:-18000}
trap 'kill -9 $node 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
export MALLA_SERVER=http://127.0.0.1:$port XDG_CONFIG_HOME=$work/config

"$malla" serve --data data --name release --http "127.0.0.1:$port" --gossip "127.0.0.1:$((port + 1))" --peer "127.0.0.1:$((port + 2))" \
	--advertise 127.0.0.1 --reserve 100MB --capacity 1GB --trash-keep 3650d --jobs-keep 3650d > log 2>&1 &
node=$!
film() { ffmpeg -v error -f lavfi -i smptebars=s=96x64:r=10:d=1 -f lavfi -i anoisesrc=d=1:seed=1 -c:v rawvideo "$@"; }
mkdir Replace Keep
film -c:a ac3 -ac 6 -b:a 192k Replace/disc.mkv
film -c:a aac -ac 2 -b:a 32k Replace/phone.mkv
film -c:a ac3 -ac 6 -b:a 192k Keep/surround.mkv
film -c:a aac -ac 2 -b:a 32k Keep/stereo.mkv

until grep -q 'setup=' log; do sleep 0.1; done
token=$(sed -n 's/.*setup=\([^ ]*\).*/\1/p' log | head -n 1)
curl -sSf "$MALLA_SERVER/auth/setup" --json "{\"token\": \"$token\", \"username\": \"alice\", \"password\": \"wonderland 1865\"}" > /dev/null
echo "wonderland 1865" | "$malla" login alice --password-stdin
cp Keep/surround.mkv Keep/twin.mkv
"$malla" put Replace Keep
"$malla" presets save shrink mp4 --crf 15
"$malla" rules add shrink --folder Replace --replace --yes
"$malla" rules add shrink --folder Keep --yes
until [ "$("$malla" rules | grep -c '2 replaced\|3 versions')" = 2 ]; do sleep 0.2; done
kill $node
wait $node || true

rm data/raft/ballast
tar -czf "$archive" data
