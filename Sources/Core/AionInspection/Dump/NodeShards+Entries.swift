import AionCatalog
import AionRaft

extension NodeShards {
  /// - Parameter outcome: Nil if it is unknown. The commands of a committed entry then count as
  ///   carried out.
  /// - Returns: Whether the batch proposes to change a replica on the node without naming the node.
  mutating func take(_ batch: CommandBatch, _ fate: Fate, _ outcome: BatchOutcome?) -> Bool {
    var isMade = fate != .overwritten
    if case .failure? = outcome { isMade = false }
    var impliesNode = false
    for (place, command) in batch.commands.enumerated() {
      let isUnnamed = command.subjects.mayChangeUnnamedNode && !command.concerns(node)
      if isUnnamed, isConcerned(by: command) { impliesNode = true }
      if isMade { apply(command, outcome: outcome?.ofCommand(at: place)) }
    }
    return impliesNode
  }
}
