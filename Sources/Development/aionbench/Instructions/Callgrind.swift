import AionOutput
import ClusterRig
import Foundation

/// Counts the instructions of a program with callgrind, a tool of valgrind.
struct Callgrind {
  /// The folder for the output files.
  let folder: String

  /// Runs this program with other arguments.
  ///
  /// - Parameter name: The name of the output file, which `callgrind_annotate` shows function by
  ///   function.
  /// - Returns: The instructions of the whole process, all threads together.
  func instructions(_ name: String, _ arguments: [String]) throws -> Int {
    let file = "\(folder)/\(name).callgrind"
    // Shown only after a failure: valgrind warns of each system call that is newer than itself.
    let messages = file + ".log"
    defer { try? FileManager.default.removeItem(atPath: messages) }
    // With fair scheduling, threads run in the order of their requests, so that runs are alike.
    let words =
      [
        "valgrind", "--quiet", "--tool=callgrind", "--fair-sched=try", "--log-file=\(messages)",
        "--callgrind-out-file=\(file)", OwnProgram.path,
      ] + arguments
    let (process, _) = try ProgramStart.run("/usr/bin/env", words) { _ in }
    process.waitUntilExit()
    // The status of `env` for a program that it does not find.
    guard process.terminationStatus != 127 else {
      throw BenchmarkFailure("valgrind is not installed; tools/aionbench instructions installs it")
    }
    guard process.terminationStatus == 0 else {
      StandardError.print((try? String(contentsOfFile: messages, encoding: .utf8)) ?? "")
      throw BenchmarkFailure(
        "\(name) ended with \(process.terminationStatus) under valgrind (above)")
    }
    return try total(in: file)
  }

  private func total(in file: String) throws -> Int {
    let text = String(decoding: try Data(contentsOf: URL(fileURLWithPath: file)), as: UTF8.self)
    let label = "\ntotals: "
    guard let start = text.range(of: label, options: .backwards)?.upperBound,
      let total = Int(text[start...].prefix { $0.isNumber })
    else { throw BenchmarkFailure("\(file) has no total") }
    return total
  }
}
