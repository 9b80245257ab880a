# shellcheck shell=bash
# Dashboards, launchers and monthly reports ask a cluster in the default mode. The script ../record explains the functions.

echo 'jobclass: {name: whole, nodes: [n2], exclusive: true}' >whole.yaml
succeeds 'ssctl apply -f whole.yaml'
text 'sinfo -h -p whole -o "%P|%h"'
succeeds 'long=$(sbatch --parsable -J whole -p whole -o /dev/null --wrap "touch runs; exec sleep 3600") && await test -e runs'
text 'squeue -h -j $long -o "%P|%C|%N"'
text 'squeue -h --only-job-state -j $long,999999 | xargs | digits'
text 'MARK=caller srun --jobid $long --export=ALL printenv MARK'
text 'scontrol -d show job $long | grep JOB_GRES'
text 'ssctl job list --class whole --node n2 -o name | wc -l'
succeeds 'scancel $long && await is_idle'
text 'sacct -B -j $long | digits'

succeeds 'held=$(sbatch --parsable -H -p debug,batch --oversubscribe --wrap true)'
text 'squeue -h -j $held -o "%P|%h"'
json 'scontrol --json show job $held'
succeeds 'scancel $held'
text 'sacct -nXP -j $held -o TotalCPU,UserCPU,ConsumedEnergy,ReqCPUFreq,StdIn,WCKeyID'
text 'sbatch --test-only -w n1 --wrap true 2>&1 | digits'
text 'squeue -j 999999 2>&1 || true'

json 'scontrol --json ping'
json 'scontrol --json show partition debug'
text 'scontrol show licenses'
text 'SLURM_CLUSTER_NAME=site scontrol show config | grep ClusterName'
text 'sdiag | grep ^Jobs | digits'
text 'sstat -e'
text 'sreport -nP cluster AccountUtilizationByUser start=now-1hour end=now+1hour format=Account,Login | grep alice'
text 'ssctl usage --month this --by tenant,model --all-columns -o csv | sed -n 1p'
succeeds 'ssctl cluster history --details-first true'
succeeds 'ssctl node cordon "n[1-2]" --reason firmware'
text 'sinfo -h -N -p batch -o "%N %t %E"'
succeeds 'ssctl node uncordon "n[1-2]"'

echo 'settingsPatch: {tenantLimits: {maxPriority: 0}}' >patch.yaml
# The figures of a rehearsal depend on timing, so only the keys are compared.
keys() { grep -oE '"\w+" ?:' | sed -E 's/\W//g; s/$/=present/' | sort -u; }
variables 'ssctl diff -f patch.yaml --replay 1h -o json | keys'
succeeds 'ssctl apply -f patch.yaml'
json 'ssctl get settings -o json'
