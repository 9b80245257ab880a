# shellcheck shell=sh disable=SC2016,SC3045
# The command of the agent's pod, run by "sh -e". It must work with the image of every version that the operator knows.

config=/var/lib/surestate-agent/surestate-agent.yaml
printf %s "$SURESTATE_CONFIG" >$config
rm -f "$SURESTATE_HEARTBEAT_FILE"

# Tasks inherit these limits, which are those of the systemd unit. A node without real root, such as rootless kind, may refuse them.
ulimit -l unlimited || echo "Locked memory stays limited, so RDMA may fail in tasks" >&2
ulimit -n 1048576 || true
ulimit -p unlimited || true

# Only root can enter /root, so tasks without an image cannot read the node's files there.
host=/root/host

# CDI specs name the driver and its hooks by their paths on the node. Links also work for what is installed after the pod has started.
for path in /etc/cdi /run/nvidia/driver /usr/local/nvidia/toolkit; do
  if [ ! -e $path ] && [ ! -L $path ]; then
    { mkdir -p "${path%/*}" && ln -s $host$path $path; } || true
  fi
done

# Confidential VMs offer their attestation reports here.
mount -t configfs configfs /sys/kernel/config 2>/dev/null || true

# The pod's /dev is a copy from its start, but drivers create files such as nvidia-uvm and IMEX channels later, the GPU Operator's in a /dev of its own.
# Mounting the node's /dev in its place would lose the files that a runtime class adds.
copy_devices() {
  for devices in $host/dev $host/run/nvidia/driver/dev; do
    (cd "$devices" && find . -xdev \( -type b -o -type c \) ! -name 'tty*' ! -name ptmx ! -name console -exec cp -a --update --parents -t /dev {} +) || true
  done 2>/dev/null
}
copy_devices

# The runtime kills everything in the pod's cgroup when the pod ends, but launchers and the task watchdog must outlive it, so the agent leaves that cgroup.
# On cgroups v2 it needs a leaf: the top of a node that is itself a container takes no processes.
leave_pod='
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir -p /sys/fs/cgroup/surestate-agent
    echo 0 >/sys/fs/cgroup/surestate-agent/cgroup.procs
  else
    for procs in /sys/fs/cgroup/*/cgroup.procs; do
      if [ -e "$procs" ]; then echo 0 >"$procs"; fi
    done
  fi
  echo -900 >/proc/self/oom_score_adj || true
  exec "$@"'

# This shell stays in the pod's cgroup, where the runtime can kill it, and the kernel then kills the agent.
export SURESTATE_AGENT_OPTS="-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=1 $SURESTATE_AGENT_OPTS"
setpriv --pdeathsig KILL env --default-signal=INT,QUIT sh -ec "$leave_pod" sh surestate-agent --config $config &
agent=$!
trap 'kill $agent; wait $agent; exit $?' TERM INT
while sleep 5 && kill -0 $agent; do copy_devices; done >/dev/null 2>&1 &
wait $agent
