import AionCatalog
import AionLeadership
import AionModel
import AionRPC
import NIOHTTP1

/// Some records of a list.
struct ListPage<Record: Sendable>: Sendable {
  var items: [Record]
  var next: String?
  var index: LogIndex
}

extension Fields {
  func freshness() throws -> Freshness {
    let consistency = try take(
      "consistency", .choice(["linearizable", "local"]),
      "local: this member's state, without asking the leader.")
    let least: LogIndex? = try take(
      "atLeast", .id, "As local, but waits a second at most for this index.")
    // A linearizable read includes every index that a client can know.
    let isLocal = consistency == "local" || consistency == nil && least != nil
    return isLocal ? .local(atLeast: least ?? .zero) : .linearizable
  }

  func database() throws -> DatabaseID {
    try take("database", .id, "Without it: the cluster.") ?? .cluster
  }
}

extension Route {
  /// One record, or 404.
  private static func one<Key: Sendable, Record>(
    _ path: String, _ name: String, _ key: (String, Form<Key>), _ form: Form<Found<Record>>,
    find: @escaping @Sendable (ClusterSnapshot, Key) -> Record?
  ) -> Route {
    Route(.GET, "\(path)/{\(key.0)}", "get\(name)", "Read a \(name.lowercased()).", answer: form) {
      fields in
      let wanted = try fields.need(key.0, key.1)
      let freshness = try fields.freshness()
      return { call in
        let state = try await call.state(freshness)
        guard let record = find(state, wanted) else {
          throw Problem.missing("such \(name.lowercased())")
        }
        return Found(record: record, state: state)
      }
    }
  }

  /// The candidates after a key, in order. Those that are nil do not pass the filters.
  typealias Scan<Key, Record> =
    @Sendable (ClusterSnapshot, _ after: Key?) throws -> any Sequence<(Key, Record?)>

  /// A page ends after `limit` records, after 4 MiB of their values, or after 100,000 candidates.
  /// The last limit bounds the work of a filter that matches little; such a page may be empty.
  static func list<Key: Sendable, Record>(
    _ path: String, _ name: String, _ key: Form<Key>, _ form: Form<Found<Record>>,
    weight: @escaping @Sendable (Record) -> Int = { _ in 0 },
    scan: @escaping @Sendable (Fields) throws -> Scan<Key, Record>
  ) -> Route {
    let page = Form<ListPage<Found<Record>>>.shape("\(name)Page") {
      Property("items", .list(of: form)) { $0.items }
      Property(
        maybe: "next", .text, "Pass it as after, even if this page is empty; none on the last page."
      ) { $0.next }
      Property("index", .id, "Of the state. Changes after it begin at the next one.") { $0.index }
    }
    return Route(.GET, path, "list\(name)", "List the \(name.lowercased()).", answer: page) {
      fields in
      let candidates = try scan(fields)
      let after = try fields.take("after", key, "The next of the page before.")
      let limit =
        try fields.take("limit", .count(1...APILimits.longestPage), "100 by default.") ?? 100
      let freshness = try fields.freshness()
      let pins = try fields.take("pin", .flag, "Keep the state for the further pages.") == true
      let pinned: LogIndex? = try fields.take(
        "at", .id, "The index of the page with pin. 410 if the member no longer has that state.")
      @Sendable func read(from state: ClusterSnapshot) throws -> ListPage<Found<Record>> {
        var page = ListPage<Found<Record>>(items: [], index: state.applied)
        var last = Key?.none
        var seen = 0
        var length = 0
        for (own, record) in try candidates(state, after) {
          guard page.items.count < limit, seen < 100_000, length < 4 << 20 else {
            page.next = last.flatMap(key.text)
            break
          }
          // The last candidate, not the last match, so that the next page does not scan these
          // again.
          last = own
          seen = seen + 1
          length = length + (record.map(weight) ?? 0)
          if let record { page.items.append(Found(record: record, state: state)) }
        }
        return page
      }
      return { call in
        let state: ClusterSnapshot
        if let pinned {
          state = try await call.state(pinnedAt: pinned)
        } else {
          state = try await call.state(freshness)
        }
        // JSON has each value twice, and a few hundred bytes around it.
        let page = try await call.inTurn(length: {
          $0.items.reduce(0) { $0 + 2 * weight($1.record) + 256 }
        }) {
          try read(from: state)
        }
        if pins, page.next != nil { call.pin(state) }
        // Other requests go first. Long ones then wait for the budget, and not in front of short
        // ones.
        if call.share.isHeld { await Task.yield() }
        return page
      }
    }
  }

  static let reads: [Route] =
    catalog + metadata + placement + conditions + [space] + [
      Route(.GET, "/status", "getStatus", "The status of this member.", answer: .status) { _ in
        { call in
          let status = await call.source.status()
          return call.client.keys == nil ? status : status.ofMembersOnly
        }
      }.openToKeys { _, _ in }
    ]

  private static let catalog: [Route] = [
    list("/databases", "Databases", Form<DatabaseID>.id, .database) { fields in
      let name = try fields.take("name", .text)
      return { state, after in
        guard let name else {
          return state.databaseRecords.after(after).lazy.map { ($0.key, $0.value.record) }
        }
        return state.database(named: name).map { [($0.id, $0)] } ?? []
      }
    },
    one("/databases", "Database", ("database", .id), .database) { $0.database($1 as DatabaseID) },
    list("/roles", "Roles", .text, .role) { _ in
      { state, after in
        state.roleRecords.after(after.map(FoldedName.init)).lazy.map {
          ($0.value.record.name, $0.value.record)
        }
      }
    },
    one("/roles", "Role", ("name", .text), .role) { $0.role(named: $1) },
    list("/tables", "Tables", .table, .tableRecord, weight: { $0.definition.count }) { fields in
      let database: DatabaseID? = try fields.take("database", .id)
      let name = try fields.take("name", .text, "Needs database.")
      let schema = try fields.take("schema", .text, "With name, public by default.")
      return { state, after in
        guard let name else {
          return state.tableRecords.after(after).lazy.map { key, table in
            let isInSchema =
              schema.map { FoldedName($0) == FoldedName(table.record.schema) } ?? true
            return (
              key, database ?? key.database == key.database && isInSchema ? table.record : nil
            )
          }
        }
        guard let database else { throw Problem.invalid("\"name\" needs \"database\"") }
        return state.table(named: name, in: database, schema: schema ?? "public").map {
          [($0.key, $0)]
        } ?? []
      }
    },
    one("/tables", "Table", ("table", .table), .tableRecord) { $0.table($1) },
    list(
      "/transactions", "Transactions", Form<TxnID>.id, .transaction,
      weight: { $0.scope.shards.count * 64 }
    ) { fields in
      let isOpen = try fields.take("undecided", .flag) == true
      return { state, after in
        state.txnRecords.after(after).lazy.map {
          ($0.key, !isOpen || $0.value.record.decidedAt == nil ? $0.value.record : nil)
        }
      }
    },
    one("/transactions", "Transaction", ("txn", .id), .transaction) { $0.record($1) },
  ]

  private static let placement: [Route] = [
    list("/nodes", "Nodes", .node, .nodeRecord) { _ in
      { state, after in state.nodeRecords.after(after).lazy.map { ($0.key, $0.value.record) } }
    },
    one("/nodes", "Node", ("node", .node), .nodeRecord) { $0.node($1) },
    list("/shards", "Shards", .shard, .shardRecord) { fields in
      let table = try fields.take("table", .table)
      let node = try fields.take("node", .node, "Only those with a replica there.")
      return { state, after in
        state.shards(of: table, after: after).lazy.map { shard in
          (shard.key, node.map { shard.placement(on: $0) != nil } ?? true ? shard : nil)
        }
      }
    },
    one("/shards", "Shard", ("shard", .shard), .shardRecord) { $0.shard($1) },
    Route(
      .GET, "/shards/{shard}/why", "explainShard",
      "Why the replicas of a shard move now, or do not.", answer: .reasons
    ) { fields in
      let shard = try fields.need("shard", .shard)
      return { try await $0.askLeader(ForecastRequest.shard(shard)).notes }
    },
    Route(
      .GET, "/tables/{table}/route", "routeKey", "The shard of a row, and its last leader.",
      answer: .route
    ) { fields in
      let table = try fields.need("table", .table)
      let key = try fields.need("key", .bytes)
      let freshness = try fields.freshness()
      return { call in
        let state = try await call.state(freshness)
        return Found(record: try state.route(of: table, key: key), state: state)
      }
    },
    list("/policies", "Policies", .text, .policy) { _ in
      { state, after in
        state.policyRecords.after(after.map(FoldedName.init)).lazy.map {
          ($0.value.record.name, $0.value.record)
        }
      }
    },
    one("/policies", "Policy", ("name", .text), .policy) { $0.policy(named: $1) },
  ]
}

extension Form<Found<ShardRoute>> {
  fileprivate static let route = shape("Route") {
    Property("shard", .shard) { $0.record.shard }
    Property("leader", .node, "It may have lost the shard since, and then refuses.") {
      $0.record.node
    }
    Property("rpcEndpoint", .text) { $0.record.address }
    Property("epoch", .id) { $0.record.epoch }
    Property("isSealed", .flag, "The shard waits for a failover.") {
      $0.state.isSealed($0.record.shard)
    }
  }
}

extension Form<[String]> {
  static let reasons = shape("Reasons") { Property("reasons", .list(of: .text)) { $0 } }
}

extension OrderedTree {
  func after(_ key: Key?) -> Elements { elements(fromRank: key.map { rank(after: $0) } ?? 0) }
}

extension ClusterSnapshot {
  /// In the order of their keys.
  func shards(of table: TableKey?, after key: ShardKey?) -> some Sequence<ShardDescriptor> {
    let first = table.map { shardRecords.rank(of: ShardKey(table: $0, shard: 0)) } ?? 0
    let start = max(first, key.map { shardRecords.rank(after: $0) } ?? 0)
    return shardRecords.elements(fromRank: start).lazy.prefix {
      table ?? $0.key.table == $0.key.table
    }.map { $0.value.shard($0.key) }
  }
}
