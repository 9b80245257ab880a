#!/bin/sh
# Prints what this task can use, one fact a line: a kind, then its values, separated by tabs. ProbeOutput reads them.
# An image may have no other program, so everything else is optional.
#   probe.sh FILES LIBRARIES     device files and names of libraries, each separated by line breaks
LC_ALL=C
export LC_ALL

fact() {
  (IFS='	' && printf '%s\n' "$*")
}

first_line() {
  line=
  [ ! -r "$1" ] || read -r line <"$1"
  printf %s "$line"
}

# A cgroup's device filter answers EPERM, and the file's mode EACCES.
access() {
  if [ ! -e "$1" ]; then
    echo MISSING
  elif error=$( (exec 3<>"$1") 2>&1); then
    echo OK
  else
    case $error in
      *"not permitted"*) echo FILTERED ;;
      *"ermission denied"*) echo FORBIDDEN ;;
      *) echo BROKEN ;;
    esac
  fi
}

# Whether a new shell has mapped a file whose path contains this text.
maps() {
  # shellcheck disable=SC2016
  /bin/sh -c 'while read -r line; do case $line in *"$0"*) exit 0 ;; esac; done </proc/self/maps; exit 1' "$1" 2>/dev/null
}

# Loads the library. A static shell cannot, and looks for the file instead. Ascend's programs set their own search path.
library() (
  export LD_LIBRARY_PATH="${LD_LIBRARY_PATH:+$LD_LIBRARY_PATH:}/usr/local/Ascend/driver/lib64/common:/usr/local/Ascend/driver/lib64/driver"
  if maps /ld-; then
    export LD_PRELOAD="$1"
    maps "/${1%%.so*}.so"
    exit
  fi
  IFS=:
  for directory in $LD_LIBRARY_PATH /lib /lib64 /usr/lib /usr/lib64 /usr/local/lib /lib/*-linux-* /usr/lib/*-linux-*; do
    [ ! -e "$directory/$1" ] || exit 0
  done
  exit 1
)

printf '%s\n' "$1" | while read -r file; do
  [ -z "$file" ] || fact file "$file" "$(access "$file")"
done

for name in $2 libibverbs.so.1; do
  library "$name" || continue
  fact library "$name"
  if [ "$name" = libcuda.so.1 ] && command -v python3 >/dev/null; then
    python3 -c 'import ctypes; print("cuda", ctypes.CDLL("libcuda.so.1").cuInit(0), sep="\t")' 2>/dev/null
  fi
done

for verbs in /sys/class/infiniband_verbs/uverbs*; do
  [ -e "$verbs" ] || continue
  adapter=$(first_line "$verbs/ibdev")
  result=$(access "/dev/infiniband/${verbs##*/}")
  if [ "$result" = OK ] && command -v ibv_devinfo >/dev/null && ! ibv_devinfo -d "$adapter" >/dev/null 2>&1; then
    result=BROKEN
  fi
  fact verbs "$adapter" "$result"
done
for adapter in /sys/class/infiniband/*; do
  [ -e "$adapter" ] || continue
  kind=physical
  [ ! -e "$adapter/device/physfn" ] || kind=virtual
  fact adapter "${adapter##*/}" "$(cd -P "$adapter/device" 2>/dev/null && pwd)" $kind
  for port in "$adapter"/ports/*; do
    [ -e "$port" ] || continue
    # An Ethernet port without capabilities takes only raw packets, as those of a card in switchdev mode do.
    kind=port
    [ "$(first_line "$port/link_layer" && first_line "$port/cap_mask")" != Ethernet0x00000000 ] || kind=raw-port
    fact $kind "${adapter##*/}" "${port##*/}" "$(first_line "$port/state")" "$(first_line "$port/phys_state")"
  done
done
fact mnnvl "${NCCL_MNNVL_ENABLE-}"

# shellcheck disable=SC3045
fact locked "$(ulimit -l)"
while read -r _ target _ options _; do
  [ "$target" != /dev/shm ] || [ ! -w /dev/shm ] || fact shm "$options"
done </proc/self/mounts
for limit in /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes; do
  [ ! -r "$limit" ] || fact limit "$(first_line "$limit")"
done

while read -r key value; do
  [ "$key" != Mems_allowed_list: ] || fact mems "$value"
done </proc/self/status
for status in /proc/driver/nvidia/gpus/*/numa_status; do
  gpu=${status%/*}
  # Reading fails while the GPU has MIG instances.
  [ ! -e "$status" ] || fact gpu-numa "${gpu##*/}" "$(first_line "$status" 2>/dev/null)"
done
fact end
