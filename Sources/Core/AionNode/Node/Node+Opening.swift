package import AionLog
package import AionModel
import AionRaft

extension Node {
  /// Opens a data directory, or starts one that is empty. If the group has several members, and
  /// this one finds damaged files, it sets them aside and recovers (`recovery`, `recoveryReport`).
  ///
  /// Opening applies most of a long log (`NodeOptions.replayWindow`), and `start` applies the rest.
  ///
  /// - Parameters:
  ///   - beginning: How an empty directory starts; nil for a group of this member alone.
  ///   - seed: For the core's random numbers, and for incarnations. Use another seed at each
  ///     opening: reads of an earlier run must not be taken for reads of this one.
  ///   - now: For the header of a new segment, for people.
  ///   - observer: Receives the progress, and can cancel the opening.
  /// - Throws: The faults of `Log.open`; `otherFounders` if the directory was started with others;
  ///   `undecodableSnapshot` and `inconsistent` if the files are intact and their contents cannot
  ///   be used. The files stay as they are.
  package init(
    opening directory: Directory, as identity: LogIdentity, beginning: NodeBeginning? = nil,
    options: NodeOptions = NodeOptions(), seed: UInt64, now: WallTime = .epoch,
    observer: OpeningObserver? = nil
  ) throws(NodeFault) {
    try self.init(
      opening: directory, as: identity, beginning: beginning, options: options, seed: seed,
      now: now, observer: observer, decoding: Machine.decode(at:next:))
  }

  /// - Parameter decoding: Decodes the snapshot.
  package init(
    opening directory: Directory, as identity: LogIdentity, beginning: NodeBeginning?,
    options: NodeOptions, seed: UInt64, now: WallTime, observer: OpeningObserver?,
    decoding: @escaping SnapshotDecoding<Machine.View>
  ) throws(NodeFault) {
    let beginning = beginning ?? .bootstrap([identity.replica])
    var generator = SplitMix64(seed: seed)
    let fresh = try Self.group(beginning, of: identity, &generator)
    let replay = Replay<Directory, Machine>(
      founders: fresh.founders, options: options, observer: observer, decoding: decoding)
    let log: Log<Directory>
    let recovered: Recovered
    var isAlone = false
    do throws(LogFault) {
      (log, recovered) = try Log.open(
        directory, as: identity, beginning: fresh,
        successor: options.hasPeers ? Self.successor(seed) : nil,
        limits: options.log, replay: replay, now: now
      ) { findings throws(LogFault) in
        isAlone = !options.hasPeers || findings.isAlone(from: replay.origin.membership)
        do throws(NodeFault) {
          try findings.check(
            directory.path, of: identity.replica, from: replay.origin.membership, options: options)
        } catch {
          throw replay.end(with: error)
        }
      }
    } catch {
      throw replay.fault ?? .log(error)
    }
    log.isAlwaysMarked = !options.hasPeers || options.skipsAsCopy
    let isCopy = recovered.report.isCopy || log.group?.recovery?.isCopy == true
    // `Log.open` may have used the successor of `seed`. The successor of `~seed` is the incarnation
    // in
    // `fresh`, which only an empty directory uses, and such a directory is no copy.
    do throws(LogFault) {
      if isCopy, isAlone, options.skipsAsCopy, !options.isMoved {
        try log.awaitSkip()
      } else {
        try log.noticeCopy(as: Self.successor(~seed), isMove: options.isMoved || !options.hasPeers)
      }
    } catch {
      throw .log(error)
    }
    let group = log.group ?? fresh
    if options.hasPeers { try Self.check(beginning, against: group) }
    let state = try replay.takeMachine()
    // A state without a snapshot began with the founders.
    let base =
      recovered.snapshot?.metadata
      ?? SnapshotMetadata(position: .zero, membership: Membership(voters: group.founders))
    let raft: RaftCore
    do throws(RaftStartError) {
      raft = try RaftCore(
        id: identity.replica, options: options.raft, seed: generator.next(), snapshot: base,
        origin: replay.origin,
        hardState: recovered.hardState, entries: recovered.entries,
        isRecovering: group.recovery != nil)
    } catch {
      throw .inconsistent(error)
    }
    self.init(
      raft: raft, log: log, machine: SharedMachine(state), group: group, after: replay,
      recovered: recovered, options: options, generator: &generator)
  }

  /// It must not throw: Swift 6.2 miscompiles the cleanup of a half-made noncopyable value.
  private init(
    raft: RaftCore, log: Log<Directory>, machine: SharedMachine<Machine>, group: GroupRecord,
    after replay: Replay<Directory, Machine>, recovered: Recovered, options: NodeOptions,
    generator: inout SplitMix64
  ) {
    self.raft = raft
    self.options = options
    snapshotAfter = options.snapshotAfter
    self.log = log
    self.group = group
    reads = WaitingReads(first: generator.next())
    delays = GroupDelays(tickLength: options.tick)
    self.generator = generator
    recoveryReport = recovered.report
    let time = recovered.entries.last { $0.proposedAt != .epoch }?.proposedAt ?? replay.time
    lastWrite = time == .epoch ? nil : time
    self.machine = machine
    applied = replay.origin.position.index
    sizeSinceSnapshot = replay.size
    sizeBeforeInterim = log.interimSnapshot?.logged ?? .zero
    replayedChanges = replay.membershipChanges
  }

  /// The incarnation to use if the member must recover. It comes from a generator of its own, so
  /// that the other random numbers do not depend on whether the disk is damaged.
  private static func successor(_ seed: UInt64) -> Incarnation {
    var generator = SplitMix64(seed: ~seed)
    return Incarnation(max(1, generator.next()))
  }

  private static func group(
    _ beginning: NodeBeginning, of identity: LogIdentity, _ generator: inout SplitMix64
  ) throws(NodeFault) -> GroupRecord {
    let incarnation = Incarnation(max(1, generator.next()))
    var group = GroupRecord(incarnation: incarnation, founders: beginning.founders)
    _ = group.learn(.init(identity.replica, incarnation))
    if case .bootstrap = beginning, !group.founders.contains(identity.replica) {
      throw .notAFounder(identity.replica, founders: group.founders)
    }
    return group
  }

  private static func check(
    _ beginning: NodeBeginning, against group: GroupRecord
  ) throws(NodeFault) {
    guard case .bootstrap = beginning, beginning.founders != group.founders else { return }
    throw .otherFounders(found: group.founders, expected: beginning.founders)
  }

  /// Applies the entries that opening has not applied. A single voter elects itself, and one of
  /// several asks for pre-votes within a third of the election timeout.
  package mutating func start(effects: inout Effects<Machine>) {
    for change in replayedChanges { learn(from: change, effects: &effects) }
    noteContacts(from: replayedChanges, effects: &effects)
    // The entries also name members that have left since.
    if !replayedChanges.isEmpty { forgetContacts(effects: &effects) }
    replayedChanges = []
    effects.contacts = group.contacts
    if raft.membership.voters.count > 1 { raft.campaignSoon() }
    if options.electsAtFirstWrite, log.spare.statedIndex == log.last.index {
      advance(effects: &effects)
      guard applied < log.last.index else { return }
    }
    campaignIfAlone()
    advance(effects: &effects)
  }

  mutating func campaignIfAlone() {
    guard raft.membership.voters == [raft.id], !raft.membership.isJoint, raft.leader == nil,
      !log.isSkipDue
    else { return }
    // Refused while a snapshot is being installed; the next proposal tries again.
    try? raft.step(.campaign)
  }
}
