import AionCatalog
import AionModel

/// What a host still has to write to its inventory.
struct InventoryWrites: Sendable {
  var unsaved: Set<ShardKey> = []
  fileprivate var savedMark: ClusterMark?
  fileprivate var saving: Inventory.Change?
  /// The newest stamp of this process, and when it is raised.
  fileprivate var stamp: (value: DiskStamp, until: HostCore.Instant)?
  /// After a save has failed: when to try again.
  fileprivate(set) var nextSave: HostCore.Instant?

  init(after inventory: Inventory) { savedMark = inventory.mark }

  mutating func raiseStamp(
    as registration: PlacementEpoch, every interval: Duration, at now: HostCore.Instant
  ) {
    var next = DiskStamp(registration: registration, count: 0)
    if let stamp, stamp.value >= next {
      guard now >= stamp.until else { return }
      next = stamp.value
      next.count += 1
    }
    stamp = (next, now + interval)
  }
}

extension HostCore {
  /// The next change to sync; one at a time, so that many shards share the next one.
  package mutating func takeSave(at now: Instant) -> Inventory.Change? {
    guard writes.saving == nil, !hasEnded, writes.nextSave ?? now <= now else { return nil }
    writes.nextSave = nil
    var change = Inventory.Change(mark: mark)
    change.stamp = writes.stamp?.value ?? template.inventory?.stamp
    guard
      !writes.unsaved.isEmpty || mark != writes.savedMark
        || change.stamp != template.inventory?.stamp
    else { return nil }
    change.entries = writes.unsaved.sorted().map { ($0, replicas[$0]?.copy?.entry) }
    writes.unsaved = []
    // Until the sync has ended, the disk may have either entry.
    for (key, entry) in change.entries where replicas[key]?.saved?.facts != entry?.facts {
      replicas[key]?.saved?.facts = nil
    }
    writes.saving = change
    return change
  }

  package mutating func finishSave(failure: String?, at now: Instant) {
    guard let change = writes.saving.take() else { return }
    if failure == nil {
      writes.savedMark = change.mark
      template.inventory?.stamp = change.stamp
    } else {
      writes.nextSave = now + HostTime.savePause
    }
    let fresh = HostedReplica(isGranted: isGranted)
    for (key, entry) in change.entries {
      let waits = replicas[key]?.needsSave == true
      if failure == nil {
        replicas[key, default: fresh].saved = entry
        if waits { replicas[key]?.refresh(at: now) }
      } else if let failure, waits {
        replicas[key]?.fail(failure)
        unsent.insert(key)
      }
      review(key, at: now)
    }
  }
}
