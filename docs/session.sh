# The shell in which TestCommands runs the commands of the pages. What a reader does by hand, and in terminals
# of its own, is done by the functions here.
set -Eeuo pipefail
exec 3>&1 # the log, while the output of a command goes to a file
trap 'echo "failed: $BASH_COMMAND" >&3' ERR
trap 'at "the end" /dev/null' EXIT
output=/dev/null
password='correct horse'
declare -A nodes # name -> process
link=            # of the first administrator
code=            # the last join code
inviter=         # the process of malla transcode --invite

# The name and the ports of the new node in each directory. The test replaces them with reserved ports.
declare -A places=(
    [data]='one 8000 7946 7947' [data2]='two 8001 7948 7949' [data3]='three 8002 7950 7951' [data4]='four 8003 7952 7953'
    [one]='one 8000 7946 7947' [two]='two 8001 7948 7949' [three]='three 8002 7950 7951'
    [helper]='laptop 8007 7956 7957' [moved]=four
)

# at logs the output of the last example, and names the place and the output file of the next.
at() {
    cat "$output" >&3
    output=$2
    [ "$output" = /dev/null ] || printf '\n== %s, after %s s\n' "$1" "$SECONDS" >&3
}

# in_a_terminal starts a node, and returns once it has said that it is ready.
in_a_terminal() {
    local data=data name http gossip peer settings=() out line ready=
    if [ -n "$inviter" ]; then data=helper && set -- "$@" --data helper; fi
    if [[ "$*" =~ --data\ ([a-z0-9]+) ]]; then data=${BASH_REMATCH[1]}; fi
    read -r name http gossip peer <<<"${places[$data]:-$data}"
    [ -e "$data" ] || settings=("MALLA_NAME=$name" "MALLA_HTTP=:$http" "MALLA_GOSSIP=:$gossip" "MALLA_PEER=:$peer")
    exec {out}< <(exec env "${settings[@]}" "${@/#CODE/$code}" 2>&1)
    nodes[$name]=$!
    while read -r line <&"$out"; do
        echo "$line"
        case "$line" in
        'malla is ready:'*) ready=yes ;;
        'First administrator:'*) link=$(cut -d ' ' -f 3 <<<"$line") ;;
        '') [ -z "$ready" ] || break ;;
        esac
    done
    sed -u "s/^/$name: /" <&"$out" >&3 2>&3 &
    [ -n "$ready" ]
}

# stop is Ctrl-C in the terminal of a node.
stop() {
    kill "${nodes[$1]}"
    wait "${nodes[$1]}" || true
}

# pkill sees only the nodes of this shell.
pkill() {
    local pid
    for pid in "${nodes[@]}"; do
        if kill -0 "$pid" 2>/dev/null && [[ "$(tr '\0' ' ' <"/proc/$pid/cmdline" || ps -o args= -p "$pid")" =~ $3 ]]; then
            kill "$1" "$pid"
            wait "$pid" || true
            return
        fi
    done
    return 1
}

# open_link makes the account of the first administrator on the page.
open_link() {
    curl -fsS "${link%%/#*}/auth/setup" -d "{\"token\": \"${link##*=}\", \"username\": \"$1\", \"password\": \"$password\"}"
}

# invite starts malla transcode --invite, and returns once it has printed its code. Its standard output is a full pipe, so it
# cannot print its result and end before the other computer has joined.
invite() {
    local line
    mkfifo result said
    yes '' >result &
    filler=$!
    exec {result}<result
    "$@" >result 2>said &
    inviter=$!
    exec {said}<said
    until [[ "${line-}" =~ --join\ (.*) ]]; do
        read -r line <&"$said"
        echo "$line"
    done
    code=${BASH_REMATCH[1]}
}

# finish lets that command end, and prints the rest of its output.
finish() {
    kill "$filler"
    grep . <&"$result"
    cat <&"$said"
    wait "$inviter"
}

run_malla() {
    case "${*:2}" in
    serve*) in_a_terminal "$@" ;;
    login*) "$@" --password-stdin <<<"$password" ;;
    transcode*--invite) invite "$@" ;;
    'nodes invite' | 'nodes invite --convert-only') "$@" | tee invitation && code=$(sed 's/^malla serve --join //' invitation) ;;
    *) "${@/#CODE/$code}" ;;
    esac
}
malla() { run_malla "$(type -P malla)" "$@"; }
bin/malla() { run_malla "$PWD/bin/malla" "$@"; }
make() {
    case "$1" in
    run) in_a_terminal make "$@" ;;
    *) command make "$@" ;;
    esac
}

install_malla() {
    mkdir bin
    ln -s "$1" bin/malla
    PATH=$PWD/bin:$PATH
}

# first_node is where every guide begins: one node, and an administrator who has logged in.
first_node() {
    malla serve --data data
    open_link alice
    malla login alice --server http://localhost:8000
}

add_node() {
    malla nodes invite
    malla serve --data "$1" --join CODE
}

# await repeats a command until it prints a text.
await() {
    local now before=
    until now=$("${@:2}" 2>&1 || true) && [[ $now =~ $1 ]]; do
        [ "$now" = "$before" ] || echo "$now" >&3
        before=$now
        sleep 0.2
    done
}

# probe prints what ffprobe says about a file, on one line.
probe() { ffprobe -v error -of default=nw=1:nk=1 -show_entries "$1" "$2" | xargs; }

# film makes a short film with 5.1 sound in English, stereo in Spanish, and subtitles. It is too short to be split: the tests in
# node/e2e check that other nodes encode segments and take them over.
film() {
    mkdir -p "$(dirname "$1")"
    printf '1\n00:00:00,000 --> 00:00:01,000\nHello\n' >.subtitles.srt
    ffmpeg -v error -f lavfi -i "testsrc2=d=${2:-1}:s=128x72:r=5" -f lavfi -i "anullsrc=5.1:d=${2:-1}" -f lavfi -i "sine=$((200 + ++made)):d=${2:-1}" \
        -i .subtitles.srt -map 0 -map 1 -map 2 -map 3 -c:a ac3 -c:s srt -ac:a:1 2 -preset ultrafast \
        -metadata:s:a:0 language=eng -metadata:s:a:1 language=spa -metadata:s:s language=eng .film.mkv
    mv .film.mkv "$1"
}

# rip makes a film that is much larger than it needs to be.
rip() {
    mkdir -p "$(dirname "$1")"
    ffmpeg -v error -f lavfi -i testsrc2=d=1:s=128x96:r=10 -preset ultrafast -qp 1 -g 1 "$1"
    touch -t 202001010000 "$1"
}

# song makes songs that differ from all others.
song() {
    for file; do
        mkdir -p "$(dirname "$file")"
        ffmpeg -v error -f lavfi -i "sine=$((200 + ++made)):d=1" ".song.${file##*.}"
        mv ".song.${file##*.}" "$file"
    done
}
made=0
