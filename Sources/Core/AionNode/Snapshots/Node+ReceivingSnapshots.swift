import AionLog
package import AionModel
import AionRaft

/// A snapshot that a leader sends, and that is not yet installed.
struct ReceivedSnapshot<Directory: LogDirectory, Machine: StateMachine> {
  /// The progress of reading the received file.
  enum Reading {
    case notYet
    case due
    case underWay
    case done(Machine.View)
  }

  /// The newest offer of this file with this metadata.
  var offer: SnapshotOffer
  var from: ReplicaID
  let file: IncomingSnapshot<Directory>
  var reading = Reading.notYet
}

extension Node {
  /// Handles the offer of a snapshot. The answer names the offset to continue from, because chunks
  /// of the same file that are already here are kept.
  mutating func handle(
    _ offer: SnapshotOffer, from leader: ReplicaID, effects: inout Effects<Machine>
  ) {
    guard offer.term >= raft.term, offer.file.position == offer.metadata.position else { return }
    if raft.isCovered(offer.metadata) { return deliver(offer, from: leader, effects: &effects) }
    do throws(LogFault) {
      if var known = received, known.offer.file == offer.file,
        known.offer.metadata == offer.metadata
      {
        // Swift 6.2 miscompiles an assignment to `received?.offer`.
        known.offer = offer
        known.from = leader
        received = known
      } else {
        received = nil
        let file = try log.snapshots.receive(offer.file)
        received = ReceivedSnapshot(offer: offer, from: leader, file: file)
      }
    } catch {
      return refuse(offer.file, from: leader, error, effects: &effects)
    }
    continueReceiving(effects: &effects)
  }

  mutating func handle(
    _ chunk: SnapshotChunk, from leader: ReplicaID, effects: inout Effects<Machine>
  ) {
    guard let current = received, current.offer.file == chunk.file, current.from == leader,
      checksum(of: chunk.bytes) == chunk.checksum
    else { return }
    if let probe = chunk.probe {
      guard chunk.offset > current.file.synced else { return }
      var progress = SnapshotProgress(file: chunk.file, state: .wants(from: current.file.synced))
      progress.failedProbe = probe
      return send(.snapshotProgress(progress), to: leader, effects: &effects)
    }
    // The answer to the last chunk must not wait for the sync of this one.
    flushEnvelopes(&effects)
    do throws(LogFault) {
      guard try current.file.append(chunk.bytes, at: chunk.offset) else { return }
    } catch {
      // The next offer then continues without verifying the received part again.
      if current.file.isLost || !error.isPassing { received = nil }
      return refuse(chunk.file, from: leader, error, effects: &effects)
    }
    reads.noteProgress()
    continueReceiving(effects: &effects)
  }

  /// Takes the next step: asks for missing chunks, marks a complete file to be read, or delivers
  /// the state that was read.
  private mutating func continueReceiving(effects: inout Effects<Machine>) {
    guard let current = received else { return }
    if case .done = current.reading {
      return deliver(current.offer, from: current.from, effects: &effects)
    }
    if current.file.isWhole, case .notYet = current.reading { received?.reading = .due }
    let progress = SnapshotProgress(
      file: current.offer.file, state: .wants(from: current.file.synced))
    send(.snapshotProgress(progress), to: current.from, effects: &effects)
  }

  /// The job that reads a complete snapshot file. Run it on another thread, so that this one can
  /// handle heartbeats, and pass its result to `snapshotRead`.
  package mutating func nextSnapshotReading() -> SnapshotReading<Directory, Machine>? {
    guard fault == nil, let current = received, case .due = current.reading else { return nil }
    received?.reading = .underWay
    return SnapshotReading(
      contents: current.file.contents, metadata: current.offer.metadata, machine: machine)
  }

  /// Takes the state that was read from a snapshot. If the file cannot be read although every chunk
  /// had the right checksum, the leader's file is damaged.
  package mutating func snapshotRead(
    _ read: SnapshotRead<Machine>, effects: inout Effects<Machine>
  ) {
    guard fault == nil, let current = received, current.offer.file == read.file,
      current.offer.metadata == read.metadata, case .underWay = current.reading
    else { return }
    switch read.outcome {
    // Only simulations get here: `knownLevel` makes this member an earlier release, which would
    // compute another digest.
    case .success(let view) where Machine.featureLevel(of: view) > options.knownLevel:
      current.file.discard()
      received = nil
      refuse(read.file, from: current.from, nil, effects: &effects)
    case .success(let view):
      received?.reading = .done(view)
      deliver(current.offer, from: current.from, effects: &effects)
    case .failure(let error):
      current.file.discard()
      received = nil
      let fault: LogFault? = if case .log(let fault) = error { fault } else { nil }
      refuse(read.file, from: current.from, fault, effects: &effects)
    }
    advance(effects: &effects)
  }

  /// Passes the leader's snapshot message to the Raft core, which decides whether to install the
  /// snapshot.
  private mutating func deliver(
    _ offer: SnapshotOffer, from leader: ReplicaID, effects: inout Effects<Machine>
  ) {
    // A late offer has older contacts than the log.
    if !raft.isCovered(offer.metadata) {
      noteContacts(offer.contacts, lastMember: offer.lastMember, effects: &effects)
    }
    // The members' instances must be durable before the state, because a snapshot has no entries
    // that introduce members.
    guard learn(offer.instances, effects: &effects) else {
      return refuse(offer.file, from: leader, nil, effects: &effects)
    }
    coreBeforeSnapshot = raft
    step(
      .message(Message(from: leader, to: raft.id, .snapshot(offer.term, offer.metadata))),
      effects: &effects)
    advance(effects: &effects)
    coreBeforeSnapshot = nil
    guard fault == nil else { return }
    // Members of an earlier snapshot may have left, and the entry that removed them is not here.
    forgetContacts(effects: &effects)
    // The core did not need the snapshot.
    if let left = received, left.offer.file == offer.file {
      left.file.discard()
      received = nil
    }
    send(
      .snapshotProgress(SnapshotProgress(file: offer.file, state: .done)), to: leader,
      effects: &effects)
  }

  private mutating func refuse(
    _ file: SnapshotFileID, from leader: ReplicaID, _ fault: LogFault?,
    effects: inout Effects<Machine>
  ) {
    if let fault { effects.warnings.append(fault) }
    let progress = SnapshotProgress(file: file, state: .refused)
    send(.snapshotProgress(progress), to: leader, effects: &effects)
  }

  /// Replaces the log and the state by the snapshot that the core has accepted.
  mutating func install(
    _ metadata: SnapshotMetadata, _ hardState: HardState?, effects: inout Effects<Machine>
  ) throws(LogFault) {
    guard let current = received, current.offer.metadata == metadata,
      case .done(let view) = current.reading
    else { preconditionFailure("snapshot \(metadata) was not received") }
    received = nil
    let before = log.snapshotIndex
    try log.install(current.file, hardState: hardState)
    machine.replace(by: view)
    applied = metadata.position.index
    (sizeSinceSnapshot, sizeBeforeAttempt) = (.zero, .zero)
    sizeBeforeInterim = .zero
    effects.installed = applied
    noteMembership(effects: &effects)
    do throws(LogFault) { try log.removeSuperseded(after: before) } catch {
      effects.warnings.append(error)
    }
  }

  /// Removes the received part of a snapshot if the log has come instead, as from a new leader.
  mutating func discardCoveredSnapshot() {
    guard let left = received, left.offer.metadata.position.index <= applied else { return }
    left.file.discard()
    received = nil
  }
}

extension RaftCore {
  /// Whether this member needs nothing of a snapshot, or is no member in it.
  fileprivate func isCovered(_ metadata: SnapshotMetadata) -> Bool {
    metadata.position.index <= committed
      || term(at: metadata.position.index) == metadata.position.term
      || !metadata.membership.contains(id)
  }
}

/// How much of a snapshot from the leader has arrived.
package struct SnapshotArrival: Sendable {
  package var received: ByteCount
  package var size: ByteCount
}

extension Node {
  /// Nil unless a snapshot is being received or read.
  package var snapshotArrival: SnapshotArrival? {
    received.map { SnapshotArrival(received: $0.file.synced, size: $0.file.id.size) }
  }
}
