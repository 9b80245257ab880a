# shellcheck shell=bash disable=SC2034,SC2154
# The benchmarks that compare with real Slurm source this after cluster.sh, and run in $work.

start_slurmctld() {
  slurmctld -D >>slurmctld.log 2>&1 &
  controller=$!
}

# start_slurm [LINE...]: starts a controller and four nodes of two cores, with these further lines in slurm.conf.
start_slurm() {
  local node
  export SLURM_CONF=$work/slurm.conf
  chmod 755 "$work"
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir state spool /run/munge
  (umask 077 && head -c 128 /dev/urandom >munge.key)
  munged --force --foreground --key-file=munge.key --seed-file="$work/munge.seed" >munged.log 2>&1 &
  printf '%s\n' ClusterName=bench "SlurmctldHost=$(hostname -s)(127.0.0.1)" AuthType=auth/munge CredType=cred/munge \
    ProctrackType=proctrack/pgid TaskPlugin=task/none SelectType=select/cons_tres SelectTypeParameters=CR_CPU \
    SchedulerParameters=batch_sched_delay=0,sched_min_interval=100000 SlurmdParameters=config_overrides MailProg=/bin/true \
    SlurmctldDebug=error "$@" "StateSaveLocation=$work/state" "SlurmdSpoolDir=$work/spool/%n" \
    "SlurmctldPidFile=$work/controller.pid" "SlurmdPidFile=$work/%n.pid" \
    "NodeName=n[1-4] NodeHostname=$(hostname -s) NodeAddr=127.0.0.1 Port=[7001-7004] CPUs=2 RealMemory=4000" \
    'PartitionName=all Nodes=ALL Default=YES' >"$SLURM_CONF"
  [[ $(slurmd -V) == *22.05* ]] || echo CgroupPlugin=disabled >cgroup.conf
  await test -S /run/munge/munge.socket.2
  start_slurmctld
  for node in n1 n2 n3 n4; do
    slurmd -D -N "$node" >"slurmd-$node.log" 2>&1 &
  done
}
