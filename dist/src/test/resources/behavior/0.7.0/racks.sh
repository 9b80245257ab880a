# shellcheck shell=bash
# An operator treats each rack as one machine, and jobs ask for few racks. The script ../record explains the functions.

text 'ssctl topology show --summary'
json 'ssctl topology show --summary -o json'
succeeds 'ssctl node cordon --domain supernode=superpod-1 --reason coolant'
text 'sinfo -h -N -p batch -o "%N %t %E"'
# The test runs although the nodes are cordoned. It fails, since they have no driver.
fails 'ssctl node test --domain superpod-1 >tested'
text 'grep -E "^n[12] +devices" tested'
succeeds 'ssctl node uncordon --domain-of n2'
succeeds 'ssctl node drain --domain superpod-1 --wait && ssctl node undrain --domain superpod-1'
fails 'ssctl node cordon --domain supernode=superpod-9'
succeeds 'ssctl reservation create pump --domain supernode=superpod-1 --start 2099-01-01T00:00:00Z --duration 1h'
succeeds 'ssctl delete reservation pump'

succeeds 'ssctl cluster queue --domain-wait 5m'
json 'ssctl get queuesettings -o json'
succeeds 'ssctl cluster queue --domain-wait 0s'
succeeds 'held=$(sbatch --parsable -H -N2 --switches=1@10 --wrap true)'
text 'ssctl job get $held -o json | grep -E "domainWait|maxDomains"'
succeeds 'scancel $held'

succeeds 'ssctl job run --name once --no-requeue --domain-wait 1m --wait -- sh -c "env >$PWD/once.env"'
text 'grep ^SURESTATE_DOMAIN once.env | sort | digits'
json 'ssctl job get once -o json'
fails 'ssctl job requeue once --finished'
succeeds 'sbatch -QW -w n1 -o npus --gres=npu:2 --wrap "srun --gres=npu:1 printenv ASCEND_RT_VISIBLE_DEVICES"'
text 'cat npus'

printf '%s\n' 'name: anchors' 'held: true' 'groups:' '- &first {name: a, count: 1, command: ["true"]}' '- {<<: *first, name: b}' >anchors.yaml
succeeds 'ssctl job submit -f anchors.yaml && ssctl job cancel anchors'
succeeds 'ssctl backup - | cat >piped.backup && test -s piped.backup'
