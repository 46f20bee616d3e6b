package import AionModel
package import AionRaft

/// A member: a Raft core with its disk. It handles outputs in the order that `Output` documents.
package struct Replica: Hashable, Sendable {
  package private(set) var core: RaftCore
  package private(set) var disk: Disk
  /// Outputs that were taken from the core and are not completed yet, oldest first.
  package private(set) var pending: [Output] = []
  private(set) var promises = Promises()
  /// The last applied index, counted independently of the core.
  package private(set) var applied: LogIndex
  private let offersEveryState: Bool
  /// Whether it has crashed and not restarted yet. Its state is then already that of the restart.
  package private(set) var isDown = false

  /// - Parameter offersEveryState: Whether the member can always send its newest state to a
  /// follower. If not, it can send the states after membership changes and compactions.
  package init(
    id: ReplicaID, options: RaftOptions, seed: UInt64, start: SnapshotMetadata,
    offersEveryState: Bool = true
  ) throws(RaftStartError) {
    disk = Disk(start)
    self.offersEveryState = offersEveryState
    applied = start.position.index
    core = try RaftCore(id: id, options: options, seed: seed, snapshot: start)
  }

  package var id: ReplicaID { core.id }

  /// Gives the core an input. Most refusals are answers. A refusal that reports a damaged disk is a
  /// violation, because no disk is damaged here.
  @discardableResult
  package mutating func take(_ input: Input) throws(Violation) -> RaftRefusal? {
    let (term, committed) = (core.term, core.committed)
    var refusal: RaftRefusal?
    do throws(RaftRefusal) { try core.step(input) } catch { refusal = error }
    switch refusal {
    case .acknowledgedEntriesLost, .conflictsWithCommitted, .malformedMessage:
      throw .complains(of: id, "\(refusal.map { "\($0)" } ?? "")")
    default: break
    }
    try checkProgress(since: term, committed)
    return refusal
  }

  /// Takes the next output, and returns the messages to send at once.
  package mutating func write() throws(Violation) -> [Message] {
    let output = core.takeOutput()
    for message in output.messages { try promises.note(message, waitedForSync: false) }
    pending.append(output)
    return output.messages
  }

  /// Completes the oldest output: syncs it, applies its committed entries, and returns the messages
  /// that waited for the sync.
  package mutating func complete() throws(Violation) -> Completion {
    guard !pending.isEmpty else { return Completion() }
    let output = pending.removeFirst()
    disk.save(output)
    let (term, committed) = (core.term, core.committed)
    core.persisted(through: output.receipt)
    if let installed = output.snapshot { applied = installed.position.index }
    for message in output.messagesAfterSync { try promises.note(message, waitedForSync: true) }
    try apply(output.committed)
    try checkProgress(since: term, committed)
    return Completion(messages: output.messagesAfterSync, reads: output.reads)
  }

  package struct Completion: Sendable {
    package var messages: [Message] = []
    package var reads: [Output.SafeRead] = []
  }

  private mutating func apply(_ committed: [Entry]) throws(Violation) {
    for entry in committed {
      // A snapshot may have replaced the log meanwhile.
      let term = core.term(at: entry.index) ?? entry.term
      guard entry.index == applied.next, term == entry.term else {
        throw .appliesOutOfOrder(id, after: applied, entry.position)
      }
      applied = entry.index
      let membership = core.membership
      core.applied(through: applied)
      if offersEveryState || core.membership != membership { offer(entry.position) }
    }
  }

  /// Makes the current state available to followers. After a membership change this is necessary: a
  /// new member refuses a state whose membership does not include it.
  private mutating func offer(_ position: LogPosition) {
    core.snapshotTaken(SnapshotMetadata(position: position, membership: core.membership))
  }

  private func checkProgress(since term: Term, _ committed: LogIndex) throws(Violation) {
    guard core.term >= term else { throw .termWentBack(id, from: term, to: core.term) }
    guard core.committed >= committed else {
      throw .commitWentBack(id, from: committed, to: core.committed)
    }
  }

  // MARK: - Crashes

  /// Writes the oldest output to disk without completing it. A crash follows.
  mutating func saveOldest() {
    if let output = pending.first { disk.save(output) }
  }

  /// Loses all state that is not on disk, and stays down until `comeBack`.
  mutating func crash() throws(Violation) {
    try restart()
    isDown = true
  }

  mutating func comeBack() { isDown = false }

  /// Loses all state that is not on disk, and starts again from the disk.
  package mutating func restart() throws(Violation) {
    disk.losePower()
    pending = []
    applied = disk.snapshot.position.index
    do throws(RaftStartError) {
      core = try RaftCore(
        id: id, options: core.options, seed: id.rawValue, snapshot: disk.snapshot,
        hardState: disk.hardState, entries: disk.entries)
    } catch {
      throw .cannotRestart(id, error)
    }
    guard core.term >= promises.term else {
      throw .termWentBack(id, from: promises.term, to: core.term)
    }
  }

  /// Writes a snapshot of the current state, and removes the entries that it replaces.
  package mutating func compact() {
    guard applied > disk.snapshot.position.index, let term = core.term(at: applied) else { return }
    let position = LogPosition(term: term, index: applied)
    let newer = SnapshotMetadata(position: position, membership: core.membership)
    disk.save(newer)
    core.snapshotTaken(newer)
    core.compact(through: applied)
  }
}
