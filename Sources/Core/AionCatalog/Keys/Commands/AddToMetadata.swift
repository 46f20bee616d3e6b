public import AionModel
import AionText
import AionWire

/// Adds to the integer that a key has when the command is applied. So it needs no read, and no
/// other addition conflicts with it.
package struct Addition: Hashable, Sendable {
  package let key: MetadataKey
  package let amount: Int
  package let least: Int?
  package let most: Int?
  /// For a key that it creates, and with `isForExistingKey` for any key without an expiry.
  package let expiry: KeyExpiry?

  private var expiresExistingKey: Bool { expiry?.isForExistingKey == true }

  /// The expiry as a key stores it.
  var storedExpiry: KeyExpiry? {
    var stored = expiry
    stored?.isForExistingKey = false
    return stored
  }

  /// A bound refuses only a step towards it. So a counter that is above a lowered quota can shrink.
  ///
  /// - Parameter value: Nil if the key does not exist.
  package func sum(to value: [UInt8]?) throws(ClusterError) -> Int {
    guard let present = value == nil ? 0 : value.flatMap({ Int(json: $0) }) else {
      throw Refusals.invalidValue("\(key.words) is no integer, so nothing can be added to it")
    }
    let (sum, overflows) = present.addingReportingOverflow(amount)
    guard !overflows else { throw Refusals.overflow((key.words, present, amount)) }
    if amount > 0, let most, sum > most { throw Refusals.boundPassed((key.words, sum, most)) }
    if amount < 0, let least, sum < least { throw Refusals.boundPassed((key.words, sum, least)) }
    return sum
  }

  /// The put of its result.
  func put(of sum: Int) -> PutMetadata {
    PutMetadata(target: MetadataTarget(key: key, expected: nil), value: sum.json)
  }
}

extension Addition: CatalogCommand {
  static let kind = "addToMetadata"
  static let field: UInt32 = 68

  var levels: CommandLevels { .since(expiresExistingKey ? .expiresCounters : .addsToKeys) }
  var proposer: Proposer { .ofMetadata(in: key.database) }
  var hazards: [Hazard] { [] }
  var keys: CommandKeys { .writes(.add(self)) }
  var subjects: CommandSubjects { key.subjects }

  var fields: JSONFields {
    [
      "database": .identity(key.database), "key": .text(key.bytes.escaped),
      "amount": .number(Int64(amount)), "atLeast": least.map { .number(Int64($0)) },
      "atMost": most.map { .number(Int64($0)) }, "expiry": expiry?.json,
      "expiresExisting": expiresExistingKey ? .flag(true) : nil,
    ]
  }

  func write(to words: inout Words) {
    words.add("add \(amount) to \(key.words)")
    if let least { words.add(", at least \(least)") }
    if let most { words.add(", at most \(most)") }
    if let expiry {
      words.add("; if it \(expiresExistingKey ? "has no expiry" : "is new"), it \(expiry)")
    }
  }

  func encode(into writer: inout WireWriter) {
    key.encode(into: &writer)
    writer.sint(3, Int64(amount))
    if let least { writer.alwaysSint(4, Int64(least)) }
    if let most { writer.alwaysSint(5, Int64(most)) }
    if let expiry { writer.message(6) { expiry.encode(into: &$0) } }
    writer.bool(7, expiresExistingKey)
  }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    let key = try MetadataKey(message)
    var expiry = try KeyExpiry(field: 6, of: message)
    expiry?.isForExistingKey = try message.number(7) != 0
    return .addToMetadata(
      key.bytes, amount: Int(try message.signed(3) ?? 0), in: key.database,
      atLeast: try message.signed(4).map { Int($0) }, atMost: try message.signed(5).map { Int($0) },
      expiry: expiry)
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    try key.check(as: "key")
    try expiry?.checkForLog()
    let value = state.snapshot.metadataValue(of: key)
    let sum = try sum(to: value)
    try put(of: sum).store(in: &state)
    guard let expiry = storedExpiry,
      value == nil || expiresExistingKey && state.snapshot.expiry(of: key) == nil
    else { return .sum(sum) }
    state.put(ExpiryRecord(key: key, expiry: expiry, since: state.index))
    return .sum(sum)
  }
}

extension Refusals {
  /// An addition would pass its `atMost` or its `atLeast`.
  public static let boundPassed = NamedRefusal("ZA143") {
    (addition: (key: String, sum: Int, bound: Int)) in
    "\(addition.key) would become \(addition.sum), which is "
      + "\(addition.sum > addition.bound ? "above" : "below") its bound of \(addition.bound)"
  }

  /// The result of an addition does not fit into 64 bits.
  public static let overflow = NamedRefusal("ZA144") {
    (addition: (key: String, present: Int, amount: Int)) in
    "\(addition.key) is \(addition.present), and the sum with \(addition.amount) does not fit "
      + "into 64 bits"
  }
}

extension CommandOutcome {
  package var sum: Int? { if case .sum(let sum) = self { sum } else { nil } }
}
