# Programs of releases, built once from their commits.

# The last release of CHANGELOG.md, from which programs and groups come to this one.
previous_commit=e86964be

# The releases take turns in one folder, so that the packages they depend on are compiled once.
released_sources=$build_directory/released/aion-cluster

# build_released COMMIT OPTION…: the options are those of `swift build`.
build_released() {
  local commit=$1
  shift
  if [[ ! -e $released_sources/commit-$commit ]]; then
    mkdir -p "$released_sources"
    find "$released_sources" -mindepth 1 -maxdepth 1 ! -name .build -exec rm -rf {} +
    git -C "$package_root" archive "$commit" | tar -x -C "$released_sources" ||
      fail "commit $commit is not in this clone; fetch the whole history and retry."
    : >"$released_sources/commit-$commit"
  fi
  # Not optimized: the checks are about what a release does, and optimizing is most of a build.
  run_build swift_build --package-path "$released_sources" -c release -debug-info-format none \
    -Xswiftc -Onone -Xcc -O0 "$@" >&2 || fail "the build failed (above)."
}

# released_program NAME: builds that of the previous release, unless it is there, and prints its path.
released_program() {
  local commit=$previous_commit
  local program=$build_directory/released/$commit/$1
  if [[ ! -x $program ]]; then
    say "Building $1 of commit $commit …"
    build_released "$commit" --product "$1"
    install -D "$released_sources/.build/release/$1" "$program"
  fi
  echo "$program"
}
