package import AionCatalog
package import AionModel
package import AionRaft

/// An entry with what the files say about it.
package struct DumpedEntry: Sendable {
  package var entry: Entry
  package var fate: Fate
  /// For an entry without a time, such as a leader's first one: the newest time before it.
  package var notBefore: WallTime?
  /// The commands, if they were decoded to be applied.
  package var batch: CommandBatch?
  /// The outcome of the commands; nil if the state before the entry is unknown.
  package var outcome: BatchOutcome?
  var implied = ImpliedSubjects()

  package init(_ entry: Entry, _ fate: Fate, notBefore: WallTime? = nil) {
    self.entry = entry
    self.fate = fate
    self.notBefore = entry.proposedAt == .epoch ? notBefore : nil
  }

  package var time: WallTime { notBefore ?? entry.proposedAt }
}

/// The objects that an entry concerns without naming them, as far as the filter needs them.
struct ImpliedSubjects: Sendable {
  /// Whether the entry proposes to add or remove a replica on the node of the filter.
  var hasNode = false
  /// The outcome of an entry that creates a table or splits a shard.
  var outcome: BatchOutcome?
}
