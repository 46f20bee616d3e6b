# TLS comes with 283 files of C++, each of which reads the same headers, of the standard library and its own:
# two thirds of what the compiler does there. They are read once (Docs/Decisions/0001-tests-run-in-release.md).

# A file of options, because SwiftPM may keep the plan of a build that had other options.
cxx_options=$build_directory/aion-headers/options
tls_package=$build_directory/checkouts/swift-nio-ssl
# With this revision, the objects were compared with those of a build without its headers. With another
# revision, only the headers of the standard library are compiled once.
compared_tls_revision=6a0b72b1711d3852295049005f43632b48a68f84
cxx_headers_options=(-Xcxx "@$cxx_options")

# Fails where there is no Clang that takes this, and once a build has refused the headers.
precompile_cxx_headers() {
  local info clang triple made version level=O2
  if is_unoptimized "$tls_module"; then level=O0; fi
  cxx_headers=${cxx_options%/*}/$level/common.pch
  cxx_prefixes=${cxx_options%/*}/$level/prefixes.h
  made=$cxx_headers.made-by
  # SwiftPM compiles with CC where that is set.
  [[ -z ${CC:-} ]] && info=$(swiftc -print-target-info) && clang=$(toolchain_program clang) || return 1
  triple=$(sed -n 's|.*"unversionedTriple": "\(.*\)".*|\1|p' <<<"$info")
  [[ $triple == *-linux-* ]] && version=$clang$("$clang" --version 2>/dev/null) || return 1
  if [[ ! -e $made || $(<"$made") != "$version" ]] || cxx_headers_are_stale; then
    # If this fails, so does the build, and says why.
    swift package --package-path "$package_root" resolve >/dev/null 2>&1 || return 1
    mkdir -p "${cxx_headers%/*}" || return 1
    write_cxx_headers "$clang" -target "$triple" "-$level" 2>/dev/null || : >"$cxx_headers"
    echo "$version" >"$made"
  fi
  [[ -s $cxx_headers ]] &&
    printf '"%s"\n' "-$level" -include-pch "$cxx_headers" -include "$cxx_prefixes" >"$cxx_options"
}

# The arguments are the compiler and its first options.
write_cxx_headers() {
  local source=${cxx_headers%.pch}.h
  # The options that SwiftPM and the package of SwiftNIO's TLS give to each file.
  local compile=("$@" -std=c++17 -fPIC -fblocks -g0 -fno-omit-frame-pointer -w -DSWIFT_PACKAGE=1
    -D_GNU_SOURCE -D_POSIX_C_SOURCE=200112L -D_DARWIN_C_SOURCE
    -I "$tls_package/Sources/CNIOBoringSSL/include" -x c++-header "$source")
  printf '#include <%s>\n' algorithm array atomic bitset functional initializer_list iterator limits \
    memory mutex new optional string string_view tuple type_traits utility variant vector >"$source"
  if [[ $(git -C "$tls_package" rev-parse HEAD) == "$compared_tls_revision" ]]; then
    printf '#include <CNIOBoringSSL_%s.h>\n' asn1t bytestring conf err mem obj rand ssl x509 >>"$source"
  fi
  "${compile[@]}" -fpch-instantiate-templates -o "$cxx_headers" -MD -MF "$cxx_headers.d" &&
    "${compile[@]}" -E -P | unused_prefixes >"$cxx_prefixes"
}

# The library gives each of its functions a prefix, with a pragma. A compiled header keeps the prefixes of the
# functions that it declares, and loses the other pragmas. This prints those, for each file to read again.
unused_prefixes() {
  awk '
    $2 == "redefine_extname" { names[++count] = $3; pragmas[count] = $0; next }
    { for (place = split($0, words, /[^A-Za-z0-9_]+/); place > 0; place--) declared[words[place]] = 1 }
    END { for (place = 1; place <= count; place++) if (!(names[place] in declared)) print pragmas[place] }
  '
}

# Whether an update of the system or of TLS has replaced a header since. Clang would refuse them then.
cxx_headers_are_stale() {
  local headers
  [[ -e $cxx_headers.d ]] || return 0
  mapfile -t headers < <(tr -s ' \\' '\n' <"$cxx_headers.d" | grep '^/.*[^:]$')
  [[ ${#headers[@]} -eq 0 || -n $(find -L "${headers[@]}" -cnewer "$cxx_headers.made-by" 2>&1) ]]
}

# Asked after a build that failed: whether one of those files cannot be compiled with the headers, since a
# newer release of that package has other options. Later builds then go without them.
cxx_headers_are_refused() {
  local command
  mapfile -t command < <(sed -n '/args: .*\/crypto\/mem\.cc"/ {
    s/.*args: \["//; s/"\]$//; s/","/\n/g; p; q }' "$build_directory/release.yaml" 2>/dev/null)
  [[ ${#command[@]} -gt 0 ]] || return 1
  ! "${command[@]}" -MF /dev/null -fsyntax-only 2>/dev/null && : >"$cxx_headers"
}
