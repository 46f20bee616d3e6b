import AionModel
import AionOutput
import AionPlane
import AionRPC
import AionText
import ArgumentParser

struct Changes: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "changes",
    abstract: "List changes, one line each.",
    discussion: """
      Without --from or --since the list begins with the next change, so it needs --follow. \
      A server keeps a limited number of changes. --from 0 begins with the oldest of them, and \
      prints its index to standard error if older ones are gone; any other index before it is \
      refused. Opening and closing a client's session are changes, too; a table leaves them out. \
      In JSON a change has its commands both as text and as fields.

      A dropped database is found by its name while the server keeps the change that gave it the \
      name. With --from, --node shows that a replica has left the node if that change names the \
      node, or if the server keeps an earlier change that places the replica there.
      """)

  @Option(help: "The first index; 0 for the oldest change that is kept.") var from: UInt64?
  @Option(
    help: "Only changes since this time: 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.",
    transform: { text in
      guard let time = WallTime(text, now: .now) else {
        throw ValidationError("write a time such as 2026-03-01T12:30, or a span such as 10m")
      }
      return time
    })
  var since: WallTime?
  @Option(help: "Only changes of this table and of its shards.") var table: TableName?
  @Option(help: "Only changes of this shard, table/number.") var shard: ShardName?
  @Option(
    help: "Only changes of this node and of shards on it.", completion: .nodes,
    transform: { try NodeID($0) })
  var node: NodeID?
  @Option(
    help: "Only changes of this database, by name or id, and of its shards.",
    transform: { DatabaseArgument($0) })
  var database: DatabaseArgument?
  @Flag(name: .shortAndLong, help: "Keep printing changes as they are made.") var follow = false
  @Flag(
    inversion: .prefixedNo,
    help: "Show the opening and closing of sessions. (default: in JSON only)")
  var sessions: Bool?
  @OptionGroup var connection: Connection

  private var first: UInt64? { from ?? since.map { _ in 0 } }

  func run() async throws {
    try await connection.run { plane in
      let now = try await plane.answer(to: .versions).index
      var filter = try await ChangeFilter(shard: shard, node: node, database: database, on: plane)
      filter.since = since
      if let table { filter.table = try await plane.key(ofLiveOrKept: table) }
      guard let from = first else { return try await listNew(after: now, &filter, on: plane) }
      // Indexes begin at 1.
      let start = LogIndex(max(from, 1))
      if filter.learns {
        try await plane.forEachKeptChange(through: min(start.previous, now)) {
          _ = filter.accepts($0)
        }
      }
      try await list(from: start, through: follow ? nil : now, &filter, on: plane)
      try filter.requireKnownShard()
      if let unknown = filter.unknownDatabase { Message.print("aionctl: \(unknown.message)") }
    }
  }

  private func listNew(
    after now: LogIndex, _ filter: inout ChangeFilter, on plane: RemoteControlPlane
  ) async throws {
    try filter.requireKnownShard()
    guard follow else {
      let newest = now == .zero ? "there is no change yet" : "the newest change is \(now)"
      return Message.print(
        "aionctl: \(newest); list earlier ones with --from, or wait for new ones with --follow")
    }
    var start = now.next
    if node != nil {
      let state = try await plane.snapshot()
      filter.begin(at: state)
      start = state.applied.next
    }
    try await list(from: start, through: nil, &filter, on: plane)
  }

  /// - Parameter last: nil to go on for ever.
  private func list(
    from start: LogIndex, through last: LogIndex?, _ filter: inout ChangeFilter,
    on plane: RemoteControlPlane
  ) async throws {
    func isWanted(_ index: LogIndex) -> Bool { last.map { index <= $0 } ?? true }
    // Only the beginning may be missing: a gap in the list is refused.
    var (next, maySkip) = (start, first == 0)
    var hasLeft = false
    let era = plane.era
    let names = connection.printing.format == .table ? await TableNames(on: plane) : nil
    while isWanted(next) {
      do throws(ClusterError) {
        let reason = try await plane.followWhileCurrent(from: next, in: era) { page in
          var lines: [UInt8] = []
          for change in page.changes where isWanted(change.index) {
            if filter.accepts(change), let line = line(for: change, names) {
              lines += line.utf8
              lines.append(UInt8(ascii: "\n"))
            }
          }
          if !lines.isEmpty { StandardOutput.write(lines) }
          if page.through >= next { hasLeft = false }
          (next, maySkip) = (max(next, page.through.next), false)
          return isWanted(next)
        }
        // Without a leader every member is left in turn, which is said once.
        if !hasLeft { Message.print("aionctl: \(reason); trying the other members") }
        hasLeft = true
        // A list that has an end does not wait for a leader for ever.
        if !follow { _ = try await plane.answer(to: .versions) }
      } catch {
        switch error {
        case .compacted(_, let oldest) where maySkip && oldest > next:
          next = oldest
          Self.sayOldest(oldest)
        case .cancelled where !isWanted(next): return
        case .unreachable where follow:
          // With --follow, the loop goes on at another server when one is lost. This call fails if
          // there is no other, and needs no leader.
          _ = try await plane.reading(.local(atLeast: .zero)).answer(to: .versions)
        default: throw error
        }
      }
    }
  }

  /// Says from which index on changes are known, unless all are.
  static func sayOldest(_ oldest: LogIndex) {
    guard oldest > LogIndex(1) else { return }
    Message.print(
      "aionctl: changes before entry \(oldest) are no longer kept by this server; aionlog history "
        + "reads those that are still in the log")
  }

  private func line(for change: Change, _ names: TableNames?) -> String? {
    let showsSessions = sessions ?? (connection.printing.format == .json)
    guard showsSessions || !change.isOfSession else { return nil }
    switch connection.printing.format {
    case .table:
      let refusal =
        if case .failure(let error) = change.outcome { "  refused: \(error.message)" } else { "" }
      let time = change.isTimeKnown ? "  \(change.proposedAt)" : ""
      var batch = change.batch
      if !showsSessions { batch.stamp = nil }
      let words = "\(batch)\(refusal)"
      return "\(change.index)\(time)  \(names?.put(into: words) ?? words)\(change.origin)".fitted
    case .json:
      return json(change)
    }
  }

  /// A JSON object on one line, for programs that read line by line.
  private func json(_ change: Change) -> String {
    let batch = change.batch
    var object = JSONValue.object([
      .init("commands", .list(batch.commands.map { .text($0.description) })),
      .init("fields", .list(batch.commands.map(\.fields))),
      .init("index", .unsigned(change.index.rawValue)),
    ])
    if change.isTimeKnown { object.add("proposed", .text("\(change.proposedAt)")) }
    if case .failure(let error) = change.outcome { object.add("refused", .text(error.description)) }
    object.add(session: batch.stamp?.session)
    object.add("author", batch.origin?.author.map { .text($0.description) })
    object.add("cause", batch.origin?.cause.map(JSONValue.text))
    return object.description
  }
}

extension Change {
  /// Author and cause, for the end of a line.
  fileprivate var origin: String {
    (batch.origin?.author.map { "  by \($0)" } ?? "")
      + (batch.origin?.cause.map { "  because \(JSONValue.text($0))" } ?? "")
  }

  fileprivate var isTimeKnown: Bool { proposedAt != .epoch }

  /// Whether the change only opens or closes sessions of clients.
  var isOfSession: Bool { batch.commands.allSatisfy(\.isOfSession) }
}
