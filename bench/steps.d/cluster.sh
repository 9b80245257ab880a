# shellcheck shell=bash
# Sourced by the benchmarks of steps. Restarts the caller in network, mount and process namespaces of its own, so that
# the scripts that it runs reach nothing else and leave nothing behind. Then $work is an empty directory.
if [[ -z ${work:-} ]]; then
  ((EUID == 0)) || { echo "$0: needs root" >&2; exit 2; }
  if [[ -z ${SURESTATE_DISTRIBUTION:-} ]]; then
    top=$(cd "$(dirname "$0")/.." && pwd -P)
    "$top/ssctl" version >/dev/null
    export SURESTATE_DISTRIBUTION=$top/dist/target/surestate
  fi
  # PATH is replaced below.
  java=$(readlink -f "$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java")")
  export JAVA_HOME=${java%/bin/java}
  work=$(mktemp -d /var/tmp/surestate-bench.XXXXXX)
  trap 'find /sys/fs/cgroup/{,*/}"${work##*/}"-* -depth -type d -delete 2>/dev/null || :; [[ -n ${KEEP:-} ]] || rm -rf "$work"' EXIT
  work=$work unshare --net --mount --pid --fork --mount-proc --kill-child "$0" "$@"
  exit
fi

ip link set lo up
# Open MPI does not use the loopback between nodes.
ip link add eth0 type veth peer name eth1
ip address add 192.0.2.1/24 dev eth0
ip link set eth0 up
ip link set eth1 up
unset "${!SSCTL_@}"
export HOME=$work/home PATH=$SURESTATE_DISTRIBUTION/slurm:$SURESTATE_DISTRIBUTION/bin:$JAVA_HOME/bin:/usr/sbin:/usr/bin:/sbin:/bin
mkdir "$HOME"

require() {
  for tool; do
    command -v "$tool" >/dev/null || { echo "$0: $tool: not found (expected: installed, as by .ci/packages)" >&2; exit 2; }
  done
}

# await COMMAND...: repeats it until it succeeds, for at most five minutes.
await() {
  for _ in {1..300}; do
    ! "$@" >/dev/null 2>&1 || return 0
    sleep 1
  done
  "$@" || tail ./*.log >&2
  exit 1
}

# start_agent CONFIG: starts an agent in the background, which reports 192 cores if its sysfsRoot is $work/sys.
start_agent() {
  if [[ ! -e $work/status ]]; then
    mkdir -p "$work/sys/devices/system/cpu"
    echo 0-191 >"$work/sys/devices/system/cpu/online"
    echo 'Cpus_allowed_list: 0-191' >"$work/status"
  fi
  # The nodes have one host name, so Open MPI gives their shared memory segments the same names.
  unshare --mount sh -c 'mount -t tmpfs shm /dev/shm && mount --bind "$0" /proc/$$/status && exec surestate-agent --config "$1"' \
    "$work/status" "$1" &
}

# start_cluster NODES: one server, and agents that each report 192 cores and 8 GPUs. Limits are enforced only if the
# variable CGROUPS is set, and jobs then run as nobody. The array gpu_models may name the model of each node, from index 1.
start_cluster() {
  local node gpu isolation="controlGroups: 'OFF'"
  printf '%s\n' 'clusterId: bench' 'serverId: s1' "dataDir: $work/s1" 'allowUnauthenticated: true' \
    'servers: [{id: s1, peer: "127.0.0.1:7301", client: "127.0.0.1:7300"}]' >"$work/s1.yaml"
  SURESTATED_HEAP=512m surestated --config "$work/s1.yaml" --bootstrap >"$work/s1.log" 2>&1 &
  for node in $(seq "$1"); do
    {
      printf '#!/bin/sh\ncat <<END\ndevices:\n'
      for gpu in {0..7}; do
        echo "- {ordinal: $gpu, kind: GPU, vendor: NVIDIA, model: ${gpu_models[node]:-H100}, hardwareId: GPU-$node-$gpu, numaNode: -1}"
      done
      echo END
    } >"$work/gpus-$node"
    chmod +x "$work/gpus-$node"
    [[ -z ${CGROUPS:-} ]] || isolation="controlGroups: REQUIRED, controlGroupParent: ${work##*/}-$node, user: nobody"
    printf '%s\n' 'clusterId: bench' "nodeName: n$node" "address: 127.0.0.$node" 'servers: ["127.0.0.1:7300"]' \
      "dataDir: $work/n$node" "sysfsRoot: $work/sys" "discovery: {plugins: [$work/gpus-$node]}" \
      "drivers: {$isolation, pinCores: false, images: [$work]}" "${@:2}" >"$work/n$node.yaml"
    start_agent "$work/n$node.yaml" >"$work/n$node.log" 2>&1
  done
  for _ in {1..120}; do
    [[ $(ssctl node list 2>/dev/null | grep -c 'READY.* 8 of 8') != "$1" ]] || return 0
    sleep 1
  done
  tail "$work"/*.log >&2
  exit 1
}
