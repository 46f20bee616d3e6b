import AionCatalog
import AionModel
import AionPostgres
import AionRPC
import AionSQL

/// Runs queries on a control plane in memory, without a network.
struct Reader {
  var source: MemorySource
  var user = SessionUser("anna", as: .reader)
  var limits = QueryCursor.Limits()
  /// The version to read, or nil for the newest.
  var version: ClusterSnapshot?
  var nodes: NodeIndex?

  /// The session's replies, one line for each message. `|` separates the values of a row.
  func run(_ texts: String...) throws -> [String] {
    var session = Session(user: user)
    return try texts.flatMap { try run(.query($0), &session) }
  }

  /// The rows alone.
  func rows(_ text: String) throws -> [String] {
    let lines = try run(text)
    if let error = lines.first(where: { $0.hasPrefix("error") }) { return [error] }
    return lines.filter { $0.hasPrefix("row ") }.map { String($0.dropFirst(4)) }
  }

  func run(_ message: FrontendMessage, _ session: inout Session) throws -> [String] {
    var actions = session.handle(message)
    var lines: [String] = []
    while !actions.isEmpty {
      let action = actions.removeFirst()
      guard case .work(let work) = action else {
        lines += Transcript.lines(action)
        continue
      }
      actions = session.finished(outcome(of: work))
    }
    return lines
  }

  private func outcome(of work: Session.Work) -> Session.Outcome {
    do throws(PostgresError) {
      switch work {
      case .change: return .changed
      case .replicate: return .failed(.notOffered("a reader follows nothing"))
      case .open(let order):
        return .opened(
          try QueryCursor(
            order.query, order.values, in: version ?? source.snapshot, for: order.session,
            now: .epoch, limits: limits, server: ServerView(nodes: nodes)))
      case .read(let cursor, let maximum, let output):
        return .rows(try cursor.read(atMost: maximum, as: output))
      }
    } catch {
      return .failed(error)
    }
  }
}

/// Formats messages as readable lines.
enum Transcript {
  static func lines(_ action: Session.Action) -> [String] {
    switch action {
    case .send(.textRow(let values)):
      ["row " + values.map { $0 ?? "null" }.joined(separator: "|")]
    case .send(.rows(let part)): rows(part.bytes)
    case .send(.commandComplete(let tag)): [tag]
    case .send(.readyForQuery(let status)): ["ready \(status)"]
    case .send(.error(let error)): ["error \(error.sqlState) \(error.message)"]
    case .send(.notice(let notice)): ["notice \(notice.message)"]
    case .send(.rowDescription(let columns, _)):
      ["columns " + columns.map { "\($0.name) \($0.type.name)" }.joined(separator: ", ")]
    case .send(.parameterStatus(let name, let value)): ["\(name) is \(value)"]
    case .send(let message): ["\(message)"]
    case .work(let work): ["work \(work)"]
    case .close: ["close"]
    }
  }

  /// `DataRow` and `CopyData` as they go over the network.
  private static func rows(_ bytes: [UInt8]) -> [String] {
    var lines: [String] = []
    var place = 0
    let number = { (count: Int) -> Int in
      defer { place += count }
      return bytes[place..<place + count].reduce(0) { $0 << 8 | Int($1) }
    }
    while place < bytes.count {
      let letter = number(1)
      let length = number(4) - 4
      if letter == Int(UInt8(ascii: "d")) {
        lines.append("copy " + String(decoding: bytes[place..<place + length], as: UTF8.self))
        place += length
        continue
      }
      let values = (0..<number(2)).map { _ -> String in
        let length = number(4)
        if length == 0xFFFF_FFFF { return "null" }
        defer { place += length }
        return String(decoding: bytes[place..<place + length], as: UTF8.self)
      }
      lines.append("row " + values.joined(separator: "|"))
    }
    return lines
  }
}

extension MemorySource {
  /// Two databases, three nodes, four shards of two tables, three replicas each.
  static func sample() throws -> MemorySource {
    var commands: [Command] = [
      .role("anna", password: "secret"), .role("root", password: "other", isSuperuser: true),
      .createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"), createdAt: .epoch),
      .createDatabase(CreateDatabaseRequest(name: "bank", owner: "root"), createdAt: .epoch),
    ]
    for (place, node) in (["node-a", "node-b", "node-c"] as [NodeID]).enumerated() {
      commands.append(
        .upsertNode(NodeDescriptor(id: node, rpcEndpoint: "10.0.0.\(place + 1):7400")))
    }
    let source = try MemorySource(commands)
    for (name, relation) in [("shop", 100), ("bank", 200)] as [(String, RelationID)] {
      guard let database = source.snapshot.database(named: name) else { continue }
      for shard in 0..<2 as Range<UInt32> {
        let key = ShardKey(database: database.id, relation: relation, shard: ShardID(shard))
        try source.apply(
          CommandBatch(
            .upsertShard(
              ShardDescriptor(
                key: key,
                placements: [
                  ShardPlacement(
                    shard: key.shard, node: shard == 0 ? "node-a" : "node-b", role: .leader),
                  ShardPlacement(
                    shard: key.shard, node: shard == 0 ? "node-b" : "node-a", role: .follower),
                  ShardPlacement(shard: key.shard, node: "node-c", role: .learner),
                ]))))
      }
    }
    return source
  }
}
