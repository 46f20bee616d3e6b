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
    echo 'echo Linux' >bin/uname
    cat >bin/swift <<'END'
    #!/usr/bin/env bash
    [[ $1 == build ]] || exit 0
    mkdir -p ".build/$5" && cd ".build/$5"
    if [[ $* != *--build-tests* ]]; then
      for name in ${AION_ONLY//,/ }; do echo "echo $5 \"\$@\"" >"$name"; done
    else
      outcome=passed && [[ $AION_ONLY != *Log* ]] || outcome=failed
      echo "echo '✔ Test \"$5 $AION_ONLY\" $outcome after 1 s'; [ $outcome = passed ]" \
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

  @Test("The quickstart and its inspector are one build")
  func oneBuild() async throws {
    let ended = try await run("tools/quickstart a; tools/aionlog b")
    #expect(ended.output == "debug a\ndebug b\n")
    #expect(ended.errors.ranges(of: "Building").count == 1)
  }

  @Test("aiond is built without jemalloc if that cannot be installed")
  func withoutJemalloc() async throws {
    let ended = try await run(
      """
      echo 'case "$*" in *jemalloc*) ;; *) echo installed; esac' >bin/dpkg-query
      echo 'echo 1000' >bin/id; echo 'exit 1' | tee bin/sudo >bin/apt-get; chmod +x bin/*
      tools/aiond a; tools/aiond b
      """)
    #expect(ended.output == "release a\nrelease b\n")
    #expect(ended.errors.ranges(of: "the system's allocator").count == 1)
  }

  @Test("On a Mac, missing packages go by Homebrew's names")
  func homebrew() async throws {
    let ended = try await run(
      """
      echo 'echo Darwin' >bin/uname; echo 'exit 1' >bin/pkg-config; echo 'echo brew "$@"' >bin/brew
      chmod +x bin/*; tools/aiond a
      """)
    #expect(ended.errors.contains("brew install --quiet lz4\n"), "\(ended)")
    #expect(ended.output == "release a\n")
  }

  @Test("A silent build goes on where a timeout of read looks like the end, as in bash 3.2")
  func silentBuild() async throws {
    let ended = try await run(
      """
      source tools/lib/say.sh; source tools/lib/build.sh; progress_interval=0
      read() { unset -f read; SECONDS=$((SECONDS + 5)); return 1; }
      run_build echo Linking
      """)
    #expect(ended.errors.contains(" s: Linking\n"), "\(ended)")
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
