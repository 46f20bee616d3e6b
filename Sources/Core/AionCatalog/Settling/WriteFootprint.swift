import AionModel

/// What a read looks at. It waits only for the unsettled writes that could change that.
package enum ReadScope: Hashable, Sendable {
  /// It need not wait, or has waited already.
  case nothing
  /// Everything but the metadata.
  case catalog
  case key(MetadataKey)
  case prefix(MetadataKey)
  case range(MetadataRange)
  case anything
  /// As `anything`, also on a client whose other reads are local.
  case transaction

  /// That of the closure of `read`, which the control plane cannot look into.
  @TaskLocal package static var ofClosure = ReadScope.anything
}

/// What some batches could change, without their values.
package struct WriteFootprint: Sendable {
  private var keys: Set<MetadataKey> = []
  private var prefixes: Set<MetadataKey> = []
  private var hasCatalog = false

  package static var nothing: WriteFootprint { WriteFootprint(of: []) }

  package static var everything: WriteFootprint {
    var all = nothing
    all.hasCatalog = true
    all.prefixes = [MetadataKey(database: .cluster, bytes: [])]
    return all
  }

  package init(of commands: [Command]) {
    for command in commands where !command.isOfSession && !command.isCondition {
      if case .putMetadata(let key, _, let database, _) = command {
        keys.insert(MetadataKey(database: database, bytes: key))
      } else if case .deleteMetadata(let key, let database, _) = command {
        keys.insert(MetadataKey(database: database, bytes: key))
      } else if case .deleteMetadataPrefix(let prefix, let database) = command {
        prefixes.insert(MetadataKey(database: database, bytes: prefix))
      } else if command.idempotencyKey != nil {
        continue
      } else {
        hasCatalog = true
      }
    }
  }

  var isEmpty: Bool { keys.isEmpty && prefixes.isEmpty && !hasCatalog }

  mutating func formUnion(_ other: WriteFootprint) {
    keys.formUnion(other.keys)
    prefixes.formUnion(other.prefixes)
    hasCatalog = hasCatalog || other.hasCatalog
  }

  package func affects(_ scope: ReadScope) -> Bool {
    switch scope {
    case .nothing: false
    case .catalog: hasCatalog
    case .key(let key): keys.contains(key) || affectsAll(under: key)
    case .prefix(let prefix):
      keys.contains { $0.starts(with: prefix) } || prefixes.contains { $0.starts(with: prefix) }
        || affectsAll(under: prefix)
    case .range(let range):
      keys.contains(where: range.contains) || hasCatalog && range.database != .cluster
        || prefixes.contains { range.overlaps(MetadataRange(under: $0)) }
    case .anything, .transaction: !isEmpty
    }
  }

  /// The keys of a database are dropped with it. Those of the cluster never are.
  private func affectsAll(under key: MetadataKey) -> Bool {
    hasCatalog && key.database != .cluster || prefixes.contains(where: key.starts)
  }
}
