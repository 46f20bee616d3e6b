import AionModel
package import AionText

extension Command {
  /// The command for programs: its `kind`, and its fields by name.
  ///
  ///     {"kind":"transferLeadership","shard":"1/16384/shard-7","to":"node-b"}
  package var fields: JSONValue { value(of: Fields.self) }

  /// The name of the case.
  package var kind: String { value(of: Kind.self) }

  /// The result of a visitor that changes nothing.
  @inline(__always)
  func value<Visitor: CommandVisitor>(of visitor: Visitor.Type) -> Visitor.Output
  where Visitor.Target == Void, Visitor.Failure == Never {
    var nothing: Void = ()
    return accept(visitor, &nothing)
  }

  private enum Fields: CommandVisitor {
    static func visit<Each: CatalogCommand>(_ command: Each, _: inout Void) -> JSONValue {
      JSONValue(kind: Each.kind, fields: command.fields)
    }
  }

  private enum Kind: CommandVisitor {
    static func visit<Each: CatalogCommand>(_: Each, _: inout Void) -> String { Each.kind }
  }
}

extension CommandOutcome {
  /// The outcome for programs: its `kind`, and its fields by name.
  package var fields: JSONValue {
    switch self {
    case .done: JSONValue(kind: "done", fields: [:])
    case .created(let database): JSONValue(kind: "created", fields: database.properties)
    case .began(let txn): JSONValue(kind: "began", fields: ["txn": .identity(txn)])
    case .allocated(let time): JSONValue(kind: "allocated", fields: ["value": .identity(time)])
    case .decided(let time): JSONValue(kind: "decided", fields: ["value": .identity(time)])
    case .opened(let session): JSONValue(kind: "opened", fields: ["session": .identity(session)])
    case .createdTable(let key): JSONValue(kind: "createdTable", fields: ["table": .described(key)])
    case .split(let key): JSONValue(kind: "split", fields: ["shard": .described(key)])
    }
  }
}

extension JSONValue {
  static func identity(_ identity: (some Identity)?) -> JSONValue? {
    identity.map { .unsigned(UInt64($0.rawValue)) }
  }

  /// Bytes have exactly one of this and `base64`, beside their escaped form.
  package static func plainText(_ bytes: [UInt8]?) -> JSONValue? {
    bytes?.plainText.map { .text($0) }
  }

  package static func base64(_ bytes: [UInt8]?) -> JSONValue? {
    bytes?.unlessText.map { .text($0.base64) }
  }

  static func described(_ value: (some CustomStringConvertible)?) -> JSONValue? {
    value.map { .text($0.description) }
  }

  static func texts(_ values: [some CustomStringConvertible]) -> JSONValue {
    .list(values.map { .text($0.description) })
  }

  static func limit(_ limit: UInt32?) -> JSONValue? { limit.map { .number(Int64($0)) } }

  static func shards(_ keys: [ShardKey]) -> JSONValue { .list(keys.map { .text($0.description) }) }

  static func placements(_ placements: [ShardPlacement]?) -> JSONValue? {
    placements.map { .list($0.map { .text($0.node.name + ":" + $0.role.description) }) }
  }
}
