# shellcheck shell=bash
# A site has partitions and QOS, and later turns strict mode on. The script ../record explains the functions.

cat >classes.yaml <<'END'
jobclass: {name: batch, default: true, nodes: ["n[1-2]"], defaultTimeLimit: 4h, maxTimeLimit: 2d}
---
jobclass: {name: debug, nodes: [n1], maxTimeLimit: 30m, maxJob: {nodes: 1}, priority: 100}
---
jobclass: {name: high, qos: true, perUser: {submittedJobs: 1}}
END
succeeds 'ssctl apply -f classes.yaml'
json 'ssctl get jobclasses -o json'
text 'sinfo -h -o "%P|%l|%D|%N"'
variables 'scontrol show partition debug | fields'
text 'sacctmgr -n -P show qos format=Name,MaxSubmitPU'
fails 'sbatch -p absent --wrap true'
fails 'sbatch -p debug -t 31 --wrap true'
succeeds 'held=$(sbatch --parsable -H -p debug --qos high --wrap true)'
fails 'sbatch -H --qos high --wrap true'
text 'squeue -h -j $held -o "%P|%q|%l"'
succeeds 'scontrol update JobId=$held Partition=batch JobName=renamed'
text 'squeue -h -j $held -o "%P|%j"'
succeeds 'scancel --qos high --me'

succeeds 'again=$(sbatch --parsable -W -o /dev/null --wrap "echo \$SLURM_RESTART_COUNT >>runs")'
succeeds 'scontrol requeue $again && await is_idle'
text 'cat runs'

cat >steps.sh <<'END'
#!/bin/bash
#SBATCH -J steps -N2 -n4 --mem=1G -o steps.out
srun -J ranks -m cyclic sh -c 'echo $SLURM_PROCID $SLURM_NODEID $SLURM_STEP_ID' | sort
srun -J named -n1 -N1 sh -c 'echo step $SLURM_STEP_ID'
printf '0 echo leader\n1-3 echo worker %%o\n' >programs
srun -J several --multi-prog programs | sort
srun -J failing -n1 -N1 false 2>/dev/null
true
END
succeeds 'steps=$(sbatch --parsable -W steps.sh)'
text 'cat steps.out'
text 'sacct -n -P --steps -j $steps -o JobID,JobName,State,ExitCode | sed "s/^$steps/ID/"'

succeeds 'ssctl cluster queue --strict-slurm true'
cat >strict.sh <<'END'
#!/bin/bash
#SBATCH -J strict -w n1 -o strict.out
env >script.env
srun env >step.env
srun -u sh -c 'test -t 1 && echo terminal'
END
succeeds 'strict=$(sbatch --parsable -W strict.sh)'
variables 'cat script.env'
variables 'cat step.env'
text 'cat strict.out'
text 'sacct -n -P -j $strict -o JobID,State | sed "s/^$strict/ID/"'
json 'sacct -j $strict --json'
variables 'scontrol show job $strict | fields'
text 'USER=root sacct -X -n -P -S now-1hour -o JobName | grep ^of-'
text 'ssctl usage --by user -o csv | grep -o alice | sort -u || true'
succeeds 'scancel 999999'
fails 'squeue -w "n[1-3]"'
