import AionRPC
import ClusterRig
import Foundation

/// A child process that runs `two-nodes node`.
final class NodeProcess {
  let node: NodeID
  private let process: Process
  private let input: Pipe

  init(_ node: NodeID, program: String, server: Address) throws {
    self.node = node
    let arguments = ["node", "--name", node.name, "--server", "\(server)"]
    (process, input) = try ProgramStart.run(program, arguments) { $0.pipeInput() }
    RigInterruption.kill(process)
  }

  var identifier: Int32 { process.processIdentifier }

  /// SIGKILL.
  func kill() {
    Foundation.kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
  }

  /// Closes the process's standard input. Its agent then says goodbye, and the process ends. Does
  /// nothing if it has ended already.
  func close() {
    try? input.fileHandleForWriting.close()
    process.waitUntilExit()
  }
}
