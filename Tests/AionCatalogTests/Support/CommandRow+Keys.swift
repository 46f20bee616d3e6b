import AionCatalog
import AionModel

extension WallTime {
  /// In 2200, so that no control plane expires a key while a test runs.
  static let distant = WallTime(nanosecondsSince1970: 7_258_118_400_000_000_000)
  /// In 2027.
  static let present = WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000)
}

extension KeyExpiry {
  static let renewed = KeyExpiry.unlessRenewed(within: .seconds(86_400))

  static var hold: KeyExpiry {
    var expiry = renewed
    expiry.isHold = true
    return expiry
  }

  /// As a leader logs it in an addition, from feature level 8 on.
  var forAnyKey: KeyExpiry {
    var expiry = self
    expiry.isForExistingKey = true
    return expiry
  }
}

extension CommandGenerator {
  /// The state machine refuses one in eight.
  fileprivate mutating func expiry() -> KeyExpiry {
    let valid: [KeyExpiry] = [
      .renewed, .hold, .at(.distant),
      KeyExpiry(ttlMillis: 86_400_000, deadline: .distant, needsRenewal: false),
    ]
    let invalid: [KeyExpiry] = [
      .after(.seconds(86_400)), .unlessRenewed(within: .zero),
      KeyExpiry(ttlMillis: 1, deadline: .distant, needsRenewal: true),
    ]
    return oneIn(8) ? invalid[small(invalid.count)] : valid[small(valid.count)]
  }

  /// Mostly a key that has an expiry, which may be a hidden one.
  fileprivate mutating func expiringKey() -> MetadataKey {
    let keys = state.snapshot.expiries.elements.map(\.key)
    if !oneIn(6), let key = one(of: keys) { return key }
    let (bytes, database, _) = metadataTarget()
    return MetadataKey(database: database, bytes: bytes)
  }

  fileprivate mutating func addition() -> Command {
    let entries = state.snapshot.metadataRecords.elements.map(\.value.record.entry)
    func number(_ value: [UInt8]) -> Int? { Int(String(decoding: value, as: UTF8.self)) }
    let candidates = oneIn(4) ? entries : entries.filter { number($0.value) != nil }
    let entry = oneIn(5) ? nil : one(of: candidates)
    let (key, database, _) = metadataTarget()
    let isNegative = entry.flatMap { number($0.value) } ?? 0 < 0
    let amount: Int = oneIn(4) ? (isNegative ? .min : .max) : small(9) - 4
    return .addToMetadata(
      entry?.key ?? key, amount: amount, in: entry?.database ?? database,
      atLeast: oneIn(3) ? -small(3) : nil, atMost: oneIn(3) ? small(3) : nil,
      expiry: oneIn(3) ? (oneIn(2) ? expiry() : expiry().forAnyKey) : nil)
  }
}

extension CommandRow {
  static let expiries: [CommandRow] = [expiringPut, renewal, expiry]

  private static let expiringPut = CommandRow(weight: 40) {
    let (key, database, expected) = $0.metadataTarget()
    return .putExpiring(
      key, value: $0.bytes(), in: database, expecting: expected,
      expiry: $0.oneIn(6) ? nil : $0.expiry())
  }
  .sample(
    .putExpiring([0x6B], value: [], expiry: nil),
    #"put 0 B into metadata "k"; it keeps its expiry"#,
    #"{"kind":"putExpiring","database":0,"key":"k","value":"","text":""}"#
  )
  .sample(
    .putExpiring(
      [0x6B], value: [0x76], in: 2, expecting: 0,
      expiry: KeyExpiry(ttlMillis: 5, deadline: .epoch, needsRenewal: false)),
    #"put 1 B into metadata "k" of database 2, expecting index 0; it expires at "#
      + "1970-01-01T00:00:00.000Z",
    #"{"kind":"putExpiring","database":2,"key":"k","value":"v","text":"v","expecting":0,"#
      + #""expiry":{"deadline":"1970-01-01T00:00:00.000Z","ttlMillis":5}}"#
  )
  .sample(
    .putExpiring([0x6B], value: [], expiry: .hold),
    #"put 0 B into metadata "k"; it expires unless renewed within 86400000 ms"#,
    #"{"kind":"putExpiring","database":0,"key":"k","value":"","text":"","#
      + #""expiry":{"ttlMillis":86400000,"needsRenewal":true}}"#)

  private static let renewal = CommandRow(weight: 15) {
    let key = $0.expiringKey()
    let index = $0.state.snapshot.metadata(key.bytes, in: key.database)?.index ?? .zero
    return .renewMetadata(key.bytes, in: key.database, expecting: $0.oneIn(6) ? 1 : index)
  }
  .sample(
    .renewMetadata([0x6B], expecting: 0), #"renew metadata "k", expecting index 0"#,
    #"{"kind":"renewMetadata","database":0,"key":"k","expecting":0}"#
  )
  .sample(
    .renewMetadata([0x6B], in: 2, expecting: 9),
    #"renew metadata "k" of database 2, expecting index 9"#,
    #"{"kind":"renewMetadata","database":2,"key":"k","expecting":9}"#)

  private static let expiry = CommandRow(weight: 12) {
    let key = $0.expiringKey()
    let since = $0.state.snapshot.expiries[key]?.record.since ?? .zero
    return .expireMetadata(key.bytes, in: key.database, since: $0.oneIn(4) ? 1 : since)
  }
  .sample(
    .expireMetadata([0x6B], in: 2, since: 9), #"metadata "k" of database 2 has expired"#,
    #"{"kind":"expireMetadata","database":2,"key":"k","since":9}"#)

  static let addition = CommandRow(weight: 45) { $0.addition() }
    .sample(
      .addToMetadata([0x6B], amount: 1), #"add 1 to metadata "k""#,
      #"{"kind":"addToMetadata","database":0,"key":"k","amount":1}"#
    )
    .sample(
      .addToMetadata([0x6B], amount: -3, in: 2, atLeast: 0, atMost: 9, expiry: .after(.seconds(1))),
      #"add -3 to metadata "k" of database 2, at least 0, at most 9; if it is new, it expires "#
        + "after 1000 ms",
      #"{"kind":"addToMetadata","database":2,"key":"k","amount":-3,"atLeast":0,"atMost":9,"#
        + #""expiry":{"ttlMillis":1000}}"#
    )
    .sample(
      .addToMetadata([0x6B], amount: 1, expiry: KeyExpiry.after(.seconds(1)).forAnyKey),
      #"add 1 to metadata "k"; if it has no expiry, it expires after 1000 ms"#,
      #"{"kind":"addToMetadata","database":0,"key":"k","amount":1,"#
        + #""expiry":{"ttlMillis":1000},"expiresExisting":true}"#)

  static let rangeDeletion = CommandRow(weight: 10) {
    let bounds = [$0.bytes(), $0.bytes()].sorted { $0.lexicographicallyPrecedes($1) }
    return .deleteMetadataRange(
      from: bounds[0], before: $0.oneIn(3) ? nil : bounds[1], in: $0.metadataTarget().database)
  }
  .sample(
    .deleteMetadataRange(from: [0x6B, 0x31], before: [0x6B, 0x35]),
    #"delete all metadata from "k1" up to "k5""#,
    #"{"kind":"deleteMetadataRange","database":0,"from":"k1","before":"k5"}"#
  )
  .sample(
    .deleteMetadataRange(from: [0x6B], before: nil, in: 2),
    #"delete all metadata from "k" of database 2"#,
    #"{"kind":"deleteMetadataRange","database":2,"from":"k"}"#)

  static let reservation = CommandRow(weight: 15) {
    let firsts: [Int] = [-1, 0, 1, 1, 50, 1 << 40, .max]
    return .reserveNumbers(
      Array($0.bytes().prefix(1)), count: $0.small(12), first: firsts[$0.small(firsts.count)],
      at: $0.oneIn(2) ? nil : .present)
  }
  .sample(
    .reserveNumbers([0x73], count: 32), #"reserve 32 numbers of the sequence "s""#,
    #"{"kind":"reserveNumbers","name":"s","count":32,"first":1}"#
  )
  .sample(
    .reserveNumbers([0x73], count: 2, first: 0, at: .epoch),
    #"reserve 2 numbers of the sequence "s""#,
    #"{"kind":"reserveNumbers","name":"s","count":2,"first":0,"at":"1970-01-01T00:00:00.000Z"}"#)

  static let indexes = [
    CommandRow(weight: 6) { .buildIndex($0.index()) }
      .sample(
        .buildIndex(.sample), #"build the unique index of "i/" by a,b:date:optional"#,
        #"{"kind":"buildIndex","prefix":"i/","by":"a,b:date:optional","unique":true}"#),
    CommandRow(weight: 3) { .dropIndex($0.index()) }
      .sample(
        .dropIndex(.sample), #"drop the unique index of "i/" by a,b:date:optional"#,
        #"{"kind":"dropIndex","prefix":"i/","by":"a,b:date:optional","unique":true}"#),
    CommandRow(weight: 2) { .dropUnfinishedIndex($0.index()) }
      .sample(
        .dropUnfinishedIndex(.sample),
        #"drop the unique index of "i/" by a,b:date:optional, if it is unfinished"#,
        #"{"kind":"dropUnfinishedIndex","prefix":"i/","by":"a,b:date:optional","unique":true}"#),
  ]
}

extension CommandGenerator {
  /// No random key has its prefix. `IndexModelTests` has indexes with entries.
  fileprivate mutating func index() -> IndexDefinition {
    IndexDefinition(prefix: [0x69, 0x2F], fields: [.init(name: [0x61])], isUnique: oneIn(2))
  }
}

extension IndexDefinition {
  static let sample = IndexDefinition(
    prefix: [0x69, 0x2F],
    fields: [.init(name: [0x61]), .init(name: [0x62], kind: .date, isOptional: true)],
    isUnique: true)

  init(_ prefix: String, by list: String, isUnique: Bool = false) {
    guard let index = try? Self(prefix: Array(prefix.utf8), by: list, isUnique: isUnique) else {
      preconditionFailure("\(list) is no list of fields")
    }
    self = index
  }
}

extension Command {
  static func put(_ key: String, _ json: String) -> Command {
    .putMetadata(Array(key.utf8), value: Array(json.utf8))
  }
}
