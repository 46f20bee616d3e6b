import Foundation
import TestSupport
import Testing

@Suite("The scripts that build programs and run tests", .timeLimit(.minutes(5)))
struct ToolTests {
  /// A copy of the scripts, with a stand-in for SwiftPM. Its programs print their configuration and
  /// their arguments, and its tests fail if AionLogTests is among them.
  private static let checkout = #"""
    folder=$(mktemp -d) && trap 'rm -rf "$folder"' EXIT && cd "$folder" || exit
    cp -r "$0" tools && mkdir -p bin Sources Tests/{AionLog,AionRaft,RaftMutant}Tests
    touch Package.swift bin/promtool
    echo 'echo installed' >bin/dpkg-query
    cat >bin/swift <<'END'
    #!/usr/bin/env bash
    mkdir -p ".build/$5" && cd ".build/$5"
    if [[ -z $AION_TESTS ]]; then
      echo "echo $5 \"\$@\"" >"${!#}"
    else
      outcome=passed && [[ $AION_TESTS != *Log* ]] || outcome=failed
      echo "echo '✔ Test \"$5 $AION_TESTS\" $outcome after 1 s'; [ $outcome = passed ]" \
        >aion-clusterPackageTests.xctest
    fi
    chmod +x ./*
    END
    chmod +x bin/* && PATH=$folder/bin:$PATH

    """#

  private func run(_ script: String) async throws -> Program {
    try await Program.run("bash", ["-c", Self.checkout + script, Checkout.file("tools").path])
  }

  @Test("A first look is built in debug, unless a release build is asked for, or is fresh")
  func firstLook() async throws {
    let ended = try await run(
      """
      tools/aionlog a; tools/aionlog a; tools/aionlog b --release 'c  d'; tools/aionlog e
      until [[ Package.swift -nt .build/release/aionlog ]]; do touch Package.swift; done
      tools/aionlog f; tools/aiond g
      """)
    #expect(ended.output == "debug a\ndebug a\nrelease b c  d\nrelease e\ndebug f\nrelease g\n")
    #expect(ended.errors.ranges(of: "Building").count == 4)
  }

  @Test("aionctl is optimised once aiond is, and gets all arguments after two dashes")
  func client() async throws {
    let ended = try await run("tools/aionctl -- --release; tools/aiond a; tools/aionctl b")
    #expect(ended.output == "debug -- --release\nrelease a\nrelease b\n")
  }

  @Test("A failure in the core is shown first, and fails the run although the other tests pass")
  func totals() async throws {
    let ended = try await run("tools/test")
    #expect(ended.exitCode == 1)
    #expect(ended.output.contains("Core: 0 passed, 1 failed, 0 skipped\n"), "\(ended)")
    #expect(ended.output.contains("Total: 1 passed, 1 failed, 0 skipped\n"))
  }

  @Test(
    "Each run builds its own modules, and only the long one has mutants",
    arguments: [
      ("only AionRaft", "debug AionRaftTests"), ("core", "debug AionLogTests,AionRaftTests"),
      ("optimized core", "release AionLogTests,AionRaftTests,RaftMutantTests"),
    ])
  func modules(arguments: String, built: String) async throws {
    let ended = try await run("tools/test \(arguments)")
    #expect(ended.output.contains("\"\(built)\""), "\(ended)")
  }

  @Test("A build that writes to a log shows its progress, and keeps its exit code")
  func progress() async throws {
    let ended = try await run(
      """
      set -o pipefail; source tools/lib/say.sh; source tools/lib/build.sh; progress_interval=0
      run_build sh -c 'echo [1/2] Compiling; exit 3'
      """)
    #expect(ended.errors.contains(" s: [1/2] Compiling\n"))
    #expect(ended.exitCode == 3)
  }
}
