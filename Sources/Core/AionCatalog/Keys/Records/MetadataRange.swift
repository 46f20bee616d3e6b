// aion.v1.KeyRange (Docs/schema/aion/v1/command.proto)

package import AionModel
import AionText
package import AionWire

/// The keys of one database from `start` up to `end`, without that one.
///
/// Keys sort by their bytes, so the key that follows `a` is `a\x00`. With that, a half-open range
/// can say "above a key" and "up to and including a key", too.
package struct MetadataRange: Hashable, Sendable {
  package let database: DatabaseID
  package let start: [UInt8]
  /// Nil if it reaches the last key of the database. It is never below `start`.
  package let end: [UInt8]?

  package init(in database: DatabaseID, from start: [UInt8], before end: [UInt8]?) {
    let start = Self.shortened(start)
    self.database = database
    self.start = start
    self.end = end.map(Self.shortened).map { $0.precedes(start) ? start : $0 }
  }

  package init(under prefix: MetadataKey) {
    var end = prefix.bytes
    while end.last == .max { end.removeLast() }
    if !end.isEmpty { end[end.count - 1] += 1 }
    self.init(in: prefix.database, from: prefix.bytes, before: end.isEmpty ? nil : end)
  }

  package init(only key: MetadataKey) {
    self.init(in: key.database, from: key.bytes, before: key.bytes + [0])
  }

  /// The smallest range that has these keys.
  package init(around keys: [[UInt8]], in database: DatabaseID) {
    let (first, last) = (keys.min { $0.precedes($1) }, keys.max { $0.precedes($1) })
    self.init(in: database, from: first ?? [], before: last.map { $0 + [0] } ?? [])
  }

  /// No key is longer than the limit, so a longer bound divides the keys as this one does.
  private static func shortened(_ bound: [UInt8]) -> [UInt8] {
    let limit = Limits.metadataKeyLength.bytes
    return bound.count > limit ? bound.prefix(limit) + [0] : bound
  }

  package var isEmpty: Bool { start == end }
  var firstKey: MetadataKey { MetadataKey(database: database, bytes: start) }

  package func contains(_ key: MetadataKey) -> Bool {
    key.database == database && !key.bytes.precedes(start) && end.map(key.bytes.precedes) ?? true
  }

  package func contains(_ other: MetadataRange) -> Bool { clamped(to: other) == other }

  package func overlaps(_ other: MetadataRange) -> Bool {
    database == other.database && !clamped(to: other).isEmpty
  }
}

// MARK: - Narrowing

// A bound that is nil, or outside of the range, narrows nothing.
extension MetadataRange {
  package func from(_ key: [UInt8]?) -> Self {
    guard let key, start.precedes(key) else { return self }
    return Self(in: database, from: key, before: end)
  }

  package func before(_ key: [UInt8]?) -> Self {
    guard let key, end.map(key.precedes) ?? true else { return self }
    return Self(in: database, from: start, before: key)
  }

  package func after(_ key: [UInt8]?) -> Self { from(key.map { $0 + [0] }) }
  package func through(_ key: [UInt8]?) -> Self { before(key.map { $0 + [0] }) }
  package func clamped(to other: Self) -> Self { from(other.start).before(other.end) }

  /// The smallest range that has both. They must be of one database.
  package func spanning(_ other: Self) -> Self {
    let last = end.flatMap { own in other.end.map { own.precedes($0) ? $0 : own } }
    return Self(in: database, from: start.precedes(other.start) ? start : other.start, before: last)
  }
}

extension MetadataRange {
  /// Part of a refusal, so it never changes once it is released.
  var words: String {
    "metadata from \"\(start.escaped)\"" + (end.map { " up to \"\($0.escaped)\"" } ?? "")
      + (database.isCluster ? "" : " of database \(database)")
  }

  package func encode(into writer: inout WireWriter) {
    writer.varint(1, database.rawValue)
    writer.bytes(2, start)
    if let end { writer.alwaysBytes(3, end) }
  }

  package init(_ message: MessageFields) throws(WireError) {
    self.init(
      in: DatabaseID(try message.number32(1)), from: try message.bytes(2),
      before: try message.has(3) ? try message.bytes(3) : nil)
  }
}

extension [UInt8] {
  package func commonPrefix(with other: [UInt8]) -> [UInt8] {
    zip(self, other).prefix { $0 == $1 }.map(\.0)
  }

  fileprivate func precedes(_ other: [UInt8]) -> Bool {
    withUnsafeBytes { own in other.withUnsafeBytes { compareBytes(own, $0) < 0 } }
  }
}

extension BTree where Leaf.Key == MetadataKey {
  /// It takes two searches, however many elements there are.
  package func elements(in range: MetadataRange) -> Elements {
    guard !isEmpty else { return elements }
    let first = rank(of: range.firstKey)
    let end = range.end ?? [UInt8](repeating: .max, count: Limits.metadataKeyLength.bytes + 1)
    let last = rank(of: MetadataKey(database: range.database, bytes: end))
    return Elements(tree: self, ranks: first..<max(first, last))
  }

  package mutating func removeAll(in range: MetadataRange) {
    guard case let (first?, last?) = ends(of: range) else { return }
    removeAll(in: first...last) { _ in }
  }

  /// A function of its own, so that no copy of the tree is left when the caller changes it.
  private func ends(of range: MetadataRange) -> (MetadataKey?, MetadataKey?) {
    let run = elements(in: range)
    return (run.first?.key, run.last?.key)
  }
}
