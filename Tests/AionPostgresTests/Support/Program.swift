import ClusterRig
import Foundation
import Synchronization

/// A program of the system that ran to its end.
struct Program {
  var status: Int32
  var output: String
  var errors: String

  /// Where it is; nil when it is not installed.
  static func find(_ name: String) -> String? {
    // In Debian's path, each client of PostgreSQL is a Perl script that looks for the one here.
    let path = "/usr/lib/postgresql/15/bin:" + (ProcessInfo.processInfo.environment["PATH"] ?? "")
    let folders = path.split(separator: ":")
    return folders.map { "\($0)/\(name)" }.first {
      FileManager.default.isExecutableFile(atPath: $0)
    }
  }

  /// Waits without a thread: the server that it speaks to may need it.
  static func run(
    _ path: String, _ arguments: [String], environment: [String: String] = [:]
  ) async throws -> Program {
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("program-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let (told, complained) = (folder.appending(path: "out"), folder.appending(path: "err"))
    try Data().write(to: told)
    try Data().write(to: complained)
    let process = Process()
    process.executableURL = URL(fileURLWithPath: path)
    process.arguments = arguments
    var inherited = ProcessInfo.processInfo.environment
    inherited["HOME"] = folder.path
    process.environment = inherited.merging(environment) { $1 }
    process.standardInput = FileHandle.nullDevice
    // Foundation keeps the files of a process open after its end.
    let handles = try [told, complained].map { try FileHandle(forWritingTo: $0) }
    defer { for handle in handles { try? handle.close() } }
    process.standardOutput = handles[0]
    process.standardError = handles[1]
    try await withCheckedThrowingContinuation { (done: CheckedContinuation<Void, any Error>) in
      process.terminationHandler = { _ in done.resume() }
      do { try ProgramStart.alone { try process.run() } } catch {
        process.terminationHandler = nil
        done.resume(throwing: error)
      }
    }
    return Program(
      status: process.terminationStatus,
      output: String(decoding: try Data(contentsOf: told), as: UTF8.self),
      errors: String(decoding: try Data(contentsOf: complained), as: UTF8.self))
  }
}
