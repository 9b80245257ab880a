# shellcheck shell=bash
# These results differ between the editions of strict mode, and an upgrade keeps them. The script ../record explains the functions.

succeeds 'ssctl cluster queue --strict-slurm true'
text 'sinfo -V | digits'
text 'sbatch --test-only -w n1 --wrap true 2>&1 | digits'
text 'sbatch --test-only --tmp=900T --wrap true 2>/dev/null; echo $?'
text 'sinfo -h -n n1 -o "%d %O" | sed -E "s/[0-9]+\.[0-9]+/LOAD/; s/^[1-9][0-9]*/SIZE/"'
text 'test "$(sinfo -h -n n1 -o %e)" = 4096; echo $?'
variables 'scontrol show partition debug | fields'
text 'sshare -n -P -o Account,RawUsage | grep ^default | sed -n 1p | digits'

succeeds 'held=$(sbatch --parsable -H -c2 --gres=gpu:2 --oversubscribe --wrap true)'
text 'squeue -h -j $held -o "%b|%h"'
text 'squeue -h -j $held -O tres-alloc:60,tres-per-node:20'
variables 'scontrol show job $held | fields'
text 'timeout 15 scancel -s USR1 $held; echo $?'
succeeds 'scancel $held'
text 'sacct -j $held -o ALL | sed -n 1p'
text 'sacct -nXP -j $held -o State,Start,NodeList,AllocCPUS,AllocTRES,ReqTRES,Group,Comment'
text 'sacct -nXP -j $held -o TotalCPU,UserCPU,SystemCPU,ConsumedEnergy,ConsumedEnergyRaw,ReqCPUFreq'
text 'sacct -nXPT -j $held -o Start,End'

succeeds 'array=$(sbatch --parsable -H -a 1-3 --wrap true) && scancel ${array}_2'
text 'scontrol show job ${array}_2 >/dev/null; echo $?'
succeeds 'parts=$(sbatch --parsable -H --wrap true -n1 : -n1)'
text 'scontrol show job $parts | sed -n 1p | digits'
succeeds 'scancel $array $parts'

cat >long.sh <<'END'
#!/bin/bash
#SBATCH -J stopped -w n1 --gres=gpu:1 -o long.out
srun -V 2>/dev/null
srun sh -c 'kill -SEGV $$'
touch runs
exec sleep 3600
END
succeeds 'long=$(sbatch --parsable long.sh) && await test -e runs'
text 'sinfo -h -n n1 -O GresUsed:40'
text 'scontrol show node n1 | fields | grep "TRES\|Arch"'
text 'scontrol -d show job $long | grep -c JOB_GRES || true'
text '(cd /mnt && MARK=caller srun --jobid $long sh -c "echo \$PWD \$MARK")'
text '(cd /mnt && srun --jobid $long --ntasks-per-node=1 pwd)'
text 'sinfo -h -N -p batch -t alloc -o %N | wc -l'
succeeds 'scancel $long && await is_idle'
text 'digits <long.out'
text 'seff $long | grep -c ^GPUs: || true'
text 'scontrol show job | grep -c JobName=stopped || true'
text 'SLURM_TIME_FORMAT=%s sacct -nXP -j $long -o Submit | digits'
succeeds 'ssctl cluster queue --strict-slurm false'
