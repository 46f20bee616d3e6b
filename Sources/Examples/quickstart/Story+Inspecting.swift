import Foundation
import ProgramRig

extension Story {
  /// Runs `aionlog` on the files, and prints its output.
  func inspect() throws -> InspectorReport {
    narrator.title("4. The offline inspector reads the same files")
    try runInspector(["segments", directory])
    let exitCode = try runInspector(["verify", directory])
    return InspectorReport(verifyExitCode: exitCode)
  }

  @discardableResult
  private func runInspector(_ arguments: [String]) throws -> Int32 {
    let own = URL(fileURLWithPath: try Self.ownExecutable())
    let inspector = own.deletingLastPathComponent().appendingPathComponent("aionlog")
    narrator.line("\n  $ aionlog \(arguments.joined(separator: " "))")
    let (process, pipe) = try ProgramStart.run(inspector.path, arguments) { $0.pipeOutput() }
    let output = try pipe.fileHandleForReading.readToEnd() ?? Data()
    process.waitUntilExit()
    for line in String(decoding: output, as: UTF8.self).split(separator: "\n") {
      narrator.note(String(line))
    }
    return process.terminationStatus
  }
}
