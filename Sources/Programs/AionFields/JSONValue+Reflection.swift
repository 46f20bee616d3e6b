import AionModel
package import AionText

// The fields are found by reflection, so that a new command or field appears in JSON at once.
// `CommandFieldsTests` fixes the names, because programs read them.

extension JSONValue {
  /// The fields of a value by the names that they have in the source. Nil fields are left out.
  ///
  /// A field without a name is named after its type: a `NodeID` is `node`. A password's hash is
  /// `<redacted>`.
  package init(reflecting value: Any) {
    self = Self.leaf(value) ?? .object(Self.members(of: value))
  }

  /// The members that a value adds to the object around it.
  static func members(of value: Any) -> [Member] {
    let mirror = Mirror(reflecting: value)
    switch mirror.displayStyle {
    case .enum:
      guard let chosen = mirror.children.first else { return [Member("kind", .text("\(value)"))] }
      return [Member("kind", .text(chosen.label ?? ""))] + payload(chosen.value)
    default: return mirror.children.flatMap { member($0.label, $0.value) }
    }
  }

  /// The associated values of an enumeration's case: one value, or several with names.
  static func payload(_ value: Any) -> [Member] {
    let mirror = Mirror(reflecting: value)
    guard mirror.displayStyle == .tuple else { return member(nil, value) }
    return mirror.children.flatMap { member($0.label, $0.value) }
  }

  private static func member(_ label: String?, _ value: Any) -> [Member] {
    guard let value = unwrapped(value) else { return [] }
    // A tuple calls its first element without a name `.0`.
    let name = label.flatMap { $0.hasPrefix(".") || vague.contains($0) ? nil : $0 }
    if let leaf = leaf(value) { return [Member(name ?? noun(of: value), leaf)] }
    let isEnumeration = Mirror(reflecting: value).displayStyle == .enum
    guard let name = name ?? (isEnumeration ? noun(of: value) : nil) else {
      return members(of: value)
    }
    return [Member(name, .object(members(of: value)))]
  }

  /// Names that are unclear without the surrounding type.
  private static let vague: Set<String> = ["id", "key", "of"]

  private static func unwrapped(_ value: Any) -> Any? {
    let mirror = Mirror(reflecting: value)
    guard mirror.displayStyle == .optional else { return value }
    return mirror.children.first?.value
  }

  /// The value of a type that has no fields of its own.
  private static func leaf(_ value: Any) -> JSONValue? {
    switch value {
    case let text as String: .text(text)
    case let flag as Bool: .flag(flag)
    case let placement as ShardPlacement: .text("\(placement.node):\(placement.role)")
    case let participant as TxnParticipant:
      .text("\(participant.shard)" + (participant.leader.map { "@\($0)" } ?? ""))
    case let identity as any Identity: unsigned(identity)
    case let number as any FixedWidthInteger: .number(Int64(clamping: number))
    case let list as [Any]: .list(list.map { JSONValue(reflecting: $0) })
    case let value as any CustomStringConvertible: .text(value.description)
    default: nil
    }
  }

  private static func unsigned(_ identity: some Identity) -> JSONValue {
    .unsigned(UInt64(clamping: identity.rawValue))
  }

  private static func noun(of value: Any) -> String {
    switch value {
    case is NodeID: "node"
    case is DatabaseID: "database"
    case is TableKey: "table"
    case is ShardKey: "shard"
    case is [ShardKey]: "shards"
    case is TxnID: "txn"
    case is TxnDecision: "decision"
    case is TxnScope: "scope"
    case is SessionID: "session"
    default: "value"
    }
  }
}
