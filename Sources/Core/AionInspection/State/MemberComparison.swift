package import AionCatalog
import AionLog
package import AionModel
import AionNode
package import AionRaft

/// The first difference between the directories of two members of a group.
package struct MemberComparison {
  package enum Difference: Sendable {
    /// Both have committed different entries at the same index.
    case entries(Entry, Entry)
    /// A snapshot differs from the state to which the other member's log leads. Both states were
    /// the same after the entry `since`, if that is known.
    case states(at: LogIndex, since: LogIndex?, ClusterSnapshot, ClusterSnapshot)
  }

  /// The committed entries that both directories have.
  package private(set) var common: ClosedRange<LogIndex>?
  /// The indexes at which states were compared, in ascending order.
  package private(set) var compared: [LogIndex] = []
  /// Nil if no difference was found.
  package private(set) var difference: Difference?
  /// The lost ends of the two logs. The entries there are not compared.
  package private(set) var missingEnds: [MissingEnd] = []

  /// - Throws: `UnknownState`; `LogFault` if a log is damaged.
  package init(_ first: DataDirectory, _ second: DataDirectory) throws {
    guard first.owner.cluster == second.owner.cluster else {
      throw UnknownState(
        reason: "\(first.path) is of cluster \(first.owner.cluster), \(second.path) of "
          + "\(second.owner.cluster)")
    }
    if let (one, other) = try compareLogs(first, second) { difference = .entries(one, other) }
    var limit = LogIndex(.max)
    if case .entries(let entry, _)? = difference { limit = entry.index }
    let forward = try compareStates(first, with: second, before: limit)
    let backward = try compareStates(second, with: first, before: forward?.index ?? limit)
    if let found = backward {
      difference = .states(at: found.index, since: found.since, found.snapshot, found.replayed)
    } else if let found = forward {
      difference = .states(at: found.index, since: found.since, found.replayed, found.snapshot)
    }
    compared = Set(compared).sorted()
    missingEnds = try [first, second].compactMap { try MissingEnd.find(in: $0) }
  }

  private struct OtherState {
    var index: LogIndex
    var since: LogIndex?
    var replayed: ClusterSnapshot
    var snapshot: ClusterSnapshot
  }

  private mutating func compareLogs(
    _ first: DataDirectory, _ second: DataDirectory
  ) throws(LogFault) -> (Entry, Entry)? {
    var (left, right) = (
      try CommittedEntries(of: first), try CommittedEntries(of: second)
    )
    var (one, other) = (try left.next(), try right.next())
    while let a = one, let b = other {
      if a.index < b.index {
        one = try left.next()
      } else if b.index < a.index {
        other = try right.next()
      } else {
        guard a.term == b.term, a.payload == b.payload else { return (a, b) }
        common = (common?.lowerBound ?? a.index)...a.index
        (one, other) = (try left.next(), try right.next())
      }
    }
    return nil
  }

  /// Compares the snapshots of one member with the states to which the other's log leads.
  private mutating func compareStates(
    _ source: DataDirectory, with other: DataDirectory, before limit: LogIndex
  ) throws -> OtherState? {
    guard var replay = try? StateReplay(oldestOf: source), let store = try other.snapshots() else {
      return nil
    }
    var entries = try CommittedEntries(of: source, after: replay.applied)
    var since: LogIndex?
    for index in try store.indexes() where index < limit && index >= replay.applied {
      while replay.applied < index, let entry = try entries.next() {
        if entry.index > replay.applied.next {
          replay = StateReplay(of: source, afterSkipTo: entry.index) ?? replay
        }
        if entry.index > replay.applied { _ = try replay.applyReadable(entry) }
      }
      guard replay.applied == index, let digest = try? store.verify(at: index).footer.digest
      else { continue }
      compared.append(index)
      let state = replay.state.snapshot
      guard digest.rawValue == state.digest.rawValue else {
        let snapshot = try ClusterSnapshot(reading: index, from: store)
        return OtherState(index: index, since: since, replayed: state, snapshot: snapshot)
      }
      since = index
    }
    return nil
  }
}
