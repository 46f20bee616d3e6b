package import AionCatalog
import AionFiles
import AionMetadata
import AionModel
import AionText

/// The contents of a file that `KeyExport` has written, checked line by line.
package struct ExportFile {
  /// Why the file cannot be read, with its name and the number of the line.
  package struct Fault: Error, CustomStringConvertible {
    package let description: String
  }

  package let lines: [MetadataLine]
  package let sequences: [SequenceRecord]
  package let indexes: [IndexDefinition]

  /// Stops at the first wrong line, so a wrong file is not read to its end.
  ///
  /// - Parameter path: `-` for standard input.
  package init(at path: String) throws(Fault) {
    var parser = Parser()
    do {
      try TextFile.forEachChunk(of: path == "-" ? "/dev/stdin" : path) { chunk in
        parser.reader.append(chunk)
        return parser.takeLines()
      }
    } catch {
      throw Fault(description: error.description)
    }
    parser.reader.finish()
    guard parser.takeLines() else {
      throw Fault(description: "\(path.shown), \(parser.fault ?? "")")
    }
    lines = parser.lines
    sequences = parser.sequences
    indexes = parser.indexes
  }

  private struct Parser {
    /// JSON takes up to six bytes for one.
    var reader = LineReader(longestLine: 7 * Limits.metadataValueLength.bytes)
    private(set) var lines: [MetadataLine] = []
    private(set) var sequences: [SequenceRecord] = []
    private(set) var indexes: [IndexDefinition] = []
    private(set) var fault: String?
    /// The number of each of `lines` in the file, while the keys ascend.
    private var numbers: [Int] = []
    /// Empty while the keys ascend, as those of an export do: none of them can be there twice.
    private var numbersByKey: [MetadataKey: Int] = [:]
    private var length = 0

    /// - Returns: false after a fault.
    mutating func takeLines() -> Bool {
      do throws(TextFault) {
        while fault == nil, let line = try reader.next() {
          do { try take(line) } catch { fault = "line \(line.number): \(error.message)" }
        }
      } catch {
        fault = "\(error)"
      }
      return fault == nil
    }

    private mutating func take(_ text: TextLine) throws(ClusterError) {
      guard !text.isRemark else { return }
      let parsed: ParsedJSON
      do { parsed = try ParsedJSON(line: text.bytes, deepest: 8) } catch {
        throw MetadataLine.refusal(error.reason)
      }
      guard case .object(let members) = parsed.content else {
        throw MetadataLine.refusal("it is no object")
      }
      guard !members.contains(where: { $0.name == "sequence" }) else {
        try require(sequences.count + 1, atMost: Limits.sequences, "sequences")
        return sequences.append(try SequenceRecord(members))
      }
      // A line of metadata list --json has an index too, and gets the error of a key's line.
      guard members[named: "index"] == nil || members[named: "key"] != nil else {
        try require(indexes.count + 1, atMost: 1_024, "indexes")
        return indexes.append(try IndexDefinition(members))
      }
      let line = try MetadataLine(members)
      if let first = note(line.key, inLine: text.number) {
        throw Refusals.invalidArgument("line \(first) has the same key")
      }
      length += line.length
      try require(length, atMost: Limits.largestMetadataRoom.bytes, "bytes of all metadata")
      lines.append(line)
    }

    /// - Returns: The number of an earlier line with this key.
    private mutating func note(_ key: [UInt8], inLine number: Int) -> Int? {
      if numbersByKey.isEmpty {
        if lines.last?.key.sorts(before: key) != false {
          numbers.append(number)
          return nil
        }
        for (line, number) in zip(lines, numbers) {
          numbersByKey[MetadataKey(database: .cluster, bytes: line.key)] = number
        }
      }
      return numbersByKey.updateValue(number, forKey: MetadataKey(database: .cluster, bytes: key))
    }
  }
}

extension MetadataLine {
  fileprivate static func refusal(_ reason: String) -> ClusterError {
    Refusals.invalidArgument(
      reason + #"; write {"key":"…","text":"…"} or {"key":"…","base64":"…"}"#)
  }

  fileprivate init(_ members: [ParsedJSON.Member]) throws(ClusterError) {
    let refusal = Self.refusal
    let expiries = members.filter { $0.name == "expiry" }
    guard expiries.count <= 1 else { throw refusal(#""expiry" is given twice"#) }
    let expiry = try expiries.first.map { member throws(ClusterError) in try KeyExpiry(member.value)
    }
    var escaped: String?
    var text: String?
    var base64: String?
    for member in members where member.name != "expiry" {
      var name: JSONValue { .text(String(member.name.prefix(64))) }
      func take(into field: inout String?) throws(ClusterError) {
        guard case .text(let given) = member.value.content else {
          throw refusal("\(name) is no string")
        }
        guard field == nil else { throw refusal("\(name) is given twice") }
        field = given
      }
      switch member.name {
      case "key": try take(into: &escaped)
      case "text": try take(into: &text)
      case "base64": try take(into: &base64)
      default: throw refusal("\(name) is unknown")
      }
    }
    guard let escaped else { throw refusal(#""key" is missing"#) }
    guard let given = text ?? base64 else { throw refusal(#""text" or "base64" is missing"#) }
    guard text == nil || base64 == nil else {
      throw refusal(#""text" and "base64" are both given"#)
    }
    let key = try MetadataKey(escaped: escaped, as: "key")
    guard let value = text == nil ? Base64.decode(given) : Array(given.utf8) else {
      throw Refusals.invalidArgument("the value is no base64 with padding")
    }
    try require(value.count, atMost: Limits.metadataValueLength.bytes, "bytes of a value")
    self.init(key: key.bytes, value: value, expiry: expiry)
  }
}

extension SequenceRecord {
  fileprivate init(_ members: [ParsedJSON.Member]) throws(ClusterError) {
    guard members.count == 2, case .text(let name)? = members[named: "sequence"],
      case .number(let text)? = members[named: "next"], let next = Int(text), next >= 0
    else { throw Refusals.invalidArgument(#"write a sequence as {"sequence":"…","next":1000}"#) }
    self.init(key: try MetadataKey(escaped: name, as: "name of a sequence"), next: next)
  }
}

extension IndexDefinition {
  fileprivate init(_ members: [ParsedJSON.Member]) throws(ClusterError) {
    guard members.count == 3, case .text(let prefix)? = members[named: "index"],
      case .text(let list)? = members[named: "by"],
      case .flag(let isUnique)? = members[named: "unique"]
    else {
      throw Refusals.invalidArgument(
        #"write an index as {"index":"user/","by":"mail","unique":true}"#)
    }
    try self.init(
      prefix: MetadataKey(escaped: prefix, as: "prefix").bytes, by: list, isUnique: isUnique)
  }
}

extension MetadataKey {
  fileprivate init(escaped: String, as noun: String) throws(ClusterError) {
    guard let bytes = [UInt8](escaped: escaped) else {
      throw Refusals.invalidArgument(#"in a \#(noun), write a backslash as \\, and a byte as \xNN"#)
    }
    self.init(database: .cluster, bytes: bytes)
    try check(as: noun)
  }
}

extension [ParsedJSON.Member] {
  fileprivate subscript(named name: String) -> ParsedJSON.Content? {
    first { $0.name == name }?.value.content
  }
}

extension KeyExpiry {
  /// One of the two forms that an export writes.
  fileprivate init(_ json: ParsedJSON) throws(ClusterError) {
    var members: [ParsedJSON.Member] = []
    if case .object(let all) = json.content { members = all }
    if members.count == 1, case .text(let text)? = members[named: "deadline"],
      let deadline = WallTime(written: text)
    {
      self = .at(deadline)
    } else if members.count == 2, case .flag(true)? = members[named: "needsRenewal"],
      case .number(let text)? = members[named: "ttlMillis"], let millis = Int64(text)
    {
      self = KeyExpiry(ttlMillis: millis, deadline: nil, needsRenewal: true)
      try checkTTL()
    } else {
      throw Refusals.invalidArgument(
        #"write "expiry" as {"deadline":"2027-03-01T12:00:00Z"}, or as "#
          + #"{"ttlMillis":10000,"needsRenewal":true}"#)
    }
  }
}
