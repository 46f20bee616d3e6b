/// JSON as a value; an object keeps the order of its members.
package enum JSONValue: Hashable, Sendable {
  case null
  case flag(Bool)
  case number(Int64)
  /// Beyond 2^53 a reader may round it.
  case unsigned(UInt64)
  case text(String)
  case list([JSONValue])
  case object([Member])

  package struct Member: Hashable, Sendable {
    package var name: String
    package var value: JSONValue

    package init(_ name: String, _ value: JSONValue) {
      self.name = name
      self.value = value
    }
  }
}

extension JSONValue {
  /// The members of an object; empty for any other value.
  package var members: [Member] { if case .object(let members) = self { members } else { [] } }

  package subscript(name: String) -> JSONValue? { members.first { $0.name == name }?.value }

  /// Adds a member to an object, unless the value is nil.
  package mutating func add(_ name: String, _ value: JSONValue?) {
    guard let value, case .object(var members) = self else { return }
    self = .null
    members.append(Member(name, value))
    self = .object(members)
  }
}

// MARK: - Writing

extension JSONValue {
  /// On one line, without spaces.
  package func write(to bytes: inout [UInt8], escaping: JSONEscaping = .forTerminals) {
    switch self {
    case .null: bytes.append(contentsOf: "null".utf8)
    case .flag(let flag): bytes.append(contentsOf: (flag ? "true" : "false").utf8)
    case .number(let number): bytes.append(contentsOf: String(number).utf8)
    case .unsigned(let number): bytes.append(contentsOf: String(number).utf8)
    case .text(let text): escaping.write(text, to: &bytes)
    case .list(let elements):
      bytes.append(UInt8(ascii: "["))
      for (place, element) in elements.enumerated() {
        if place > 0 { bytes.append(UInt8(ascii: ",")) }
        element.write(to: &bytes, escaping: escaping)
      }
      bytes.append(UInt8(ascii: "]"))
    case .object(let members):
      bytes.append(UInt8(ascii: "{"))
      for (place, member) in members.enumerated() {
        if place > 0 { bytes.append(UInt8(ascii: ",")) }
        escaping.write(member.name, to: &bytes)
        bytes.append(UInt8(ascii: ":"))
        member.value.write(to: &bytes, escaping: escaping)
      }
      bytes.append(UInt8(ascii: "}"))
    }
  }

  /// For a file that people review: a list or an object that does not fit into the width has a
  /// line for each element.
  ///
  /// - Parameter taken: The columns before the value in its first line.
  package func indented(by depth: Int = 0, after taken: Int = 0, width: Int = 100) -> String {
    let flat = description
    guard taken + flat.utf8.count > width else { return flat }
    let margin = String(repeating: "  ", count: depth + 1)
    func block(_ open: String, _ parts: [(String, JSONValue)], _ close: String) -> String {
      let lines = parts.map { label, value in
        margin + label
          + value.indented(by: depth + 1, after: margin.count + label.count, width: width)
      }
      return "\(open)\n\(lines.joined(separator: ",\n"))\n\(margin.dropLast(2))\(close)"
    }
    switch self {
    case .list(let elements): return block("[", elements.map { ("", $0) }, "]")
    case .object(let members):
      return block("{", members.map { ("\(JSONValue.text($0.name)): ", $0.value) }, "}")
    case .null, .flag, .number, .unsigned, .text: return flat
    }
  }

  /// As `write`, as a string.
  package func written(escaping: JSONEscaping) -> String {
    var bytes: [UInt8] = []
    write(to: &bytes, escaping: escaping)
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension JSONValue: CustomStringConvertible {
  package var description: String { written(escaping: .forTerminals) }
}

// MARK: - For Foundation's encoder

extension JSONValue: Encodable {
  private struct Name: CodingKey {
    var stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
  }

  package func encode(to encoder: any Encoder) throws {
    if case .object(let members) = self {
      var container = encoder.container(keyedBy: Name.self)
      for member in members {
        try container.encode(member.value, forKey: Name(stringValue: member.name))
      }
      return
    }
    var container = encoder.singleValueContainer()
    switch self {
    case .null, .object: try container.encodeNil()
    case .flag(let flag): try container.encode(flag)
    case .number(let number): try container.encode(number)
    case .unsigned(let number): try container.encode(number)
    case .text(let text): try container.encode(text)
    case .list(let elements): try container.encode(elements)
    }
  }
}

/// The members of an object, in their order; those that are nil are left out.
package typealias JSONFields = KeyValuePairs<String, JSONValue?>

extension JSONValue {
  /// An object, with `kind` as its first member.
  package init(kind: String? = nil, fields: JSONFields) {
    var members: [Member] = []
    members.reserveCapacity(fields.count + 1)
    if let kind { members.append(Member("kind", .text(kind))) }
    for case (let name, let value?) in fields { members.append(Member(name, value)) }
    self = .object(members)
  }
}
