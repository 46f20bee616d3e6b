# Builds in release, and only what is stale.
#
# A stamp is laid down when a build begins and kept when it succeeds: whatever changed after it,
# by inode change time, so that a restored older file counts too, makes the product stale.

build_directory=$package_root/.build
build_stamps=$build_directory/aion-stamps
source "$package_root/tools/lib/cxx-headers.sh"
source "$package_root/tools/lib/cold-libraries.sh"

build_product() {
  local product=$1
  is_fresh "product-$product" && return
  # Tests are built with all programs, so a fresh test build serves them too.
  is_fresh tests && [[ -x $(product_path "$product") ]] && return
  build "product-$product" "$product" --product "$product"
}

build_tests() { build tests "programs and tests" --build-tests; }

product_path() { echo "$build_directory/release/$1"; }

is_fresh() {
  local stamp=$build_stamps/$1
  [[ -e $stamp ]] || return 1
  local inputs=("$package_root/Package.swift" "$package_root/Sources" "$(command -v swift)")
  [[ -z $(find -L "${inputs[@]}" -cnewer "$stamp" -print 2>/dev/null | head -n 1) ]]
}

build() {
  local stamp=$build_stamps/$1 what=$2
  shift 2
  mkdir -p "$build_stamps"
  : >"$stamp.begun"
  # Without debugging information, which takes a sixth of the time (Docs/Decisions/0001).
  local command=(
    with_faster_memory swift build --package-path "$package_root" -c release -debug-info-format none "$@")
  if prepare_cold_libraries; then command+=("${cold_libraries_options[@]}"); fi
  say "Building $what …"
  if precompile_cxx_headers; then
    run_build "${command[@]}" "${cxx_headers_options[@]}" ||
      { cxx_headers_are_refused && run_build "${command[@]}" --disable-build-manifest-caching; } ||
      fail "the build failed (above)."
  else
    run_build "${command[@]}" || fail "the build failed (above)."
  fi
  mv "$stamp.begun" "$stamp"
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
