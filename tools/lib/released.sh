# Programs of the releases that every later one works with, built once from their commits.

# Those of Docs/Reference/Releases.md, the oldest first: the commit, and the highest feature level that it knows.
releases=("018fed0 0" "0d31ef4 1")

# released_program NAME [COMMIT]: builds it, unless it is there, and prints its path. By default the oldest.
released_program() {
  local released_commit=${2:-${releases[0]% *}}
  local folder=$build_directory/released/$released_commit
  local program=$folder/.build/release/$1
  if [[ ! -x $program ]]; then
    rm -rf "$folder"
    mkdir -p "$folder"
    git -C "$package_root" archive "$released_commit" | tar -x -C "$folder" ||
      fail "commit $released_commit is not in this clone; fetch the whole history and retry."
    say "Building $1 of commit $released_commit …"
    quietly swift build --package-path "$folder" -c release --product "$1" >&2 ||
      fail "the build failed (above)."
  fi
  echo "$program"
}

# The modules that a program of a release could import.
released_modules=(AionModel AionWire AionRaft AionCatalog AionPlacement AionLog AionNode AionCluster AionRPC
  AionHistory AionSimulation)

# check_api COMMIT: fixtures/api/COMMIT.txt has the findings that break no source.
check_api() {
  say "Comparing the API with commit $1 …"
  swift package --package-path "$package_root" diagnose-api-breaking-changes "$1" \
    --targets "${released_modules[@]}" --baseline-dir "$build_directory/released/api" \
    --breakage-allowlist-path "$package_root/fixtures/api/$1.txt" ||
    fail "a program of commit $1 may no longer compile (above). Keep the old name, deprecated."
}
