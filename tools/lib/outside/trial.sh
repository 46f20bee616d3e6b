# Builds a package that depends on a tagged clone of this one, and runs the examples in it.

# add_program PRODUCT EXAMPLES STATEMENTS
add_program() {
  local folder=$outside/app/Sources/Uses$1
  mkdir -p "$folder"
  [[ -z $2 ]] || cp "$package_root/Tests/ReadmeTests/$2Examples.swift" "$folder"
  printf 'import %s\n\n%s\n' "$1" "$3" >"$folder/main.swift"
}

make_dependent() {
  rm -rf "$outside"
  mkdir -p "$outside/app" "$outside/data"
  git clone -q "$package_root" "$outside/aion-cluster"
  git -C "$outside/aion-cluster" tag -f 0.10.0 >/dev/null
  sed "s,…,file://$outside," "$package_root/tools/lib/outside/Package.swift.in" >"$outside/app/Package.swift"
  add_program AionCluster Embedded 'print(try await embed(directory: "embedded").node)'
  add_program AionInspection Protection '
    try await backUp(openCarefully(directory: "embedded"), to: "backup", newDirectory: "restored")
    print(try inspect(directory: "embedded", version: 2).0.databases().count, "database")
    print(try await CrashTest().run { _ in } check: { _, _ in }, "crash points")'
  add_program AionSimulation Simulation '
    let (right, wrong) = (simulate(SumWorkload<Flawless>.self).0, simulate(SumWorkload<Hashing>.self).0)
    print(right)
    precondition(right.hasPassed && "\(wrong)".contains("another digest"), "\(wrong)")'
  add_program AionRPC Client 'print(RemoteConfiguration(addresses: [], name: "outside").name)'
  add_program AionEngineChecks '' 'print(EnginePromise.allCases.count, "promises")'
  add_program AionServer Member '
    let name = try NodeID(CommandLine.arguments[1])
    try await carry(directory: name.name, name: name, founders: CommandLine.arguments[2]) { server in
      try await server.client.putMetadata(Array(name.name.utf8), value: [])
      for try await _ in server.client.changes(from: 1, matching: .metadata(prefix: [])).prefix(3) {}
      print(name, "has the writes of all three")
      // The others may still need a majority.
      try await Task.sleep(for: .seconds(3))
    }'
}

# The times add up: each product needs the first one and those that it names.
build_dependent() {
  local product start
  quietly swift package --package-path "$outside/app" resolve || fail "the clone does not resolve (above)."
  for product in swift-crypto swift-certificates swift-argument-parser; do
    [[ ! -e $outside/app/.build/checkouts/$product ]] || fail "$product was fetched, and is not needed."
  done
  for product in AionCluster AionInspection AionSimulation AionRPC AionServer AionEngineChecks; do
    start=$SECONDS
    run_build swift_build --package-path "$outside/app" --product "Uses$product" ||
      fail "a program with $product does not build (above)."
    say "$product: built in $((SECONDS - start)) s more"
    [[ $product != AionInspection ]] || refuse_built NIOCore Logging ServiceLifecycle
  done
  refuse_built AionPostgres AionSQL AionHTTP NIOHTTP1 Crypto
}

refuse_built() {
  local module
  for module in "$@"; do
    [[ ! -e $outside/app/.build/debug/Modules/$module.swiftmodule ]] || fail "$module was built, and is not needed."
  done
}

# make_package NAME MANIFEST SOURCE: a package of the manual, as its page shows it.
make_package() {
  local target
  target=$(sed -n '/executableTarget/,$s/.*name: "\([^"]*\)".*/\1/p' "$2" | head -n 1)
  mkdir -p "$outside/$1/Sources/$target"
  sed "s,…,file://$outside," "$2" >"$outside/$1/Package.swift"
  cp "$3" "$outside/$1/Sources/$target"
  run_build swift_build --package-path "$outside/$1" || fail "the package $1 does not build (above)."
}

# Runs the package of Getting started twice, and looks for each line of its output on that page.
try_first_package() {
  local here=$package_root/tools/lib/outside/first line output
  make_package first "$here/Package.swift.in" "$here/main.swift"
  output=$(cd "$outside/first" && swift run --skip-build && swift run --skip-build)
  [[ -n $output ]] || fail "the first package prints nothing."
  while read -r line; do
    grep -qxF "$line" "$package_root/Docs/Store/GettingStarted.md" || fail "Getting started lacks the output: $line"
  done <<<"$output"
}

try_web_service() {
  local here=$package_root/tools/lib/outside
  make_package web "$here/WebPackage.swift.in" "$here/WebService.swift"
  (cd "$outside/web" && python3 -B "$here/web_service.py" .build/debug/web)
}

try_outside() {
  local outside=$build_directory/outside product name members=()
  local programs=$outside/app/.build/debug founders
  make_dependent
  build_dependent
  cd "$outside/data" || exit
  for product in AionCluster AionInspection AionSimulation AionRPC AionEngineChecks; do "$programs/Uses$product"; done
  founders=$(python3 -c 'import socket
held = [socket.create_server(("127.0.0.1", 0)) for _ in "abc"]
print(",".join(f"{name}=127.0.0.1:{one.getsockname()[1]}" for name, one in zip("abc", held)))')
  for name in a b c; do
    timeout 120 "$programs/UsesAionServer" $name "$founders" 2>$name.log &
    members+=($!)
  done
  for name in "${members[@]}"; do wait "$name" || fail "a member has failed; see $outside/data/*.log"; done
  try_first_package
  try_web_service
  say "The examples work in a package outside."
}
