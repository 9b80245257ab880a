# shellcheck shell=bash disable=SC2154
# Messages, polling, and the lab's processes on the host.

say() { echo "lab: $* (${SECONDS} s)" >&2; }

die() {
  echo "lab: $*" >&2
  exit 1
}

# await SECONDS COMMAND...: repeats the command until it succeeds, and fails if it has not by then.
await() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 1
  done
}

# start_process NAME COMMAND...: runs the command in the lab's network namespace, where it outlives this script.
start_process() {
  local name=$1
  shift
  nsenter --net="$state/network" setsid "$@" </dev/null >>"$state/$name.log" 2>&1 &
  echo "$! $(start_time $!)" >"$state/$name.pid"
  disown
}

# Prints when a live process started, which tells it from a later one with the same id.
start_time() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | awk '$1 != "Z" {print $20}'; }

is_running() {
  local pid started
  [[ -e $state/$1.pid ]] && read -r pid started <"$state/$1.pid" && [[ -n $started && $(start_time "$pid") == "$started" ]]
}

has_ended() { ! is_running "$1"; }

stop_process() {
  local signal
  for signal in TERM KILL; do
    is_running "$1" || return 0
    kill -s $signal "$(cut -d' ' -f1 "$state/$1.pid")" 2>/dev/null || true
    await 20 has_ended "$1" || true
  done
}
