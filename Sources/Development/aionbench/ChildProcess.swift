import ClusterRig
import Foundation

/// Programs that a benchmark runs, found by `PATH`.
enum ChildProcess {
  static func start(
    _ program: String, _ arguments: [String], variables: [String: String] = [:],
    output: Any = FileHandle.nullDevice
  ) throws -> Process {
    let environment = ["ETCDCTL_API": "3"].merging(variables) { $1 }
    return try ProgramStart.run("/usr/bin/env", [program] + arguments, environment: environment) {
      $0.standardError = FileHandle.nullDevice
      $0.standardOutput = output
    }.process
  }

  static func output(of program: String, _ arguments: [String]) throws -> String {
    let pipe = Pipe()
    let process = try start(program, arguments, output: pipe)
    let data = pipe.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    guard process.terminationStatus == 0 else {
      throw BenchmarkFailure("\(program) ended with \(process.terminationStatus)")
    }
    return String(decoding: data, as: UTF8.self)
  }
}
