import AionCatalog
import AionRaft

extension NodeShards {
  /// - Parameter applied: The commands and their outcome; nil if the outcome is unknown. The
  ///   commands of a committed entry then count as carried out.
  /// - Returns: Whether the entry proposes to take a replica off the node.
  mutating func take(
    _ entry: Entry, _ fate: Fate, applied: (CommandBatch, BatchOutcome)?
  ) -> Bool {
    guard case .command(let bytes) = entry.payload,
      let batch = applied?.0 ?? (try? CommandBatch(decoding: bytes))
    else { return false }
    var isMade = fate != .overwritten
    if case .failure? = applied?.1 { isMade = false }
    var takesReplica = false
    for command in batch.commands {
      let isUnnamed = command.subjects.mayRemoveReplica && !command.concerns(node)
      if isUnnamed, isConcerned(by: command) { takesReplica = true }
      if isMade { apply(command) }
    }
    return takesReplica
  }
}
