# Runs tests that are built, and repeats at the end what failed: the log of a run is long, and some
# who read it see its last lines only.

# The arguments are options of `swift test`.
run_tests() {
  local log status=0
  log=$(mktemp)
  if [[ $# -eq 0 ]]; then choose_test_program; fi
  "${test_program[@]}" "$@" 2>&1 | tee "$log" || status=$?
  note_failures "$status" "$log"
}

# Runs all tests. Those that match the pattern get the processors first, and the others use the rest.
run_tests_first() {
  local pattern=$1 first others statuses=(0 0 0) status=0
  first=$(mktemp)
  others=$(mktemp)
  choose_test_program
  # A pipeline and no background job, so that an interrupt ends both.
  nice -n 19 "${test_program[@]}" --skip "$pattern" >"$others" 2>&1 |
    "${test_program[@]}" --filter "$pattern" </dev/null 2>&1 |
    { tee "$first" && say "Waiting for the other tests …"; } || statuses=("${PIPESTATUS[@]}")
  cat "$others"
  note_failures "${statuses[1]}" "$first" || status=$?
  note_failures "${statuses[0]}" "$others" || status=$?
  return $status
}

test_program=(swift test -c release --skip-build --disable-xctest)

# `swift test` plans the whole build again before it starts this program. On macOS it is no program.
choose_test_program() {
  local program=$build_directory/release/aion-clusterPackageTests.xctest
  [[ -f $program ]] || return 0
  # It would send colours into a pipe, too.
  test_program=(env NO_COLOR=1 "$program" --testing-library swift-testing)
}

# Removes the log of a run, and returns its status.
note_failures() {
  local status=$1 log=$2
  [[ $status -eq 0 ]] || failures+=$(what_failed "$log")$'\n'
  rm -f "$log"
  return "$status"
}

failures=

say_failures() {
  [[ -z $failures ]] || say $'\nWhat failed:\n'"$failures"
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
