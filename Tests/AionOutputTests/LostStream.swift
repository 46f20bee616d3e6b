import Foundation
import TestSupport
import Testing

/// Something that a program cannot write to.
enum LostStream: CaseIterable {
  case full, closed
  /// A pipe whose reader has ended.
  case abandoned

  /// nil: the program is to begin without.
  func open() throws -> FileHandle? {
    switch self {
    case .full: return try FileHandle(forWritingTo: URL(filePath: "/dev/full"))
    case .closed: return nil
    case .abandoned:
      let pipe = Pipe()
      try pipe.fileHandleForReading.close()
      return pipe.fileHandleForWriting
    }
  }
}

extension Program {
  /// Runs a program of this package that cannot write its output.
  static func run(
    _ name: String, _ arguments: [String], losing output: LostStream, input: String = "",
    environment: [String: String] = [:]
  ) throws -> Program {
    let path = try #require(find(name), "\(name) is not built")
    let line = #"exec "$0" "$@""# + (output == .closed ? " >&-" : "")
    return try StartedProgram(
      "/bin/sh", ["-c", line, path] + arguments, input: input.utf8, environment: environment
    ) { $0.standardOutput = try output.open() ?? FileHandle.nullDevice }.wait()
  }
}
