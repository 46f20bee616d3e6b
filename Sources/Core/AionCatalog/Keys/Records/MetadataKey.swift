package import AionModel
import AionText
import AionWire

/// A key of the engine's metadata, or a prefix of such keys.
package struct MetadataKey: Hashable, Comparable, Sendable {
  package let database: DatabaseID
  package let bytes: [UInt8]

  package init(database: DatabaseID, bytes: [UInt8]) {
    self.database = database
    self.bytes = bytes
  }

  package var words: String { "metadata \(place)" }
  var wordsAsPrefix: String { "metadata under \(place)" }

  private var place: String {
    "\"\(bytes.prefix(Limits.metadataKeyLength.bytes).map(\.self).escaped)\""
      + (database.isCluster ? "" : " of database \(database)")
  }

  /// Of a command that changes it.
  var subjects: CommandSubjects {
    .init(database: database.isCluster ? nil : database, movesNoVersion: true)
  }

  package func starts(with prefix: MetadataKey) -> Bool {
    database == prefix.database && bytes.starts(with: prefix.bytes)
  }

  /// - Parameter noun: "key" or "prefix", for the refusal.
  package func check(as noun: String) throws(ClusterError) {
    guard !bytes.isEmpty else { throw Refusals.invalidArgument("the \(noun) is empty") }
    let limit = Limits.metadataKeyLength.bytes
    if bytes.count > limit { throw Refusals.overLimit(("bytes of a \(noun)", bytes.count, limit)) }
  }

  /// An array compares its bytes one by one.
  package static func == (left: Self, right: Self) -> Bool {
    guard left.database == right.database, left.bytes.count == right.bytes.count else {
      return false
    }
    return left.bytes.withUnsafeBytes { own in
      right.bytes.withUnsafeBytes { compareBytes(own, $0) == 0 }
    }
  }

  package static func < (left: Self, right: Self) -> Bool {
    guard left.database == right.database else { return left.database < right.database }
    return left.bytes.withUnsafeBytes { own in
      right.bytes.withUnsafeBytes { compareBytes(own, $0) < 0 }
    }
  }

  /// Hashes the bytes at once. An array hashes them one by one.
  package func hash(into hasher: inout Hasher) {
    hasher.combine(database)
    bytes.withUnsafeBytes { hasher.combine(bytes: $0) }
  }
}

extension MetadataKey {
  /// As the fields 1 and 2 of a message.
  func encode(into writer: inout WireWriter) {
    writer.varint(1, database.rawValue)
    writer.bytes(2, bytes)
  }

  init(_ message: MessageFields) throws(WireError) {
    self.init(database: DatabaseID(try message.number32(1)), bytes: try message.bytes(2))
  }
}

extension BTree where Leaf.Key == MetadataKey {
  package func elements(under prefix: MetadataKey) -> Elements {
    elements(in: MetadataRange(under: prefix))
  }
}

extension [UInt8] {
  /// The key as an argument of a printed command. A leading dash would be read as an option.
  package var shellArgument: String {
    shellWord(first == UInt8(ascii: "-") ? #"\x2d"# + Array(dropFirst()).escaped : escaped)
  }

  /// Whether this prefix ends in a letter or digit. Then it covers more than it seems to: `job`
  /// also has the keys of `jobs-done/`.
  package var endsInWord: Bool {
    String(decoding: suffix(4), as: UTF8.self).last.map { $0.isLetter || $0.isNumber } == true
  }
}
