# Compares the public Swift declarations with those of the previous release.
#
# This calls the toolchain's API digester itself. `swift package diagnose-api-breaking-changes` skips the
# modules that a product only re-exports, such as AionCatalog.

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

digester() { "$(dirname "$(readlink -f "$(command -v swift)")")/swift-api-digester" "$@"; }

# describe_module PACKAGE MODULE FILE: writes the declarations of a module that is built.
describe_module() {
  local search=(-I "$1/.build/release/Modules") map
  while read -r map; do
    search+=(-Xcc "-fmodule-map-file=$map" -I "${map%/*}")
  done < <(grep -o -- '-fmodule-map-file=[^"]*' "$1/.build/release.yaml" | cut -d= -f2 | sort -u)
  mkdir -p "${3%/*}"
  quietly digester -dump-sdk -abort-on-module-fail -module "$2" "${search[@]}" -o "$3.all" ||
    fail "the declarations of $2 cannot be read (above)."
  # The digester also lists declarations with `package` access.
  jq -c 'def public: (.children, .accessors | arrays) |= map(select(.isInternal | not) | public); .ABIRoot |= public' \
    "$3.all" >"$3"
  rm "$3.all"
}

# describe_release COMMIT: does nothing if the descriptions are there.
describe_release() {
  local module file unpacked=$released_sources/commit-$1
  for module in $(public_modules "$1"); do
    file=$build_directory/released/$1/$module.json
    [[ ! -s $file ]] || continue
    # Most are built with an earlier one, and planning a build takes long.
    [[ -e $unpacked && $released_sources/.build/release/Modules/$module.swiftmodule -nt $unpacked ]] ||
      build_released "$1" --target "$module"
    describe_module "$released_sources" "$module" "$file"
  done
}

# findings COMMIT: what the digester reports about the modules of that release, a line each.
findings() {
  local module report=$build_directory/api/report
  for module in $(public_modules "$1"); do
    [[ -e $build_directory/api/$module.json ]] || describe_module "$package_root" "$module" "$build_directory/api/$module.json"
    rm -f "$report"
    quietly digester -diagnose-sdk -input-paths "$build_directory/released/$1/$module.json" \
      -input-paths "$build_directory/api/$module.json" -o "$report" || fail "$module cannot be compared (above)."
    # Every enum but ClusterError may gain cases.
    sed -E "/^(\/\*|$)/d; /^EnumElement ClusterError\./!{/^EnumElement .* has been added/d;}; s/^/$module: /" "$report"
  done
}

check_api() {
  local found=$build_directory/api/findings.txt
  require_packages jq
  AION_ONLY=$(public_modules HEAD | tr ' ' ,) exclusively build "the libraries"
  rm -rf "$build_directory/api"
  mkdir -p "$build_directory/api"
  say "Comparing the API with commit $previous_commit …"
  describe_release "$previous_commit"
  findings "$previous_commit" >"$found"
  ! grep -vxFf "$package_root/fixtures/releases/accepted-findings.txt" "$found" ||
    fail "a program of the previous release may no longer compile (above). If a finding breaks no call that its" \
      "manual shows, or CHANGELOG.md has the step, add it to fixtures/releases/accepted-findings.txt with the reason."
}
