package import Foundation

/// Starts programs one after the other, together with the creation of their pipes: a program that
/// was started in between would inherit the pipes, and their readers would wait until it ends. It
/// would also hold the sockets of this process until its `exec`.
package enum ProgramStart {
  private static let turn = NSLock()

  /// Starts a program.
  ///
  /// - Parameters:
  ///   - environment: Added to the variables of this process.
  ///   - connect: Gives the process its streams. Make pipes here, and return those that you need.
  package static func run<Streams>(
    _ path: String, _ arguments: [String], environment: [String: String] = [:],
    connect: (Process) throws -> Streams
  ) throws -> (process: Process, streams: Streams) {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: path)
    process.arguments = arguments
    process.environment = ProcessInfo.processInfo.environment.merging(environment) { $1 }
    return try alone {
      let streams = try connect(process)
      try process.run()
      return (process, streams)
    }
  }

  package static func alone<Result>(_ start: () throws -> Result) rethrows -> Result {
    try turn.withLock(start)
  }
}

extension Process {
  /// Connects standard input to a new pipe. The program's input ends when this process does.
  package func pipeInput() -> Pipe {
    let pipe = Pipe()
    _ = fcntl(pipe.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
    standardInput = pipe
    return pipe
  }

  /// Connects standard output to a new pipe.
  package func pipeOutput() -> Pipe {
    let pipe = Pipe()
    standardOutput = pipe
    return pipe
  }
}
