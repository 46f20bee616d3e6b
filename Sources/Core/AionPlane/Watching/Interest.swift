// aion.v1.Interest (Docs/schema/aion/v1/operation.proto)

package import AionCatalog
package import AionModel
package import AionWire

/// What a watcher asks for.
package enum Interest: Hashable, Sendable {
  /// Whole batches that match one of the filters; without any, all.
  case batches([ChangeFilter])
  /// Only the changed entries under a prefix.
  case entries(prefix: [UInt8], DatabaseID)

  package static var everything: Interest { .batches([]) }

  var filters: [ChangeFilter] {
    switch self {
    case .batches(let filters): filters
    case .entries(let prefix, let database): [.metadata(prefix: prefix, in: database)]
    }
  }

  /// A watcher's part of one change.
  enum Share {
    case nothing
    case batch
    case edits([MetadataChange.Edit])
    /// Entries that the summary does not name.
    case unknownEdits
  }

  func share(of changed: @autoclosure () -> [ChangeSummary.Topic]) -> Share {
    guard self != .everything else { return .batch }
    let topics = changed()
    switch self {
    case .batches(let filters):
      return filters.contains { topics.contains(where: $0.matches) } ? .batch : .nothing
    case .entries(let prefix, let database):
      var edits: [MetadataChange.Edit] = []
      for topic in topics {
        if case .manyEntries = topic, filters[0].matches(topic) { return .unknownEdits }
        guard case .entry(let key, let value, database) = topic, key.starts(with: prefix) else {
          continue
        }
        edits.append(MetadataChange.Edit(key: key, value: value))
      }
      return edits.isEmpty ? .nothing : .edits(edits)
    }
  }
}

extension Interest {
  /// Each filter takes memory in the member.
  private static var mostFilters: Int { 65_536 }

  /// - Throws: If a member would not apply it.
  package func checkForMember() throws(ClusterError) {
    guard case .batches(let filters) = self, filters.count > Self.mostFilters else { return }
    throw Refusals.invalidArgument(
      "a client's watch takes at most \(Self.mostFilters) filters, not \(filters.count); use a "
        + "common prefix, or watch a CachedControlPlane")
  }

  package func encode(into writer: inout WireWriter) {
    for filter in filters {
      writer.message(1) { fields in
        switch filter.subject {
        case .table(let key): fields.message(1) { key.encode(into: &$0) }
        case .node(let node): fields.alwaysString(2, node.name)
        case .database(let id): fields.alwaysVarint(3, UInt64(id.rawValue))
        case .metadata(let prefix, let id):
          fields.varint(3, id.rawValue)
          fields.alwaysBytes(4, prefix)
        }
      }
    }
    if case .entries = self { writer.bool(2, true) }
  }

  /// Nil if this release cannot apply it.
  package static func read(_ message: MessageFields) throws(WireError) -> Interest? {
    var filters: [ChangeFilter] = []
    for reader in try message.messages(1) {
      guard filters.count < mostFilters, let filter = try filter(MessageFields(reader)) else {
        return nil
      }
      filters.append(filter)
    }
    guard try message.number(2) != 0 else { return .batches(filters) }
    guard filters.count == 1, case .metadata(let prefix, let id) = filters[0].subject else {
      return nil
    }
    return .entries(prefix: prefix, id)
  }

  private static func filter(_ fields: MessageFields) throws(WireError) -> ChangeFilter? {
    if let table = try fields.message(1) { return .table(try TableKey(table)) }
    if try fields.has(2) { return .node(try fields.node(2)) }
    let database = DatabaseID(try fields.number32(3))
    if try fields.has(4) { return .metadata(prefix: try fields.bytes(4), in: database) }
    return try fields.has(3) ? .database(database) : nil
  }
}

extension KeyRights {
  /// Whole batches may have keys of others, so it gets only entries.
  package func check(watching interest: Interest) throws(ClusterError) {
    guard case .entries(let prefix, let database) = interest else {
      throw refusal(to: "watch whole changes")
    }
    try check(readingUnder: MetadataKey(database: database, bytes: prefix))
  }
}
