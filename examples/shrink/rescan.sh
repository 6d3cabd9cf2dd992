# shellcheck shell=sh disable=SC2154 # the hook sets the variables
# The part that sonarr.sh and radarr.sh share: it rescans one series or movie, and protects its subtitle files.

# api ROUTE [CURL-ARGUMENTS...] passes the key through stdin, because other users can read command lines. A redirect is an error.
api() {
    route=$1
    shift
    printf 'X-Api-Key: %s\n' "$key" |
        curl -fsS -L --max-redirs 0 --max-time 120 -H @- -H 'Content-Type: application/json' "$@" "${url%/}/api/v3/$route"
}

fail() {
    printf '%s\n' "$program: $1" >&2
    exit 1
}

# copy_subtitles FROM TO copies the subtitle and NFO files that TO lacks. It opens each target to see whether it exists,
# because on NFS `test -e` can still find a file that another computer has just deleted.
copy_subtitles() (
    cd "$1" || exit
    find . -name '.?*' -prune -o -type f \( -iname '*.srt' -o -iname '*.ass' -o -iname '*.ssa' -o -iname '*.vtt' -o -iname '*.txt' \
        -o -iname '*.sub' -o -iname '*.idx' -o -iname '*.sup' -o -iname '*.smi' -o -iname '*.nfo' \) -exec sh -ec '
        for file; do
            true 2>/dev/null <"$0/$file" && continue
            mkdir -p "$0/${file%/*}"
            cp -p "$file" "$0/$file"
        done' "$2" {} +
)

path=$MALLA_FILE
case $path in "${from%/}"/*) path=${to%/}${path#"${from%/}"} ;; esac

# Titles are ambiguous, so find the innermost folder that contains the file. The result looks like "12 /tv/Show/".
all=$(api "$list")
found=$(printf '%s' "$all" | jq -r --arg path "$path" '
    map({id, folder: (.path | rtrimstr("/") + "/")} | select(.folder as $folder | $path | startswith($folder)))
    | max_by(.folder | length) // empty | "\(.id) \(.folder)"')
[ -n "$found" ] || fail "no $list contains $path. Check the path mapping."
id=${found%% *}
folder=${MALLA_FILE%"${path#"${found#* }"}"}

# If Film.avi became Film.mkv, the rescan deletes Film.en.srt. That can hit any film in the folder, not only this one.
copies=$(mktemp -d)
trap 'rmdir "$copies" 2>/dev/null || fail "copies of the subtitle files are in $copies"' EXIT
trap 'exit 1' HUP INT TERM
copy_subtitles "$folder" "$copies"

answer=$(api command --data "{\"name\": \"$command\", \"$field\": $id}")
scan=$(printf '%s' "$answer" | jq -e .id)
for _ in $(seq 600); do
    answer=$(api "command/$scan")
    status=$(printf '%s' "$answer" | jq -r .status)
    case $status in queued | started) sleep 1 ;; *) break ;; esac
done

copy_subtitles "$copies" "$folder"
[ "$status" = completed ] || fail "the rescan did not complete. Its status is $status."
trap - EXIT
rm -rf "$copies"
