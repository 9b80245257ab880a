# shellcheck shell=sh disable=SC2154,SC3013
# Sourced by programs that run from the source directory: builds them first if they were not built, or if a source is newer than the build.
# They set
#   top        the source directory
#   program    their name, for messages
#   module     what to build, with all that it needs
#   product    a file that the build makes
#   by_maven   a file that every build by Maven writes anew

missing() {
  echo "$program: $1: not found (expected: $2)" >&2
  exit 2
}

# True if nothing was built, or a source is newer than what was.
is_stale() {
  [ -e "$product" ] || return 0
  built=$top/$module/target/.built
  if [ ! -e "$built" ] || [ "$by_maven" -nt "$built" ]; then built=$by_maven; fi
  [ -e "$built" ] || return 0
  [ -n "$(find "$top/pom.xml" "$top"/*/pom.xml "$top"/*/src/main "$top/conf" -newer "$built" -type f -print -quit)" ]
}

build() {
  command -v mvn >/dev/null || missing mvn "Maven 3.10 or newer"
  [ -n "${JAVA_HOME:-}" ] || command -v javac >/dev/null || missing javac "JDK 25 or newer"
  command -v npm >/dev/null || missing npm "Node.js 26 or newer"
  echo "$program: building Surestate; this takes a minute or two, and longer while Maven downloads" >&2
  started=$(mktemp)
  if ! (cd "$top" && mvn -q -B -ntp -Dstyle.color=never -Dmaven.test.skip=true -Denforcer.skip=true -Dforbiddenapis.skip=true -pl "$module" -am package) >&2; then
    rm -f "$started"
    echo "$program: the build failed; the reason stands above" >&2
    exit 1
  fi
  mv "$started" "$top/$module/target/.built"
}

# Runs a command while no other program does that for the same module.
locked() {
  mkdir -p "$top/$module/target" || exit 1
  (
    if command -v flock >/dev/null; then flock 9; fi
    "$@"
  ) 9>"$top/$module/target/.lock"
}

build_if_stale() {
  if is_stale; then build; fi
}

ensure_built() {
  if is_stale; then locked build_if_stale || exit $?; fi
}
