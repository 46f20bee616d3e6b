import Foundation
import ProgramRig

/// A program that ran to its end. ``StartedProgram`` describes the arguments of `run`.
package struct Program: Sendable, CustomStringConvertible {
  /// The number of the signal, if a signal ended it.
  package let exitCode: Int32
  package let outputBytes: [UInt8]
  package let errors: String

  package var output: String { String(decoding: outputBytes, as: UTF8.self) }

  package var description: String { "exit code \(exitCode)\n\(output)\(errors)" }

  /// Blocks the thread. A test with a server in its own process needs the asynchronous `run`.
  @discardableResult
  package static func run(
    _ name: String, _ arguments: [String], input: some Sequence<UInt8> = [UInt8](),
    environment: [String: String] = [:]
  ) throws -> Program {
    try StartedProgram(name, arguments, input: input, environment: environment).wait()
  }

  @discardableResult
  package static func run(
    _ name: String, _ arguments: [String], input: some Sequence<UInt8> = [UInt8](),
    environment: [String: String] = [:]
  ) async throws -> Program {
    try await StartedProgram(name, arguments, input: input, environment: environment).end()
  }

  /// The path of a program of this package or, failing that, of the system.
  package static func find(_ name: String) -> String? {
    if name.hasPrefix("/") { return name }
    // On Debian's PATH, each client of PostgreSQL is a Perl script that looks for the one here.
    let path = "/usr/lib/postgresql/15/bin:" + (ProcessInfo.processInfo.environment["PATH"] ?? "")
    return ProgramPath.find(name)
      ?? path.split(separator: ":").map { "\($0)/\(name)" }
      .first(where: FileManager.default.isExecutableFile)
  }
}
