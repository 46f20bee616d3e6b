public import AionWire

/// Encodes a snapshot as an `aion.v1.SnapshotFile`, chunk by chunk.
///
///     var encoder = SnapshotEncoder(snapshot)
///     while encoder.fill(&writer, upTo: 256 * 1024) { … write and empty the writer … }
///
/// Equal states give equal bytes: first the counters, then each kind of record in the order of its
/// keys. Each chunk has complete records, and all chunks together are one message. The memory that
/// a chunk takes does not depend on the size of the state.
public struct SnapshotEncoder: Sendable {
  private let snapshot: ClusterSnapshot
  private var stage = Stage.counters
  /// The number of records so far. The counters count as one.
  public private(set) var recordCount = 0

  /// The next output: the counters, or the record with this rank among the records of its kind.
  private enum Stage: Sendable {
    case counters
    case databases(rank: Int)
    case roles(rank: Int)
    case nodes(rank: Int)
    case shards(rank: Int)
    case txns(rank: Int)
    case sessions(rank: Int)
    case sessionReplies(rank: Int)
    case end
  }

  /// An encoder at the first record of `snapshot`. It keeps that version in memory.
  public init(_ snapshot: ClusterSnapshot) { self.snapshot = snapshot }

  /// Appends records until `writer` has at least `limit` bytes or no record is left.
  ///
  /// - Returns: false if there was nothing left to append.
  public mutating func fill(_ writer: inout WireWriter, upTo limit: Int) -> Bool {
    let start = writer.count
    while writer.count < limit {
      switch stage {
      case .counters:
        snapshot.encodeCounters(into: &writer)
        recordCount += 1
        stage = .databases(rank: 0)
      case .databases(let rank):
        let next = append(snapshot.databaseRecords, from: rank, to: &writer, upTo: limit)
        stage = next.map { .databases(rank: $0) } ?? .roles(rank: 0)
      case .roles(let rank):
        let next = append(snapshot.roleRecords, from: rank, to: &writer, upTo: limit)
        stage = next.map { .roles(rank: $0) } ?? .nodes(rank: 0)
      case .nodes(let rank):
        let next = append(snapshot.nodeRecords, from: rank, to: &writer, upTo: limit)
        stage = next.map { .nodes(rank: $0) } ?? .shards(rank: 0)
      case .shards(let rank):
        let next = append(snapshot.shardRecords, from: rank, to: &writer, upTo: limit) {
          $1.shard($0)
        }
        stage = next.map { .shards(rank: $0) } ?? .txns(rank: 0)
      case .txns(let rank):
        let next = append(snapshot.txnRecords, from: rank, to: &writer, upTo: limit)
        stage = next.map { .txns(rank: $0) } ?? .sessions(rank: 0)
      case .sessions(let rank):
        let next = append(snapshot.sessionRecords, from: rank, to: &writer, upTo: limit)
        stage = next.map { .sessions(rank: $0) } ?? .sessionReplies(rank: 0)
      case .sessionReplies(let rank):
        let next = append(snapshot.sessionReplies, from: rank, to: &writer, upTo: limit)
        stage = next.map { .sessionReplies(rank: $0) } ?? .end
      case .end:
        return writer.count > start
      }
    }
    return true
  }

  private mutating func append<Key, Record>(
    _ records: RecordTree<Key, Record>, from rank: Int, to writer: inout WireWriter, upTo limit: Int
  ) -> Int? {
    append(records, from: rank, to: &writer, upTo: limit) { $1.record }
  }

  /// - Parameter record: Makes the record of a key and its value.
  /// - Returns: The rank of the first record that was not written; nil if none is left.
  private mutating func append<Key, Value>(
    _ records: OrderedTree<Key, Value>, from rank: Int, to writer: inout WireWriter,
    upTo limit: Int, as record: (Key, Value) -> some StateRecord
  ) -> Int? {
    var rank = rank
    for (key, value) in records.elements(fromRank: rank) {
      if writer.count >= limit { return rank }
      record(key, value).encodeField(into: &writer)
      recordCount += 1
      rank += 1
    }
    return nil
  }
}

extension ClusterSnapshot {
  /// The complete state as one `aion.v1.SnapshotFile`.
  public func encoded() -> [UInt8] {
    var writer = WireWriter()
    var encoder = SnapshotEncoder(self)
    _ = encoder.fill(&writer, upTo: .max)
    return writer.take()
  }
}
