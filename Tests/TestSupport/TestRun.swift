import Foundation
package import Testing

/// How much this run tests: `tools/test optimized` everything, the others what is quick in debug.
package enum TestRun {
  /// `tools/test optimized` sets the variable.
  package static let isFull = ProcessInfo.processInfo.environment["AION_FULL_RUN"] != nil

  package static var isOnLinux: Bool {
    #if os(Linux)
      true
    #else
      false
    #endif
  }

  /// The seeds, rounds or items of a test that also proves something with fewer.
  package static func count<Count: BinaryInteger>(full: Count, quick: Count) -> Count {
    isFull ? full : quick
  }

  /// The command that repeats the tests of the calling file, with the same seeds.
  package static func command(file: String = #fileID) -> String {
    let parts = file.dropLast(".swift".count).split(separator: "/")
    return "\(isFull ? "AION_FULL_RUN=1 " : "")tools/test only \(parts[0]) --filter \(parts[1])"
  }
}

extension Trait where Self == ConditionTrait {
  /// For a test that computes for more than a few seconds in debug.
  package static var sweep: Self {
    .enabled(if: TestRun.isFull, "it takes long in debug; tools/test optimized runs it")
  }

  /// For a test that starts several servers, whose timeouts assume optimised programs.
  package static var processGroup: Self {
    .enabled(if: TestRun.isFull, "it starts a group of processes; tools/test optimized runs it")
  }

  /// For a test that needs `/proc`, `LD_PRELOAD`, namespaces, or the options of Linux's programs.
  package static var linux: Self { .enabled(if: TestRun.isOnLinux, "it needs Linux") }

  /// For a test that runs programs from outside this package. In a full run it fails without them.
  package static func needs(_ programs: String...) -> Self {
    .enabled(
      if: TestRun.isFull || programs.allSatisfy { Program.find($0) != nil },
      "it needs \(programs.joined(separator: ", ")) on PATH; tools/test installs what is missing")
  }
}
