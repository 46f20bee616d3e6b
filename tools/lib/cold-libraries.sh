# Four libraries only read arguments, settings and requests for pages, and are compiled without optimisation
# (Docs/Decisions/0001-tests-run-in-release.md). SwiftPM has no setting for the modules of another package, so
# a script stands in for the compiler's frontend and adds the option.

cold_libraries=(ArgumentParser Configuration SystemPackage NIOHTTP1)
cold_toolchain=$build_directory/aion-toolchain
cold_frontend=$cold_toolchain/bin/swift-frontend
cold_libraries_options=(-Xswiftc -driver-use-frontend-path -Xswiftc "$cold_frontend")

# Fails where the toolchain is not one for Linux, and when the list is empty.
prepare_cold_libraries() {
  local frontend script
  [[ $(uname) == Linux && ${#cold_libraries[@]} -gt 0 ]] &&
    frontend=$(toolchain_program swift-frontend) || return 1
  script=$(cold_frontend_script "$frontend")
  # Another build may be running it.
  [[ ! -x $cold_frontend || $(<"$cold_frontend") != "$script" ]] || return 0
  # The driver looks for the runtime and the macros beside the frontend.
  mkdir -p "$cold_toolchain/bin" && ln -sfn "${frontend%/bin/*}/lib" "$cold_toolchain/lib" &&
    echo "$script" >"$cold_frontend" && chmod +x "$cold_frontend"
}

cold_frontend_script() {
  local module
  echo '#!/usr/bin/env bash'
  for module in "${cold_libraries[@]}"; do
    echo "[[ \" \$* \" != *' -module-name $module '* ]] || set -- \"\$@\" -Onone"
  done
  printf 'exec %q "$@"\n' "$1"
}
