/// JSON as it was read. Unlike `JSONValue` it has lines for messages, and numbers as they were
/// written: each reader decides which numbers it takes.
package struct ParsedJSON: Sendable {
  package enum Content: Sendable {
    case null
    case flag(Bool)
    case number(String)
    case text(String)
    case list([ParsedJSON])
    /// In the order of the text, with repeated names; `repeatedName` finds these.
    case object([Member])
  }

  package struct Member: Sendable {
    package let name: String
    /// The line of the name.
    package let line: Int
    package let value: ParsedJSON
  }

  package let content: Content
  /// The line in which the value begins, from 1.
  package let line: Int
  /// Whether the file has comments; only set in its outermost value.
  package internal(set) var hasComments = false

  /// The first member of an object whose name an earlier member has, and the line of that one.
  package var repeatedName: (member: Member, firstLine: Int)? {
    guard case .object(let members) = content else { return nil }
    var lines = [String: Int](minimumCapacity: members.count)
    for member in members {
      if let first = lines.updateValue(member.line, forKey: member.name) { return (member, first) }
    }
    return nil
  }
}

/// Why a text is no JSON. It shows no value, because that may be a secret.
package struct JSONFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// From 1.
  package let line: Int
  /// From 1, in bytes of UTF-8.
  package let column: Int
  package let reason: String

  package var description: String { "line \(line): \(reason)" }
}

// MARK: - Reading

extension ParsedJSON {
  /// Reads a line that a program has written: one value by RFC 8259, and nothing after it.
  ///
  /// - Parameter deepest: The most lists and objects inside one another.
  package init(line bytes: ArraySlice<UInt8>, deepest: Int) throws(JSONFault) {
    var parser = JSONParser(bytes, source: .line, deepest: deepest)
    self = try parser.document()
  }

  /// Reads a file that a person has written. It may have what JSON5 adds: comments, trailing
  /// commas, keys without quotes, single quotes, and more forms of numbers. Comments may be in any
  /// encoding that includes ASCII.
  ///
  /// - Throws: `TextFault` if it is no text in UTF-8; `JSONFault`.
  package init(file: [UInt8]) throws {
    var parser = JSONParser(LineReader.normalized(file)[...], source: .file, deepest: 64)
    do { self = try parser.document() } catch { throw LineReader.fault(in: file) ?? error }
  }
}
