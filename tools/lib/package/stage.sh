# Lays out what a package holds, and packs it.

package_files=$package_root/tools/lib/package

# package_version AIOND IS_RELEASE: 0.1.0, or 0.1.0+782.g018fed0 between releases.
package_version() {
  local release commits commit
  release=$("$1" --version | sed -n 's/^aiond \([^,]*\),.*/\1/p')
  [[ -n $release ]] || fail "aiond does not say its release."
  if [[ -z $2 ]] && commit=$(git -C "$package_root" rev-parse --short HEAD 2>/dev/null); then
    commits=$(git -C "$package_root" rev-list --count HEAD)
    release+=+$commits.g$commit
  fi
  echo "$release"
}

# stage_completions SHARE PROGRAMS
stage_completions() {
  local share=$1 program
  mkdir -p "$share/bash-completion/completions" "$share/zsh/vendor-completions" \
    "$share/fish/vendor_completions.d"
  for program in "${programs[@]}"; do
    "$2/$program" --generate-completion-script bash >"$share/bash-completion/completions/$program"
    "$2/$program" --generate-completion-script zsh >"$share/zsh/vendor-completions/_$program"
    "$2/$program" --generate-completion-script fish \
      >"$share/fish/vendor_completions.d/$program.fish"
  done
}

# stage_documents FOLDER: the pages, the examples, and the licences of what is linked.
stage_documents() {
  local folder=$1 licence name
  mkdir -p "$folder/licences"
  cp -R "$package_root"/Docs/* "$folder"
  cp "$package_files/debian/copyright" "$folder"
  for licence in "$build_directory"/checkouts/*/{LICENSE,NOTICE}*; do
    [[ -f $licence ]] || continue
    name=$(basename "$(dirname "$licence")")-$(basename "$licence")
    gzip -9n <"$licence" >"$folder/licences/$name.gz"
  done
  local toolchain
  toolchain=$(dirname "$(dirname "$(readlink -f "$(command -v swift)")")")
  [[ ! -e $toolchain/share/swift/LICENSE.txt ]] ||
    gzip -9n <"$toolchain/share/swift/LICENSE.txt" >"$folder/licences/swift-LICENSE.txt.gz"
}

# stage_service TREE
stage_service() {
  install -D -m 644 "$package_files/aiond.service" "$1/lib/systemd/system/aiond.service"
  install -D -m 644 "$package_files/aiond.json" "$1/etc/aiond/aiond.json"
}

# pack_archive TREE ARCHIVE: one folder with bin, share, lib and etc, to be unpacked anywhere.
pack_archive() {
  local name
  name=$(basename "$2" .tar.gz)
  tar --create --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    --transform="s,^\./usr/,$name/,;s,^\./,$name/," --directory="$1" \
    ./usr/bin ./usr/share ./lib ./etc | gzip -9n >"$2"
}

# pack_debian TREE PACKAGE VERSION ARCHITECTURE
pack_debian() {
  local tree=$1 control=$1/DEBIAN script
  mkdir -p "$control"
  for script in postinst prerm postrm; do
    install -m 755 "$package_files/debian/$script" "$control/$script"
  done
  echo /etc/aiond/aiond.json >"$control/conffiles"
  sed -e "s/@VERSION@/$3/" -e "s/@ARCHITECTURE@/$4/" -e "s/@LIBRARIES@/$(needed_libraries "$tree")/" \
    -e "s/@SIZE@/$(du -sk --exclude=DEBIAN "$tree" | cut -f1)/" \
    "$package_files/debian/control" >"$control/control"
  (cd "$tree" && find . -type f ! -path './DEBIAN/*' -printf '%P\0' | sort -z |
    xargs -0 md5sum >DEBIAN/md5sums)
  quietly dpkg-deb --root-owner-group --build "$tree" "$2" || fail "dpkg-deb refuses (above)."
  rm -rf "$control"
}

# The Debian packages with the libraries that aiond is linked with, and their least versions.
# dpkg-shlibdeps overlooks that a program with addresses in the short form needs a newer C library.
needed_libraries() {
  local work newer=
  [[ $(readelf --version-info "$1/usr/bin/aiond") != *GLIBC_ABI_DT_RELR* ]] ||
    newer='s/libc6 (>= 2\.3[0-5])/libc6 (>= 2.36)/'
  work=$(mktemp -d)
  mkdir "$work/debian"
  printf 'Source: aiond\n\nPackage: aiond\nArchitecture: any\n' >"$work/debian/control"
  (cd "$work" && dpkg-shlibdeps -O "$1/usr/bin/aiond" 2>/dev/null) |
    sed -n 's/^shlibs:Depends=//p' | sed "$newer"
  rm -rf "$work"
}
