package import AionModel

/// What a client with the role `keys` may do: read the cluster's own keys under some prefixes, and
/// write those under others.
///
/// Programs that share a store must not be able to harm each other. But the log has no rights: a
/// leader takes the requests that another member passes on as an admin's, and sessions and
/// idempotency keys are common to all clients. So the member that a client calls checks each key
/// that a request names, and moves the request's sessions and idempotency key into a space of the
/// credential's holder. What it passes on is then safe to run with any rights.
///
/// With `write=billing/ read=plans/`, a batch may check `plans/gold` and put `billing/42`. A
/// listing of `b` is refused even if only own keys begin with it, which its answer would show.
///
/// A prefix that ends in a letter or digit covers a key only where that word ends. So `tenant1` has
/// the keys `tenant1` and `tenant1/a`, and not `tenant10/a`.
///
/// The check cannot be in the state machine, because released commands cannot gain checks. The
/// member passes on only what it has encoded again (`KeyGate`). A session's id carries a hash of
/// its owner, so checking a session needs no state, which a follower may lack.
///
/// Rejected alternatives: Rights in the log need a quorum to revoke a credential. Filtering a wide
/// listing would hide a wrong prefix from its author. An owner in each stamp would cost every write
/// of every client.
package struct KeyRights: Hashable, Sendable {
  /// Prefixes that it may only read.
  package let readable: [[UInt8]]
  /// Prefixes that it may read and write.
  package let writable: [[UInt8]]
  /// The name of the token, or the common name of the certificate; empty if there is neither.
  package var holder = ""

  package static let roleName = "keys"

  /// An empty prefix gives no right: it is more likely an unset variable than a wish for all keys.
  package init(readable: [[UInt8]], writable: [[UInt8]]) {
    self.readable = readable.filter { !$0.isEmpty }
    self.writable = writable.filter { !$0.isEmpty }
  }

  package func held(by name: String?) -> KeyRights {
    var rights = self
    rights.holder = name ?? ""
    return rights
  }
}

extension KeyRights: CustomStringConvertible {
  /// `write under "billing/", and read under "plans/"`
  package var description: String {
    let parts = [("write", writable), ("read", readable)].filter { !$1.isEmpty }.map {
      "\($0) under " + $1.map { "\"\($0.escaped)\"" }.joined(separator: ", ")
    }
    return parts.isEmpty ? "use no key" : parts.joined(separator: ", and ")
  }

  /// - Parameter deed: Such as `read metadata "a"`.
  package func refusal(to deed: String) -> ClusterError {
    let rule = "; after a prefix that ends in a letter or digit, a key must end or have a separator"
    return .other(
      sqlState: "42501",  // insufficient_privilege
      message: "the role keys may not \(deed); this credential may only \(self)"
        + ((readable + writable).contains(where: \.endsInWord) ? rule : ""))
  }
}

// MARK: - Reads

extension KeyRights {
  package func check(reading key: MetadataKey) throws(ClusterError) { try check(read: .key(key)) }

  package func check(readingUnder prefix: MetadataKey) throws(ClusterError) {
    try check(read: .prefix(prefix))
  }

  package func check(reading range: MetadataRange) throws(ClusterError) {
    try check(read: .range(range))
  }

  private func check(read span: KeySpan) throws(ClusterError) {
    let isAllowed =
      switch span {
      case .key(let key): Self.covers(readable, key) || Self.covers(writable, key)
      case .prefix(let prefix): Self.covers(readable + writable, MetadataRange(under: prefix))
      case .range(let range): Self.covers(readable + writable, range)
      }
    guard isAllowed else { throw refusal(to: "read \(span.words)") }
  }

  private func check(scope: ReadScope) throws(ClusterError) {
    switch scope {
    case .nothing: break
    case .keys(let span): try check(read: span)
    case .catalog, .anything, .transaction: throw refusal(to: "read the catalog")
    }
  }

  package func check(_ query: some StateQuery) throws(ClusterError) {
    if let read = query as? CheckedRead { return try check(transaction: read) }
    switch query.scope {
    case .keys(let span): try check(read: span)
    case .nothing, .catalog, .anything, .transaction:
      throw refusal(to: "ask for \"\(type(of: query).name)\"")
    }
  }

  private func check(transaction read: CheckedRead) throws(ClusterError) {
    guard read.steps.isEmpty else { throw refusal(to: "use the catalog in a transaction") }
    for condition in read.conditions { try check(scope: condition.scope) }
    switch read.subject {
    case .nothing, .key, .prefix, .listing, .rows, .rowCount, .database, .table:
      try check(scope: read.scope)
    // The scope has only the first range, and a client may send others that are outside of it.
    case .counts(let ranges): for range in ranges { try check(reading: range) }
    // The scope also has the keys between them.
    case .keys(let keys, let database):
      // Without any key, the answer would still tell whether the database exists.
      if keys.isEmpty { try check(scope: .catalog) }
      for key in keys { try check(reading: MetadataKey(database: database, bytes: key)) }
    }
  }

  private static func covers(_ prefixes: [[UInt8]], _ key: MetadataKey) -> Bool {
    key.database.isCluster
      && prefixes.contains { $0 == key.bytes || covered(by: $0, around: key.bytes) != nil }
  }

  /// The prefix of `key` whose keys `prefix` covers without exception; nil if there is none.
  private static func covered(by prefix: [UInt8], around key: [UInt8]) -> [UInt8]? {
    guard key.starts(with: prefix) else { return nil }
    guard prefix.endsInWord else { return prefix }
    guard let next = key.dropFirst(prefix.count).first, next < 0x80, ![next].endsInWord else {
      return nil
    }
    return prefix + [next]
  }

  /// A range may span prefixes that adjoin, as a transaction joins two listings into one condition.
  private static func covers(_ prefixes: [[UInt8]], _ range: MetadataRange) -> Bool {
    guard range.database.isCluster else { return false }
    var rest = range
    for prefix in prefixes.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
      guard let bytes = covered(by: prefix, around: rest.start) else { continue }
      guard let end = MetadataRange(under: MetadataKey(database: .cluster, bytes: bytes)).end
      else { return true }
      rest = rest.from(end)
      if rest.isEmpty { return true }
    }
    return rest.isEmpty
  }
}

// MARK: - Writes

extension KeyRights {
  /// The batch that may be proposed for this client.
  ///
  /// - Throws: If it has anything but the holder's keys and sessions. The session of another counts
  ///   as expired, so that a client whose credential was narrowed opens one of its own.
  package func confined(
    _ batch: CommandBatch, using generator: inout some RandomNumberGenerator
  ) throws(ClusterError) -> CommandBatch {
    guard !writable.isEmpty else { throw refusal(to: "write") }
    // A conditional put is refused for its write, and not for the read of its condition.
    for command in batch.commands {
      if case .writes(let write) = command.keys { try check(write: write.span) }
    }
    var confined = batch
    for (place, command) in batch.commands.enumerated() {
      if command == .openSession {
        let session = SessionID(drawn: generator.next(), forOwner: hash(of: []))
        confined.commands[place] = .openRandomSession(session)
      } else if case .applyOnce(let key, let fingerprint) = command {
        confined.commands[place] = .applyOnce(key: own(key: key), fingerprint: fingerprint)
      } else {
        try check(command)
      }
    }
    if let session = batch.stamp?.session, !owns(session) { throw .sessionExpired(session) }
    return confined
  }

  private func check(_ command: Command) throws(ClusterError) {
    switch command.keys {
    // `confined` has checked these.
    case .writes: break
    case .drawsNumbers(let name): try check(write: .key(name))
    case .changesIndex(let prefix): try check(write: .prefix(prefix))
    // The refusal or the success of a condition would tell of the keys that it names.
    case .reads(let scope): try check(scope: scope)
    case .bookkeeping:
      guard case .closeSession(let session) = command else {
        throw refusal(to: "propose \(command.kind)")
      }
      guard owns(session) else { throw refusal(to: "close the session of another client") }
    case .catalog, .dropsDatabase, .undropsDatabase, .purgesDatabase:
      throw refusal(to: "propose \(command.kind)")
    }
  }

  private func check(write span: KeySpan) throws(ClusterError) {
    let isAllowed =
      switch span {
      case .key(let key): Self.covers(writable, key)
      case .prefix(let prefix): Self.covers(writable, MetadataRange(under: prefix))
      case .range(let range): Self.covers(writable, range)
      }
    guard isAllowed else { throw refusal(to: "write \(span.words)") }
  }
}

// MARK: - The holder's own space

extension KeyRights {
  private func owns(_ session: SessionID) -> Bool {
    session.owner == SessionID(drawn: 0, forOwner: hash(of: [])).owner
  }

  /// No header of HTTP can begin with a zero byte. A key of an invalid length stays invalid.
  private func own(key: [UInt8]) -> [UInt8] {
    guard (1...255).contains(key.count) else { return key }
    return [0] + String(hash(of: key), radix: 16).utf8 + [UInt8(ascii: ":")] + key.prefix(128)
  }

  /// So that it cannot replace the state that another client has pinned.
  package func own(_ pin: StatePin) -> StatePin {
    StatePin(ticket: hash(of: Array(String(pin.ticket).utf8)), index: pin.index)
  }

  /// The same on every member, and in every release. It does not depend on the secret, and for a
  /// holder with a name not on the prefixes, so a write can be repeated after both have changed.
  private func hash(of bytes: [UInt8]) -> UInt64 {
    let prefixes = writable.sorted { $0.lexicographicallyPrecedes($1) }
    let identity = holder.isEmpty ? [[]] + prefixes : [Array(holder.utf8)]
    let text = (identity + [bytes]).flatMap { "\($0.count):".utf8 + $0 }
    return UInt64(truncatingIfNeeded: text.withUnsafeBytes { SipHash.hash($0, key: (0, 0)) })
  }
}
