import AionModel

// The placement of new tables is not copied. Every client of this module is one of a server, which
// sends its batches as they are.

extension CommandBatch {
  var hasUnplacedTables: Bool { false }
}

extension CommandProposer {
  func placingNewTables(of batch: CommandBatch) async throws(ClusterError) -> CommandBatch { batch }
}
