# Installs the package into a clean Debian, uses it as an operator does, and removes it.

# try_package PACKAGE ARCHIVE: the two of tools/package.
try_package() {
  start_debian "$build_directory/package-trial" "$1"
  expect "it installs, within 50 MB, and starts nothing" install_package
  expect "it starts only after the bootstrap that the manual names" bootstrap_first
  expect "it takes over a directory that release 0.1.0 wrote" take_over
  expect "aionctl writes and reads, with a group that is well" use_control_plane
  expect "it admits the users of its group, and no others" admit_group
  expect "aionlog finds the directory whole" in_debian aionlog verify /var/lib/aiond
  expect "a reload leaves the process, a kill brings another" reload_and_kill
  expect "a wrong setting ends it once and for all" refuse_setting
  expect "an upgrade restarts it, and leaves the settings" upgrade_package
  expect "it saves a backup, and recovers from a disaster as the manual says" recover
  expect "the archive runs where it is unpacked" run_archive "$2"
  expect "the groups of Docs/Examples form, replace a member, and are restored" run_examples "$1"
  expect "removing it leaves the data, and nothing else" remove_package
  say "The package works."
}

# expect WHAT COMMAND…: a command whose every step must succeed; shows its output when one does not.
expect() {
  local what=$1 status=0
  shift
  # Not in a condition, where `set -e` would count for nothing.
  set +e
  (
    set -e
    "$@"
  ) >"$debian_root.said" 2>&1
  status=$?
  set -e
  if [[ $status -ne 0 ]]; then
    cat "$debian_root.said" >&2
    in_debian journalctl --unit aiond --no-pager --lines 20 >&2 || true
    fail "not so: $what"
  fi
  say "  ✓ $what"
}

install_package() {
  in_debian apt-get install --yes --no-install-recommends /package.deb
  # The bound notices a large library that is linked by accident, such as Foundation's ICU data.
  # shellcheck disable=SC2016 # A field of dpkg-query.
  [[ $(in_debian dpkg-query -W -f='${Installed-Size}' aiond) -le $((50 * 1024)) ]]
  [[ $(in_debian systemctl is-active aiond) == inactive ]]
  [[ $(in_debian stat -c '%U %a' /var/lib/aiond) == "aiond 700" ]]
  in_debian aiond --config /etc/aiond/aiond.json --print-config | grep 'enabled.*true'
  in_debian aiond --config /etc/aiond/aiond.json --print-config | grep 'reload_interval.*10s'
  in_debian grep '"revoked": "/etc/aiond/revoked.txt"' /etc/aiond/aiond.json
  in_debian test -e /etc/aiond/revoked.txt
  in_debian test -e /usr/share/man/man8/aiond-restore.8.gz
  in_debian test -e /usr/share/man/man8/aiond.8.gz
  in_debian bash -n /usr/share/bash-completion/completions/aionctl
}

bootstrap_first() {
  local step
  in_debian systemctl start aiond || true
  within 30 "it has refused the empty directory" in_debian systemctl is-failed aiond
  [[ $(in_debian systemctl show aiond --property ExecMainStatus --value) == 78 ]]
  # shellcheck disable=SC2016 # Markdown's backticks.
  step=$(sed -n 's/^[0-9]\. .*`sudo -u aiond \(aiond bootstrap [^`]*\)`.*/\1/p' \
    "$package_root/Docs/Operating/Install.md")
  in_debian sh -ec "runuser -u aiond -- ${step:?}"
  in_debian systemctl start aiond
  in_debian aionctl databases create first --timeout 30
  in_debian systemctl stop aiond
  in_debian find /var/lib/aiond -mindepth 1 -delete
}

# The earlier release runs outside, where its toolchain is, and is reached through the same loopback.
take_over() {
  mkdir -p "$debian_root/srv/aiond"
  tar -xzf "$package_root/fixtures/releases/0.1.0/lone.tar.gz" -C "$debian_root/srv/aiond"
  in_debian sh -c 'rmdir /var/lib/aiond && mv /srv/aiond /var/lib && chown -R aiond: /var/lib/aiond'
  in_debian systemctl enable --now aiond
  holds_databases before
}

use_control_plane() {
  in_debian aionctl databases create after
  holds_databases before after
  in_debian aionctl status --check
}

admit_group() {
  local refusal
  refusal=$(in_debian runuser -u nobody -- aionctl databases list --only-flags 2>&1 || true)
  [[ $refusal == *"usermod -aG aiond nobody"* ]]
  in_debian usermod -aG aiond nobody
  in_debian runuser -u nobody -- aionctl databases list --only-flags
}

# holds_databases NAME…: waits for a process that starts.
holds_databases() {
  local list name
  list=$(in_debian aionctl databases list --timeout 30)
  for name in "$@"; do grep -qw "$name" <<<"$list"; done
}

reload_and_kill() {
  local process
  process=$(main_process)
  in_debian systemctl reload aiond
  holds_databases before after
  [[ $(main_process) == "$process" ]]
  in_debian systemctl kill --signal KILL aiond
  holds_databases before after
  [[ $(main_process) != "$process" ]]
}

main_process() { in_debian systemctl show aiond --property MainPID --value; }

refuse_setting() {
  in_debian cp /etc/aiond/aiond.json /tmp/settings
  in_debian sh -c 'echo "{\"data\": \"/var/lib/aiond\", \"heartbeat\": \"fast\"}" >/etc/aiond/aiond.json'
  in_debian systemctl restart aiond
  within 30 "it has failed, and is not started again" in_debian systemctl is-failed aiond
  [[ $(in_debian systemctl show aiond --property ExecMainStatus --value) == 78 ]]
  in_debian cp /tmp/settings /etc/aiond/aiond.json
  in_debian systemctl restart aiond
}

upgrade_package() {
  local process
  in_debian sed -i '1i // mine' /etc/aiond/aiond.json
  process=$(main_process)
  in_debian dpkg --install /package.deb
  in_debian grep -q mine /etc/aiond/aiond.json
  holds_databases before after
  [[ $(main_process) != "$process" ]]
}

recover() {
  in_debian sed -i '/^  "data":/a "backup.folder": "/var/backups/aiond",' /etc/aiond/aiond.json
  in_debian systemctl restart aiond
  within 30 "there is a backup" in_debian sh -c 'ls /var/backups/aiond/*.backup'
  in_debian sh -c 'aiond rehearse /var/backups/aiond/*.backup'
  # The second machine of the example is not there, and neither is sudo.
  local steps names=(before after) round
  steps=$(sed -n '/^sudo systemctl stop aiond/,/^sudo systemctl start aiond/ s/^sudo //p' \
    "$package_root/Docs/Operating/Backup.md" | sed 's, /mnt/b,,; s/^-u aiond/runuser -u aiond --/')
  for round in first second; do
    in_debian sh -ec "$steps"
    holds_databases "${names[@]}"
    in_debian aionctl databases create "$round"
    names+=("$round")
  done
  [[ $(in_debian sh -c 'ls /var/lib/aiond/set-aside-*/identity | wc -l') == 2 ]]
}

run_archive() {
  mkdir "$debian_root/opt/aiond"
  tar -xzf "$1" --strip-components=1 -C "$debian_root/opt/aiond"
  [[ $(in_debian /opt/aiond/bin/aionctl --version) == "$(in_debian aionctl --version)" ]]
  rm -r "$debian_root/opt/aiond"
}

# With the package's programs, beside the clean Debian, which has only a loopback.
run_examples() {
  dpkg-deb --extract "$1" "$debian_root/opt/examples"
  unshare --mount --net /usr/bin/python3 -B "$package_root/tools/lib/package/examples.py" \
    "$debian_root/opt/examples/usr/bin" "$package_root/Docs/Examples"
  rm -r "$debian_root/opt/examples"
}

remove_package() {
  in_debian apt-get purge --yes aiond
  [[ -z $(in_debian find / -xdev -name '*aion*' ! -path '/var/*' ! -path '/proc/*' ! -path '/sys/*') ]]
  in_debian test -s /var/lib/aiond/identity
}
