import AionCluster
import Foundation
import ProgramRig

/// One round: a child process writes and is killed with SIGKILL. Then the parent opens the data
/// directory and looks for every write that the child acknowledged.
///
/// SIGKILL loses no data that has reached the kernel, so a round does not show that a write is
/// synced before it is acknowledged. The tests of AionLog show that, with a file system in memory
/// that drops unsynced data.
public struct CrashRound: Sendable {
  /// The program that runs a `CrashChild` when started with `childArguments`.
  public var executable: String
  public var childArguments: [String]
  public var directory: String
  public var tasks: Int
  /// Acknowledged writes to see before the kill.
  public var killAfter: Int

  public init(
    executable: String, childArguments: [String], directory: String, tasks: Int, killAfter: Int
  ) {
    self.executable = executable
    self.childArguments = childArguments
    self.directory = directory
    self.tasks = tasks
    self.killAfter = killAfter
  }

  /// The result of a round that lost nothing.
  public struct Outcome: Sendable, Encodable {
    public var acknowledged: Int
    /// Writes that are in the directory although the parent received no acknowledgement for them.
    public var unacknowledgedFound: Int
    public var recoveredVersion: UInt64
    public var digest: String
    public var tornTailDropped: Bool
  }

  /// - Parameter ledger: The writes that were acknowledged in earlier rounds on this directory.
  /// - Throws: `CrashFailure`, or the error of a directory that cannot be opened.
  public func run(ledger: inout Ledger) async throws -> Outcome {
    let acknowledgements = try killChildInTheMiddle()
    ledger.record(acknowledgements)
    let plane = try await DurableControlPlane.open(at: directory)
    let snapshot = plane.snapshot()
    let recovery = plane.recoveryReport
    let unacknowledged = try ledger.reconcile(with: snapshot, tasks: tasks)
    await plane.close()
    let replayed = try Replay.digest(of: directory)
    guard replayed == snapshot.digest else {
      throw CrashFailure.digestDiffers(opened: snapshot.digest, replayed: replayed)
    }
    return Outcome(
      acknowledged: acknowledgements.count, unacknowledgedFound: unacknowledged,
      recoveredVersion: snapshot.catalogVersion.rawValue, digest: "\(snapshot.digest)",
      tornTailDropped: recovery.tornTail != nil)
  }

  private func killChildInTheMiddle() throws -> [Acknowledgement] {
    let (child, pipe) = try ProgramStart.run(executable, childArguments) { $0.pipeOutput() }
    try pipe.fileHandleForWriting.close()
    var received: [UInt8] = []
    var isKilled = false
    while let chunk = try pipe.fileHandleForReading.read(upToCount: 1 << 16), !chunk.isEmpty {
      received.append(contentsOf: chunk)
      if !isKilled, received.count >= killAfter * Acknowledgement.length {
        kill(child.processIdentifier, SIGKILL)
        isKilled = true
      }
    }
    child.waitUntilExit()
    guard isKilled else { throw CrashFailure.childFailed(status: child.terminationStatus) }
    return stride(from: 0, to: received.count, by: Acknowledgement.length).map { start in
      Acknowledgement(bytes: received[start..<(start + Acknowledgement.length)])
    }
  }
}
