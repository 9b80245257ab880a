# shellcheck shell=bash disable=SC2154
# Runs checks, and prints the output of those that fail.

# run_checks [NAME...]
run_checks() {
  local name job code began passed=0 failed=0
  (($#)) || set -- "${checks[@]}"
  for name; do
    declare -F "check_$name" >/dev/null || die "check: $name (expected: one of ${checks[*]})"
  done
  make_image
  for name; do
    began=$SECONDS
    job=${name//_/-}-$EPOCHSECONDS
    mkdir -m 777 "$shared/$job"
    # Not as the condition of an "if", where the shell would carry on after a failed command.
    set +e
    (
      set -e
      cd "$shared/$job"
      "check_$name"
    ) >"$state/$job.log" 2>&1 </dev/null
    code=$?
    set -e
    if ((code == 0)); then
      passed=$((passed + 1))
      echo "PASS $name ($((SECONDS - began)) s)"
    else
      failed=$((failed + 1))
      echo "FAIL $name ($((SECONDS - began)) s)"
      tail -n 30 "$state/$job.log" | sed 's/^/    /'
    fi
  done
  echo "$passed passed, $failed failed"
  ((failed == 0))
}
