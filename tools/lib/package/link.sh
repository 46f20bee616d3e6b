# Links the programs of the package into one file with a static Swift runtime, from the objects that
# the ordinary release build has left: nothing is compiled a second time.

programs=(aiond aionctl aionlog)

# link_programs FOLDER: puts aiond there, and the other programs as links to it.
link_programs() {
  local folder=$1 objects=$build_directory/package/objects program options
  mkdir -p "$folder"
  for program in "${programs[@]}"; do
    local list=$build_directory/release/$program.product/Objects.LinkFileList
    [[ -e $list ]] || fail "the build left no list of objects at $list."
    own_objects "$program" <"$list"
  done | sort -u >"$objects.all"
  # The linker keeps every type of an object for its conformances. We need few types of these modules,
  # and from an archive it takes only their objects. That saves a megabyte and a half. A module must not
  # be here if a linked type would lose a conformance, which the runtime may look up (Atomics for Bool).
  local sparse='/(AsyncAlgorithms|ServiceLifecycle|NIOEmbedded|CryptoExtras)\.build/'
  # With q, because objects of two modules may have the same name.
  grep -E "$sparse" "$objects.all" | xargs ar qcsD "$objects.a"
  grep -vE "$sparse" "$objects.all" >"$objects"
  clang -O2 -c "$package_root/tools/lib/package/programs.c" -o "$objects.main.o"
  read -ra options <<<"$(linker_options)"
  # FoundationEssentials says what it needs itself only to code that is compiled for a static runtime.
  quietly swiftc -static-stdlib -emit-executable -o "$folder/aiond" "@$objects" "$objects.main.o" "$objects.a" \
    -lFoundationEssentials -l_FoundationCShims -l_FoundationCollections -lstdc++ \
    -use-ld=lld "${options[@]}" || fail "the programs cannot be linked (above)."
  # The unwinding tables serve exceptions too.
  strip --strip-all --remove-section=.eh_frame "$folder/aiond"
  for program in "${programs[@]:1}"; do ln -s aiond "$folder/$program"; done
}

# Without what nothing uses, with one copy of functions that have the same code, and without the index by
# which exceptions find their handlers: nothing in it throws one. The addresses to correct at the start, two
# megabytes, take the short form that the C library reads from 2.36 on.
linker_options() {
  local options=(--gc-sections --icf=all --no-export-dynamic --no-eh-frame-hdr)
  if printf '%s\n' "glibc 2.36" "$(getconf GNU_LIBC_VERSION)" | sort --version-sort --check=quiet; then
    options+=(-z pack-relative-relocs)
  fi
  printf -- '-Xlinker %s ' "${options[@]}"
}

# own_objects PROGRAM <LIST: the list, with copies of those objects whose way into an asynchronous
# main function has the same name in every program: in one file, all would run the same program.
own_objects() {
  local program=$1 object names name copy
  local copies=$build_directory/package/$program
  mkdir -p "$copies"
  while read -r object || [[ -n $object ]]; do
    # A path with a blank is quoted.
    [[ $object != \'*\' ]] || object=${object:1:-1}
    if [[ $object == */"$program.build"/* || $object == */"${program}_cli.build"/* ]]; then
      names=$(nm "$object" | awk '/async_Main/ && $(NF - 1) ~ /[A-Z]/ { print $NF }')
      if [[ -n $names ]]; then
        copy=$copies/${object##*/}
        local renamed=()
        for name in $names; do renamed+=(--redefine-sym "$name=${name}_$program"); done
        objcopy "${renamed[@]}" "$object" "$copy"
        object=$copy
      fi
    fi
    [[ -z $object ]] || printf '"%s"\n' "$object"
  done
}
