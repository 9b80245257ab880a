# shellcheck shell=bash disable=SC2154,SC2016,SC2034
# Checks on NFS 4.2 with root_squash. NFS-Ganesha serves a home of mode 700 from the host, and systemd automounts it on the node.
# The host has the home at the same path, so it can be a second node, on which a gang goes on.

checks+=(nfs_container nfs_shared_output nfs_outage nfs_cut_off nfs_without_cgroups nfs_shared_volume)
nfs=$state/homes
home=$nfs/nobody
volumes=$state/volumes

start_nfs() {
  has_ended nfs || return 0
  local programs=$cache/nfs
  "$repository/.ci/daemons" "$programs" nfs-ganesha nfs-ganesha-vfs
  install -d -o nobody -m 700 "$home" "$home/project"
  install -d -m 700 "$volumes/pool"
  echo samples >"$home/project/dataset"
  cat >"$state/ganesha.conf" <<CONF
NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Plugins_Dir = "$programs/usr/lib/x86_64-linux-gnu/ganesha"; }
NFSV4 { Graceless = true; UseGetpwnam = true; Only_Numeric_Owners = true; RecoveryRoot = "$state/nfs-clients"; }
NFS_KRB5 { Active_krb5 = false; }
MDCACHE { Dir_Chunk = 0; }
EXPORT {
  Export_Id = 1; Path = "$nfs"; Pseudo = /homes; Access_Type = RW; SecType = sys; Attr_Expiration_Time = 0;
  Squash = root_squash; Anonymous_Uid = 61234; Anonymous_Gid = 61234; FSAL { Name = VFS; }
}
EXPORT {
  Export_Id = 2; Path = "$volumes"; Pseudo = /volumes; Access_Type = RW; SecType = sys; Attr_Expiration_Time = 0;
  Squash = no_root_squash; FSAL { Name = VFS; }
}
CONF
  start_process nfs env LD_LIBRARY_PATH="$programs/usr/lib/ganesha:$programs/usr/lib/x86_64-linux-gnu" \
    "$programs/usr/bin/ganesha.nfsd" -F -L STDOUT -f "$state/ganesha.conf" -p "$state/ganesha.lock"
  await 60 grep -q "NFS SERVER INITIALIZED" "$state/nfs.log" || die "NFS-Ganesha did not start: $(tail -n 3 "$state/nfs.log")"
  on_node sh -ec 'modprobe --all nfsv4 autofs4; mkdir -p "$1"; mount -t tmpfs -o mode=755 homes "$1"; mkdir "$1/nobody"; cd /run/systemd/system
    unit=$(systemd-escape --path "$1/nobody")
    printf "[Mount]\nWhat=$2:/homes/nobody\nWhere=$1/nobody\nType=nfs4\nOptions=vers=4.2,hard,actimeo=1,addr=$2,clientaddr=10.0.2.15\n" >"$unit.mount"
    printf "[Automount]\nWhere=$1/nobody\n" >"$unit.automount"
    systemctl daemon-reload; systemctl start "$unit.automount"' - "$nfs" "$host_address"
}

signal_nfs() { kill -s "$1" "$(cut -d' ' -f1 "$state/nfs.pid")"; }

job_status() { client curl --noproxy '*' --silent --fail "http://127.0.0.1:7302/v1/jobs/$job" | jq -er ".status | $1 | select(.)"; }

has_condition() { client ssctl get node lab | grep -F "filesystem:$home"; }

has_no_condition() { ! has_condition; }

# Starts two ranks with their directory, output and checkpoints in the home, and waits for a committed step.
start_gang() {
  start_nfs
  trap 'signal_nfs CONT; touch finish; on_node nft delete table cut >/dev/null || true; stop_second_node' EXIT
  cp "$parts/jobs/train.py" .
  client ssctl job submit -f - <<JOB
name: $job
groups:
  - {name: rank, count: 2, resources: {cpu: 500m, memory: 128Mi}, command: [/usr/bin/python3, $PWD/train.py, $PWD],
     workingDir: $home/project, output: $job-%t.out}
checkpoint: {interval: 1s, where: $home/project}
JOB
  await 300 job_status '.checkpoint.step >= 3'
}

# Stops the file server, and waits until a process of the gang holds the lock that a read of its environment takes.
begin_outage() {
  signal_nfs STOP
  await 120 on_node sh -c 'timeout -s KILL 5 cat "/proc/$1/environ" >/dev/null; [ $? = 137 ]' - "$(<loader-1-0)"
}

finish_gang() {
  touch finish
  await 300 job_status '.phase == "SUCCEEDED"'
  expect "$home/project/$job-0.out" "attempt $1 has finished"
  expect "$home/project/$job-1.out" "attempt $1 has finished"
}

check_nfs_container() {
  start_nfs
  on_node systemctl stop "$(systemd-escape --path --suffix mount "$home")"
  run_job --image "$image" --mount "$nfs:/homes" -- cat /homes/nobody/project/dataset | tee job.out
  expect job.out samples
  on_node sh -c 'ls "$1" 2>&1 | grep "Permission denied"' - "$home"
  cp -r "$shared/image" "$home/"
  on_node systemctl stop "$(systemd-escape --path --suffix mount "$home")"
  client timeout 600 ssctl job submit --wait -f - <<JOB
name: $job-2
groups:
  - {name: main, image: "$home/image:rdma", mounts: [{source: $home}], workingDir: $home/project,
     command: [sh, -c, "cp dataset \$SURESTATE_CHECKPOINT_DIR/4"]}
checkpoint: {interval: 1s, where: $home/project}
JOB
  job=$job-2 job_status '.checkpoint.step == 4'
}

# The kernel keeps the caches of two mounts with nosharecache apart, as those of two nodes.
check_nfs_shared_output() {
  start_nfs
  on_node sh -ec 'for name in first second; do
      mkdir -p "/mnt/$name"; mountpoint -q "/mnt/$name" || mount -t nfs4 -o "vers=4.2,nosharecache,addr=$1,clientaddr=10.0.2.15" "$1:/homes/nobody" "/mnt/$name"
    done' - "$host_address"
  local group='resources: {cpu: 500m, memory: 128Mi}, command: [sh, -c, "for line in $(seq 200); do echo $RANK-$line; sleep 0.05; done"]'
  client timeout 600 ssctl job submit --wait -f - <<JOB
name: $job
groups:
  - {name: first, output: /mnt/first/project/$job.out, $group}
  - {name: second, output: /mnt/second/project/$job.out, $group}
JOB
  on_node umount /mnt/first /mnt/second
  diff <(printf '%s\n' {0,1}-{1..200} | sort) <(sort "$home/project/$job.out")
}

check_nfs_outage() {
  local step
  start_gang
  begin_outage
  job=$job-other run_job --cpu 500m -- true
  await 120 has_condition
  client ssctl job submit -f - <<<"{name: $job-needs, command: [cat, dataset], workingDir: $home/project}"
  await 60 client sh -c 'ssctl get job "$1" | grep "does not answer, or is not mounted, on 1 node"' - "$job-needs"
  restart_agent
  step=$(job_status .checkpoint.step)
  signal_nfs CONT
  await 300 job_status ".checkpoint.step > $step + 2"
  job=$job-needs await 300 job_status '.phase == "SUCCEEDED"'
  finish_gang 1
}

start_second_node() {
  printf '%s\n' "clusterId: lab" "nodeName: second" "address: $host_address" "servers: ['$host_address:7300']" "dataDir: $state/second" \
    "drivers: {controlGroups: 'OFF', user: nobody}" "hooks: {attach: {program: $shared/attach}, detach: {program: $shared/attach}}" >"$state/second.yaml"
  start_process second-node unshare --mount "$state/surestate/bin/surestate-agent" --config "$state/second.yaml"
  await 120 client sh -c 'ssctl get node second | grep -w READY'
  client ssctl node uncordon second
}

stop_second_node() {
  has_ended second-node || client ssctl node cordon second --reason "its check has ended"
  stop_process second-node
}

check_nfs_cut_off() {
  local step
  start_gang
  start_second_node
  begin_outage
  on_node nft "add table cut; add chain cut out { type filter hook output priority 0; }; add rule cut out tcp dport 7300 drop"
  step=$(job_status .checkpoint.step)
  await 600 test -s ticks-2-0 -a -s ticks-2-1
  signal_nfs CONT
  on_node nft delete table cut
  await 300 is_node_ready
  await 120 on_node sh -c '! pgrep -u nobody'
  await 120 has_no_condition
  finish_gang 2
  # The node's kernel has now sent the cached output of the first attempt, which can overwrite the first line of the second.
  expect resumed-2-0 "$step"
  expect resumed-2-1 "$step"
  # The first attempt has not run since the second began.
  expect earlier-2-0 "$(cat ticks-1-* | wc -c)"
  expect earlier-2-1 "$(cat ticks-1-* | wc -c)"
}

has_no_volumes() { [[ -z $(ls -A "$volumes/pool") ]] && client ssctl topology show | grep -F "fabricpool nfs  shared  1Gi of 1Gi free"; }

# One job writes to its volume on the node, through NFS, and on the second node, in a pool that has room for that volume once.
check_nfs_shared_volume() {
  start_nfs
  trap 'touch finish; stop_second_node' EXIT
  on_node sh -ec 'mkdir -p /mnt/volumes; mountpoint -q /mnt/volumes ||
    mount -t nfs4 -o "vers=4.2,actimeo=1,addr=$1,clientaddr=10.0.2.15" "$1:/volumes" /mnt/volumes' - "$host_address"
  echo 'directory=/mnt/volumes/pool; limit() { :; }' >"$shared/lab.conf"
  echo "directory=$volumes/pool mounts=$state/second-volumes; limit() { :; }" >"$shared/second.conf"
  start_second_node
  client ssctl apply -f - <<<'fabricpool: {name: nfs, type: SHARED, capacity: 1Gi}'
  # Each task fails once after it has written, and then waits for the files of the others.
  cat >task.sh <<TASK
cd \$SURESTATE_POOLED_SHARED_PATH
[ -e \$1 ] || { echo "from \$1" >\$1; exit 1; }
until [ -s lab ] && [ -s second ] && [ -s container ]; do sleep 1; done
echo \$PWD >\$2/\$1.path; cat lab second container >\$2/\$1.new; mv \$2/\$1.new \$2/\$1.read
until [ -e \$2/finish ]; do sleep 20; done
TASK
  local name volume common='restart: TASK, resources: {cpu: 250m, memory: 128Mi}'
  client ssctl job submit -f - <<JOB
name: $job
sharedVolume: {pool: nfs, size: 1Gi}
groups:
  - {name: lab, nodeSelector: [name=lab], command: [sh, $PWD/task.sh, lab, $PWD], $common}
  - {name: second, nodeSelector: [name=second], command: [sh, $PWD/task.sh, second, $PWD], $common}
  - {name: container, nodeSelector: [name=lab], image: "$image", mounts: [{source: $PWD, target: /check}], command: [sh, /check/task.sh, container, /check], $common}
JOB
  for name in lab second container; do
    await 300 test -e $name.read || { client ssctl get job "$job"; return 1; }
    expect $name.read "from lab" "from second" "from container"
  done
  client ssctl topology show | grep -E "fabricpool nfs  shared  0B? of 1Gi free"
  volume=$(<lab.path)
  [[ $(on_node findmnt -no FSTYPE "$volume") == nfs4 ]]

  client timeout 600 ssctl job submit --wait -f - <<JOB
name: $job-other
groups:
  - {name: main, nodeSelector: [name=lab], user: daemon, resources: {memory: 128Mi}, command: [sh, -c, 'cat $volume/lab; ls /mnt/volumes/pool; true']}
JOB
  client ssctl job logs "$job-other" 2>&1 | tee other.out
  expect other.out "cat: $volume/lab: Permission denied" "ls: cannot open directory '/mnt/volumes/pool': Permission denied"

  restart_agent
  [[ $(on_node cat "$volume/second") == "from second" ]]
  client ssctl job cancel "$job"
  await 300 has_no_volumes
  on_node test ! -e "$volume"
}

check_nfs_without_cgroups() {
  local name
  cgroups=OFF configure_agent ""
  for name in outage cut_off; do
    mkdir -m 777 $name
    (cd $name || exit; job=$job-${name/_/-}; "check_nfs_$name")
  done
  configure_agent ""
}
