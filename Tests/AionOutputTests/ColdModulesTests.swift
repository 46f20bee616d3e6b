#if os(Linux)
  import ClusterRig
  import Foundation
  import Testing

  @Suite("A build for tests leaves cold modules unoptimised, and no tool runs them so")
  struct ColdModulesTests {
    private static let root = URL(filePath: #filePath).appending(path: "../../..").standardized

    /// The functions of `tools/lib/build.sh`, with a build that only prints what it compiles. The
    /// program `aiond` has three modules and `aionlog` two.
    private static let preparation = """
      set -euo pipefail
      package_root=$(mktemp -d)
      trap 'rm -r "$package_root"' EXIT
      cd "$package_root"
      mkdir -p Sources bin .build/release/{aiond,aionlog}.product
      touch Package.swift
      ln -s "$0/tools" tools
      ln -s /bin/echo bin/swift-frontend
      source tools/lib/build.sh
      allocator_header=$package_root/jemalloc.h
      toolchain_program() { echo "$package_root/bin/$1"; }
      list() {
        printf '/%s.build/a.o\\n' "${@:2}" >".build/release/$1.product/Objects.LinkFileList"
      }
      list aiond AionRaft AionPostgres CNIOBoringSSL
      list aionlog AionRaft AionInspection
      build() {
        prepare_cold_frontend
        for module in $(cat .build/release/${3:-*}.product/* | sort -u | sed 's|/||; s|\\..*||'); do
          [[ -e .build/release/$module.build/a.o ]] && continue
          mkdir -p ".build/release/$module.build" && touch ".build/release/$module.build/a.o"
          if [[ $module == "$tls_module" ]]; then
            echo "TLS$(is_unoptimized "$module" && echo ' -O0')"
          else
            "$cold_frontend" -module-name "$module" | cut -d ' ' -f 2-
          fi
        done | paste -sd ,
      }

      """

    /// The modules that each build compiles, a line for each build.
    private func compiled(by commands: String...) throws -> [String] {
      let (process, output) = (Process(), Pipe())
      process.executableURL = URL(filePath: "/usr/bin/env")
      let script = Self.preparation + commands.joined(separator: "\n")
      process.arguments = ["bash", "-c", script, Self.root.path]
      process.standardOutput = output
      try ProgramStart.alone { try process.run() }
      let text = try output.fileHandleForReading.readToEnd() ?? Data()
      process.waitUntilExit()
      #expect(process.terminationStatus == 0)
      return String(decoding: text, as: UTF8.self).components(separatedBy: "\n").dropLast()
    }

    @Test("A tool optimises the modules of its program, and the next tests keep them")
    func toolAfterTests() throws {
      let builds = try compiled(
        by: "build_tests all", "build_product aiond", "build_tests all", "build_product aiond",
        "build_product aionlog")
      let first = "AionInspection -Onone,AionPostgres -Onone,AionRaft,TLS -O0"
      #expect(builds == [first, "AionPostgres,TLS", "", "", "AionInspection"])
    }

    @Test("A module that the tests compile again is optimised again by the tool")
    func testsAfterTool() throws {
      let builds = try compiled(
        by: "build_product aiond", "rm .build/release/AionPostgres.build/a.o", "build_tests all",
        "build_product aiond")
      let second = "AionInspection -Onone,AionPostgres -Onone"
      #expect(builds == ["AionPostgres,AionRaft,TLS", second, "AionPostgres"])
    }

    @Test("tools/test optimized compiles every unoptimised module again")
    func optimized() throws {
      let builds = try compiled(by: "build_tests all", "build_tests all optimized")
      #expect(builds.last == "AionInspection,AionPostgres,TLS")
    }

    @Test(
      "aiond is compiled again, once, when jemalloc was installed after it was compiled",
      arguments: ["build_product aiond", "build_tests all optimized"])
    func allocator(build: String) throws {
      // The times of files advance in ticks of the kernel.
      let tick = #"touch a b; until [[ -n $(find b -cnewer a) ]]; do touch b; done"#
      let builds = try compiled(
        by: "list aiond aiond", build, tick, "touch jemalloc.h", tick, build, build)
      #expect(Array(builds.dropFirst().prefix(1)) == ["aiond"])
      #expect(builds.dropFirst(2).allSatisfy { $0.isEmpty })
    }
  }
#endif
