import AionCatalog
import AionModel

/// What one attempt of a transaction has read and written so far.
struct TransactionDraft {
  /// As the next read sends them, without a subject.
  private(set) var reads = CheckedRead()
  private(set) var hasWrites = false
  /// The writes, and the reads of the catalog between them.
  private var commands: [Command] = []
  /// The numbers of commands and steps when the last read began. Another task may add more.
  private var placeOfRead = (command: 0, step: 0)
  /// At least the length of the encoded batch.
  private var length = Self.reserve

  // A nil value stands for a key that does not exist.
  private var fetched: [MetadataKey: [UInt8]?] = [:]
  private var written: [MetadataKey: [UInt8]?] = [:]
  private var listedPrefixes: Set<MetadataKey> = []
  private var deletedPrefixes: [MetadataKey] = []
  /// The databases that the transaction drops or brings back.
  private var unreadable: [DatabaseID: ClusterError] = [:]

  /// Room for the session, the author and the cause.
  private static var reserve: Int { 16 << 10 }
  /// The most bytes of a command about one key, besides its key and value.
  private static var framing: Int { 40 }

  /// The metadata was read as it is before the batch, so its conditions come first.
  var batch: CommandBatch { CommandBatch(reads.conditions.map { .check($0) } + commands) }

  private mutating func makeRoom(for bytes: Int) throws(ClusterError) {
    length += bytes + Self.framing
    try require(length, atMost: Limits.commandBatchLength.bytes, "bytes of a transaction")
    let count = reads.conditions.count + commands.count + 1
    try require(count, atMost: Limits.commandsPerBatch, "reads and writes of a transaction")
  }
}

// MARK: - Reading

extension TransactionDraft {
  func requireReadable(_ database: DatabaseID) throws(ClusterError) {
    if let refusal = unreadable[database] { throw refusal }
  }

  /// Nil if the key must be fetched.
  func knownValue(of key: MetadataKey) -> [UInt8]?? {
    if let own = written[key] { return .some(own) }
    return isDeleted(key) ? .some(nil) : fetched[key]
  }

  private func isDeleted(_ key: MetadataKey) -> Bool { deletedPrefixes.contains(where: key.starts) }

  mutating func beginRead(of subject: StateCondition.Fact, after: [UInt8]?) -> CheckedRead {
    placeOfRead = (commands.count, reads.steps.count)
    var read = reads
    read.subject = StateCondition(subject)
    read.after = after
    return read
  }

  mutating func note(
    _ answer: CheckedRead.Answer, about subject: StateCondition.Fact
  ) throws(ClusterError) {
    reads.checkedAt = answer.page.index
    guard let condition = answer.condition else { return }
    switch subject {
    case .key(let key, _):
      fetched[key] = .some(answer.page.entries.first?.value)
      try makeRoom(for: key.bytes.count)
      reads.conditions.append(condition)
    case .prefix(let prefix, _, _):
      guard listedPrefixes.insert(prefix).inserted else { return }
      try makeRoom(for: prefix.bytes.count)
      reads.conditions.append(condition)
    case .range, .database, .table:
      try noteStep(.check(condition), at: placeOfRead.step)
      commands.insert(.check(condition), at: placeOfRead.command)
    }
  }

  /// The stored entries under a prefix, as the transaction's own writes change them.
  func overlaying(
    _ stored: [MetadataEntry], under prefix: MetadataKey
  ) -> [(key: MetadataKey, value: [UInt8])] {
    var entries = stored.map {
      (key: MetadataKey(database: $0.database, bytes: $0.key), value: $0.value)
    }
    guard hasWrites else { return entries }
    entries.removeAll { written[$0.key] != nil || isDeleted($0.key) }
    for case (let key, let value?) in written where key.starts(with: prefix) {
      entries.append((key, value))
    }
    return entries.sorted { $0.key < $1.key }
  }
}

// MARK: - Writing

extension TransactionDraft {
  mutating func add(_ command: Command) throws(ClusterError) {
    if case .putMetadata(let key, let value, let database, _) = command {
      try note(value, at: MetadataKey(database: database, bytes: key))
    } else if case .deleteMetadata(let key, let database, _) = command {
      try note(nil, at: MetadataKey(database: database, bytes: key))
    } else if case .deleteMetadataPrefix(let prefix, let database) = command {
      try noteDeletion(of: MetadataKey(database: database, bytes: prefix))
    } else {
      try noteChangeOfCatalog(by: command)
    }
    commands.append(command)
    hasWrites = true
  }

  private mutating func note(_ value: [UInt8]?, at key: MetadataKey) throws(ClusterError) {
    try key.check(as: "key")
    try require(value?.count ?? 0, atMost: Limits.metadataValueLength.bytes, "bytes of a value")
    try makeRoom(for: key.bytes.count + (value?.count ?? 0))
    written[key] = .some(value)
  }

  private mutating func noteDeletion(of prefix: MetadataKey) throws(ClusterError) {
    try prefix.check(as: "prefix")
    try makeRoom(for: prefix.bytes.count)
    written = written.filter { !$0.key.starts(with: prefix) }
    deletedPrefixes.append(prefix)
  }

  private mutating func noteChangeOfCatalog(by command: Command) throws(ClusterError) {
    // A failed condition would count as a conflict, and a skipped batch as a commit.
    let isOnce = if case .applyOnce = command { true } else { false }
    guard !isOnce, !command.isCondition else {
      throw Refusals.invalidArgument("a transaction takes no \(command.kind); read a key instead")
    }
    if let id = command.subjects.droppedDatabase { unreadable[id] = .unknownDatabase(.id(id)) }
    if case .undrop(.database(let id), _) = command {
      unreadable[id] = Refusals.invalidArgument(
        "the transaction brings database \(id) back; read its keys in a later one")
    }
    try noteStep(command, at: reads.steps.count)
  }

  private mutating func noteStep(_ command: Command, at place: Int) throws(ClusterError) {
    try require(
      reads.steps.count + 1, atMost: CheckedRead.mostSteps,
      "reads and writes of the catalog in a transaction")
    try makeRoom(for: CommandBatch(command).encoded().count)
    reads.steps.insert(command, at: place)
  }
}

// MARK: - Turns

extension TransactionDraft {
  var hasListings: Bool { !listedPrefixes.isEmpty }

  /// All that it has read.
  var readClaims: [Turn.Claim] {
    (fetched.keys + Array(listedPrefixes)).map { .metadata($0) }
      + (reads.steps.isEmpty ? [] : [.catalog])
  }

  /// What it has both read and written. Of two commits that share one of these, the later fails.
  var updateClaims: [Turn.Claim] {
    var claims: [Turn.Claim] = reads.steps.allSatisfy(\.isCondition) ? [] : [.catalog]
    for key in fetched.keys where written[key] != nil { claims.append(.metadata(key)) }
    for prefix in listedPrefixes where written.keys.contains(where: { $0.starts(with: prefix) }) {
      claims.append(.metadata(prefix))
    }
    return claims
  }
}
