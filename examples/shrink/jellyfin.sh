#!/bin/sh
# A hook for `malla shrink --after`: Jellyfin reads the file again. README.md lists the settings.
set -eu

url=${JELLYFIN_URL:-http://localhost:8096}
key=${JELLYFIN_API_KEY:?create one under Dashboard > API Keys in Jellyfin}
from=${JELLYFIN_PATH_FROM:-}
to=${JELLYFIN_PATH_TO:-}

# api ROUTE [CURL-ARGUMENTS...] passes the key through stdin, because other users can read command lines. A redirect is an error.
api() {
    route=$1
    shift
    printf 'Authorization: MediaBrowser Token="%s"\n' "$key" |
        curl -fsS -L --max-redirs 0 --max-time 120 -H @- -H 'Content-Type: application/json' "$@" "${url%/}/$route"
}

new=$MALLA_FILE
old=$MALLA_OLD_FILE
case $new in "${from%/}"/*)
    new=${to%/}${new#"${from%/}"}
    old=${to%/}${old#"${from%/}"}
    ;;
esac

all=$(api 'Items?recursive=true&mediaTypes=Video&fields=Path&collapseBoxSetItems=false&enableImages=false')
id=$(printf '%s' "$all" | jq -r --arg old "$old" 'first(.Items[] | select(.Path == $old) | .Id)')
[ -n "$id" ] || printf 'Jellyfin: no item has the path %s. If the file is not new, check the path mapping.\n' "$old" >&2

if [ -n "$id" ] && [ "$new" = "$old" ]; then
    # A scan looks only at the file's date, which malla keeps. Only a full refresh reads the new codec and tracks.
    api "Items/$id/Refresh?metadataRefreshMode=FullRefresh" --data ''
else
    updates=$(jq -n --arg old "$old" --arg new "$new" '
        {Updates: [({Path: $old, UpdateType: "Deleted"} | select($old != $new)), {Path: $new, UpdateType: "Created"}]}')
    api Library/Media/Updated --data "$updates"
fi
