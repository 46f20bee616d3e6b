import Foundation

/// Programs that a benchmark runs, found by `PATH`.
enum ChildProcess {
  static func start(
    _ program: String, _ arguments: [String], variables: [String: String] = [:],
    output: Any = FileHandle.nullDevice
  ) throws -> Process {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = [program] + arguments
    process.environment = ProcessInfo.processInfo.environment
      .merging(["ETCDCTL_API": "3"]) { $1 }.merging(variables) { $1 }
    process.standardError = FileHandle.nullDevice
    process.standardOutput = output
    try process.run()
    return process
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
