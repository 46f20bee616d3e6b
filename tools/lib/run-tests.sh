# Runs tests that are built, and repeats at the end what failed: the log of a run is long, and some
# who read it see its last lines only.

passed=0 failed=0 skipped=0
failures=

# The arguments are options of `swift test`.
run_tests() {
  local log status=0
  log=$(mktemp)
  choose_test_program "$@"
  "${test_program[@]}" "$@" 2>&1 | tee "$log" || status=$?
  note_result "$status" "$log"
}

# Runs all tests. Those that match the pattern get the processors first, and the others use the rest.
run_tests_first() {
  local pattern=$1 first others statuses=(0 0 0)
  first=$(mktemp)
  others=$(mktemp)
  choose_test_program
  # A pipeline and no background job, so that an interrupt ends both.
  nice -n 19 "${test_program[@]}" --skip "$pattern" >"$others" 2>&1 |
    "${test_program[@]}" --filter "$pattern" </dev/null 2>&1 |
    { tee "$first" && say "Waiting for the other tests …"; } || statuses=("${PIPESTATUS[@]}")
  cat "$others"
  note_result "${statuses[1]}" "$first"
  note_result "${statuses[0]}" "$others"
}

# `swift test` plans the whole build again before it starts the tests' program. So it is used only for
# options that the program lacks, and on macOS, where the tests are no program.
choose_test_program() {
  local program
  program=$(product_path aion-clusterPackageTests.xctest)
  # The program would send colours into a pipe, too.
  test_program=(env NO_COLOR=1)
  while [[ $# -ge 2 && ($1 == --filter || $1 == --skip) ]]; do shift 2; done
  if [[ -f $program && $# -eq 0 ]]; then
    test_program+=("$program" --testing-library swift-testing)
  else
    test_program+=(swift test -c "$configuration" --skip-build --disable-xctest)
  fi
}

# note_result STATUS LOG: adds a run to the totals, and removes its log.
note_result() {
  local status=$1 log=$2
  passed=$((passed + $(count_tests 'passed after' "$log")))
  failed=$((failed + $(count_tests 'failed after' "$log")))
  skipped=$((skipped + $(count_tests 'skipped' "$log")))
  case $status in
  0) ;;
  69) failures+=$'No test matches.\n' ;;
  *) failures+=$(what_failed "$log")$'\n' ;;
  esac
  rm -f "$log"
}

# count_tests OUTCOME LOG
count_tests() { grep -acE "(✔|✘|➜) Test (\".*\"|[^ ]+\))( with [0-9]+ test cases?)? $1" "$2" || true; }

# say_result TITLE
say_result() {
  [[ -z $failures ]] || say $'\nWhat failed:\n'"$failures"
  echo "$1: $passed passed, $failed failed, $skipped skipped"
}

# Prints the last lines, and fails if a run has failed.
finish_tests() {
  say_result "Total"
  [[ $configuration == release ]] ||
    echo "Only tools/test optimized has the mutants, whole sweeps, all groups of processes, and optimised programs."
  [[ -z $failures ]]
}

# Each issue with the lines that explain it. Where a run was cut short, the tests that were under way.
what_failed() {
  awk '
    /^✘ .* recorded an issue/ { print; explains = 1; next }
    /^↳/ { if (explains) print; next }
    { explains = 0 }
    /^◇ Test "/ { name = $0; sub(/^◇ /, "", name); sub(/ started\.$/, "", name); running[name] = 1 }
    /^(✔|✘) Test "/ {
      name = $0
      sub(/^[^ ]* /, "", name)
      sub(/ (with [0-9]+ test cases? )?(passed|failed) after .*/, "", name)
      delete running[name]
    }
    /^(✔|✘) Test run with/ { ended = 1 }
    /Fatal error|: error: |unexpected signal/ { print }
    END {
      if (ended) exit
      print "The run ended before its tests. These were under way:"
      for (name in running) if (++count <= 30) print "  " name
    }
  ' "$1" | cut -c 1-2000
}
