# The shell in which TestCommands runs the commands of the pages. What a reader does by hand, and in terminals
# of its own, is done by the functions here.
set -euo pipefail
trap 'echo "failed: $BASH_COMMAND"' ERR
password='correct horse'
declare -A nodes # name -> process
link=            # of the first administrator
code=            # the last join code

# The name and the ports of the new node in each directory. The test replaces them with reserved ports.
declare -A places=(
    [data]='first 8000 7946 7947' [data2]='two 8001 7948 7949' [data3]='three 8002 7950 7951' [data4]='four 8003 7952 7953'
    [moved]=four [trial]='trial 8005 7954 7955'
)

at() { printf '\n== %s, after %s s\n' "$1" "$SECONDS"; }

# in_a_terminal starts a node, and returns once it has said that it is ready.
in_a_terminal() {
    local data=data name http gossip peer settings=() out line ready=
    if [[ "$*" =~ --data\ ([a-z0-9]+) ]]; then data=${BASH_REMATCH[1]}; fi
    read -r name http gossip peer <<<"${places[$data]:-$data}"
    [ -e "$data" ] || settings=("MALLA_NAME=$name" "MALLA_HTTP=:$http" "MALLA_GOSSIP=:$gossip" "MALLA_PEER=:$peer")
    exec {out}< <(exec env "${settings[@]}" "${@/#CODE/$code}" 2>&1)
    nodes[$name]=$!
    while read -r line <&"$out"; do
        echo "$name: $line"
        case "$line" in
        'malla is ready:'*) ready=yes ;;
        'First administrator:'*) link=$(cut -d ' ' -f 3 <<<"$line") ;;
        '') [ -z "$ready" ] || break ;;
        esac
    done
    sed -u "s/^/$name: /" <&"$out" &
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
        if [[ "$(tr '\0' ' ' <"/proc/$pid/cmdline" || ps -o args= -p "$pid")" =~ $3 ]]; then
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

run_malla() {
    case "${*:2}" in
    serve*) in_a_terminal "$@" ;;
    login*) "$@" --password-stdin <<<"$password" ;;
    'nodes invite') code=$("$@" | sed 's/^malla serve --join //') ;;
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
