# Cold modules cost the optimiser more time than the tests spend in them. A build for tests compiles them without
# optimisation, and marks them. Before a tool runs a program, the marked modules of that program are compiled
# again (Docs/Decisions/0001-tests-run-in-release.md).
#
# SwiftPM has no setting for the modules of another package, and other options would make it build everything
# again. So a script stands in for the compiler's frontend and adds the option.

cold_modules=(
  ArgumentParser Configuration SystemPackage NIOCore NIOEmbedded NIOHTTP1 NIOPosix NIOSSL
  AionConfiguration AionFields AionInspection AionPostgres AionRPC AionServer ClusterRig
  aionbench aionctl aiond aionhistory aionlog aionsim
)
# In C++: `cxx-headers.sh` passes its option.
tls_module=CNIOBoringSSL
unoptimized_marks=$build_directory/aion-unoptimized
cold_toolchain=$build_directory/aion-toolchain
cold_frontend=$cold_toolchain/bin/swift-frontend
cold_modules_options=(-Xswiftc -driver-use-frontend-path -Xswiftc "$cold_frontend")

# Fails where the toolchain is not one for Linux.
prepare_cold_frontend() {
  local frontend script
  [[ $(uname) == Linux ]] && frontend=$(toolchain_program swift-frontend) || return 1
  script=$(cold_frontend_script "$frontend")
  [[ ! -x $cold_frontend || $(<"$cold_frontend") != "$script" ]] || return 0
  # The driver looks for the runtime and the macros beside the frontend.
  mkdir -p "$cold_toolchain/bin" && ln -sfn "${frontend%/bin/*}/lib" "$cold_toolchain/lib" &&
    echo "$script" >"$cold_frontend" && chmod +x "$cold_frontend"
}

cold_frontend_script() {
  cat <<SCRIPT
#!/usr/bin/env bash
for module in \${AION_COLD_MODULES-}; do
  [[ " \$* " == *" -module-name \$module "* ]] || continue
  : >$(printf %q "$unoptimized_marks")/"\$module" || exit
  set -- "\$@" -Onone
done
exec $(printf %q "$1") "\$@"
SCRIPT
}

# The next build does not optimise the cold modules that it has to compile. Those that are built stay as they are.
allow_unoptimized() {
  mkdir -p "$unoptimized_marks"
  export AION_COLD_MODULES=${cold_modules[*]}
  [[ -n $(objects_of "$tls_module" -print -quit) ]] || : >"$unoptimized_marks/$tls_module"
}

# discard_unoptimized [PRODUCT]: the next build optimises the modules of the product; without one, all modules.
discard_unoptimized() {
  local linked=$build_directory/release/${1-}.product/Objects.LinkFileList mark module
  unset AION_COLD_MODULES
  for mark in "$unoptimized_marks"/*; do
    module=${mark##*/}
    [[ -e $mark ]] || continue
    [[ ! -e $linked ]] || grep -qF "/$module.build/" "$linked" || continue
    objects_of "$module" -delete
    rm "$mark"
  done
}

is_unoptimized() { [[ -e $unoptimized_marks/$1 ]]; }

# objects_of MODULE ACTION…: the actions are those of `find`.
objects_of() {
  local folder=$build_directory/release/$1.build
  [[ ! -d $folder ]] || find "$folder" -name '*.o' "${@:2}"
}
