# shellcheck shell=bash
# An operator inspects and configures the cluster. The script ../record explains the functions.

# The service was applied before the upgrade.
succeeds 'ssctl diff --exit-code -f /mnt/cluster/service.yaml'
json 'ssctl apply -f /mnt/cluster/service.yaml -o json'
json 'ssctl service list -o json'
succeeds 'ssctl delete service chat'

json 'ssctl status -o json'
json 'ssctl whoami -o json'
json 'ssctl node list -o json'
json 'ssctl node get n1 -o json'
json 'ssctl topology show -o json'
json 'ssctl cluster queue -o json'
text 'ssctl get nodes -o name'
fails 'ssctl node get absent'
fails 'ssctl node lst'
fails 'ssctl --server 127.0.0.1:1 --timeout 1s status'

cat >objects.yaml <<'END'
tenant: {name: research, weight: 3, guaranteed: {devices: {gpu: 2}}}
---
tenant: {name: vision, parent: research, max: {cpu: 2}}
---
consumable: {name: licenses/ansys, total: 2}
END
fails 'ssctl diff --exit-code -f objects.yaml'
json 'ssctl apply -f objects.yaml -o json'
json 'ssctl get tenants -o json'
text 'ssctl get consumables -o name'
succeeds 'ssctl get tenants -o yaml | ssctl diff --exit-code -f -'
fails 'ssctl delete tenant research'
fails 'echo "tenant: {name: x, wieght: 1}" | ssctl apply -f -'

succeeds 'ssctl reservation create firmware --nodes n2 --start 2090-01-31T06:00:00Z --duration 2h'
json 'ssctl reservation list -o json'
succeeds 'ssctl delete reservation firmware'

succeeds 'ssctl node drain n2 --reason fan --wait'
text 'sinfo -h -N -o "%N %T %E"'
text 'sinfo -h -R -o "%N|%E"'
succeeds 'ssctl node undrain n2'
text 'sinfo -h -o "%P|%a|%l|%D|%t|%N"'
text 'sinfo -h -N -o "%N|%c|%m|%G|%C"'
text 'sinfo -h -n n1 -O NodeList:8,CPUs:4,Memory:8,StateLong:8'
json 'sinfo --json'
variables 'scontrol show node n1 | fields'
variables 'scontrol show partition | fields'
text 'scontrol show hostnames "gpu-[08-11],login"'
text 'scontrol show hostlist a1,a2,a3,b7'
text 'sacctmgr -n -P show account format=Account'
text 'sacctmgr -n -P show qos format=Name'
text 'sshare -n -P -A research -o Account,RawShares'

# A command without a configured server waits for a local one. The relay opens the default port once the command has found it closed.
cat >relay.py <<'END'
import asyncio

async def copy(source, sink):
    while data := await source.read(65536):
        sink.write(data)

async def relay(reader, writer):
    server_reader, server_writer = await asyncio.open_connection("127.0.0.1", 7400)
    await asyncio.gather(copy(reader, server_writer), copy(server_reader, writer))

async def main():
    await (await asyncio.start_server(relay, "127.0.0.1", 7300)).serve_forever()

asyncio.run(main())
END
before_the_server_listens() {
  env -u SSCTL_SERVER "$@" 2>waiting &
  local command=$! relay status
  await test -s waiting
  python3 relay.py >/dev/null &
  relay=$!
  wait $command
  status=$?
  kill $relay
  return $status
}
text 'before_the_server_listens ssctl get nodes -o name'
