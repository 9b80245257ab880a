# shellcheck shell=bash disable=SC2154
# Tests of node-agent on the node's kernel. Maven is slow under emulation, so the node runs only JUnit's console launcher.

# run_junit [CLASS,... [METHOD_REGEX]]: boots a node for the tests if none is up.
run_junit() {
  local classes=${1:-ControlGroupsTest,IsolationTest,ContainersTest,LauncherScriptTest} methods=${2:-.*}
  local files=$repository/node-agent/target/lab version
  cd "$repository" || return
  mvn -B -q -pl node-agent -am test-compile dependency:build-classpath -Dmdep.outputFile=target/lab/classpath
  version=$(sed 's|.*/junit-platform-commons/\([^/]*\)/.*|\1|' "$files/classpath")
  mvn -B -q -N dependency:copy -Dartifact="org.junit.platform:junit-platform-console-standalone:$version" -DoutputDirectory="$files"
  if has_ended qemu; then
    trap stop_lab EXIT
    boot_machine
  fi
  cd node-agent || return
  # The node must forget the classes that it read before.
  on_node sh -c 'echo 3 >/proc/sys/vm/drop_caches'
  on_node "$(command -v java)" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -cp "$files/junit-platform-console-standalone-$version.jar:target/test-classes:target/classes:$(<"$files/classpath")" \
    org.junit.platform.console.ConsoleLauncher execute --scan-classpath target/test-classes --include-engine junit-jupiter --fail-if-no-tests \
    --disable-ansi-colors --include-classname ".*[.](${classes//,/|})" --include-methodname ".*#($methods)"
}
