import AionModel
import AionPlane
import AionRPC
import NIOHTTP1

extension Route {
  private static let changePage = Form<Found<ChangePage>>.shape("ChangesPage") {
    Property("changes", .list(of: .change)) { page in
      page.record.changes.map { Found(record: $0, state: page.state) }
    }
    Property("next", .id, "The index of the next change.") { $0.record.through.next }
    Property("position", .text, "Pass it as after.") { EventID("", $0.record.through).text }
  }

  static let changes = Route(
    .GET, "/changes", "listChanges",
    "The changes from an index on. Waits until there is one; 410 if it is no longer kept.",
    schema: changePage.schema
  ) { fields in
    let (start, wait) = try fields.startAndWait()
    let prefix = try fields.take("prefix", .bytes, "Of keys of metadata.")
    let database: DatabaseID? = try fields.take(
      "database", .id, "Of the prefix; by default the cluster. Without a prefix: all its changes.")
    let filters = [
      try fields.take("table", .table, "With several filters, a change must match one.").map(
        ChangeFilter.table),
      try fields.take("node", .node).map(ChangeFilter.node),
      prefix.map { .metadata(prefix: $0, in: database ?? .cluster) }
        ?? database.map { .database($0) },
    ].compactMap(\.self)
    return { try await ChangePoll(.batches(filters), from: start, in: $0).reply(waiting: wait) }
  }

  private static let entryPage = Form<ChangePage>.shape("MetadataChangesPage") {
    Property("changes", .list(of: .metadataChange)) { $0.entries }
    Property("next", .id, "The index of the next change.") { $0.through.next }
    Property("position", .text, "Pass it as after.") { EventID("", $0.through).text }
  }

  static let metadataChanges = Route(
    .GET, "/metadata-changes", "listMetadataChanges",
    "The changed keys under a prefix, from an index on. Waits for one; after 410, list again.",
    schema: entryPage.schema
  ) { fields in
    let (start, wait) = try fields.startAndWait()
    let prefix = try fields.take("prefix", .bytes) ?? []
    let interest = Interest.entries(prefix: prefix, try fields.database())
    return { try await ChangePoll(interest, from: start, in: $0).reply(waiting: wait) }
  }.openToKeys(checking: checkRange)

  static let metadataEvents = Route(
    .GET, "/metadata-events", "watchMetadata",
    "The changed keys under a prefix, as server-sent events. After the event gap, list again.",
    schema: Form.metadataEvent.schema
  ) { fields in
    let start: LogIndex? = try fields.take(
      "from", .id, "The index of a list plus one; by default the next change.")
    let follows = try fields.take("follow", .flag, "false: end after the changes so far.") ?? true
    let prefix = try fields.take("prefix", .bytes) ?? []
    let interest = Interest.entries(prefix: prefix, try fields.database())
    return { try await EventStream.reply(to: $0, about: interest, from: start, follows: follows) }
  }.openToKeys(checking: checkRange)
}

extension Fields {
  private static let index: Form<LogIndex> = .id
  private static let seconds = Form.count(0...APILimits.longestWait)

  fileprivate func startAndWait() throws -> (ChangePoll.Start, Duration) {
    let from = try take("from", Self.index, "For the first page: the index of a list plus one.")
    let after = try take("after", .text, "The position of the page before; it overrides from.")
    let wait = Duration.seconds(try take("wait", Self.seconds, "In seconds; 30 by default.") ?? 30)
    if let after {
      let position = try EventID(after, complaint: "after must be the position of a page")
      return (ChangePoll.Start(index: position.index.next, log: position.log), wait)
    }
    return (ChangePoll.Start(index: from.map { max($0, 1) }), wait)
  }
}

extension Found<Change> {
  /// The shards whose leader, replicas or range the change may have altered, as they are now.
  var shards: [ShardDescriptor] {
    var keys: Set<ShardKey> = []
    var divided: [TableKey: Set<ShardID>] = [:]
    for (place, command) in record.batch.commands.enumerated() {
      if let key = command.subjects.changedShard { keys.insert(key) }
      if case .split(let sibling)? = record.outcome.ofCommand(at: place) { keys.insert(sibling) }
      if case .advanceShard(let step) = command, case .divide = step.action {
        divided[step.shard.table, default: []].insert(step.shard.shard)
      }
    }
    // The step does not name the new shard, which owns the next range.
    for (table, narrowed) in divided {
      guard let ranges = state.table(table)?.ranges else { continue }
      for (lower, upper) in zip(ranges, ranges.dropFirst()) where narrowed.contains(lower.shard) {
        keys.insert(ShardKey(table: table, shard: upper.shard))
      }
    }
    return keys.sorted().compactMap(state.shard)
  }
}

extension Change {
  /// False for refusals, and for the bookkeeping of sessions.
  var isOfCatalog: Bool {
    outcome.ofCommand(at: 0) != nil && !batch.commands.allSatisfy(\.isOfSession)
  }
}
