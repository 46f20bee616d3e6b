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
  /// Ticks without progress after which a read is given up. The request or its answer may have been
  /// lost, or the member may be unable to store the entries that the read needs.
  private let timeout: Int
  private var appliedAtLastTick = LogIndex.zero

  init(first: UInt64, timeout: Int) {
    next = first
    self.timeout = timeout
  }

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

  /// Fails the reads that have timed out. A confirmed read waits as long as entries are applied.
  mutating func tick(applied: LogIndex, _ error: ClusterError, into outcomes: inout [ReadOutcome]) {
    let hasProgressed = applied > appliedAtLastTick
    appliedAtLastTick = applied
    for place in waiting.indices {
      let isCloser = hasProgressed && waiting[place].index != nil
      waiting[place].age = isCloser ? 0 : waiting[place].age + 1
    }
    fail(error, into: &outcomes) { [timeout] in $0.age > timeout }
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
