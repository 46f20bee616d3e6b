package import AionCatalog
package import AionText

/// A record that differs between two states; nil for a state that lacks it.
package struct RecordChange: Sendable {
  package var before: (any StateRecord)?
  package var after: (any StateRecord)?

  /// `created`, `removed` or `changed`.
  package var kind: String { before == nil ? "created" : after == nil ? "removed" : "changed" }

  /// The change in words: `changed node a: isLive true → false`.
  package var words: String { words(for: .program) }

  /// The change of a key shows its values.
  ///
  /// - Parameter kind: In place of its own.
  package func words(as kind: String? = nil, for reader: Audience) -> String {
    guard let record = (before ?? after) as? MetadataRecord else { return wordsOfFields }
    let new = before == nil ? nil : after as? MetadataRecord
    return "\(kind ?? self.kind) \(record.wordsWithValue(for: reader))"
      + (new.map { " → \($0.valueWords)" } ?? "")
  }

  private var wordsOfFields: String {
    switch (before, after) {
    case (let before?, let after?):
      let (old, new) = (before.fields, after.fields)
      let names = old.members.map(\.name) + new.members.map(\.name).filter { old[$0] == nil }
      let changes = names.filter { old[$0] != new[$0] }
        .map { Self.words(of: $0, from: old[$0] ?? .null, to: new[$0] ?? .null) }
      return "changed \(after.title): " + changes.joined(separator: ", ")
    // This record exists only while a shard changes.
    case (nil, let after as ShardLeadership): return after.words
    case (let before as ShardLeadership, nil): return "\(before.title): at rest"
    case (nil, let after?): return "created \(after.words)"
    case (let before?, nil): return "removed \(before.words)"
    case (nil, nil): return ""
    }
  }

  /// A table may have thousands of ranges, of which a split adds one.
  private static func words(of name: String, from old: JSONValue, to new: JSONValue) -> String {
    guard name == "ranges", case .list(let before) = old, case .list(let after) = new,
      case let kept = Set(before), kept.isSubset(of: after)
    else { return "\(name) \(old) → \(new)" }
    return "new ranges \(JSONValue.list(after.filter { !kept.contains($0) }))"
  }

  package var fields: JSONValue {
    JSONValue(fields: [
      "change": .text(kind), "before": before?.fields, "after": after?.fields,
    ])
  }

  var isChange: Bool { before.map { AnyHashable($0) } != after.map { AnyHashable($0) } }
}

extension StateRecord {
  /// The record for programs: `record` is its kind.
  package var fields: JSONValue {
    .object([.init("record", .text(Self.kind.name))] + JSONValue(fields: properties).members)
  }
}

extension ClusterSnapshot {
  /// Calls `body` for each difference from another state, in the order of a snapshot.
  package func forEachChange(to other: ClusterSnapshot, _ body: (RecordChange) -> Void) {
    func compare<Record: StateRecord>(_: Record.Type) {
      Record.compare(self, with: other) { body(RecordChange(before: $0, after: $1)) }
    }
    for records in Self.recordKinds where records.kind.shown >= .compared { compare(records) }
  }

  /// Calls `body` for all records, in the order of a snapshot.
  package func forEachRecord(_ body: (any StateRecord) -> Void) {
    func list<Record: StateRecord>(_: Record.Type) {
      for (key, stored) in self[keyPath: Record.tree].elements { body(Record(key, stored)) }
    }
    for records in Self.recordKinds where records.kind.shown >= .listed { list(records) }
  }
}
