public import AionModel
package import AionNode
import AionPlacement
public import AionPlane

extension ReplicatedControlPlane {
  /// This member's state, in O(1). The value does not change while writes continue.
  /// A call inside `atomically` fails that transaction, because its commit could not check it.
  public func snapshot() -> ClusterSnapshot {
    try? refuseInTransaction("snapshot()")
    return catalog.snapshot
  }

  /// Runs `body` on a state that includes every write acknowledged before the call, by any member.
  ///
  /// `body` may look at any key, so it first waits until all overdue keys are deleted.
  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try refuseInTransaction("read { … }")
    try await confirmRead()
    guard ReadScope.ofClosure == .anything else { return try body(catalog.snapshot) }
    return try body(await expirer.state(catalog.snapshot, showing: .all))
  }

  /// Waits until this member has applied every write acknowledged before the call, by any member.
  /// A write through this member that has ended without an outcome is then applied, or never will
  /// be.
  ///
  /// - Returns: The index that it had to apply.
  /// - Throws: `notLeader` when no leader answers, or when this member cannot catch up
  ///   (Docs/Reference/Settings.md); `busy`, `storageFailed`, `closed`, `cancelled`.
  @discardableResult
  public func confirmRead() async throws(ClusterError) -> LogIndex {
    if Task.isCancelled { throw .cancelled }
    // After `outcomeUnknown` only a later leader can confirm the read, and its log has decided.
    if unsettled.hasUnsettledWrites { try await unsettled.settle(before: .ofClosure) }
    let waiter = Waiter<LogIndex>()
    try queue.confirmRead(for: waiter, within: requestLimit)
    return try await waiter.wait()
  }

  /// Not for use outside this package.
  public var _parts: _PlaneParts {
    _PlaneParts(.store(self), settler: unsettled, numbers: numbers)
  }

  /// Does the same as `confirmRead()`, with a callback, for callers without a task.
  ///
  /// - Parameter done: Called once, on this thread or on the member's. It must return soon.
  package func confirmRead(
    done: @escaping @Sendable (Result<LogIndex, ClusterError>) -> Void
  ) {
    let caller = Waiter(done)
    do throws(ClusterError) { try queue.confirmRead(for: caller, within: requestLimit) } catch {
      caller.resume(.failure(error))
    }
  }

  /// The changes at `index` and after it, in order, as this member applies them.
  ///
  /// To follow the state, take a `snapshot()`, and then the changes from the index after its
  /// `applied`. If the next change is no longer kept, or a snapshot of the leader has replaced the
  /// state, the stream throws `compacted`: start again from a new snapshot.
  public func changes(from index: LogIndex) -> ChangeStream {
    feed.stream(from: index)
  }

  /// The changes at `index` and after it. Returns as soon as the entry at `index` is applied,
  /// whether or not it changed anything. This is for a server that forwards changes; use
  /// `changes(from:)` to follow the state in this process.
  ///
  /// - Throws: `compacted` if a change from `index` on is no longer kept; `closed`, `cancelled`.
  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await feed.page(from: index)
  }

  package var applied: LogIndex { catalog.applied }
  package var featureLevel: FeatureLevel { catalog.read { $0.featureLevel } }

  package func newestChanges(in range: Range<LogIndex>) throws(ClusterError) -> RecentChanges {
    try feed.newest(in: range)
  }

  /// This member's state, once it includes the entry at `index`.
  ///
  /// - Throws: `closed`, `cancelled`.
  public func snapshot(atLeast index: LogIndex) async throws(ClusterError) -> ClusterSnapshot {
    try refuseInTransaction("snapshot(atLeast:)")
    while true {
      let snapshot = catalog.snapshot
      if snapshot.applied >= index { return snapshot }
      do throws(ClusterError) { _ = try await feed.page(from: index) } catch {
        // The state has passed the index meanwhile.
        guard case .compacted = error else { throw error }
      }
    }
  }

  /// The state of this member, for operators. Never accesses the disk, and never waits for it.
  public func status() -> ReplicaStatus {
    let group = board.group
    var status = ReplicaStatus(
      storage: board.status(queuedWrites: queue.count), role: group.role, leader: group.leader,
      membership: group.membership, progress: group.progress, isIntroduced: group.isIntroduced,
      refusedEnvelopes: group.refusedEnvelopes, droppedEnvelopes: room.droppedCount,
      installedSnapshots: group.installedSnapshots, wonElections: group.wonElections,
      recoveringMembers: group.recoveringMembers, stalls: group.stalls,
      featureLevel: catalog.snapshot.featureLevel, memberLevels: group.memberLevels)
    status.snapshotProgress = group.snapshotArrival.map { "\($0.received) of \($0.size)" }
    status.note(
      silence: board.silence(at: .now), limit: max(.seconds(2), group.electionTimeout * 2))
    return status
  }

  /// The random incarnation of the group's first directory, as far as this member knows it.
  package var foundingNumber: UInt64? { firstIncarnations.first?.rawValue }

  /// As `Log.historyStart`, at the last check of the disk.
  package var historyStart: WallTime? { board.historyStart }

  /// The incarnations of the first four members, present or former, by ascending ID.
  package var firstIncarnations: [Incarnation] { board.group.firstIncarnations }

  package var foundingMarks: FoundingMarks? { board.group.foundingMarks }

  /// Known as soon as the status shows it, which is before the delegate hears of it.
  package var fault: NodeFault? { board.fault }

  /// What makes this member slow, as of the last tick.
  package var slowness: Slowness { board.group.slowness }

  /// The election timeout, as far as it is stretched now.
  package var electionTimeout: Duration { board.group.electionTimeout }
}

extension ReplicatedControlPlane: LocalStore, ClusterHandle {
  package var startedExpirer: Expirer? { expirer }
  package var member: (any ClusterHandle)? { self }
  package var placer: (any ShardPlacer)? { sharding }

  package func readInPlace<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try catalog.read(body)
  }

  package var clusterMarks: ClusterMarks {
    ClusterMarks(id: identity.cluster, founding: foundingMarks)
  }

  nonisolated(nonsending) package func meetCluster() async {}
}
