#!/usr/bin/env bash
# From a film to a page that plays it on any web site, with curl and jq:
#
#   MALLA_SERVER=http://localhost:8000 MALLA_TOKEN=... examples/web-site/publish.sh film.mkv >index.html
#
# Uploads the film, converts it to a ladder, creates a link that allows embedding, and prints the page. The token needs the scopes
# read, upload, convert and links. Visitors must be able to reach the node. See docs/web-site.md.
set -euo pipefail

film=${1:?name a film}
node=${MALLA_SERVER:-http://localhost:8000}
node=${node%/}
token=${MALLA_TOKEN:?create a token: malla tokens add site --scope read,upload,convert,links}

# api PATH CURL-ARGUMENTS... prints the response, or fails with its explanation.
api() {
    local answer
    if ! answer=$(curl -sS --fail-with-body -H @<(echo "Authorization: Bearer $token") "$node$1" "${@:2}"); then
        jq -r .detail <<<"$answer" >&2
        return 1
    fi
    echo "$answer"
}

echo "Uploading $film" >&2
quoted=${film//\\/\\\\}
id=$(api /upload -F "file=@\"${quoted//\"/\\\"}\"" | jq -r .id)

echo "Converting it" >&2
job=$(api /convert -d "$(jq -n --arg id "$id" '{input_file: $id, output_format: "hls"}')" | jq -r .job_id)
state={}
until jq -e .completed_at <<<"$state" >/dev/null; do
    state=$(api "/jobs/$job?wait=10")
done
if [ "$(jq -r .status <<<"$state")" != completed ]; then
    jq -r '.error // .status' <<<"$state" >&2
    exit 1
fi

title=$(basename "${film%.*}")
link=$(api /shares -d "$(jq --arg title "$title" '{media: [.output_id], title: $title, embed: true, expires_at: "never"}' <<<"$state")")
jq -r '"Revoke it with: malla links end \(.id[:8])"' <<<"$link" >&2

# @html escapes each value that it inserts.
jq -r '@html "<!doctype html>
<html lang=\"en\">
<meta charset=\"utf-8\">
<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">
<title>\(.title)</title>
<meta property=\"og:image\" content=\"\(.poster)\">
<main style=\"max-width: 50rem; margin: auto; font-family: sans-serif\">
  <h1>\(.title)</h1>
  <iframe src=\"\(.player)\" title=\"\(.title)\" allow=\"fullscreen; picture-in-picture\"
    style=\"width: 100%; aspect-ratio: 16 / 9; border: 0\"></iframe>
</main>
</html>"' <<<"$link"
