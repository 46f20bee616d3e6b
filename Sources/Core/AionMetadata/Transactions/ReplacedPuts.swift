import AionCatalog

extension [Command] {
  /// Leaves out each unconditional put that a later unconditional put or deletion replaces. Nobody
  /// could ever see its value, unless an addition, a condition or a command on the catalog comes
  /// between the two.
  var withoutReplacedPuts: [Command] {
    var later = LaterWrites()
    var kept: [Command] = []
    for command in reversed() {
      guard case .writes(let write) = command.keys else {
        later = LaterWrites()
        kept.append(command)
        continue
      }
      if later.replace(write) { continue }
      later.prepend(write)
      kept.append(command)
    }
    return kept.reversed()
  }
}

/// What the writes behind some place of a batch do to the keys that are put before it.
private struct LaterWrites {
  private enum Effect {
    case replacesAll
    /// A put that keeps the key's expiry, so it depends on an earlier put that sets or ends one.
    case replacesValue
    case dependsOnKey
  }

  /// The effect of the next write of each key. It takes precedence over `deleted`.
  private var effects = OrderedTree<MetadataKey, Effect>()
  private var deleted = DisjointRanges()

  func replace(_ write: KeyWrite) -> Bool {
    switch write {
    case .put(let key, _, nil), .putExpiring(let key, _, nil, .some):
      effect(on: key) == .replacesAll
    case .putExpiring(let key, _, nil, nil): effect(on: key) != .dependsOnKey
    case .put, .putExpiring, .delete, .deleteAll, .deleteRange, .add, .renew, .expire: false
    }
  }

  mutating func prepend(_ write: KeyWrite) {
    switch write {
    case .put(let key, _, nil), .putExpiring(let key, _, nil, .some), .delete(let key, nil):
      effects[key] = .replacesAll
    case .putExpiring(let key, _, nil, nil): effects[key] = .replacesValue
    case .put(let key, _, _), .putExpiring(let key, _, _, _), .delete(let key, _),
      .renew(let key, _), .expire(let key):
      effects[key] = .dependsOnKey
    case .add(let addition): effects[addition.key] = .dependsOnKey
    case .deleteAll(let prefix): prepend(deletionOf: MetadataRange(under: prefix))
    case .deleteRange(let range): prepend(deletionOf: range)
    }
  }

  private mutating func prepend(deletionOf range: MetadataRange) {
    effects.removeAll(in: range)
    deleted.insert(range)
  }

  private func effect(on key: MetadataKey) -> Effect {
    effects[key] ?? (deleted.contains(key) ? .replacesAll : .dependsOnKey)
  }
}
