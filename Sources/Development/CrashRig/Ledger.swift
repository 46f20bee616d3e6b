package import AionCluster

/// The newest acknowledged write of each task, over all rounds on a data directory.
public struct Ledger: Sendable {
  private var lastSequence: [Int: UInt64] = [:]
  private var lastIndex: LogIndex = .zero

  public init() {}

  package mutating func record(_ acknowledgements: [Acknowledgement]) {
    for acknowledgement in acknowledgements {
      lastSequence[acknowledgement.task] = acknowledgement.sequence
      lastIndex = max(lastIndex, acknowledgement.index)
    }
  }

  /// Compares the writes in a catalog with the acknowledged ones. The next round continues after
  /// the writes that were found.
  ///
  /// - Returns: The number of tasks with one unacknowledged write, which was in flight at the kill.
  package mutating func reconcile(with snapshot: ClusterSnapshot, tasks: Int) throws -> Int {
    var unacknowledged = 0
    for task in 0..<tasks {
      let acknowledged = lastSequence[task] ?? 0
      let found = try CrashWorkload.lastSequence(of: task, in: snapshot) ?? 0
      guard found >= acknowledged else {
        throw CrashFailure.lostWrite(task: task, acknowledged: acknowledged, found: found)
      }
      guard found <= acknowledged + 1 else {
        throw CrashFailure.inventedWrite(task: task, acknowledged: acknowledged, found: found)
      }
      unacknowledged += Int(found - acknowledged)
      lastSequence[task] = found
    }
    let found = snapshot.catalogVersion.index
    guard found >= lastIndex else {
      throw CrashFailure.versionWentBack(acknowledged: lastIndex, found: found)
    }
    lastIndex = found
    return unacknowledged
  }
}
