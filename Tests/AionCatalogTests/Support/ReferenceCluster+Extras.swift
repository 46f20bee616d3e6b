import AionCatalog
import AionModel
import Testing

/// The records of feature level 2 that move no version.
struct ReferenceExtras: Equatable {
  /// By their names in lower case.
  var policies: [String: PlacementPolicy] = [:]
  var attached: [PolicyTarget: String] = [:]
  var attributes: [NodeID: [String: String]] = [:]
  /// In the order of databases and keys, and without their expiries.
  var metadata: [MetadataEntry] = []
  /// Also those of hidden keys.
  var expiries: [MetadataKey: ReferenceExpiry] = [:]
  /// The next number of each sequence.
  var sequences: [[UInt8]: Int] = [:]
  var indexes: Set<IndexDefinition> = []
  var starts: [TxnID: TxnStart] = [:]
  var isPaused = false
  var room = 256 << 20
  var awaitsConfirmation = false
  var barred: Set<NodeID> = []
}

extension ReferenceExtras {
  init(_ snapshot: ClusterSnapshot) {
    for policy in snapshot.policies() { policies[policy.name.lowercased()] = policy }
    for table in snapshot.tables() { attached[.table(table.key)] = table.policy }
    for (_, stored) in snapshot.policyAttachments.elements {
      attached[stored.record.target] = stored.record.policy
    }
    for (node, _) in snapshot.nodeAttributeRecords.elements {
      let pairs = snapshot.attributes(of: node).map { ($0.key, $0.value) }
      attributes[node] = Dictionary(uniqueKeysWithValues: pairs)
    }
    metadata = snapshot.metadataRecords.elements.map(\.value.record.entry).map {
      MetadataEntry(database: $0.database, key: $0.key, value: $0.value, index: $0.index)
    }
    for (key, stored) in snapshot.expiries.elements {
      expiries[key] = ReferenceExpiry(expiry: stored.record.expiry, since: stored.record.since)
    }
    for (name, stored) in snapshot.sequences.elements { sequences[name.bytes] = stored.record.next }
    indexes = Set(snapshot.indexRecords.elements.map(\.value.record.definition))
    for (txn, _) in snapshot.txnStarts.elements { starts[txn] = snapshot.start(of: txn) }
    barred = Set(snapshot.cluster.barredNodes)
    isPaused = snapshot.isMaintenancePaused
    room = snapshot.metadataRoom.bytes
    awaitsConfirmation = snapshot.awaitsConfirmation
  }
}

extension ReferenceCluster {
  mutating func applyToExtras(_ command: Command, at index: UInt64) throws(ClusterError) {
    switch command {
    case .setPolicy(var policy):
      try checkName(policy.name, "the name of a policy")
      if policy.voters < 1 { throw Refusals.invalidArgument("a policy needs at least one voter") }
      if policy.voters > 32 { throw Refusals.overLimit(("voters of a policy", policy.voters, 32)) }
      try check(policy.requiredAttributes, keys: policy.spreadAttributes)
      try check(policy.leasePreferences, keys: [])
      if let old = extras.policies[policy.name.lowercased()] { policy.name = old.name }
      extras.policies[policy.name.lowercased()] = policy
    case .dropPolicy(let name):
      let spelling = try spelling(ofPolicy: name)
      let all: [PolicyTarget] =
        [.cluster] + databases.map(\.id).sorted().map { .database($0) }
        + tables.map { .table($0.key) }
      let users = all.filter { extras.attached[$0] == spelling }
      if let first = users.first { throw Refusals.policyInUse((name, first, users.count - 1)) }
      extras.policies[name.lowercased()] = nil
    case .attachPolicy(let name, let target):
      if case .table(let key) = target { _ = try place(ofTable: key) }
      if case .database(let id) = target { _ = try place(of: id) }
      extras.attached[target] = try spelling(ofPolicy: name)
    case .setNodeAttributes(let node, let attributes, let removed):
      try check(attributes, keys: removed)
      try checkExists(node)
      var own = extras.attributes[node] ?? [:]
      for key in removed { own[key] = nil }
      for attribute in attributes { own[attribute.key] = attribute.value }
      extras.attributes[node] = own.isEmpty ? nil : own
    case .setMaintenancePaused(let isPaused): extras.isPaused = isPaused
    case .putMetadata(let key, let value, let database, let expected):
      try store(value, at: key, in: database, expecting: expected, index: index)
      extras.expiries[MetadataKey(database: database, bytes: key)] = nil
    case .deleteMetadata(let key, let database, let expected):
      try removeMetadata(key, database, expected)
    default: Issue.record("ReferenceCluster lacks the rules of \(command.kind)")
    }
  }

  func check(_ condition: StateCondition) throws(ClusterError) {
    func entries(in database: DatabaseID) -> [MetadataEntry]? {
      let exists = database == 0 || databases.contains { $0.id == database }
      return exists ? extras.metadata.filter { $0.database == database } : nil
    }
    let holds: Bool
    switch condition.fact {
    case .key(let key, let index):
      if key.bytes.isEmpty { throw Refusals.invalidArgument("the key is empty") }
      holds =
        entries(in: key.database).map { $0.first { $0.key == key.bytes }?.index ?? 0 } == index
    case .prefix(let prefix, let count, let highest):
      if prefix.bytes.isEmpty { throw Refusals.invalidArgument("the prefix is empty") }
      let found = entries(in: prefix.database)?.filter { $0.key.starts(with: prefix.bytes) }
      holds = found?.count == count && found?.map(\.index).max() ?? 0 == highest
    case .range(let range, let count, let highest):
      let found = entries(in: range.database)?.filter {
        !$0.key.lexicographicallyPrecedes(range.start)
          && range.end.map($0.key.lexicographicallyPrecedes) ?? true
      }
      holds = found?.count == count && [nil, found?.map(\.index).max() ?? 0].contains(highest)
    case .rows: preconditionFailure("no random run checks rows")
    case .database(let reference, let record):
      holds = databases.first { [.id($0.id), .name($0.name)].contains(reference) } == record
    case .table(let name, let id):
      let found = tables.first { name == .init($0.name, in: $0.key.database, schema: $0.schema) }
      holds = found?.key.relation == id
    }
    let words = "\(Command.check(condition))".dropFirst("check that ".count)
    if !holds { throw Refusals.conditionFailed(String(words)) }
  }

  /// The nearest policy of a table.
  func policy(of table: TableKey) -> PlacementPolicy? {
    let targets: [PolicyTarget] = [.table(table), .database(table.database), .cluster]
    let names = targets.compactMap { extras.attached[$0] }
    return names.first.flatMap { extras.policies[$0.lowercased()] }
  }

  /// Leaves the key's expiry as it is.
  mutating func store(
    _ value: [UInt8], at key: [UInt8], in database: DatabaseID, expecting expected: LogIndex? = nil,
    index: UInt64, reserve: Int = 0
  ) throws(ClusterError) {
    let before = usedRoom
    try removeMetadata(key, database, expected)
    extras.metadata.append(
      MetadataEntry(database: database, key: key, value: value, index: LogIndex(index)))
    extras.metadata.sort { ($0.database, $0.key.hexadecimal) < ($1.database, $1.key.hexadecimal) }
    if usedRoom > max(before, extras.room + reserve) {
      throw Refusals.overLimit(("bytes of all metadata", usedRoom, extras.room + reserve))
    }
  }

  /// An index of a random run has a prefix of two bytes, one field of one byte, and no entry.
  var usedRoom: Int {
    extras.metadata.reduce(131 * extras.indexes.count) { $0 + $1.key.count + $1.value.count + 128 }
  }

  private mutating func removeMetadata(
    _ key: [UInt8], _ database: DatabaseID, _ expected: LogIndex?
  ) throws(ClusterError) {
    try checkKey(key, database, expected)
    extras.metadata.removeAll { $0.database == database && $0.key == key }
  }

  func checkKey(
    _ key: [UInt8], _ database: DatabaseID, _ expected: LogIndex?
  ) throws(ClusterError) {
    if key.isEmpty { throw Refusals.invalidArgument("the key is empty") }
    if database != 0 { _ = try place(of: database) }
    let current = extras.metadata.first { $0.database == database && $0.key == key }?.index ?? 0
    if let expected, expected != current {
      let subject =
        "metadata \"\(key.escaped)\"" + (database == 0 ? "" : " of database \(database)")
      throw Refusals.changedSince((subject, expected, current))
    }
  }

  func spelling(ofPolicy name: String?) throws(ClusterError) -> String? {
    guard let name else { return nil }
    try checkName(name, "the name of a policy")
    guard let policy = extras.policies[name.lowercased()] else {
      throw Refusals.unknownPolicy(name)
    }
    return policy.name
  }

  func checkExists(_ node: NodeID) throws(ClusterError) {
    if !nodes.contains(where: { $0.id == node }) { throw .unknownNode(node) }
  }

  func checkName(_ name: String, _ subject: String) throws(ClusterError) {
    if name.isEmpty { throw Refusals.invalidArgument("\(subject) is empty") }
    if name.contains("\t") { throw Refusals.invalidArgument("\(subject) has a control character") }
  }

  private func check(_ attributes: [NodeAttributeConstraint], keys: [String]) throws(ClusterError) {
    var texts = attributes.map { ($0.key, "the key of an attribute") }
    texts += attributes.map { ($0.value, "the value of an attribute") }
    texts += keys.map { ($0, "the key of an attribute") }
    for (text, subject) in texts {
      try checkName(text, subject)
      if text.contains(where: { $0 == " " || $0 == "," || $0 == "=" }) {
        throw Refusals.invalidArgument(
          "\(subject) has a space, a comma or an equals sign: \"\(text)\"")
      }
    }
  }
}
