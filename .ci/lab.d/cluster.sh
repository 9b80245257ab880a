# shellcheck shell=bash disable=SC2154
# The cluster: a server on the host, and the agent of the node "lab".

build_release() { (cd "$repository" && mvn -B -q -DskipTests -Drelease.skip=false package -pl dist -am); }

require_build() {
  if [[ ! -d $build/surestate ]] || ! compgen -G "$build/surestate-agent_*.deb" >/dev/null; then
    die "$build has no build (mvn -DskipTests -Drelease.skip=false package -pl dist -am makes one)"
  fi
}

# Runs a command beside the server, with ssctl and Slurm's commands on its path.
client() {
  nsenter --net="$state/network" env HOME="$state" SSCTL_SERVER="$host_address:7300" \
    PATH="$state/surestate/slurm:$state/surestate/bin:$PATH" "$@"
}

# The server runs from a copy, so that a build does not replace the jars that it has open.
restart_server() {
  local bootstrap=()
  stop_process server
  rm -rf "$state/surestate"
  cp -a "$build/surestate" "$state/"
  [[ -d $state/server ]] || bootstrap=(--bootstrap)
  # The lease and the heartbeat are long because the emulated agent takes minutes to start, and seconds to answer.
  cat >"$state/surestated.yaml" <<YAML
clusterId: lab
serverId: server
servers: [{id: server, peer: "127.0.0.1:7301", client: "$host_address:7300"}]
dataDir: $state/server
allowUnauthenticated: true
lease: 5m
heartbeat: 10s
YAML
  start_process server "$state/surestate/bin/surestated" --config "$state/surestated.yaml" "${bootstrap[@]}"
}

install_build() {
  local package
  restart_server
  for package in common cli agent; do
    cp "$(find "$build" -maxdepth 1 -name "surestate-${package}_*.deb" | sort -V | tail -n 1)" "$shared/$package.deb"
  done
  # The node uses the host's Java, since Debian 12 has no package of version 25.
  on_node sh "$repository/dist/src/test/resources/declare-java" >"$state/dpkg.log"
  on_node sh -c 'systemctl stop surestate-agent 2>/dev/null; dpkg --install --force-confold --force-unsafe-io --no-triggers "$@"' - \
    "$shared/common.deb" "$shared/cli.deb" "$shared/agent.deb" >"$state/dpkg.log" || die "dpkg failed: $(cat "$state/dpkg.log")"
  say "the packages are installed"
  configure_agent ""
}

# configure_agent YAML: restarts the agent with these keys added to its "drivers", and those of $storage in that section.
configure_agent() {
  install /dev/stdin "$shared/attach" <<HOOK
#!/bin/sh
[ \$SURESTATE_POOL_TYPE != shared ] || exec ${volume_hook%/*}/shared-directory $shared/\$SURESTATE_NODE.conf
exec $volume_hook
HOOK
  cat >"$shared/surestate-agent.yaml" <<YAML
clusterId: lab
servers: ["$host_address:7300"]
dataDir: /var/lib/surestate-agent
drivers: {controlGroups: "${cgroups:-REQUIRED}", user: nobody, users: [daemon${more_users:-}], images: [$shared, $nfs], mounts: [$shared, $nfs]${1:+, $1}}
hooks:
  prolog: {program: /usr/local/sbin/lab-prolog}
  repair: {program: /usr/local/sbin/lab-repair, reboots: true}
  attach: {program: $shared/attach}
  detach: {program: $shared/attach}
storage: {${storage:-}}
YAML
  # The optimizing compiler and the bytecode verifier slow down the start under emulation.
  echo 'SURESTATE_AGENT_OPTS="-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"' >"$shared/surestate-agent"
  on_node cp "$shared/surestate-agent.yaml" /etc/surestate/
  on_node cp "$shared/surestate-agent" /etc/default/
  # Emulation makes the agent's first poll take longer than the 30 s that its unit allows.
  on_node sh -ec 'cd /etc/systemd/system; mkdir -p surestate-agent.service.d
    printf "[Service]\nWatchdogSec=10min\n" >surestate-agent.service.d/lab.conf; systemctl daemon-reload'
  restart_agent
}

restart_agent() {
  if ! on_node systemctl restart surestate-agent || ! await 300 is_node_ready; then
    die "the node did not become ready: $(tail -n 5 "$state/server.log"; on_node journalctl --unit surestate-agent --lines 20)"
  fi
  say "the agent is ready"
}

is_node_ready() { client sinfo --nodes lab --noheader --format %T 2>/dev/null | grep -qxE 'idle|mixed|allocated'; }
