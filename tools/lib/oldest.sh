# Tries the oldest Swift that Package.swift allows, in a Debian of its own below the build.

oldest_suite=${AION_OLDEST_SUITE:-unstable}
oldest_root=$build_directory/debian/$oldest_suite
oldest_clone=$build_directory/oldest/aion-cluster

# in_oldest COMMAND…: runs it in the clone, which has the same path there. The mounts end with it.
in_oldest() {
  mkdir -p "$oldest_root$oldest_clone"
  # shellcheck disable=SC2016 # The inner shell expands them.
  unshare --mount bash -ec '
    for folder in /proc /dev "$2"; do mount --rbind "$folder" "$1$folder"; done
    exec chroot "$1" env --chdir="$2" --unset=TMPDIR PATH=/usr/sbin:/usr/bin HOME=/root LC_ALL=C.UTF-8 "${@:3}"
  ' - "$oldest_root" "$oldest_clone" "$@"
}

# A second run keeps the build of the first.
clone_for_oldest() {
  [[ -d $oldest_clone ]] || git clone -q "$package_root" "$oldest_clone"
  git -C "$oldest_clone" fetch -q origin HEAD
  git -C "$oldest_clone" checkout -qf FETCH_HEAD
  # Out here, where Git has the user's settings.
  [[ -e $oldest_clone/Package.resolved ]] || quietly swift package --package-path "$oldest_clone" resolve ||
    fail "the clone does not resolve (above)."
}

try_oldest() {
  local wanted found
  [[ $(id -u) -eq 0 ]] || fail "needs root, for a system of its own."
  require_packages debootstrap
  unpack_debian "$oldest_suite" "$oldest_root"
  clone_for_oldest
  in_oldest bash -ec 'source tools/lib/say.sh; source tools/lib/packages.sh
    require_packages swiftlang swiftlang-dev git ca-certificates g++ libsqlite3-dev'
  wanted=$(sed -n '1s/.*: //p' "$package_root/Package.swift")
  found=$(in_oldest swift --version 2>&1 | grep -o 'Swift version [0-9.]*')
  [[ $found == "Swift version $wanted"* ]] ||
    fail "Debian $oldest_suite has $found; set AION_OLDEST_SUITE to a suite with Swift $wanted."
  in_oldest tools/quickstart
  # shellcheck disable=SC2016 # The inner shell expands it.
  in_oldest AION_ONLY="$(public_modules HEAD | tr ' ' ,)" bash -eo pipefail -c 'package_root=$PWD
    source tools/lib/say.sh; source tools/lib/build.sh
    configuration=debug build "the libraries"'
  say "With $found, the quickstart passes and the libraries build."
}

# public_modules COMMIT: the Swift modules of that release's library products, and those of this
# package that they show in their public declarations.
public_modules() {
  local pending found=' ' module files
  pending=$(git -C "$package_root" show "$1:Package.swift" | tr -d '\n' | grep -o '\.library([^)]*)' |
    sed 's/.*targets://' | tr -cs '[:alnum:]' ' ')
  while read -r module pending <<<"$pending" && [[ $module ]]; do
    files=(":(glob)Sources/"{,\*/}"$module/**/*.swift")
    [[ $found != *" $module "* ]] || continue
    git -C "$package_root" grep -q . "$1" -- "${files[@]}" || continue
    found+="$module "
    pending+=" $(git -C "$package_root" grep -h 'public import' "$1" -- "${files[@]}" |
      sed -E 's/.* //; s/\..*//' | sort -u | xargs || true)"
  done
  xargs <<<"$found"
}
