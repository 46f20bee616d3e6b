import AionModel
import AionRaft

/// Reads that are not yet answered, oldest first.
///
/// Their ids in the core are unique to this start of the process: a late reply from before a
/// restart confirms nothing.
struct WaitingReads {
  private struct Waiting {
    let coreID: ReadID
    let callerID: ReadID
    var age = 0
    /// The index that must be applied; nil until the read is confirmed.
    var index: LogIndex?
  }

  private var waiting: [Waiting] = []
  private var next: UInt64
  /// How many times as long a confirmed read waits without progress. The leader may first have to
  /// write a snapshot, and this member to read it.
  private static let confirmedFactor = 30
  private var appliedAtLastTick = LogIndex.zero

  init(first: UInt64) { next = first }

  /// Adds a read.
  ///
  /// - Returns: The ID of the read in the Raft core.
  mutating func add(_ read: ReadID) -> ReadID {
    defer { next &+= 1 }
    waiting.append(Waiting(coreID: ReadID(next), callerID: read))
    return ReadID(next)
  }

  mutating func confirm(_ read: Output.SafeRead) {
    guard let place = waiting.firstIndex(where: { $0.coreID == read.read }),
      waiting[place].index == nil
    else { return }
    waiting[place].index = read.index
  }

  mutating func answer(applied: LogIndex, into outcomes: inout [ReadOutcome]) {
    guard !waiting.isEmpty else { return }
    waiting.removeAll { read in
      guard let index = read.index, index <= applied else { return false }
      outcomes.append(.ready(read.callerID, index: index))
      return true
    }
  }

  /// Starts the timeout of confirmed reads again, because the member is catching up.
  mutating func noteProgress() {
    for place in waiting.indices where waiting[place].index != nil { waiting[place].age = 0 }
  }

  /// Fails the reads that have timed out.
  ///
  /// - Parameters:
  ///   - timeout: Ticks after which an unconfirmed read is given up.
  ///   - canStore: If not, confirmed reads have the short timeout too.
  mutating func tick(
    applied: LogIndex, timeout: Int, canStore: Bool, _ error: ClusterError,
    into outcomes: inout [ReadOutcome]
  ) {
    if applied > appliedAtLastTick { noteProgress() }
    appliedAtLastTick = applied
    for place in waiting.indices { waiting[place].age += 1 }
    let limits = (
      unconfirmed: timeout, confirmed: canStore ? timeout * Self.confirmedFactor : timeout
    )
    fail(error, into: &outcomes) {
      $0.age > ($0.index == nil ? limits.unconfirmed : limits.confirmed)
    }
  }

  mutating func failUnconfirmed(_ error: ClusterError, into outcomes: inout [ReadOutcome]) {
    fail(error, into: &outcomes) { $0.index == nil }
  }

  mutating func failAll(_ error: ClusterError, into outcomes: inout [ReadOutcome]) {
    fail(error, into: &outcomes) { _ in true }
  }

  mutating func fail(
    coreID: ReadID, _ error: ClusterError, into outcomes: inout [ReadOutcome]
  ) {
    fail(error, into: &outcomes) { $0.coreID == coreID }
  }

  private mutating func fail(
    _ error: ClusterError, into outcomes: inout [ReadOutcome], where isLost: (Waiting) -> Bool
  ) {
    waiting.removeAll { read in
      guard isLost(read) else { return false }
      outcomes.append(.failed(read.callerID, error))
      return true
    }
  }
}
