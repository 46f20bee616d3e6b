# Installs the system packages that are missing, by their Debian names; on macOS by Homebrew's.

require_packages() {
  local missing=() package
  for package in "$@"; do
    package_is_installed "$package" || missing+=("$package")
  done
  [[ ${#missing[@]} -eq 0 ]] || install_packages "${missing[@]}"
}

# aiond is faster with it, and works without.
offer_jemalloc() {
  package_is_installed libjemalloc-dev && return
  say "Trying to install libjemalloc-dev, which is optional …"
  (install_packages libjemalloc-dev) 2>/dev/null ||
    say "It could not be installed, so aiond will use the system's allocator."
}

package_is_installed() {
  case $(uname) in
  Darwin) is_usable_on_macos "$1" ;;
  *)
    if command -v dpkg-query >/dev/null; then
      [[ $(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
    else
      is_usable_without_dpkg "$1"
    fi
    ;;
  esac
}

# Elsewhere than Debian the names differ, so we look for the thing itself.
is_usable_without_dpkg() {
  case $1 in
  liblz4-dev) [[ -e /usr/include/lz4frame.h ]] ;;
  libsqlite3-dev) [[ -e /usr/include/sqlite3.h ]] ;;
  liblmdb-dev) [[ -e /usr/include/lmdb.h ]] ;;
  librocksdb-dev) [[ -e /usr/include/rocksdb/c.h ]] ;;
  libjemalloc-dev) [[ -e /usr/include/jemalloc/jemalloc.h ]] ;;
  protobuf-compiler) command -v protoc >/dev/null ;;
  *) command -v "$1" >/dev/null ;;
  esac
}

is_usable_on_macos() {
  case $1 in
  # macOS has SQLite, and an allocator of its own that is good at what jemalloc is for.
  libjemalloc-dev | libsqlite3-dev) ;;
  liblz4-dev) pkg-config --exists liblz4 2>/dev/null ;;
  protobuf-compiler) command -v protoc >/dev/null ;;
  pkg-config | lz4 | curl | python3) command -v "$1" >/dev/null ;;
  *) brew list --versions "$(homebrew_name "$1")" >/dev/null 2>&1 ;;
  esac
}

homebrew_name() {
  case $1 in
  liblz4-dev) echo lz4 ;;
  pkg-config) echo pkgconf ;;
  protobuf-compiler) echo protobuf ;;
  openssl) echo openssl@3 ;;
  python3) echo python ;;
  postgresql-15) echo postgresql@15 ;;
  *) echo "$1" ;;
  esac
}

install_packages() {
  if [[ $(uname) == Darwin ]]; then
    install_with_homebrew "$@"
    return
  fi
  say "Installing $* …"
  command -v apt-get >/dev/null ||
    fail "needs $*, and there is no apt-get here; install them with your package manager."
  [[ $(id -u) -eq 0 ]] || command -v sudo >/dev/null ||
    fail "needs $*, and can become root only by sudo; install them as root and run this again."
  # Without the update a fresh image knows of no packages at all.
  apt_get update -qq || say "apt-get update failed; going on with what is known."
  apt_get install -y -qq --no-install-recommends "$@" || fail "could not install $*."
}

install_with_homebrew() {
  local package names
  names=$(for package in "$@"; do homebrew_name "$package"; done | sort -u | xargs)
  command -v brew >/dev/null ||
    fail "needs $names. Install Homebrew (https://brew.sh), and then: brew install $names"
  say "Installing $names …"
  # shellcheck disable=SC2086
  brew install --quiet $names >&2 || fail "could not install $names."
}

# Runs apt-get as root, as soon as no other process holds its locks, and shows its output only if it
# fails. apt's own DPkg::Lock::Timeout covers neither the lock of `update` nor that of the downloads.
apt_get() {
  local said holder announced=
  until said=$(run_as_root env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get "$@" 2>&1); do
    holder=$(grep -m 1 -o 'Could not get lock.*' <<<"$said") || {
      say "$said"
      return 1
    }
    [[ $holder == "$announced" ]] || say "Waiting for apt's lock … ($holder)"
    announced=$holder
    sleep 2
  done
}

# The server of PostgreSQL 15, for those that start their own. Installing it would also make a cluster,
# which runs from then on. Fails where the system has no such package.
require_postgres_server() {
  local setting=/etc/postgresql-common/createcluster.d/aion-cluster.conf status=0
  package_is_installed postgresql-15 && return
  command -v apt-get >/dev/null || {
    require_packages postgresql-15
    return
  }
  require_packages postgresql-common
  [[ -n $(apt-cache search --names-only '^postgresql-15$') ]] || return 1
  run_as_root mkdir -p "${setting%/*}"
  run_as_root tee "$setting" <<<'create_main_cluster = false' >/dev/null
  (install_packages postgresql-15) || status=$?
  run_as_root rm -f "$setting"
  [[ $status -eq 0 ]] || exit "$status"
}

# require_unpacked PACKAGE PROGRAM: puts a package's programs on PATH without installing it: for one
# whose installation would start a service. Kept below the build.
require_unpacked() {
  local package=$1 program=$2 folder=$build_directory/unpacked/$1
  command -v "$program" >/dev/null && return
  if [[ ! -x $folder/usr/bin/$program ]]; then
    if [[ $(uname) == Darwin ]] || ! command -v apt-get >/dev/null; then
      require_packages "$package"
      return
    fi
    say "Unpacking $package …"
    apt_get update -qq || true
    quietly unpack_package "$package" "$folder" || fail "could not unpack $package."
  fi
  PATH=$folder/usr/bin:$PATH
}

unpack_package() {
  local package=$1 folder=$2 download
  download=$(mktemp -d)
  (cd "$download" && apt-get download -qq "$package") &&
    mkdir -p "$folder" && dpkg-deb --extract "$download"/*.deb "$folder"
  local status=$?
  rm -rf "$download"
  return $status
}

run_as_root() {
  if [[ $(id -u) -eq 0 ]]; then "$@"; else sudo "$@"; fi
}
