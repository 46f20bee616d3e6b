# Builds in release, and only what is stale.
#
# A stamp is laid down when a build begins and kept when it succeeds: whatever changed after it,
# by inode change time, so that a restored older file counts too, makes the product stale.

build_directory=$package_root/.build
build_stamps=$build_directory/aion-stamps

build_product() { is_fresh "product-$1" || exclusively build_stale_product "$1"; }

build_stale_product() {
  mkdir -p "$build_stamps"
  : >"$build_stamps/product-$1.begun"
  build "$1" --product "$1"
  mv "$build_stamps/product-$1.begun" "$build_stamps/product-$1"
}

# build_tests WHAT: also builds the programs.
build_tests() { exclusively build "$1" --build-tests; }

# Runs a function while no other tool builds. SwiftPM's own lock does not cover the stamps.
exclusively() {
  mkdir -p "$build_directory"
  (
    if command -v flock >/dev/null && ! flock --nonblock 9; then
      say "Waiting for another build …"
      flock 9
    fi
    "$@" 9>&-
  ) 9>"$build_directory/aion-lock"
}

product_path() { echo "$build_directory/release/$1"; }

is_fresh() {
  local stamp=$build_stamps/$1
  [[ -e $stamp ]] || return 1
  local inputs=("$package_root/Package.swift" "$package_root/Sources" "$(command -v swift)")
  [[ -z $(find -L "${inputs[@]}" -cnewer "$stamp" -print 2>/dev/null | head -n 1) ]]
}

# build WHAT OPTION…: the options are those of `swift build`.
build() {
  local what=$1
  shift
  say "Building $what …"
  # Without debugging information, which takes a sixth of the time. Warnings are errors here and not
  # in Package.swift, where the setting would break the builds of dependents in Xcode.
  run_build swift_build --package-path "$package_root" -c release -debug-info-format none \
    -Xswiftc -warnings-as-errors "$@" || fail "the build failed (above)."
}

# SwiftPM passes the traits to the compiler in the order of a hash table. With Swift's random hashing, every
# second build would see other flags, and compile the whole package again.
swift_build() { SWIFT_DETERMINISTIC_HASHING=1 swift build "$@"; }

# A person at a terminal sees progress; a log or a pipe gets the words only when they matter.
run_build() {
  if [[ -t 2 ]]; then "$@" >&2; else quietly "$@"; fi
}
