import ClusterRig
import Foundation

/// Programs that a benchmark runs, found by `PATH`.
enum ChildProcess {
  private static let environment = ["ETCDCTL_API": "3"]

  static func start(
    _ program: String, _ arguments: [String], variables: [String: String] = [:],
    output: Any = FileHandle.nullDevice
  ) throws -> Process {
    let all = environment.merging(variables) { $1 }
    return try ProgramStart.run("/usr/bin/env", [program] + arguments, environment: all) {
      $0.standardError = FileHandle.nullDevice
      $0.standardOutput = output
    }.process
  }

  static func output(of program: String, _ arguments: [String]) throws -> String {
    String(decoding: try bytes(from: program, arguments), as: UTF8.self)
  }

  /// Runs a program to its end, and returns its output.
  ///
  /// - Parameter input: The program must read it before it prints much.
  static func bytes(
    from program: String, _ arguments: [String], input: Data = Data()
  ) throws -> Data {
    // `waitUntilExit` polls, which would round the time of a short run up.
    let ended = DispatchSemaphore(value: 0)
    let (process, pipes) = try ProgramStart.run(
      "/usr/bin/env", [program] + arguments, environment: environment
    ) { process in
      process.standardError = FileHandle.nullDevice
      process.terminationHandler = { _ in ended.signal() }
      return (input: process.pipeInput(), output: process.pipeOutput())
    }
    try pipes.input.fileHandleForWriting.write(contentsOf: input)
    try pipes.input.fileHandleForWriting.close()
    let output = pipes.output.fileHandleForReading.readDataToEndOfFile()
    try pipes.output.fileHandleForReading.close()
    ended.wait()
    guard process.terminationStatus == 0 else {
      let command = ([program] + arguments).joined(separator: " ")
      throw BenchmarkFailure("\(command) ended with \(process.terminationStatus)")
    }
    return output
  }
}
