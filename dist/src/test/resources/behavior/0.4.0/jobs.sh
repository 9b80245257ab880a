# shellcheck shell=bash
# A user runs jobs with ssctl. The script ../record explains the functions.

text 'ssctl job run --name hello --node-selector rack=r1 --follow -- echo hello'
json 'ssctl job get hello -o json'
json 'ssctl job events hello -o json'
text 'ssctl job logs hello'
fails 'ssctl job run --name three --wait -- sh -c "echo out; echo err >&2; exit 3"'
text 'ssctl job logs three --stderr'
fails 'ssctl job wait three'
fails 'ssctl job run --name absent --wait -- no-such-program'
fails 'ssctl job get nobody'
fails 'ssctl job cancel hello'
fails 'ssctl job run --memory much -- true'
fails 'ssctl job run --name Bad_Name -- true'

cat >train.yaml <<'END'
name: train
type: AI_TRAINING
labels: {team: vision}
timeLimit: 1h
retry: {maxAttempts: 2}
checkpoint: {interval: 1m}
ports: [http]
groups:
  - name: worker
    count: 2
    resources: {cpu: 1, memory: 256Mi, devices: [{kind: GPU, count: 2}]}
    env: {EPOCHS: "3"}
    command: [sh, -c, "env >/mnt/home/jobs/rank-$RANK; cat $SURESTATE_HOSTFILE >/mnt/home/jobs/hosts-$RANK"]
END
text 'ssctl job submit -f train.yaml --hold'
fails 'ssctl job submit -f train.yaml --hold'
json 'ssctl job get train -o json'
json 'ssctl job list --selector team=vision -o json'
succeeds 'ssctl job update train --time 2h --priority 5'
fails 'ssctl job wait train --at-most 1s'
succeeds 'ssctl job release train && ssctl job wait train'
json 'ssctl job get train -o json'
variables 'cat rank-0'
variables 'cat rank-1'
text 'cat hosts-0'

succeeds 'ssctl job run --name sweep --array 1-3 --wait -- sh -c "touch $PWD/element-\$SURESTATE_ARRAY_INDEX"'
text 'ls element-*'
json 'ssctl job get sweep -o json'
text 'ssctl job run --name after --after-ok hello --follow -e WORD=late -- printenv WORD'
succeeds 'ssctl job run --name files --chdir $PWD --output out.txt --error err.txt --wait -- sh -c "pwd; echo err >&2"'
text 'cat out.txt err.txt'
mkdir project
echo 'echo uploaded' >project/run.sh
text 'ssctl job run --name upload --upload project --follow -- sh run.sh'

cat >native.sh <<'END'
#!/bin/sh
#SURESTATE --name native --count 2 --cpu 500m
echo "$RANK of $WORLD_SIZE"
END
succeeds 'ssctl job submit native.sh --wait'
text 'ssctl job logs native --index 1'

succeeds 'ssctl job run --name long --node-selector rack=r1 -- sh -c "trap \"touch $PWD/signalled\" USR1; touch $PWD/runs; while :; do sleep 0.1; done"'
await test -e runs
text 'ssctl job exec long -- printenv SURESTATE_JOB'
json 'ssctl alloc list -o json'
succeeds 'ssctl job signal long USR1 && await test -e signalled'
succeeds 'ssctl job cancel long'
fails 'ssctl job wait long'
text 'ssctl job list --all -o name | sort'
text 'ssctl usage --by tenant -o csv | head -1'

# The launcher of a gang with NPUs is a file of its own, which starts a process for each NPU.
cat >launch.sh <<'END'
env >"/mnt/home/jobs/npu-$RANK"
cp "$RANK_TABLE_FILE" "/mnt/home/jobs/table-$RANK"
END
succeeds 'ssctl job run --name ascend --count 2 --gres npu:2 --wait -- sh $PWD/launch.sh'
variables 'grep -E "RANK|ASCEND" npu-0'
json 'cat table-0'
