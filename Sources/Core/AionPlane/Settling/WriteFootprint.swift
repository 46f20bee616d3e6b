package import AionCatalog
import AionModel

/// What some batches could change, without their values.
package struct WriteFootprint: Sendable {
  private var keys: Set<MetadataKey> = []
  /// Prefixes and ranges. Single keys are kept apart, so that the read of one key is a lookup.
  private var spans: Set<KeySpan> = []
  private var hasCatalog = false

  package static var nothing: WriteFootprint { WriteFootprint(of: []) }

  package static var everything: WriteFootprint {
    var all = nothing
    all.hasCatalog = true
    all.spans = [.prefix(MetadataKey(database: .cluster, bytes: []))]
    return all
  }

  package init(of commands: [Command]) {
    for command in commands {
      switch command.keys {
      case .bookkeeping, .reads, .drawsNumbers: break
      case .writes(let write): insert(write.span)
      case .changesIndex(let prefix): insert(.prefix(prefix))
      case .catalog, .dropsDatabase, .undropsDatabase, .purgesDatabase: hasCatalog = true
      }
    }
  }

  private mutating func insert(_ span: KeySpan) {
    switch span {
    case .key(let key): keys.insert(key)
    case .prefix, .range: spans.insert(span)
    }
  }

  var isEmpty: Bool { keys.isEmpty && spans.isEmpty && !hasCatalog }

  mutating func formUnion(_ other: WriteFootprint) {
    keys.formUnion(other.keys)
    spans.formUnion(other.spans)
    hasCatalog = hasCatalog || other.hasCatalog
  }

  package func affects(_ scope: ReadScope) -> Bool {
    switch scope {
    case .nothing: false
    case .catalog: hasCatalog
    case .keys(let span): affects(keys: span)
    case .anything, .transaction: !isEmpty
    }
  }

  private func affects(keys read: KeySpan) -> Bool {
    // A read of a database's keys also shows whether the database exists. The cluster always does.
    if hasCatalog, read.database != .cluster { return true }
    if spans.contains(where: read.overlaps) { return true }
    return switch read {
    case .key(let key): keys.contains(key)
    case .prefix, .range: keys.contains(where: read.contains)
    }
  }
}
