# A clean Debian that runs beside the machine's own system: its own processes, network and systemd.

# start_debian ROOT PACKAGE: lays it down, with PACKAGE at /package.deb, and boots it. Everything
# that PACKAGE depends on is downloaded before, since the system has no network but loopback.
start_debian() {
  local codename pristine
  debian_root=$1
  [[ $(id -u) -eq 0 ]] || fail "needs root, for a system of its own."
  codename=$(. /etc/os-release && [[ $ID == debian ]] && echo "$VERSION_CODENAME") ||
    fail "needs Debian: the package runs where it was made."
  pristine=$build_directory/debian/$codename
  unpack_debian "$codename" "$pristine" --include=systemd
  trap stop_debian EXIT
  rm -rf "$debian_root"
  mkdir -p "$(dirname "$debian_root")"
  cp -a --reflink=auto "$pristine" "$debian_root"
  cp "$2" "$debian_root/package.deb"
  quietly chroot "$debian_root" sh -c 'apt-get update && apt-get install --yes --download-only \
    --no-install-recommends /package.deb' || fail "its dependencies cannot be downloaded (above)."
  boot_debian
}

# unpack_debian SUITE FOLDER OPTION…: does nothing if the folder is there.
unpack_debian() {
  [[ ! -e $2 ]] || return 0
  say "Unpacking Debian $1 …"
  rm -rf "$2.begun"
  mkdir -p "${2%/*}"
  quietly debootstrap --variant=minbase "${@:3}" "$1" "$2.begun" || fail "debootstrap failed (above)."
  mv "$2.begun" "$2"
}

boot_debian() {
  local hierarchy=/sys/fs/cgroup
  [[ ! -d $hierarchy/unified ]] || hierarchy+=/unified
  debian_group=$hierarchy/aion-trial-$$
  mkdir "$debian_group"
  (
    echo "$BASHPID" >"$debian_group/cgroup.procs"
    exec unshare --mount --pid --fork --uts --ipc --net --cgroup \
      "$package_root/tools/lib/package/boot.sh" "$debian_root"
  ) >"$debian_root.log" 2>&1 </dev/null &
  debian_parent=$!
  within 10 "its first process is there" find_init
  within 60 "systemd runs" in_debian systemctl is-system-running --wait
}

find_init() {
  read -r debian_init _ <"/proc/$debian_parent/task/$debian_parent/children" || true
  [[ -n $debian_init ]]
}

# in_debian COMMAND…: runs it there.
in_debian() {
  nsenter --target "$debian_init" --mount --pid --uts --ipc --net --cgroup -- \
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root DEBIAN_FRONTEND=noninteractive "$@"
}

# within SECONDS WHAT COMMAND…: repeats a command until it succeeds.
within() {
  local end=$((SECONDS + $1)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [[ $SECONDS -lt $end ]] || fail "not so in time: $what"
    sleep 0.2
  done
}

# Its first process takes all others with it.
stop_debian() {
  [[ -z ${debian_init:-} ]] || kill -KILL "$debian_init" 2>/dev/null || true
  [[ -z ${debian_parent:-} ]] || wait "$debian_parent" 2>/dev/null || true
  [[ -z ${debian_group:-} ]] || within 10 "its processes have ended" remove_group
  rm -rf "$debian_root"
}

remove_group() { find "$debian_group" -depth -type d -exec rmdir {} +; }
