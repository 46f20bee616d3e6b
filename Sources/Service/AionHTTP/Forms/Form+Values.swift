import AionModel
import AionRPC
import AionText

// Values that are one string, number or flag. They look as `aionlog` prints them, except that
// identities are strings: many JSON parsers round numbers above 2^53.

extension Form<String> {
  static let text = string("a string", sample: "") {
    $0
  } write: {
    $0
  }
}

extension Form<Bool> {
  static let flag = Form(
    schema: JSONValue(fields: ["type": .text("boolean")]), expected: "true or false", sample: false,
    read: { if case .flag(let flag) = $0 { flag } else { nil } }, write: { .flag($0) })
}

extension Form<Int> {
  static let count = count(0...Int(UInt32.max))
  /// Also takes a string, which is how an answer has a sum. The schema names only the number, so
  /// that generated clients keep a plain integer.
  static let integer = {
    let number = count(Int.min...Int.max)
    return Form(
      schema: number.schema, expected: number.expected, sample: number.sample,
      read: { try number.read($0) ?? digits.read($0) }, write: number.write)
  }()
  static let milliseconds = count(1...Int.max)

  /// For answers, in which a JSON parser might round a number.
  static let digits = string(
    "a string of digits, such as \"-1\"", pattern: "^-?[0-9]{1,19}$", sample: 0
  ) {
    Int($0)
  } write: {
    "\($0)"
  }

  static func count(_ range: ClosedRange<Int>) -> Self {
    Form(
      schema: JSONValue(fields: [
        "type": .text("integer"), "minimum": .number(Int64(range.lowerBound)),
        "maximum": .number(Int64(range.upperBound)),
      ]),
      expected: "a whole number from \(range.lowerBound) to \(range.upperBound)",
      sample: range.lowerBound,
      read: { content in
        guard case .number(let digits) = content, let number = Int(digits) else { return nil }
        return range.contains(number) ? number : nil
      }, write: { .number(Int64($0)) })
  }
}

extension Form where Value: Identity {
  static var id: Self {
    string("a string of digits, such as \"1\"", pattern: "^[0-9]{1,20}$", sample: Value(0)) {
      Value.RawValue(digits: $0[...]).map { Value($0) }
    } write: {
      String($0.rawValue)
    }
  }
}

extension Form<UInt64> {
  static let long = string("a string of digits, such as \"1\"", pattern: "^[0-9]{1,20}$", sample: 0)
  {
    UInt64(digits: $0[...])
  } write: {
    "\($0)"
  }
}

extension Form<NodeID> {
  static let node = string("the name of a node", sample: .local) {
    try NodeID($0)
  } write: {
    $0.name
  }
}

extension Form<TableKey> {
  static let table = string(
    "a table, such as \"1/16384\"", pattern: "^[0-9]+/[0-9]+$",
    sample: TableKey(database: 0, relation: 0)
  ) { text in
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let database = UInt32(digits: parts[0]),
      let relation = UInt64(digits: parts[1])
    else { return nil }
    return TableKey(database: DatabaseID(database), relation: RelationID(relation))
  } write: {
    "\($0)"
  }.titled("TableKey", "The ids of its database and of the table: 1/16384.")
}

extension Form<ShardKey> {
  static let shard = string(
    "a shard, such as \"1/16384/shard-0\"", pattern: "^[0-9]+/[0-9]+/shard-[0-9]+$",
    sample: ShardKey(database: 0, relation: 0, shard: 0)
  ) { text in
    let parts = text.split(separator: "/shard-", omittingEmptySubsequences: false)
    guard parts.count == 2, let table = try Form<TableKey>.table.read(.text(String(parts[0]))),
      let shard = UInt32(digits: parts[1])
    else { return nil }
    return ShardKey(table: table, shard: ShardID(shard))
  } write: {
    "\($0)"
  }.titled("ShardKey", "Its table and its number: 1/16384/shard-0.")
}

extension Form<ShardPlacement> {
  /// Its shard is zero.
  static let placement = string(
    "a replica, such as \"n1:leader\"", pattern: "^.+:(leader|follower|learner)$",
    sample: ShardPlacement(shard: 0, node: .local, role: .leader)
  ) { text in
    // The last colon, because the name of a node may have others.
    guard let colon = text.utf8.lastIndex(of: UInt8(ascii: ":")),
      let role = ReplicaRole.allCases.first(where: { ":\($0)" == text[colon...] })
    else { return nil }
    return ShardPlacement(shard: 0, node: try NodeID(String(text[..<colon])), role: role)
  } write: {
    "\($0.node):\($0.role)"
  }.titled("Placement", "A node and its role: n1:leader.")
}

extension Form<NodeAttributeConstraint> {
  static let attribute = string(
    "an attribute, such as \"zone=a\"", pattern: "^[^=]*=.*$",
    sample: NodeAttributeConstraint(key: "", value: "")
  ) { text in
    let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
    return parts.count == 2
      ? NodeAttributeConstraint(key: String(parts[0]), value: String(parts[1])) : nil
  } write: {
    "\($0)"
  }
}

extension Form<[UInt8]> {
  static let bytes = string(
    #"a string in which a backslash is doubled, or begins a byte \xNN"#, sample: []
  ) {
    [UInt8](escaped: $0)
  } write: {
    $0.escaped
  }
  .titled("Bytes", #"Bytes as UTF-8, in which \xNN stands for any byte, and \\ for a backslash."#)

  static let base64 = string("base64 with padding", pattern: "^[A-Za-z0-9+/]*={0,2}$", sample: []) {
    Base64.decode($0)
  } write: {
    Base64.encode($0)
  }

  static let hexadecimal = string(
    "pairs of hexadecimal digits", pattern: "^([0-9a-fA-F]{2})*$", sample: []
  ) {
    [UInt8](hexadecimal: $0.utf8)
  } write: {
    $0.hexadecimal
  }
}

extension Form<WallTime> {
  /// A time without a zone is refused, because it would probably be meant as local time.
  static let time = string(
    "a time with its zone between 1970 and 2262, such as \"2030-01-31T12:00:00Z\"", sample: .epoch
  ) { text in
    guard WrittenTime(text)?.offset != nil, let time = WallTime(written: text), time >= .epoch
    else { return nil }
    return WallTime(sinceEpoch: .milliseconds(time.sinceEpoch.wholeMilliseconds))
  } write: {
    "\($0)"
  }
  .titled("Time", "ISO 8601, with Z or an offset: 2030-01-31T12:00:00Z. Answers are in UTC.")
}

extension Form<TimeToLive> {
  static var timeToLive: Self {
    let count = Form<Int>.count(1...Int(UInt32.max))
    return Form(
      schema: count.schema, expected: count.expected, sample: TimeToLive(milliseconds: 1),
      read: { try count.read($0).flatMap { TimeToLive(milliseconds: UInt32($0)) } },
      write: { .number(Int64($0.milliseconds)) })
  }
}

extension FixedWidthInteger {
  /// Without a sign.
  fileprivate init?(digits: Substring) {
    guard digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
    self.init(digits)
  }
}

extension JSONValue {
  /// The fields of a command or an outcome, with identities as strings.
  var withStringIdentities: JSONValue {
    switch self {
    case .unsigned(let number): .text("\(number)")
    case .list(let elements): .list(elements.map(\.withStringIdentities))
    case .object(let members):
      .object(members.map { .init($0.name, $0.value.withStringIdentities) })
    case .null, .flag, .number, .text: self
    }
  }
}
