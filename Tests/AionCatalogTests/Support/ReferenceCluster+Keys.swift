import AionCatalog
import AionModel
import Foundation
import Testing

struct ReferenceExpiry: Equatable {
  let expiry: KeyExpiry
  var since: LogIndex
}

// Expiries, additions, ranges, sequences and indexes.
extension ReferenceCluster {
  mutating func applyToKeys(
    _ command: Command, at index: UInt64
  ) throws(ClusterError) -> CommandOutcome {
    var level: FeatureLevel = 7
    if case .addToMetadata(_, _, _, _, _, let expiry?) = command, expiry.isForExistingKey {
      level = 8
    }
    if case .changesIndex = command.keys { level = 8 }
    if case .dropUnfinishedIndex = command { level = 9 }
    if featureLevel < level { throw .needsFeatureLevel(level, current: featureLevel) }
    switch command {
    case .putExpiring(let bytes, let value, let database, let expected, let expiry):
      try check(expiry)
      let reserve = expiry?.isHold == true ? 256 << 10 : 0
      try store(value, at: bytes, in: database, expecting: expected, index: index, reserve: reserve)
      if let expiry {
        extras.expiries[MetadataKey(database: database, bytes: bytes)] = ReferenceExpiry(
          expiry: expiry, since: LogIndex(index))
      }
      if usedRoom > extras.room { return .usedReserve }
    case .renewMetadata(let bytes, let database, let expected):
      try checkKey(bytes, database, expected)
      let key = MetadataKey(database: database, bytes: bytes)
      guard extras.expiries[key]?.expiry.needsRenewal == true else {
        throw Refusals.invalidArgument("\(key.words) was not put as a key that is renewed")
      }
      extras.expiries[key]?.since = LogIndex(index)
    case .expireMetadata(let bytes, let database, let since):
      let key = MetadataKey(database: database, bytes: bytes)
      guard value(of: key) != nil, extras.expiries[key]?.since == since else { return .skipped }
      extras.metadata.removeAll { $0.database == database && $0.key == bytes }
    case .addToMetadata(let bytes, let amount, let database, let least, let most, let expiry):
      let key = MetadataKey(database: database, bytes: bytes)
      return .sum(try add(amount, to: key, bounds: (least, most), expiry, index))
    case .deleteMetadataRange(let start, let end, let database):
      if start.isEmpty, end == nil {
        throw Refusals.invalidArgument("the range has no bound, and would delete all keys")
      }
      if database != 0 { _ = try place(of: database) }
      extras.metadata.removeAll {
        $0.database == database && !$0.key.lexicographicallyPrecedes(start)
          && end.map($0.key.lexicographicallyPrecedes) ?? true
      }
    case .reserveNumbers(let name, let count, let first, let time):
      return .reserved(first: try reserve(count, of: name, from: first, at: time, Int(index)))
    case .buildIndex(let definition): extras.indexes.insert(definition)
    case .dropIndex(let definition): extras.indexes.remove(definition)
    // Its indexes have no keys, so one step builds them.
    case .dropUnfinishedIndex: break
    default: Issue.record("ReferenceCluster lacks the rules of \(command.kind)")
    }
    return .done
  }

  mutating func forgetExpiriesWithoutKey() {
    guard !extras.expiries.isEmpty else { return }
    let lasting = extras.expiries.filter { key, _ in
      value(of: key) != nil || drops[.database(key.database)]?.hidesKeys == true
    }
    extras.expiries = lasting
  }

  private func value(of key: MetadataKey) -> [UInt8]? {
    extras.metadata.first { $0.database == key.database && $0.key == key.bytes }?.value
  }

  private func check(_ expiry: KeyExpiry?) throws(ClusterError) {
    guard let expiry else { return }
    if let millis = expiry.ttlMillis, millis < 1 || millis > 3_153_600_000_000 {
      throw Refusals.invalidArgument("a TTL is from 1 ms to 100 years, not \(millis) ms")
    }
    let isRenewed = expiry.needsRenewal && expiry.ttl != nil && expiry.deadline == nil
    let hasDeadline = !expiry.needsRenewal && !expiry.isHold && expiry.deadline != nil
    if !isRenewed, !hasDeadline {
      throw Refusals.invalidArgument("an expiry has either a deadline, or a TTL for its renewals")
    }
  }

  private mutating func add(
    _ amount: Int, to key: MetadataKey, bounds: (least: Int?, most: Int?), _ expiry: KeyExpiry?,
    _ index: UInt64
  ) throws(ClusterError) -> Int {
    if key.bytes.isEmpty { throw Refusals.invalidArgument("the key is empty") }
    try check(expiry)
    let old = value(of: key)
    let text = String(decoding: old ?? Array("0".utf8), as: UTF8.self)
      .trimmingCharacters(in: CharacterSet(charactersIn: " \t\r\n"))
    guard let present = Int(text), "\(present)" == text else {
      throw Refusals.invalidValue("\(key.words) is no integer, so nothing can be added to it")
    }
    guard let sum = Int(exactly: Int128(present) + Int128(amount)) else {
      throw Refusals.overflow((key.words, present, amount))
    }
    if let most = bounds.most, sum > max(most, present) {
      throw Refusals.boundPassed((key.words, sum, most))
    }
    if let least = bounds.least, sum < min(least, present) {
      throw Refusals.boundPassed((key.words, sum, least))
    }
    try store(Array("\(sum)".utf8), at: key.bytes, in: key.database, index: index)
    if var expiry, old == nil || expiry.isForExistingKey && extras.expiries[key] == nil {
      expiry.isForExistingKey = false
      extras.expiries[key] = ReferenceExpiry(expiry: expiry, since: LogIndex(index))
    }
    return sum
  }

  private mutating func reserve(
    _ count: Int, of name: [UInt8], from first: Int, at time: WallTime?, _ index: Int
  ) throws(ClusterError) -> Int {
    if name.isEmpty { throw Refusals.invalidArgument("the name of a sequence is empty") }
    if count < 1 || count > 1_048_576 || first < 0 {
      throw Refusals.invalidArgument(
        "a sequence begins at 0 or above, and gives 1 to 1048576 numbers at once")
    }
    var start = max(first, extras.sequences[name] ?? 0)
    if index >= 1 << 40 { start = max(start, index) }
    var seconds = Int(time?.nanosecondsSince1970 ?? 0) / 1_000_000_000
    // Only a restored log counts its seconds from 1970. The others count them from 2025.
    if index < 1 << 50 { seconds -= 1_735_689_600 }
    let end = max(1 << 20, seconds, index / 1_048_576 + 1) * 1_048_576
    if end - start < count { throw Refusals.sequenceTooFar((name.escaped, start, end)) }
    extras.sequences[name] = start + count
    return start
  }
}
