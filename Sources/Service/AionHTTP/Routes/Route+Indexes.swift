import AionMetadata
import AionModel
import AionPlane
import AionRPC
import NIOHTTP1
import Synchronization

extension Route {
  static let indexes: [Route] = [
    Route(.GET, "/indexes", "listIndexes", "List the indexes.", answer: .indexes) { fields in
      let prefix = try fields.take("prefix", .bytes, "Only indexes whose prefix begins with it.")
      let freshness = try fields.freshness()
      return { call in
        let state = try await call.state(freshness)
        return Found(record: IndexUsageQuery(under: prefix ?? []).answer(from: state), state: state)
      }
    }.openToKeys(checking: checkRange),
    list(
      "/index-rows", "IndexRows", .bytes, .entry, noun: "entries in the order of an index",
      takesPlainKey: false, weight: { $0.value.count }, scan: scanOfRows
    ).openToKeys(checking: checkRange),
  ]

  @Sendable private static func scanOfRows(_ fields: Fields) throws -> Scan<[UInt8], MetadataEntry>
  {
    let (prefix, names) = try fields.indexedFields()
    let bounds = try [
      ("equal", "The values of the first fields in JSON, with commas between them."),
      ("from", "The lowest value of the next field, in JSON."),
      ("before", "Only rows whose next field is below this JSON value."),
    ].map { try fields.take($0, .text, $1).map { Array($0.utf8) } }
    let isReversed = try fields.take("reversed", .flag, "Begin with the highest row.") == true
    let skipsMissing = try fields.take(
      "skipMissing", .flag, "Accept that values without a later optional field are left out.")
    // The description of the route has no valid definition, and must get to the other fields.
    let all = Result {
      try IndexDefinition(prefix: prefix, by: names).entries(
        equalTo: bounds[0] ?? [], from: bounds[1], before: bounds[2],
        skipsMissing: skipsMissing == true)
    }
    @Sendable func rows(behind last: [UInt8]?) throws -> IndexRange {
      var rows = try all.get()
      rows.positions = isReversed ? rows.positions.before(last) : rows.positions.after(last)
      return rows
    }
    return Scan(
      candidates: { try rows(behind: $1).rows(of: $0, isReversed: isReversed) },
      rest: { try rows(behind: $1 ?? $0) },
      keys: { _ in .span(.prefix(MetadataKey(database: .cluster, bytes: prefix))) })
  }
}

extension Write {
  static let indexes: [Write] = [
    Write(
      "buildIndex", .POST, "/indexes",
      "Build an index, and answer once it is built. It must be the only command of a batch.",
      draft: { fields in
        let index = try fields.index()
        let allowsAnyPrefix = try fields.take(
          "startingWith", .flag, "Allow a prefix that ends in a letter or digit.")
        return { _, batch in
          batch.build = IndexBuild(index: try index.get(), allowsAnyPrefix: allowsAnyPrefix == true)
          batch.append(.buildIndex(try index.get()))
        }
      }),
    Write(
      "dropIndex", .DELETE, "/indexes", "Remove an index, and leave its keys.",
      draft: { fields in
        let index = try fields.index()
        return { $1.append(.dropIndex(try index.get())) }
      }),
  ]
}

/// A request that builds an index. Its own batch is the first step, and has its idempotency key.
struct IndexBuild: Sendable {
  let index: IndexDefinition
  let allowsAnyPrefix: Bool

  /// The control plane as the client of one request sees it.
  private final class Steps: CommandProposer {
    let call: Call
    let first: CommandBatch
    let applied = Mutex<Applied?>(nil)

    init(_ call: Call, first: CommandBatch) {
      self.call = call
      self.first = first
    }

    var now: WallTime { .now }

    func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
      let isFirst = applied.withLock { $0 == nil } && batch.commands.last == first.commands.last
      var own = isFirst ? first : batch
      own.origin = first.origin
      let step = try await call.source.propose(own, for: call.client)
      applied.withLock { applied in
        if isFirst { applied = step } else { applied?.index = step.index }
      }
      return step
    }

    func read<Answer: Sendable>(
      _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
    ) async throws(ClusterError) -> Answer {
      try body(await snapshot())
    }

    func snapshot() async throws(ClusterError) -> ClusterSnapshot {
      let keys = VisibleKeys.spans(first.commands.compactMap(\.indexedSpan))
      do { return try await call.state(showing: keys) } catch {
        throw error as? ClusterError ?? .notLeader(leader: nil, address: nil)
      }
    }
  }

  func carryOut(beginningWith batch: CommandBatch, in call: Call) async throws -> Applied {
    guard batch.commands.count(where: { $0.idempotencyKey == nil }) == 1 else {
      throw Problem.invalid("buildIndex takes several log entries; send it as a request of its own")
    }
    let steps = Steps(call, first: batch)
    // The check reads every value.
    try await withTaskExecutorPreference(BulkExecutor.shared) {
      try await steps.build(index, allowsAnyPrefix: allowsAnyPrefix)
    }
    if let applied = steps.applied.withLock(\.self) { return applied }
    return try await call.source.propose(batch, for: call.client)
  }
}

extension Command {
  fileprivate var indexedSpan: KeySpan? {
    if case .changesIndex(let prefix) = keys { .prefix(prefix) } else { nil }
  }
}

extension Fields {
  fileprivate func indexedFields() throws -> (prefix: [UInt8], names: String) {
    (
      try need("prefix", .bytes, "That of the index."),
      try need("by", .text, "Its fields, such as state,runAt:date,owner:uuid:optional.")
    )
  }

  /// The description of a route has no valid definition, so the error waits for the request.
  fileprivate func index() throws -> Result<IndexDefinition, any Error> {
    let (prefix, names) = try indexedFields()
    let isUnique = try take("unique", .flag, "No two keys may have the same fields.") == true
    return Result { try IndexDefinition(prefix: prefix, by: names, isUnique: isUnique) }
  }
}

extension Form<IndexUsage> {
  fileprivate static let index = shape("Index") {
    Property("prefix", .bytes) { $0.index.definition.prefix.bytes }
    Property("by", .text) { $0.index.definition.fieldArgument }
    Property("unique", .flag) { $0.index.definition.isUnique }
    Property("isBuilt", .flag, "Until then, it cannot be read.") { $0.index.isBuilt }
    Property("rows", .count) { $0.rows }
    Property("bytes", .count, "Its share of the quota.") { $0.bytes }
    Property(maybe: "warning", .text, "Names the rows whose times it cannot sort.") { $0.warning }
  }
}

extension Form<Found<[IndexUsage]>> {
  fileprivate static let indexes = shape("Indexes") {
    Property("items", .list(of: .index)) { $0.record }
    Property("index", .id, "The log index of the state.") { $0.state.applied }
  }
}
