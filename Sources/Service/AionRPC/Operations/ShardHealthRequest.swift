// aion.v1.ShardHealthRequest and ShardHealthPage (Docs/schema/aion/v1/operation.proto)

import AionCatalog
package import AionModel
package import AionWire

/// Asks the leader for the problems of shards. Like a `MaintenanceRequest`, it is sent in place of
/// an `Operation`.
package struct ShardHealthRequest: Hashable, Sendable {
  /// Whether to list the shards with problems, beside counting them.
  package var listsShards: Bool
  /// The database to list; nil: all. The counts are always those of all databases.
  package var database: DatabaseID?

  package init(listsShards: Bool = false, database: DatabaseID? = nil) {
    self.listsShards = listsShards
    self.database = database
  }
}

extension ShardHealthRequest: WireMessage {
  /// The number of the request among the operations.
  static var number: UInt32 { 10 }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) {
      $0.bool(1, listsShards)
      if let database { $0.alwaysVarint(2, UInt64(database.rawValue)) }
    }
  }

  /// - Throws: `missingField` for any other request.
  package init(from reader: inout WireReader) throws(WireError) {
    guard let fields = try MessageFields(reader).message(Self.number) else {
      throw reader.missing(Self.number)
    }
    self.init(
      listsShards: try fields.number(1) != 0,
      database: try fields.has(2) ? DatabaseID(try fields.number32(2)) : nil)
  }
}

/// An item before the answer.
package struct ShardHealthPage: Hashable, Sendable {
  /// Only in the first page. So it also tells that the request was repeated.
  package var health: ShardHealth?
  package var shards: [ShardProblems]

  package init(health: ShardHealth? = nil, shards: [ShardProblems] = []) {
    self.health = health
    self.shards = shards
  }
}

extension ShardHealthPage: WireMessage {
  package func encode(into writer: inout WireWriter) {
    if let health { writer.message(1) { health.encode(into: &$0) } }
    for entry in shards {
      writer.message(2) { nested in
        nested.message(1) { entry.shard.encode(into: &$0) }
        for problem in entry.problems { nested.string(2, problem) }
      }
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    self.init()
    var names = NodeNames()
    while let field = try reader.next() {
      switch field.number {
      case 1: health = try ShardHealth(try reader.message(field))
      case 2:
        let entry = try reader.message(field)
        guard var shard = try MessageFields(entry).messages(1).last else { throw entry.missing(1) }
        shards.append(
          ShardProblems(try ShardDescriptor(from: &shard, names: &names), try entry.strings(2)))
      default: try reader.skip(field)
      }
    }
  }
}

extension ShardHealth {
  /// In the order of their fields, from 1.
  private static var counts: [WritableKeyPath<ShardHealth, Int>] {
    [
      \.total, \.withoutLeader, \.withoutQuorum, \.underReplicated, \.badlySpread, \.stuck,
      \.overReplicated, \.unneededLearners, \.suspectReplicas, \.withheldNodes,
    ]
  }

  fileprivate func encode(into writer: inout WireWriter) {
    for (number, count) in zip((1 as UInt32)..., Self.counts) {
      writer.varint(number, UInt64(clamping: self[keyPath: count]))
    }
    for warning in warnings { writer.string(11, warning) }
  }

  fileprivate init(_ message: WireReader) throws(WireError) {
    self.init()
    for (number, count) in zip((1 as UInt32)..., Self.counts) {
      self[keyPath: count] = Int(clamping: try MessageFields(message).number(number))
    }
    warnings = try message.strings(11)
  }
}
