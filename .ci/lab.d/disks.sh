# shellcheck shell=bash disable=SC2154,SC2016
# Checks of local disks with project quotas, and of a data set on the NFS server that squashes root.

checks+=(disk_quotas data_set_nfs)

# The task of 600Mi fits only on XFS, and the one of 48Mi fits ext4 more tightly.
check_disk_quotas() {
  on_node bash -ec 'mountpoint -q /mnt/xfs && exit; modprobe --all loop xfs quota_v2; mkdir -p /mnt/{xfs,ext4}; cd /var/tmp; truncate -s 1G xfs
    mkfs.xfs -q xfs; mkfs.ext4 -q -b 4096 -I 256 -O quota,project ext4 200M; for type in xfs ext4; do mount -o loop,prjquota $type /mnt/$type; done'
  trap configure_agent EXIT
  more_users=', root' storage='disks: [{path: /mnt/xfs}, {path: /mnt/ext4}]' configure_agent ""
  on_node journalctl --unit surestate-agent >agent.log
  grep -E 'Disk xfs .* has project quotas$' agent.log
  grep -E 'Disk ext4 .* has project quotas, which do not hold for root$' agent.log
  local fill='cd $SURESTATE_STORAGE_DIR; mkdir below; stat -f -c %T .; for size in $0; do fallocate -l $size below/$size 2>/dev/null && echo $size fits || echo $size refused; done'
  job=$job-xfs run_job --memory 64Mi --storage 600Mi -- sh -c "$fill; sleep 15" "600M 2M" | tee xfs.out
  expect xfs.out xfs "600M fits" "2M refused"
  client ssctl get job "$job-xfs" | grep -E 'Storage used: +peak 60[01]'
  job=$job-ext4 run_job --memory 64Mi --storage 48Mi --image "$image" -- sh -c "$fill" "48M 2M" | tee ext4.out
  expect ext4.out ext2/ext3 "48M fits" "2M refused"
  # Root passes the quota of ext4, so the agent must kill its task.
  client ssctl job submit -f - <<<"{name: $job-root, groups: [{name: main, user: root, command: [sh, -c, '$fill; sleep 600', 60M],
    resources: {memory: 64Mi, storage: 48Mi}}]}"
  client timeout 600 ssctl job wait "$job-root" || true
  client ssctl get job "$job-root" | grep -F 'storage of 48Mi'
  job=$job-sockets run_job --memory 128Mi --storage 8Mi -- sh -c 'TMPDIR=$SURESTATE_STORAGE_DIR /usr/bin/python3 -c "$0"' \
    'import multiprocessing; print(multiprocessing.Manager().address)' | grep ^/mnt/
  [[ -z $(on_node find /mnt/{xfs,ext4} -mindepth 2) ]]
  # No limit stays behind.
  on_node xfs_quota -x -c 'report -p -N' /mnt/xfs | tee report
  [[ $(grep -c '^#[1-9]' report) == 0 ]]
}

# The home is not mounted yet, and root could not read it. The second job sees the copy although the source has changed.
check_data_set_nfs() {
  start_nfs
  on_node systemctl stop "$(systemd-escape --path --suffix mount "$home")"
  install -d -o nobody -m 700 "$home/$job"
  install -o nobody -m 600 /dev/stdin "$home/$job/weights" <<<first
  local read=(--memory 64Mi --data-set "w=$home/$job@1" -- sh -c 'cat $SURESTATE_DATA_W/weights; touch $SURESTATE_DATA_W/new || echo read-only')
  run_job "${read[@]}" | tee job.out
  expect job.out first read-only
  echo second >"$home/$job/weights"
  job=$job-again run_job --image "$image" "${read[@]}" | tee again.out
  expect again.out first read-only
}
