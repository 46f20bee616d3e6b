import AionModel

/// Decides whether the copy of a shard on this disk may serve, is kept, or is deleted.
struct LocalCopy: Sendable {
  enum Fate { case kept, condemned, beingDeleted }

  private(set) var entry: Inventory.Entry
  var fate = Fate.kept
  private(set) var loss: (kind: CopyLoss, reason: String)?
  /// Whether the engine may have it.
  var exists = false
  /// Of the copy's last entry at the start; it tells the table of a copy without facts.
  private var epoch = PlacementEpoch.zero
  /// The placing of the first assignment since the loss.
  private var lostPlacing: PlacementEpoch?

  /// One that is still to be created.
  init() { entry = Inventory.Entry(.new) }

  /// Compares the inventory with the engine's list, at the start of a process.
  ///
  /// - Parameter isGranted: An engine that elects has its own rules for a lost copy.
  init(_ listed: Inventory.Entry?, at position: ReplicaPosition?, isGranted: Bool) {
    entry = listed ?? Inventory.Entry(.new)
    exists = position != nil
    guard isGranted else { return }
    epoch = position?.epoch ?? .zero
    if entry.state == .lost {
      lose("it is being rebuilt")
    } else if entry.state == .new, position == nil {
      loss = (.doubtful, "its new copy is missing")
    } else {
      note(position ?? .zero)
    }
  }

  mutating func note(_ position: ReplicaPosition) {
    if position > .zero, entry.state == .new { entry.state = .filled }
    guard position == .zero, entry.state == .filled else { return }
    exists = false
    lose("its copy is missing or empty")
  }

  mutating func lose(_ reason: String) {
    guard loss == nil else { return }
    loss = (exists ? .damaged : .missing, reason)
    entry.state = .lost
  }

  mutating func condemn() { if fate == .kept { fate = .condemned } }

  /// False for the copy of a table that was purged, and created again with the same id.
  func belongs(to assignment: ShardAssignment) -> Bool {
    guard let facts = entry.facts else {
      return epoch == .zero || epoch.index >= assignment.tableCreated
    }
    return facts.tableCreated == assignment.tableCreated
      && facts.range.start == assignment.range.start
  }

  /// - Parameter hasEvidence: Whether the control plane knows about lost copies and orphans.
  mutating func follow(_ assignment: ShardAssignment, of version: LogIndex, hasEvidence: Bool) {
    guard fate != .beingDeleted else { return }
    guard belongs(to: assignment) else {
      if !hasEvidence { fate = .condemned }
      return
    }
    fate = .kept
    if case let facts = CopyFacts(assignment), facts != entry.facts {
      entry.facts = facts
      entry.version = version
    }
    // Nothing would ever end the doubt.
    if !hasEvidence, loss?.kind == .doubtful { loss = nil }
    if assignment.isSuspect { lose("it is being rebuilt") }
    if loss != nil { lostPlacing = lostPlacing ?? assignment.replica.placing }
  }

  /// A leader may have counted the lost copy under any earlier placing. A learner with a new one
  /// has promised nothing, so it may begin empty.
  func mayRefill(as assignment: ShardAssignment) -> Bool {
    guard let lostPlacing, belongs(to: assignment) else { return false }
    return assignment.replica.placing > lostPlacing && !assignment.isVoter
  }

  /// - Parameter stored: As the engine lists it now.
  func listed(as shard: ShardKey, _ stored: StoredReplica?) -> HeldCopy {
    let position = loss == nil ? stored?.position ?? .zero : .zero
    var held = HeldCopy(
      shard: shard, position: position, start: entry.facts?.range.start ?? stored?.start ?? [])
    held.facts = entry.facts
    held.version = entry.version
    held.isLost = loss != nil || entry.state == .filled && position == .zero
    return held
  }
}
