# Builds in release, and only what is stale.
#
# A stamp is laid down when a build begins and kept when it succeeds: whatever changed after it,
# by inode change time, so that a restored older file counts too, makes the product stale.

build_directory=$package_root/.build
build_stamps=$build_directory/aion-stamps
allocator_header=/usr/include/jemalloc/jemalloc.h
source "$package_root/tools/lib/cold-modules.sh"
source "$package_root/tools/lib/cxx-headers.sh"

# Every module of the product is optimised.
build_product() { is_fresh "product-$1" || exclusively build_optimized_product "$1"; }

build_optimized_product() {
  mkdir -p "$build_stamps"
  : >"$build_stamps/product-$1.begun"
  discard_unoptimized "$1"
  discard_stale_allocator
  build "$1" --product "$1"
  mv "$build_stamps/product-$1.begun" "$build_stamps/product-$1"
}

# build_tests WHAT [optimized]: also builds the programs. Their cold modules are optimised only on request.
build_tests() { exclusively build_programs_and_tests "$@"; }

build_programs_and_tests() {
  rm -f "$build_stamps"/product-*
  if [[ ${2-} == optimized ]]; then discard_unoptimized; else allow_unoptimized; fi
  discard_stale_allocator
  build "$1" --build-tests
}

# aiond uses jemalloc if it finds the header. SwiftPM does not notice a header that was installed after aiond was
# compiled, and other programs compile aiond without needing the header.
discard_stale_allocator() {
  [[ -e $allocator_header ]] || return 0
  objects_of aiond ! -newercc "$allocator_header" -delete
}

# Runs a function while no other tool builds. SwiftPM's own lock does not cover the marks of modules.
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
  local inputs=("$package_root/Package.swift" "$package_root/Sources" "$(command -v swift)" "$allocator_header")
  [[ -z $(find -L "${inputs[@]}" -cnewer "$stamp" -print 2>/dev/null | head -n 1) ]]
}

# build WHAT OPTION…: the options are those of `swift build`.
build() {
  local what=$1
  shift
  # Without debugging information, which takes a sixth of the time (Docs/Decisions/0001).
  local command=(
    with_faster_memory swift build --package-path "$package_root" -c release -debug-info-format none
    -Xswiftc -warnings-as-errors "$@")
  if prepare_cold_frontend; then command+=("${cold_modules_options[@]}"); fi
  say "Building $what …"
  if precompile_cxx_headers; then
    run_build "${command[@]}" "${cxx_headers_options[@]}" ||
      { cxx_headers_are_refused && run_build "${command[@]}" --disable-build-manifest-caching; } ||
      fail "the build failed (above)."
  else
    run_build "${command[@]}" || fail "the build failed (above)."
  fi
}

# The compilers need less time with jemalloc and huge pages, where the system has them.
with_faster_memory() {
  local library
  library=$(/sbin/ldconfig -p 2>/dev/null | awk '$1 == "libjemalloc.so.2" { print $1; exit }') || true
  if [[ -z $library || -n ${LD_PRELOAD:-} ]]; then "$@"; else
    LD_PRELOAD=$library MALLOC_CONF=thp:always "$@"
  fi
}

# A person at a terminal sees progress; a log or a pipe gets the words only when they matter.
run_build() {
  if [[ -t 2 ]]; then "$@" >&2; else quietly "$@"; fi
}
