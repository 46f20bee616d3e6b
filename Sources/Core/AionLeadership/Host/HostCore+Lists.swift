import AionModel

extension HostCore {
  /// Whether the host needs the engine's list of copies.
  package var needsStoredReplicas: Bool { isListDue || !opening.isEmpty }

  /// Whether the control plane needs it.
  package var isListDue: Bool {
    (awaitsConfirmation || !orphans.isEmpty) && stored == nil
      && !(isFrozen && replicas.values.contains(where: \.isBeingCreated))
  }

  /// A restore would overlook a copy that the engine creates for the old group after the list.
  var isFrozen: Bool { awaitsConfirmation && keepsItsListTrue }

  /// - Parameter isCurrent: False for a list that was begun before it was due.
  package mutating func note(
    stored copies: [StoredReplica], isCurrent: Bool = true, at now: Instant
  ) {
    let found = Dictionary(copies.map { ($0.shard, $0) }) { $1 }
    for key in opening.sorted() where found[key]?.isOpening != true {
      finishOpening(key, as: found[key], at: now)
    }
    let keys = awaitsConfirmation ? Set(replicas.keys).subtracting(condemned) : orphans
    // A restore would take a copy without a position for an empty one, so it has to wait.
    guard isCurrent, isListDue, keys.isDisjoint(with: opening) else { return }
    let list = keys.sorted().compactMap { key in
      var held = replicas[key]?.copy?.listed(as: key, found[key], on: template)
      held?.duty = replicas[key]?.dutyInForce
      return held
    }
    stored = (list, false)
  }

  private mutating func finishOpening(_ key: ShardKey, as copy: StoredReplica?, at now: Instant) {
    if isGranted, let epoch = copy?.position.epoch.index, let highest = template.inventory?.highest
    {
      template.inventory?.highest = max(highest, epoch)
    }
    replicas[key]?.copy?.compare(with: copy, on: template)
    replicas[key]?.refresh(at: now)
    review(key, at: now)
  }
}
