# shellcheck shell=bash
# Scripts submit, list and change jobs with Slurm's commands. The script ../record explains the functions.

text 'sbatch -W -J plain -o /dev/null --wrap true | digits'
succeeds 'held=$(sbatch --parsable -H -J held -t 1:30:00 -c2 --mem=600M --gres=gpu:1 --comment=note --wrap true)'
succeeds 'test "$(squeue -h -n held -o %i)" = "$held"'
text 'squeue -h -j $held -o "%j|%u|%a|%P|%T|%t|%r|%l|%D|%C|%m|%b|%k|%Z|%Q"'
text 'squeue -h -j $held -O Name:8,UserName:8,State:10,TimeLimit:10,NumCPUs:4,NumNodes:4,Reason:14'
text 'squeue -h -j $held -O UserID:8'
text 'squeue -j $held | head -1'
text 'squeue -h --me -t PD -o %j'
json 'squeue -j $held --json'
variables 'scontrol show job $held | fields'
succeeds 'scontrol update JobId=$held TimeLimit=+30'
text 'squeue -h -j $held -o %l'
succeeds 'scancel $held'
text 'sacct -X -n -P -j $held -o JobName,State,ExitCode,Timelimit,ReqMem'
fails 'scancel 999999'
fails 'squeue -o %j -t SLEEPING'
fails 'scontrol show job 999999'
fails 'sbatch --no-such-option --wrap true'
fails 'sbatch absent.sh'
fails 'sbatch --time=soon --wrap true'
succeeds 'sbatch --test-only -N2 --wrap true'
succeeds 'sbatch --test-only -p absent --mail-type=END --qos=normal --wrap true'
succeeds 'sbatch --test-only --stall=10m --wrap true'
succeeds 'SLURM_HOSTFILE=absent sbatch --test-only --wrap true'

# Prints what a job with these variables and options has requested.
requested() {
  local job
  job=$(env "$@" --parsable -H --wrap true) && squeue -h -j "$job" -o '%j|%m|%C|%D|%l' && scancel "$job"
}
text 'requested sbatch'
text 'requested sbatch -n4 --mem-per-cpu=300M -t 1-2'
text 'requested sbatch -N1-2 --ntasks-per-node=2 -t 90'
text 'requested SBATCH_JOB_NAME=named SBATCH_TIMELIMIT=5 sbatch'
text 'requested SBATCH_MEM_PER_NODE=300M SBATCH_MEM_PER_CPU=500M sbatch'
text 'requested SBATCH_MEM_PER_NODE=300M sbatch --mem=400M'

succeeds 'good=$(sbatch --parsable -W -J good -w n1 -o /dev/null --wrap true)'
fails 'bad=$(sbatch --parsable -W -J bad -w n2 -o /dev/null --wrap "exit 3")'
text 'sacct -n -P -j $good,$bad -o JobName,User,Account,State,ExitCode,NodeList,AllocCPUS,NNodes'
text 'sacct -n -p --delimiter=";" -j $bad -b | digits'
text 'sacct -j $good | head -2'
text 'sacct -n -P -j $good -o Submit,Start,End,Elapsed | digits'
json 'sacct -j $bad --json'
text 'sacct -X -n -P -s FAILED -S now-1hour -E now -o JobName'
succeeds 'seff $good'
hour() { env "$@" sacct -X -n -P -j "${good:?}" -o Submit | date -f - +%s; }
text 'echo $(($(hour TZ=Asia/Tokyo) - $(hour)))'
text 'echo $(($(hour SSCTL_RESIDENT=0 JAVA_TOOL_OPTIONS=-Duser.timezone=Asia/Tokyo) - $(hour)))'

succeeds 'USER=bob sbatch -W -J of-bob -o /dev/null --wrap true && USER=root sbatch -W -J of-root -o /dev/null --wrap true'
text 'USER=root sacct -X -n -P -S now-1hour -o JobName | grep ^of-'
text 'sacct -X -n -P -S now-1hour -u bob -o JobName,User'

succeeds 'sbatch -W -d afternotok:$bad,afterok:$good -o /dev/null --wrap true'
succeeds 'gate=$(sbatch --parsable -H --wrap true); next=$(sbatch --parsable -d afterok:$gate --wrap true)'
text 'squeue -h -j $next -o "%T|%r|%E" | digits'
succeeds 'scancel $gate && await has_state $next CANCELLED'

succeeds 'array=$(sbatch --parsable -H -J array -a 1-7:2%2 -o /dev/null --wrap true)'
text 'squeue -h -j $array -o "%i %T" | sed "s/^$array/ID/"'
text 'squeue -h -r -j $array -o "%K %t"'
succeeds 'scancel ${array}_3 && scontrol release $array && await is_idle'
text 'sacct -X -n -P -j $array -o JobID,State | sed "s/^$array/ID/"'

succeeds 'long=$(sbatch --parsable -J long -w n1 -o /dev/null --wrap "touch runs; exec sleep 3600") && await test -e runs'
has_started() { scontrol show job "${long:?}" | grep "StartTime=[0-9]"; }
await has_started
text 'squeue -h -t R -o "%j|%N|%R|%B"'
variables 'scontrol -o show job $long | fields'
text 'sinfo -h -N -o "%N %t %C"'
text 'srun --jobid $long printenv SLURM_JOB_NAME'
text 'squeue -h -w "n[1-3]" -o %j'
succeeds 'scancel -w "n[1-3]"'
scancel -Q "$long"
await is_idle
text 'sacct -X -n -P -j $long -o State,ExitCode'
