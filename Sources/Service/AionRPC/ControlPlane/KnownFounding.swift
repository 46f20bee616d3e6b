package import AionModel
package import AionPlane

/// What a client knows of the log behind its cluster id.
///
/// A group that is wiped and bootstrapped again from the same list has the same id, and counts its
/// indexes from 1 again. So does a directory that is put back, from an earlier index. A client that
/// kept running must use nothing that it has learned before: its watch would skip the first new
/// changes. It notices the first case by the marks of
/// the members, and the second by a log that ends before an index that it has seen. Either begins
/// a new era.
package struct KnownFounding: Sendable {
  package private(set) var era = Era.first
  /// Of all members that the client has met. Nil before the first one that has any.
  package private(set) var marks: FoundingMarks?
  /// The highest index that a watch has seen in this era.
  package private(set) var highest = LogIndex.zero
  /// The same for all earlier eras. A caller may still hold such an index.
  package private(set) var formerHighest = LogIndex.zero

  /// Each recovery of a member adds one. With more, the client starts again from one member's.
  private static var mostIncarnations: Int { 256 }

  package init() {}

  /// - Parameter met: Nil for a node, which has no marks.
  package func isOwn(_ met: FoundingMarks?) -> Bool {
    guard let met, let marks else { return true }
    return marks.isSameFounding(as: met)
  }

  /// Learns the marks of a member, if it is of the client's founding.
  package mutating func learn(_ met: FoundingMarks) {
    guard isOwn(met) else { return }
    guard let known = marks, known.incarnations.count < Self.mostIncarnations else {
      return marks = met
    }
    marks = FoundingMarks(
      known.incarnations.union(met.incarnations), isFormed: known.isFormed || met.isFormed)
  }

  /// Leaves the known founding for another.
  ///
  /// - Parameter wasEmpty: Whether its members still have no state, and so have told nothing.
  package mutating func move(to met: FoundingMarks, wasEmpty: Bool) {
    marks = met
    if !wasEmpty { beginEra() }
  }

  /// A restored group has marks of its own, and no index or session of the old one.
  package mutating func moveToRestored() { marks = nil }

  package mutating func note(_ index: LogIndex, in era: Era) {
    if era == self.era { highest = max(highest, index) }
  }

  package mutating func beginEra() {
    era = era.next
    formerHighest = max(formerHighest, highest)
    highest = .zero
  }
}
