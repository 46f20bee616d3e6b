import AionCatalog
import AionModel

/// The part of a write that no design can leave out: it makes the command, encodes it and applies
/// it to a catalog. There is no queue, no Raft core and no log format.
struct CatalogOnlyWriter {
  private var state = ClusterState()
  private var index = LogIndex.zero
  private var count = 0
  private let shard = CommitWorkload.shard(0)

  init() throws {
    for command in CommitWorkload.preparation(of: [shard]) { try apply(CommandBatch(command)) }
  }

  /// Applies the next write of `CommitWorkload`, and returns its bytes.
  mutating func next() throws -> [UInt8] {
    let placements = CommitWorkload.placements(count, of: shard)
    let batch = CommandBatch(.updatePlacement(shard, to: placements, expecting: nil))
    count += 1
    try apply(batch)
    return batch.encoded()
  }

  private mutating func apply(_ batch: CommandBatch) throws {
    index = index.next
    guard try state.apply(batch, at: index).get().hasChanges else {
      throw BenchmarkFailure("a write changed nothing")
    }
  }
}
