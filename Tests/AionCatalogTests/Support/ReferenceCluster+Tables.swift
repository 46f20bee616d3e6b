import AionCatalog
import AionModel

/// A table without its policy. Each range has both of its ends.
struct ReferenceTable: Equatable {
  struct Range: Equatable {
    var shard: ShardID
    var start: [UInt8]
    var end: [UInt8]?

    func contains(_ value: [UInt8]) -> Bool {
      !value.lexicographicallyPrecedes(start)
        && (end.map { value.lexicographicallyPrecedes($0) } ?? true)
    }
  }

  var key: TableKey
  var schema: String
  var name: String
  var routing: TableRouting
  var ranges: [Range]
  var version: UInt64
  var definition: [UInt8]
  var leadership = LeadershipKind.recorded

  var quotedName: String { "\"\(schema).\(name)\"" }
}

extension ReferenceTable {
  init(_ table: TableDescriptor) {
    self.init(
      key: table.key, schema: table.schema, name: table.name, routing: table.routing,
      ranges: table.ranges.map { Range(shard: $0.shard, start: $0.start, end: $0.end) },
      version: table.version.rawValue, definition: table.definition, leadership: table.leadership)
  }
}

extension ReferenceCluster {
  mutating func applyToTables(
    _ command: Command, at index: UInt64
  ) throws(ClusterError) -> CommandOutcome {
    switch command {
    case .createTable(let request, let placements): return try create(request, placements, index)
    case .splitShard(let key, let point): return try split(key, at: point, index)
    case .renameTable(let key, let name, let schema):
      try checkName(name, "the name of a table")
      if let schema { try checkName(schema, "the name of a schema") }
      let place = try place(ofTable: key)
      let schema = schema ?? tables[place].schema
      if let taken = table(named: name, schema, in: key.database), taken.key != key {
        throw Refusals.tableExists(taken.quotedName)
      }
      if tables[place].name == name, tables[place].schema == schema { return .done }
      tables[place].name = name
      tables[place].schema = schema
      tables[place].version = index
    case .alterTable(let key, let definition, let expected):
      let place = try place(ofTable: key)
      let current = LogIndex(tables[place].version)
      if current != expected {
        throw Refusals.changedSince(("table \(key) \(tables[place].quotedName)", expected, current))
      }
      tables[place].definition = definition
      tables[place].version = index
    case .dropTable(let key):
      _ = try place(ofTable: key)
      try checkTransactions { $0.table == key }
      remove(key)
    case .dropIdleDatabase(let id):
      if id > 1, databases.contains(where: { $0.id == id }) {
        try checkTransactions { $0.database == id }
      }
      return try apply(.dropDatabase(id), at: index)
    case .dropUnusedRole(let name):
      let owned = databases.filter { $0.owner.lowercased() == name.lowercased() }
      if let role = roles.first(where: { $0.name.lowercased() == name.lowercased() }),
        let first = owned.min(by: { $0.id < $1.id })
      {
        throw Refusals.roleOwnsDatabase((role.name, first.name))
      }
      return try apply(.dropRole(name: name), at: index)
    case .startTxn(let scope, let coordinator, let time):
      for key in scope.shards { _ = try shard(key) }
      try checkExists(coordinator)
      let outcome = try apply(.beginTxn(scope), at: index)
      let txn = TxnID(lastTxn)
      extras.starts[txn] = TxnStart(txn: txn, coordinator: coordinator, time: time)
      return outcome
    default: try applyToHosts(command, at: index)
    }
    return .done
  }

  private mutating func create(
    _ request: CreateTableRequest, _ placements: [[ShardPlacement]], _ index: UInt64
  ) throws(ClusterError) -> CommandOutcome {
    try check(request)
    _ = try place(of: request.database)
    if let taken = table(named: request.name, request.schema, in: request.database) {
      if request.ifNotExists { return .createdTable(taken.key) }
      throw Refusals.tableExists(taken.quotedName)
    }
    let policy = try spelling(ofPolicy: request.policy)
    var key = TableKey(database: request.database, relation: request.id ?? 0)
    var hasShards: Bool { shards.contains { $0.key.table == key } }
    while request.id == nil {
      lastTable += 1
      key.relation = RelationID(lastTable)
      if !hasShards, drops[.table(key)] == nil { break }
    }
    if table(key) != nil || hasShards && request.routing != .modulo {
      throw Refusals.tableExists("\(key)")
    }
    var table = ReferenceTable(
      key: key, schema: request.schema, name: request.name, routing: request.routing, ranges: [],
      version: index, definition: request.definition)
    if request.routing == .modulo {
      if !placements.isEmpty { throw request.invalid("keeps its shards, and takes no placements") }
      if !hasShards { throw .tableWithoutShards(key) }
    } else {
      table.ranges = try addShards(placements, to: table, request)
    }
    table.leadership = try leadership(for: request, on: placements.joined().map(\.node).sorted())
    tables.append(table)
    drops[.table(key)] = nil
    tables.sort { $0.key < $1.key }
    extras.attached[.table(key)] = policy
    return .createdTable(key)
  }

  private func leadership(
    for request: CreateTableRequest, on nodes: [NodeID]
  ) throws(ClusterError) -> LeadershipKind {
    let kinds = nodes.map { hosting.hosts[$0]?.leadership ?? .recorded }
    if request.leadership == nil, kinds.contains(where: { $0 != kinds[0] }) {
      throw request.invalid("is placed on nodes with different kinds of leadership: name its kind")
    }
    let kind = request.leadership ?? kinds.first ?? .recorded
    if kind == .granted, extras.awaitsConfirmation { throw Refusals.unconfirmed(()) }
    for node in nodes where kind == .granted { try checkGrants(node) }
    return kind
  }

  private mutating func addShards(
    _ placements: [[ShardPlacement]], to table: ReferenceTable, _ request: CreateTableRequest
  ) throws(ClusterError) -> [ReferenceTable.Range] {
    if placements.isEmpty { throw Refusals.tableNotPlaced(table.quotedName) }
    var (points, count) = (request.splitPoints, request.shardCount)
    if count == nil, !points.isEmpty || request.routing == .key { count = points.count + 1 }
    if let count, count != placements.count {
      throw request.invalid("has placements for another number of shards")
    }
    if points.isEmpty {
      points = (1..<placements.count).map {
        Self.bytes(UInt64(placements.count).dividingFullWidth((UInt64($0), 0)).quotient)
      }
    }
    var ranges: [ReferenceTable.Range] = []
    for (place, own) in placements.enumerated() {
      let id = own.first?.shard ?? ShardID(UInt32(place))
      let shard = ShardDescriptor(key: ShardKey(table: table.key, shard: id), placements: own)
      try check(shard)
      replace(shard) { _ in PlacementEpoch(table.version) }
      ranges.append(
        .init(
          shard: id, start: place == 0 ? [] : points[place - 1],
          end: place < points.count ? points[place] : nil))
    }
    if ranges.map({ Int($0.shard.rawValue) }).sorted() != Array(ranges.indices) {
      throw request.invalid("must number its shards from 0, each once")
    }
    for node in placements.joined().map(\.node).sorted() { try checkExists(node) }
    return ranges
  }

  private func check(_ request: CreateTableRequest) throws(ClusterError) {
    try checkName(request.name, "the name of a table")
    try checkName(request.schema, "the name of a schema")
    let points = request.splitPoints
    if let count = request.shardCount, count > 16_384 {
      throw Refusals.overLimit(("shards of a table", count, 16_384))
    }
    for point in points { try check(point, of: request.routing) }
    if request.routing == .modulo, request.id == nil || request.shardCount != nil || points != [] {
      throw request.invalid("takes shards that exist: name their id, and no number or ranges")
    }
    if let count = request.shardCount {
      if count < 1 { throw request.invalid("needs at least one shard") }
      if points != [], count != points.count + 1 {
        throw request.invalid("needs one split point less than shards")
      }
    }
    let sorted = Set(points).sorted { $0.lexicographicallyPrecedes($1) }
    if points != sorted || points.contains([]) {
      throw request.invalid("needs split points that ascend, and are not empty")
    }
  }

  private func check(_ point: [UInt8], of routing: TableRouting) throws(ClusterError) {
    if routing == .hash, point.count != 8 {
      throw Refusals.invalidArgument("a split point of a hashed table has eight bytes")
    }
  }

  private mutating func split(
    _ key: ShardKey, at asked: [UInt8]?, _ index: UInt64
  ) throws(ClusterError) -> CommandOutcome {
    let old = try shard(key)
    let isGranted = kind(of: key) == .granted
    if isGranted, !extras.awaitsConfirmation { throw Refusals.otherLeadership((key, .granted)) }
    let new = addRange(to: key, from: try splitPoint(of: key, asked: asked), index)
    let voters = old.placements.filter { $0.role != .learner }
      .map { ShardPlacement(shard: new.shard, node: $0.node, role: $0.role) }
    if !isGranted { replace(old) { _ in PlacementEpoch(index) } }
    replace(ShardDescriptor(key: new, placements: voters)) { _ in PlacementEpoch(index) }
    return .split(new)
  }

  func splitPoint(of key: ShardKey, asked: [UInt8]?) throws(ClusterError) -> [UInt8] {
    guard let table = table(key.table),
      let place = table.ranges.firstIndex(where: { $0.shard == key.shard })
    else { throw Refusals.cannotSplit((key, "its table finds shards by their number")) }
    if asked == nil, table.routing == .key {
      throw Refusals.cannotSplit((key, "its table is ordered by key; name the key to split at"))
    }
    let range = table.ranges[place]
    let low = range.start.reduce(UInt128(0)) { $0 * 256 + UInt128($1) }
    let high = range.end?.reduce(UInt128(0)) { $0 * 256 + UInt128($1) } ?? UInt128(UInt64.max) + 1
    let point = asked ?? Self.bytes(UInt64(low + (high - low) / 2))
    try check(point, of: table.routing)
    let leavesNothing = point == range.start || table.routing == .hash && point == Self.bytes(0)
    if !range.contains(point) || leavesNothing {
      let reason = "0x\(point.hexadecimal) is not inside its range; aionctl tables show has that"
      throw Refusals.cannotSplit((key, reason))
    }
    return point
  }

  mutating func addRange(to key: ShardKey, from point: [UInt8], _ index: UInt64) -> ShardKey {
    guard var table = table(key.table),
      let place = table.ranges.firstIndex(where: { $0.shard == key.shard })
    else { preconditionFailure("\(key) has no range") }
    let range = table.ranges[place]
    let new = ShardKey(table: key.table, shard: ShardID(UInt32(table.ranges.count)))
    table.ranges[place].end = point
    table.ranges.insert(.init(shard: new.shard, start: point, end: range.end), at: place + 1)
    table.version = index
    tables = tables.map { $0.key == table.key ? table : $0 }
    return new
  }

  /// The shard of a row, in a table that has shards.
  func shard(of table: TableKey, holding row: [UInt8]) -> ShardDescriptor? {
    let own = shards.filter { $0.key.table == table }
    var hash: UInt64 = 14_695_981_039_346_656_037
    for byte in row { hash = (hash ^ UInt64(byte)) &* 1_099_511_628_211 }
    guard let record = self.table(table), record.routing != .modulo else {
      return own[Int(hash % UInt64(own.count))]
    }
    // SplitMix64 adds this constant before its finalizer.
    var mixer = SplitMix64(seed: hash &- 0x9E37_79B9_7F4A_7C15)
    let value = record.routing == .key ? row : Self.bytes(mixer.next())
    let owners = record.ranges.filter { $0.contains(value) }.map(\.shard)
    return own.first { [$0.key.shard] == owners }
  }

  mutating func remove(_ table: TableKey) {
    tables.removeAll { $0.key == table }
    shards.removeAll { $0.key.table == table }
    extras.attached[.table(table)] = nil
    hosting.changes = hosting.changes.filter { $0.key.table != table }
    hosting.revisions = hosting.revisions.filter { $0.key.table != table }
  }

  func table(_ key: TableKey) -> ReferenceTable? { tables.first { $0.key == key } }

  func place(ofTable key: TableKey) throws(ClusterError) -> Int {
    guard let place = tables.firstIndex(where: { $0.key == key }) else {
      throw Refusals.unknownTable("\(key)")
    }
    return place
  }

  func table(
    named name: String, _ schema: String, in database: DatabaseID
  ) -> ReferenceTable? {
    tables.first {
      $0.key.database == database && $0.name.lowercased() == name.lowercased()
        && $0.schema.lowercased() == schema.lowercased()
    }
  }

  private func checkTransactions(on isDropped: (ShardKey) -> Bool) throws(ClusterError) {
    for txn in txns where txn.decision == nil {
      for shard in txn.scope.shards where isDropped(shard) {
        throw Refusals.undecidedTransaction((txn.id, shard))
      }
    }
  }

  private static func bytes(_ number: UInt64) -> [UInt8] {
    (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * $0)) }
  }
}

extension CreateTableRequest {
  fileprivate func invalid(_ problem: String) -> ClusterError {
    Refusals.invalidArgument("table \"\(schema).\(name)\" \(problem)")
  }
}
