// aion.v1.IndexDefinition (Docs/schema/aion/v1/catalog.proto)

package import AionModel
package import AionText
package import AionWire

/// What identifies an index: a prefix of the cluster's own keys, one to four fields of their JSON
/// values, and whether it is unique. It has no name, so another definition is another index.
public struct IndexDefinition: Hashable, Sendable {
  package struct Field: Hashable, Sendable {
    /// How the strings of the field compare.
    package enum Kind: UInt8, Sendable, CaseIterable { case plain, date, uuid }

    /// Its name in the JSON, without escapes.
    package let name: [UInt8]
    package let kind: Kind
    /// A value without an optional field has no entry. One without a required field is refused.
    package let isOptional: Bool

    package init(name: [UInt8], kind: Kind = .plain, isOptional: Bool = false) {
      self.name = name
      self.kind = kind
      self.isOptional = isOptional
    }
  }

  package let prefix: MetadataKey
  package let fields: [Field]
  package let isUnique: Bool

  package init(prefix: [UInt8], fields: [Field], isUnique: Bool = false) {
    self.prefix = MetadataKey(database: .cluster, bytes: prefix)
    self.fields = fields
    self.isUnique = isUnique
  }

  /// The checks that need no state. They also keep the text of a refusal short.
  package func check() throws(ClusterError) {
    try prefix.check(as: "prefix")
    guard (1...4).contains(fields.count), fields.allSatisfy({ (1...255).contains($0.name.count) }),
      Set(fields.map(\.name)).count == fields.count
    else {
      throw Refusals.invalidArgument(
        "an index has one to four different fields, whose names have 1 to 255 bytes")
    }
  }
}

// MARK: - Text

extension IndexDefinition {
  /// Such as `state,runAt:date,owner:uuid:optional`. Part of refusals, so it never changes.
  package var fieldList: String { list(\.escaped) }

  /// As `fieldList`, and with the marks in a name escaped, so that `init(prefix:by:)` reads it.
  package var fieldArgument: String {
    list { name in
      name.escaped.replacing(",", with: #"\x2c"#).replacing(".", with: #"\x2e"#)
        .replacing(":", with: #"\x3a"#)
    }
  }

  /// What names it to `aionctl metadata index`. Part of refusals, so it never changes.
  package var arguments: String {
    "\(prefix.bytes.shellArgument) --by=\(shellWord(fieldArgument))" + (isUnique ? " --unique" : "")
  }

  private func list(_ name: ([UInt8]) -> String) -> String {
    fields.map { field in
      name(field.name) + (field.kind == .plain ? "" : ":\(field.kind)")
        + (field.isOptional ? ":optional" : "")
    }.joined(separator: ",")
  }

  /// Part of refusals, so it never changes.
  package var words: String {
    "\(isUnique ? "unique index" : "index") of \"\(prefix.bytes.escaped)\" by \(fieldList)"
  }

  package var properties: JSONFields {
    ["prefix": .text(prefix.bytes.escaped), "by": .text(fieldList), "unique": .flag(isUnique)]
  }

  /// Its line in an export.
  package var line: JSONValue {
    JSONValue(fields: [
      "index": .text(prefix.bytes.escaped), "by": .text(fieldArgument), "unique": .flag(isUnique),
    ])
  }

  /// - Parameter list: As `fieldArgument`.
  package init(prefix: [UInt8], by list: String, isUnique: Bool = false) throws(ClusterError) {
    let fields = try list.split(separator: ",", omittingEmptySubsequences: false).map {
      text throws(ClusterError) in
      var words = text.split(separator: ":", omittingEmptySubsequences: false)
      let isOptional = words.count > 1 && words.last == "optional"
      if isOptional { words.removeLast() }
      let kind = words.count == 1 ? .plain : [Field.Kind.date, .uuid].first { "\($0)" == words[1] }
      var shown: String { String(text.prefix(256)).shown }
      guard let kind, words.count <= 2, let name = [UInt8](escaped: String(words[0])) else {
        throw Refusals.invalidArgument(
          "\"\(shown)\" is no field of an index; write its name, then :date or :uuid if it is one, "
            + #"then :optional if values may lack it. Write a colon in a name as \x3a"#)
      }
      guard !words[0].contains(".") else {
        throw Refusals.invalidArgument(
          "\"\(shown)\" looks like a nested field, and an index takes only top-level ones; copy it "
            + #"to the top level. If the dot is part of the name, write it as \x2e"#)
      }
      return Field(name: name, kind: kind, isOptional: isOptional)
    }
    self.init(prefix: prefix, fields: fields, isUnique: isUnique)
    try check()
  }
}

// MARK: - Wire

extension IndexDefinition {
  package func encode(into writer: inout WireWriter) {
    writer.bytes(1, prefix.bytes)
    for field in fields {
      writer.message(2) { own in
        own.bytes(1, field.name)
        own.varint(2, UInt32(field.kind.rawValue))
        own.bool(3, field.isOptional)
      }
    }
    writer.bool(3, isUnique)
  }

  package init(_ message: MessageFields) throws(WireError) {
    let fields = try message.messages(2).map { reader throws(WireError) in
      let own = MessageFields(reader)
      guard let kind = UInt8(exactly: try own.number(2)).flatMap(Field.Kind.init) else {
        throw reader.missing(2)
      }
      return Field(name: try own.bytes(1), kind: kind, isOptional: try own.number(3) != 0)
    }
    self.init(prefix: try message.bytes(1), fields: fields, isUnique: try message.number(3) != 0)
  }
}
