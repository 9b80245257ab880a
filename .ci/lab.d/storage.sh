# shellcheck shell=bash disable=SC2154,SC2016
# Checks of the hooks for NVMe over Fabrics. The node is its own target, which it reaches with ssh and over its first rail.

checks+=(nvme_tcp nvme_rdma nvme_refused nvme_dead_node)
volume_hook=$state/surestate/conf/examples/hooks/nvme-volume
volume_bytes=$((64 << 20))

start_sshd() {
  "$repository/.ci/daemons" "$cache/daemons" openssh-server
  on_node bash -euc '
    [[ ! -e /run/sshd ]] || exit 0
    echo 3 >/proc/sys/vm/drop_caches
    mkdir /run/sshd /run/lab-keys
    id sshd &>/dev/null || echo sshd:x:990:65534::/run/sshd:/usr/sbin/nologin >>/etc/passwd
    cd /run/lab-keys
    for key in host node; do ssh-keygen -q -t ed25519 -N "" -f $key; done
    echo "restrict,command=\"$2 serve lab\" $(<node.pub)" >authorized
    echo "lab $(<host.pub)" >known
    LD_LIBRARY_PATH=$1/usr/lib/x86_64-linux-gnu $1/usr/sbin/sshd -f /dev/null -h $PWD/host -o AuthorizedKeysFile=$PWD/authorized -o KexAlgorithms=curve25519-sha256
  ' - "$cache/daemons" "${volume_hook%/*}/nvmet-volumes"
}

# use_pool TRANSPORT: the target has room for one volume and not for two, so each gets blocks that the last one had.
use_pool() {
  start_sshd
  cat >pool.conf <<CONF
transport=$1
address=198.18.0.1
target=(-i /run/lab-keys/node -o UserKnownHostsFile=/run/lab-keys/known root@lab)
directory=/mnt/pool
CONF
  on_node install -D pool.conf /etc/surestate/nvme/pool.conf
  on_node sh -ec 'mountpoint -q /mnt/pool && exit; modprobe loop; mkdir -p /mnt/pool; mkfs.ext4 -q -b 4096 /tmp/pool 100M; mount -o loop /tmp/pool /mnt/pool'
  client ssctl apply -f - <<<'fabricpool: {name: pool, type: STORAGE, capacity: 1Gi, nodeSelector: []}'
}

# Starts a job that fills its volume with a mark, and stays until the file "proceed" exists. $volume is then its path.
hold_volume() {
  rm -f proceed held
  client ssctl job run --name "$1" --memory 128Mi --pooled-storage 64Mi -- sh -ec 'cd $SURESTATE_POOLED_STORAGE_PATH; yes confidential | head -c 48M >data
    sync data; echo $PWD >$1/held; until [ -e "$1/proceed" ]; do sleep 1; done' - "$PWD"
  await 300 has_started "$1"
  volume=$(<held)
}

has_started() { [[ -s held ]] || { client ssctl get job "$1" | grep -w FAILED && exit 1; }; }

# Prints how often the mark is on the block device of $volume.
count_marks() { on_node sh -c 'grep -ac confidential "$(findmnt -no SOURCE "$1")" || true' - "$volume"; }

expect_no_volume() {
  on_node bash -c 'shopt -s nullglob; echo /mnt/pool/*.volume /sys/kernel/config/nvmet/{subsystems,hosts}/* /sys/class/nvme/* /var/lib/surestate-agent/volumes/*' | tee left
  [[ -z $(<left) ]]
}

check_volumes() {
  use_pool "$1"
  trap 'touch proceed' EXIT
  hold_volume "$job-first"
  local device
  device=$(on_node findmnt -no SOURCE "$volume")
  [[ $(on_node sh -c 'cat /sys/class/nvme/*/transport') == "$1" ]]
  (($(on_node blockdev --getsize64 "$device") == volume_bytes))
  (($(count_marks) > 0))

  cat >other.yaml <<YAML
name: $job-other
groups:
  - {name: main, user: daemon, resources: {memory: 128Mi}, command: [bash, -c, 'cat $volume/data; head -c1 $device; (: </dev/tcp/198.18.0.1/4420); true']}
YAML
  client timeout 600 ssctl job submit -f other.yaml --wait
  client ssctl job logs "$job-other" 2>&1 | tee other.out
  expect other.out "cat: $volume/data: Permission denied" "head: cannot open '$device' for reading: Permission denied"
  # The target listens, and refuses only the job.
  if [[ $1 == tcp ]]; then
    grep -F "Connection refused" other.out
    on_node bash -c ': </dev/tcp/198.18.0.1/4420'
  fi
  touch proceed
  client timeout 600 ssctl job wait "$job-first"
  expect_no_volume

  rm proceed held
  client ssctl job run --name "$job-next" --image "$image" --mount "$PWD:/check" --memory 128Mi --pooled-storage 64Mi -- sh -ec 'cd $SURESTATE_POOLED_STORAGE_PATH
    echo "files: [$(ls -A)]"; echo $PWD >/check/held; until [ -e /check/proceed ]; do sleep 1; done; dd if=/dev/zero of=large bs=1048576 count=65 || echo "written: $(($(stat -c %s large) >> 20)) MiB"'
  await 300 has_started "$job-next"
  volume=$(<held)
  (($(count_marks) == 0))
  touch proceed
  client timeout 600 ssctl job wait "$job-next"
  client ssctl job logs "$job-next" 2>&1 | tee next.out
  expect next.out "files: []"
  grep -xE 'written: (5[6-9]|6[0-3]) MiB' next.out
  expect_no_volume
}

check_nvme_tcp() { check_volumes tcp; }

check_nvme_rdma() { check_volumes rdma; }

# Prints the target's answer to a request of the node.
request() { on_node bash -c '. /etc/surestate/nvme/pool.conf; ssh "${target[@]}" "$@" || true' - "$@"; }

check_nvme_refused() {
  use_pool tcp
  # The ledger has room for this volume, and the target has not.
  run_job --memory 128Mi --pooled-storage 512Mi -- true && return 1
  client ssctl get job "$job" | grep -F "No space left on device"
  request create pool .. job volume 4096 | grep -F "name: .. (expected"
  request collect pool | grep -F "request: collect (expected"

  # The target admits no host but the one that it has named.
  request create pool tenant job volume 4096
  on_node sh -c 'dmesg --clear; ! nvme connect -t tcp -a 198.18.0.1 -s 4420 -n $1:volume -q $1' - nqn.2026-01.io.surestate:lab
  on_node dmesg | grep -F "not allowed"
  request delete pool tenant job volume
  expect_no_volume
}

# The machine must stay up because it is also the target, so the node loses only what a power cut takes: its processes, its mount and its connection.
kill_node() {
  on_node bash -ec 'systemctl kill --signal STOP surestate-agent surestate-keeper; find /sys/fs/cgroup -path "*surestate*" -name cgroup.kill -exec sh -c "echo 1 >{}" \; || true
    systemctl stop surestate-agent surestate-keeper; until umount $1; do sleep 1; done; nvme disconnect-all' - "$volume"
}

has_volume() { on_node sh -c 'ls /mnt/pool/*.volume'; }

collect() {
  on_node env PATH="$state/surestate/bin:$PATH" SSCTL_SERVER="$host_address:7300" SSCTL_RESIDENT=0 "${volume_hook%/*}/nvmet-volumes" collect pool
}

check_nvme_dead_node() {
  use_pool tcp
  trap 'touch proceed; on_node systemctl start surestate-agent' EXIT
  hold_volume "$job-returns"
  kill_node
  has_volume
  restart_agent
  await 300 expect_no_volume
  client ssctl job cancel "$job-returns" || true

  hold_volume "$job-stays-away"
  kill_node
  collect
  has_volume
  await 300 client ssctl node fence lab --powered-off --confirm lab
  # A further attempt would take the room that the last job needs.
  client ssctl job cancel "$job-stays-away" || true
  collect
  on_node rmdir "$volume"
  expect_no_volume
  # The agent still has the volume in its journal, and repeats the detach.
  restart_agent
  run_job --memory 128Mi --pooled-storage 64Mi -- true
  expect_no_volume
}
