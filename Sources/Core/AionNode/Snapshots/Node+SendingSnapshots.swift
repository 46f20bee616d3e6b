import AionLog
import AionModel
import AionRaft

// The Raft core sends a message for each snapshot. The member sends the file in its place, and
// reports to the core how each transfer ended.

extension Node {
  /// Starts to send a snapshot file, in place of the core's message.
  mutating func sendSnapshot(
    to follower: ReplicaID, _ term: Term, _ metadata: SnapshotMetadata,
    effects: inout Effects<Machine>
  ) {
    // One transfer at a time to each follower: the newer one replaces the older.
    outgoing.removeAll { $0.follower == follower }
    let file: SnapshotFile<Directory.File>
    do throws(LogFault) {
      file = try log.snapshots.file(at: metadata.position)
    } catch {
      report(error, reading: metadata, effects: &effects)
      return step(.snapshotStatus(follower, delivered: false), effects: &effects)
    }
    let offer = SnapshotOffer(
      file: file.id, term: term, metadata: metadata, instances: group.lives,
      contacts: group.contacts, lastMember: group.lastMember)
    let place = outgoing.firstIndex { $0.follower > follower } ?? outgoing.endIndex
    outgoing.insert(OutgoingSnapshot(offer, file, to: follower), at: place)
    send(.snapshotOffer(offer), to: follower, effects: &effects)
  }

  /// Handles a follower's progress with a snapshot.
  mutating func handle(
    _ progress: SnapshotProgress, from follower: ReplicaID, effects: inout Effects<Machine>
  ) {
    guard let place = outgoing.firstIndex(where: { $0.follower == follower }),
      outgoing[place].offer.file == progress.file
    else { return }
    switch progress.state {
    case .done:
      // If this file fails later, it has a new damage.
      if replacementSnapshot == progress.file.position.index { replacementSnapshot = nil }
      snapshotTimeouts[follower] = nil
      catchingUp.insert(follower)
      endSnapshot(at: place, delivered: true, effects: &effects)
    case .refused:
      // A follower verifies the file once it has all of it.
      if outgoing[place].acknowledged == progress.file.size {
        replaceSnapshot(at: progress.file.position.index, effects: &effects)
      }
      endSnapshot(at: place, delivered: false, effects: &effects)
    case .wants(let offset):
      guard offset <= progress.file.size else { return }
      outgoing[place].acknowledge(offset, failedProbe: progress.failedProbe)
      sendChunks(at: place, effects: &effects)
    }
  }

  private mutating func sendChunks(at place: Int, effects: inout Effects<Machine>) {
    do throws(LogFault) {
      while let chunk = try outgoing[place].nextChunk(
        options.snapshotChunk, window: options.snapshotWindow)
      {
        send(.snapshotChunk(chunk), to: outgoing[place].follower, effects: &effects)
      }
    } catch {
      report(error, reading: outgoing[place].offer.metadata, effects: &effects)
      endSnapshot(at: place, delivered: false, effects: &effects)
    }
  }

  private mutating func report(
    _ fault: LogFault, reading snapshot: SnapshotMetadata, effects: inout Effects<Machine>
  ) {
    effects.warnings.append(fault)
    if !fault.isPassing { replaceSnapshot(at: snapshot.position.index, effects: &effects) }
  }

  private mutating func endSnapshot(
    at place: Int, delivered: Bool, effects: inout Effects<Machine>
  ) {
    let follower = outgoing.remove(at: place).follower
    step(.snapshotStatus(follower, delivered: delivered), effects: &effects)
  }

  /// Ends the transfer to a follower that the transport could not reach.
  mutating func interruptSnapshot(to follower: ReplicaID, effects: inout Effects<Machine>) {
    guard let place = outgoing.firstIndex(where: { $0.follower == follower }) else { return }
    endSnapshot(at: place, delivered: false, effects: &effects)
  }

  /// By default a transfer then waits for 48 s. Until it ends, it keeps entries in memory.
  private static var mostDoublings: Int { 3 }

  mutating func tickSnapshots(effects: inout Effects<Machine>) {
    snapshotPause = max(0, snapshotPause - 1)
    discardCoveredSnapshot()
    guard !outgoing.isEmpty else { return }
    dropSuperseded()
    for follower in outgoing.map(\.follower) {
      guard let place = outgoing.firstIndex(where: { $0.follower == follower }) else { continue }
      let interval = options.raft.heartbeatTicks * 3
      let doublings = min(snapshotTimeouts[follower] ?? 0, Self.mostDoublings)
      switch outgoing[place].tick(
        interval: interval, timeout: raft.stretched(options.snapshotTimeout) << doublings)
      {
      case .nothing: break
      case .offer(let probe):
        send(.snapshotOffer(outgoing[place].offer), to: follower, effects: &effects)
        if let probe { send(.snapshotChunk(probe), to: follower, effects: &effects) }
      case .end:
        snapshotTimeouts[follower] = doublings + 1
        endSnapshot(at: place, delivered: false, effects: &effects)
      }
    }
  }

  /// Drops the transfers to followers that no longer need them, and all of them if this member does
  /// not lead any more.
  private mutating func dropSuperseded() {
    let members = raft.status.members
    let term = raft.term
    outgoing.removeAll { snapshot in
      let phase = members.first { $0.replica == snapshot.follower }?.phase
      return snapshot.offer.term != term
        || phase != .installing(snapshot: snapshot.offer.metadata.position.index)
    }
  }

  /// The snapshots that are being sent. Their files are kept.
  var pinnedSnapshots: [LogIndex] { outgoing.map(\.offer.metadata.position.index) }
}
