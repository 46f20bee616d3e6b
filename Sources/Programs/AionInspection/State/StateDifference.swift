package import AionCatalog
package import AionText

/// A record that differs between two states; nil for a state that lacks it.
package struct RecordChange: Sendable {
  package var before: (any StateRecord)?
  package var after: (any StateRecord)?

  /// `created`, `removed` or `changed`.
  package var kind: String { before == nil ? "created" : after == nil ? "removed" : "changed" }

  /// The change in words: `changed node a: isLive true → false`.
  package var words: String {
    switch (before, after) {
    case (let before?, let after?):
      let (old, new) = (before.fields, after.fields)
      let names = old.members.map(\.name) + new.members.map(\.name).filter { old[$0] == nil }
      let changes = names.filter { old[$0] != new[$0] }
        .map { "\($0) \(old[$0] ?? .null) → \(new[$0] ?? .null)" }
      return "changed \(after.title): " + changes.joined(separator: ", ")
    case (nil, let after?): return "created \(after.words)"
    case (let before?, nil): return "removed \(before.words)"
    case (nil, nil): return ""
    }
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
