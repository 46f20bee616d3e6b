import AionModel
import AionPlane

/// What one attempt of a transaction has read and written so far, and the batch that commits it.
///
/// The store knows no open transactions, only batches that apply as a whole or not at all. So the
/// draft turns each read into a condition, and each write into a command. The invariant is that
/// every answer which the closure has got from the store is covered by a condition of the batch.
///
/// For example, a closure reads `account/anna`, which was last written at index 3, and puts a new
/// balance. The batch is then "check that `account/anna` has index 3; put `account/anna`". If
/// somebody has written that key meanwhile, the check fails, and the put does not apply.
struct TransactionDraft {
  /// The conditions of all reads so far. The next read sends a copy, with its own subject added.
  private(set) var reads = CheckedRead()
  private(set) var hasWrites = false
  /// The versions of the catalog, once the closure has read it through the control plane and not
  /// through the edit. Such a read has no condition of its own, so the commit expects these
  /// versions to be unchanged.
  private(set) var catalog: VersionPair?
  /// The writes, and the reads of the catalog between them.
  private(set) var commands: [Command] = []
  /// How many commands and steps there were when the last read began. The condition of a read of
  /// the catalog is inserted there, because another task may have added writes since.
  private var placeOfRead = (command: 0, step: 0)
  /// At least the length of the encoded batch.
  private(set) var length = Self.reserve

  var writes = OwnWrites()
  var readValues = ReadValues()
  var picks: [Picks.Pick] = []
  var pickedKeys: Set<MetadataKey> = []
  /// A nil value stands for a key without one.
  private var fetched = OrderedTree<MetadataKey, [UInt8]?>()
  /// The additions to keys whose values are not known. A read of such a key turns them into a
  /// value in `writes`.
  private var additions = OrderedTree<MetadataKey, [Addition]>()
  /// The keys that were read with an expiry, or that the transaction has given one.
  private var expiring: Set<MetadataKey> = []
  /// Whether a write may have replaced an earlier put.
  private var hasRewrites = false
  /// The feature level of the state that has answered the last read.
  private(set) var level = FeatureLevel.floor
  private var counts: [MetadataRange: Int] = [:]
  /// The databases that the transaction drops or brings back.
  private var unreadable: [DatabaseID: ClusterError] = [:]

  /// Room for the session, the author and the cause.
  private static var reserve: Int { 16 << 10 }
  /// The most bytes of a command about one key, besides its key and value.
  private static var framing: Int { 40 }
  /// The further bytes of an expiry, and of the numbers of an addition.
  private static var longestNumbers: Int { 64 }

  /// The batch to commit. The conditions on keys come first, because they describe the state before
  /// the transaction's writes.
  var batch: CommandBatch {
    var all: [Command] = []
    all.reserveCapacity(reads.conditions.count + commands.count)
    for condition in reads.conditions { all.append(.check(condition.onPrefixIfPossible)) }
    all += hasRewrites ? commands.withoutReplacedPuts : commands
    return CommandBatch(all, expecting: catalog?.catalog, placementEpoch: catalog?.placement)
  }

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
    writes.value(of: key) ?? fetched[key]
  }

  /// The same, and notes that the closure gets it.
  mutating func value(of key: MetadataKey, readAs type: ValueType) -> [UInt8]?? {
    let known = knownValue(of: key)
    if case let bytes?? = known { readValues.note(bytes, at: key, readAs: type) }
    return known
  }

  func hasReadExpiring(_ key: MetadataKey) -> Bool {
    !expiring.isEmpty && expiring.contains(key) && readValues.hasReading(at: key)
  }

  func keysWithAdditions(in range: MetadataRange) -> [[UInt8]] {
    additions.elements(in: range).map(\.key.bytes)
  }

  /// Nil if the range must be counted.
  func knownCount(of range: MetadataRange) -> Int? { counts[range] }

  /// - Returns: The question for this subject, with all earlier reads.
  mutating func beginRead(of subject: CheckedRead.Subject) -> CheckedRead {
    placeOfRead = (commands.count, reads.steps.count)
    var read = reads
    read.subject = subject
    return read
  }

  mutating func note(
    _ answer: CheckedRead.Answer, about subject: CheckedRead.Subject
  ) throws(ClusterError) {
    noteState(of: answer)
    switch subject {
    case .nothing: break
    case .key(let key):
      guard let condition = answer.condition else { return }
      try note(answer.page.entries.first, at: key, checkedBy: condition)
    case .keys(let keys, let database):
      var found = answer.page.entries[...]
      for bytes in keys.prefix(answer.counts.first ?? 0) {
        let key = MetadataKey(database: database, bytes: bytes)
        let entry = found.first?.key == bytes ? found.popFirst() : nil
        let own = StateCondition(.key(key, index: entry?.index ?? .zero))
        try note(entry, at: key, checkedBy: answer.condition ?? own)
      }
    case .prefix: preconditionFailure("a transaction lists a range, and never a prefix")
    case .rows, .rowCount: preconditionFailure("the reader of an index makes its condition")
    case .listing(let query): _ = try note(answer, listing: query)
    case .counts(let ranges): try note(answer, counting: ranges)
    case .database, .table:
      guard let condition = answer.condition else { return }
      try noteStep(.check(condition), at: placeOfRead.step)
      commands.insert(.check(condition), at: placeOfRead.command)
    }
  }

  /// For a key of the state that has answered the earlier reads.
  mutating func note(held entry: MetadataEntry?, at key: MetadataKey) throws(ClusterError) {
    if entry?.expiry != nil { expiring.insert(key) }
    try note(entry, at: key, checkedBy: StateCondition(.key(key, index: entry?.index ?? .zero)))
  }

  /// For a row that the condition of its listing covers. So an index listing claims only its rows.
  mutating func noteRow(_ value: [UInt8], at key: MetadataKey) {
    if !writes.names(key) { fetched.updateValue(value, forKey: key) }
  }

  /// For a listing of which the commit checks only the entry that is picked.
  mutating func noteWithoutChecking(_ answer: CheckedRead.Answer) throws(ClusterError) {
    noteState(of: answer)
    if let condition = answer.condition { try add(condition) }
  }

  private mutating func noteState(of answer: CheckedRead.Answer) {
    reads.checkedAt = answer.page.index
    level = answer.level
    for entry in answer.page.entries where entry.expiry != nil {
      expiring.insert(MetadataKey(of: entry))
    }
  }

  private mutating func note(
    _ entry: MetadataEntry?, at key: MetadataKey, checkedBy condition: StateCondition
  ) throws(ClusterError) {
    fetched.updateValue(entry?.value, forKey: key)
    try makeRoom(for: key.bytes.count)
    if reads.conditions.isEmpty { reads.conditions.reserveCapacity(4) }
    reads.conditions.append(condition)
    for addition in takeAdditions(to: key) { try note(addition) }
  }

  /// - Parameter query: The listing that the closure has asked for. The member may have been asked
  ///   for more entries, to make up for those that the transaction has deleted.
  /// - Returns: The entries with the transaction's own writes, and the part of the range that they
  ///   cover. The commit checks the stored keys of that part only.
  mutating func note(
    _ answer: CheckedRead.Answer, listing query: RangeQuery
  ) throws(ClusterError) -> OwnWrites.Listed {
    noteState(of: answer)
    let listed = writes.overlaying(answer.page, of: query)
    let seen = answer.page.entries.filter { listed.extent.contains(MetadataKey(of: $0)) }
    let highest = seen.map(\.index).max() ?? .zero
    let own = StateCondition(.range(listed.extent, count: seen.count, highest: highest))
    try add(answer.condition ?? own)
    return listed
  }

  private mutating func note(
    _ answer: CheckedRead.Answer, counting ranges: [MetadataRange]
  ) throws(ClusterError) {
    for (range, count) in zip(ranges, answer.counts) {
      counts[range] = count
      try add(answer.condition ?? StateCondition(.range(range, count: count, highest: nil)))
    }
  }

  mutating func note(_ versions: VersionPair) throws(ClusterError) {
    guard versions == catalog ?? versions else { throw .catalogChanged }
    catalog = versions
  }

  /// Adds a condition, and merges it with the previous one if it can. So all pages of a listing
  /// need only one condition, and so do repeated listings that each reach a little further.
  mutating func add(_ condition: StateCondition) throws(ClusterError) {
    guard case .range(let range, _, _) = condition.fact else {
      if reads.conditions.last == condition { return }
      try makeRoom(for: condition.lengthOfRows)
      return reads.conditions.append(condition)
    }
    try makeRoom(for: range.start.count + (range.end?.count ?? 0))
    guard let both = reads.conditions.last?.joined(with: condition) else {
      return reads.conditions.append(condition)
    }
    reads.conditions[reads.conditions.count - 1] = both
  }
}

// MARK: - Writing

extension TransactionDraft {
  mutating func add(_ command: Command) throws(ClusterError) {
    switch command.keys {
    case .writes(.expire), .drawsNumbers, .changesIndex:
      throw Refusals.invalidArgument("a transaction takes no \(command.kind)")
    case .writes(let write): try note(write)
    // If the caller's own condition failed, the transaction would take that for a conflict, and run
    // the closure again in vain.
    case .reads: throw Self.refusal(of: command)
    case .bookkeeping:
      // If the idempotency key were known already, the batch would be skipped, and the transaction
      // would report a commit that has written nothing.
      guard command.idempotencyKey == nil else { throw Self.refusal(of: command) }
      try noteStep(command, at: reads.steps.count)
    case .catalog, .purgesDatabase: try noteStep(command, at: reads.steps.count)
    case .dropsDatabase(let id):
      unreadable[id] = .unknownDatabase(.id(id))
      try noteStep(command, at: reads.steps.count)
    case .undropsDatabase(let id):
      unreadable[id] = Refusals.invalidArgument(
        "the transaction brings database \(id) back; read its keys in a later one")
      try noteStep(command, at: reads.steps.count)
    }
    if commands.isEmpty { commands.reserveCapacity(4) }
    commands.append(command)
    hasWrites = true
  }

  private mutating func note(_ write: KeyWrite) throws(ClusterError) {
    switch write {
    case .put(let key, let value, _): try note(value, at: key)
    case .delete(let key, _): try note(nil, at: key)
    case .putExpiring(let key, let value, _, let expiry):
      try note(expiry, of: key)
      try note(value, at: key)
    case .add(let addition):
      try note(addition.expiry, of: addition.key)
      try addition.key.check(as: "key")
      try makeRoom(for: addition.key.bytes.count)
      try note(addition)
    case .renew(let key, _), .expire(let key): try makeRoom(for: key.bytes.count)
    case .deleteAll(let prefix):
      try prefix.check(as: "prefix")
      try noteDeletion(of: MetadataRange(under: prefix))
    case .deleteRange(let range):
      try range.checkForDeletion()
      try noteDeletion(of: range)
    }
  }

  private mutating func note(_ value: [UInt8]?, at key: MetadataKey) throws(ClusterError) {
    try key.check(as: "key")
    try require(value?.count ?? 0, atMost: Limits.metadataValueLength.bytes, "bytes of a value")
    try makeRoom(for: key.bytes.count + (value?.count ?? 0))
    _ = takeAdditions(to: key)
    if writes.set(key, to: value) { hasRewrites = true }
    if value == nil { try readValues.noteDeletion(of: key) }
  }

  private mutating func note(_ expiry: KeyExpiry?, of key: MetadataKey) throws(ClusterError) {
    try expiry?.checkTTL()
    length += Self.longestNumbers
    if expiry != nil { expiring.insert(key) }
  }

  private mutating func note(_ addition: Addition) throws(ClusterError) {
    let key = addition.key
    guard let value = knownValue(of: key) else {
      var waiting = takeAdditions(to: key)
      waiting.append(addition)
      return additions[key] = waiting
    }
    writes.set(key, to: try addition.sum(to: value).json)
  }

  private mutating func takeAdditions(to key: MetadataKey) -> [Addition] {
    additions.isEmpty ? [] : additions.removeValue(forKey: key) ?? []
  }

  private mutating func noteDeletion(of range: MetadataRange) throws(ClusterError) {
    try makeRoom(for: range.start.count + (range.end?.count ?? 0))
    hasRewrites = hasRewrites || writes.touches(range)
    writes.deleteAll(in: range)
    additions.removeAll(in: range)
    try readValues.noteDeletion(of: range)
  }

  private static func refusal(of command: Command) -> ClusterError {
    Refusals.invalidArgument("a transaction takes no \(command.kind); read a key instead")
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
  private var readRanges: [MetadataRange] {
    reads.conditions.compactMap { condition in
      if case .range(let range, _, _) = condition.fact { range } else { nil }
    }
  }

  /// Claims on all that the attempt has read. The next attempt holds them while its closure runs.
  /// It will pick other keys, so it need not wait for the picked ones.
  var readClaims: Turn.Claims {
    Turn.Claims(
      keys: fetched.elements.map(\.key).filter { !pickedKeys.contains($0) }, ranges: readRanges,
      hasCatalog: !reads.steps.isEmpty, writes: writes)
  }

  /// Claims on what the attempt has both read and written. If two transactions share such a key,
  /// the later commit would fail, so it waits for the earlier one and checks its reads again.
  var updateClaims: Turn.Claims {
    var keys: [MetadataKey] = []
    keys.reserveCapacity(fetched.count)
    for (key, _) in fetched.elements where writes.names(key) { keys.append(key) }
    return Turn.Claims(
      keys: keys, ranges: readRanges, hasCatalog: !reads.steps.allSatisfy(\.isCondition),
      writes: writes
    ).withoutUnwrittenRanges
  }
}
