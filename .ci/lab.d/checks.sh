# shellcheck shell=bash disable=SC2154,SC2016,SC2034
# What must work on the node under the shipped unit. Each check runs in a shell of its own, in an empty directory that the node can write, and ends at the
# first command that fails. $job is a name for its job.

checks=(batch_rdma rdma_traffic image_rdma image_memory_limit port_forward node_test node_test_image hook_mount hook_modprobe agent_restart node_test_rdma_denied maintenance
  upgrade_passes upgrade_fails repair_shutdown repair_crash)

# Runs a job to its end.
run_job() { client timeout 600 ssctl job run --name "$job" --follow "$@"; }

job_has_printed() { client ssctl job logs "$job" | grep -x "$1"; }

# expect FILE LINE...: the file has each of these lines.
expect() {
  local line
  for line in "${@:2}"; do
    grep -qxF "$line" "$1" || { echo "missing in $1: $line" && return 1; }
  done
}

expect_fast_path() { expect "$1" "rxe0: exchanged messages" "rxe1: exchanged messages" "locked memory: unlimited"; }

# Makes this shell command the prolog of one job.
run_prolog() {
  on_node sh -c 'echo "$1" >/run/lab-prolog' - "{ $1; } >$PWD/prolog.out 2>&1; exit 0"
  trap 'on_node rm /run/lab-prolog' EXIT
  run_job -- true
  cat prolog.out
}

check_batch_rdma() {
  client timeout 600 sbatch --job-name "$job" --wait --output job.out "$parts/jobs/pingpong.sh" || { cat job.out && false; }
  expect_fast_path job.out
}

# network_use_is COMPARISON: the node's use of its busiest link satisfies this, such as "> 0".
network_use_is() {
  client curl --noproxy '*' --silent --fail http://127.0.0.1:7302/metrics/nodes |
    awk "/^surestate_node_network_ratio/ && \$NF + 0 $1 { print; found = 1 } END { exit !found }"
}

# Soft-RoCE's messages to its own adapter pass no interface, so only the port's counters show them.
check_rdma_traffic() {
  await 120 network_use_is '== 0'
  client env ITERATIONS=100000000 BYTES=16384 sbatch --job-name "$job" --output job.out "$parts/jobs/pingpong.sh"
  trap 'client scancel --name "$job"' EXIT
  await 300 network_use_is '> 0' || { cat job.out && false; }
  client scancel --name "$job"
  trap - EXIT
  await 300 network_use_is '== 0'
}

check_image_rdma() {
  run_job --image "$image" -- pingpong.sh | tee job.out
  expect_fast_path job.out
}

check_image_memory_limit() {
  run_job --image "$image" --memory 96Mi -- cat /sys/fs/cgroup/memory.max | tee job.out
  expect job.out $((96 << 20))
}

check_port_forward() {
  client ssctl job run --name "$job" --image "$image" --memory 64Mi -- sh -c 'httpd -p 8080 -h /www && echo listening && exec sleep 3600'
  trap 'stop_process forward; client ssctl job cancel "$job"' EXIT
  await 300 job_has_printed listening
  rm -f "$state/forward.log"
  start_process forward "$state/surestate/bin/ssctl" --server "$host_address:7300" job port-forward "$job" 18080:8080
  client curl --noproxy '*' --fail --silent --show-error --max-time 120 --retry 8 --retry-connrefused --output page http://127.0.0.1:18080/ ||
    { cat "$state/forward.log" && false; }
  expect page "served by the container"
}

check_node_test() { client timeout 600 ssctl node test lab; }

check_node_test_image() { client timeout 600 ssctl node test lab --image "$image"; }

check_hook_mount() {
  run_prolog "mkdir -p /mnt/$job && mount -t tmpfs scratch /mnt/$job"
  on_node umount "/mnt/$job"
}

check_hook_modprobe() {
  on_node modprobe --remove nvme-tcp
  run_prolog "modprobe nvme-tcp"
  on_node test -d /sys/module/nvme_tcp
}

# A task that was started again would print its first line twice.
check_agent_restart() {
  client ssctl job run --name "$job" -- sh -c 'echo started | tee -a "$1/job.out"; until [ -e "$1/proceed" ]; do sleep 1; done' - "$PWD"
  trap 'touch proceed' EXIT
  await 300 job_has_printed started
  restart_agent
  touch proceed
  client timeout 600 ssctl job wait "$job"
  [[ $(<job.out) == started ]]
}

check_node_test_rdma_denied() {
  local code=0
  trap configure_agent EXIT
  configure_agent "rdma: never"
  client timeout 600 ssctl node test lab 2>&1 | tee test.out || code=$?
  ((code == 1))
  grep -F drivers.rdma test.out
}

# The node reboots once, and only after its job has ended. The job that waits meanwhile runs in the new boot.
check_maintenance() {
  local boot_id=/proc/sys/kernel/random/boot_id
  client ssctl job run --name "$job" --time 1h -- sh -c 'echo started; until [ -e "$1/proceed" ]; do sleep 1; done; cat "$2" >"$1/before"' - "$PWD" $boot_id
  trap 'touch proceed' EXIT
  await 300 job_has_printed started
  client ssctl maintenance start "$job" lab --stable-after 5s
  await 60 maintenance_waits_for_job
  client ssctl job run --name "$job-next" --time 2h -- sh -c 'cat "$2" >"$1/after"' - "$PWD" $boot_id
  touch proceed
  client timeout 1500 ssctl maintenance status "$job" --wait
  client timeout 600 ssctl job wait "$job"
  client timeout 600 ssctl job wait "$job-next"
  [[ -s before && $(<before) != "$(<after)" && $(<after) == "$(on_node cat $boot_id)" ]]
  [[ $(on_node grep -cxF "$job" /var/log/lab-repairs) == 1 ]]
}

maintenance_waits_for_job() { client ssctl maintenance status "$job" | grep -F "waits for job default/$job"; }

# maintain_with SCRIPT: runs a maintenance whose hook is this script, once, and leaves its status in status.out.
maintain_with() {
  on_node sh -c 'echo "$1" >/run/lab-repair' - "$1"
  trap 'on_node rm -f /run/lab-repair; client ssctl delete maintenance "$job"; client ssctl node uncordon lab' EXIT
  client ssctl maintenance start "$job" lab --stable-after 5s
  client timeout 1500 ssctl maintenance status "$job" --wait || true
  client ssctl maintenance status "$job" | tee status.out
  [[ $(on_node grep -cxF "$job" /var/log/lab-repairs) == 1 ]]
}

# upgrade_and SCRIPT: the hook installs the agent's package under a higher version, which restarts the agent, and then goes on.
upgrade_and() {
  local version agent
  version=$(dpkg-deb --field "$shared/agent.deb" Version)+$EPOCHSECONDS
  dpkg-deb --raw-extract "$shared/agent.deb" "$state/$job"
  sed -i "s/^Version: .*/Version: $version/" "$state/$job/DEBIAN/control"
  dpkg-deb --build "$state/$job" agent.deb
  agent=$(on_node systemctl show --property MainPID surestate-agent)
  maintain_with "dpkg --install --force-confold --no-triggers $PWD/agent.deb; $1"
  [[ $(on_node dpkg-query --show --showformat '${Version}' surestate-agent) == "$version" ]]
  [[ $(on_node systemctl show --property MainPID surestate-agent) != "$agent" ]]
}

check_upgrade_passes() {
  upgrade_and "echo '{\"rebooting\": false}'"
  grep -w COMPLETED status.out
}

check_upgrade_fails() {
  upgrade_and "echo the firmware is wrong; exit 1"
  grep -w FAILED status.out
  grep -E 'exit code 1: .*the firmware is wrong' status.out
}

check_repair_shutdown() {
  maintain_with "systemctl reboot; sleep 3600"
  grep -w COMPLETED status.out
}

# The machine resets at once, as after a power cut.
check_repair_crash() {
  maintain_with "sync; echo b >/proc/sysrq-trigger"
  grep -w FAILED status.out
  grep -F "no result" status.out
}
