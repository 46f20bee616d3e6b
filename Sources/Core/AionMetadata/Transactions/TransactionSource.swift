import AionModel
import AionPlacement
import AionPlane

/// The control plane of one transaction, through all its attempts: it answers the reads, and sends
/// the commit.
///
/// All reads of an attempt must see one state, wherever the store is. An embedded store or a cache
/// has the state in this process, so the source takes one snapshot and reads from that. A client
/// without a cache sends each read to a member, with the conditions of the earlier reads. For
/// example, the read of `ben` carries "`anna` has index 3", and the member answers only if that
/// still holds. Otherwise the attempt ends with a conflict.
///
/// A transaction also keeps to one log. If the group is restored between a read and the commit, the
/// indexes that were read mean nothing there, and the transaction ends with an error.
// An edit lets one task read at a time, and none once it is finished.
final class TransactionSource: @unchecked Sendable {
  /// A box around a snapshot. Passing the box retains one object, whereas passing the snapshot
  /// would retain each of its trees.
  private final class HeldState: Sendable {
    let snapshot: ClusterSnapshot

    init(_ snapshot: consuming ClusterSnapshot) { self.snapshot = snapshot }

    // Never inlined: an asynchronous caller would copy the snapshot first.
    @inline(never)
    func answer(to read: CheckedRead) throws(ClusterError) -> CheckedRead.Answer {
      try read.answer(from: snapshot)
    }

    /// Nil if the read would be refused, or the key may be overdue.
    @inline(never)
    func entry(at key: MetadataKey, of plane: any CommandProposer) -> MetadataEntry?? {
      guard snapshot.hasMetadata(in: key.database), (try? key.check(as: "key")) != nil else {
        return nil
      }
      let entry = snapshot.metadata(key.bytes, in: key.database)
      if let deadline = entry?.expiry?.deadline, let expirer = plane._parts.store?.startedExpirer,
        deadline <= expirer.horizon
      {
        return nil
      }
      return .some(entry)
    }

    /// The ranges of the read that may have an overdue key.
    ///
    /// - Parameter expirer: Without one, any deadline may have passed.
    @inline(never)
    func suspects(of read: CheckedRead, by expirer: Expirer?) -> [MetadataRange] {
      guard !snapshot.expiries.isEmpty else { return [] }
      return read.visibleKeys.ranges(in: snapshot, dueBy: expirer?.horizon ?? .last)
    }
  }

  let plane: any CommandProposer
  /// The handle of `plane`, which its wrappers share.
  let handle: PlaneHandle
  let client: (any ClusterClient)?
  let faults: (any InjectedFaults)?
  private let cache: (any ClientCache)?
  private let loneStore: (any LocalStore)?
  /// The feed of changes, if the control plane is in this process; nil for a client.
  private let feed: ChangeFeed?
  /// The state that this attempt reads; nil before its first read, and if members answer the reads.
  private var state: HeldState?
  /// The log that has answered the first read.
  private(set) var log: LogOfClient?
  private var ticket: PinTickets.Ticket?
  /// Whether this attempt has found that its member does not have the pinned state.
  private var hasLostPin = false
  /// The state that has answered the last read with a pin.
  private var pinnedIndex: LogIndex?
  /// The earlier writes that could not be settled, and why.
  private var unsettled: (footprint: WriteFootprint, reason: ClusterError)?

  /// Up to this many conditions are sent with every read. Leaving them out risks a second request
  /// if the member has lost the pinned state, and that costs more than sending so few.
  private static let fewConditions = 64

  /// - Parameter log: The only log that it may use. By default that is the one of its first read.
  init(_ plane: some CommandProposer, boundTo log: LogOfClient? = nil) {
    self.plane = plane
    self.log = log
    let parts = plane._parts
    client = parts.client
    faults = parts.store?.faults
    cache = if case .client(_, let cache) = parts.kind { cache } else { nil }
    loneStore = parts.loneStore
    feed = parts.store?.feed
    handle = plane.handle
  }

  var identity: PlaneIdentity { handle.identity }

  /// Nil unless the client has left the log of this transaction.
  var refusalOfOtherLog: ClusterError? { client.flatMap { log?.refusal(after: $0.currentLog) } }

  /// Binds the transaction to the log from which it has drawn a number.
  func keep(to present: LogOfClient) throws(ClusterError) {
    if let refusal = log?.refusal(after: present) { throw refusal }
    log = present
  }

  /// Begins an attempt. It first settles all earlier writes of this control plane that ended
  /// without an outcome, because it cannot know yet which keys the closure will read. If one of
  /// them cannot be settled, the attempt may read only what that write could not change.
  nonisolated(nonsending) func begin() async throws(ClusterError) {
    unsettled = nil
    hasLostPin = false
    // Otherwise a call through another client could not be told from one to another cluster.
    try await handle.cluster?.meetCluster()
    guard let settler = plane.pendingSettler else { return }
    do throws(ClusterError) { try await settler.settle(before: .transaction) } catch {
      guard error != .cancelled else { throw error }
      unsettled = (settler.unsettledFootprint, error)
    }
  }

  private func requireSettled(_ scope: ReadScope) throws(ClusterError) {
    if let unsettled, unsettled.footprint.affects(scope) { throw unsettled.reason }
  }

  /// A further read of one key in an embedded store, which has nothing to check or to wait for.
  ///
  /// - Returns: Nil if it needs `answer(to:isPinned:)`.
  func heldEntry(at key: MetadataKey, after reads: CheckedRead) -> MetadataEntry?? {
    guard client == nil, unsettled == nil, reads.checkedAt != nil, reads.steps.isEmpty, let state
    else { return nil }
    return state.entry(at: key, of: plane)
  }

  /// - Parameter isPinned: Whether the member should answer from the state of the earlier reads.
  ///   Pass false once the attempt has written: it must commit in the present state anyway, and
  ///   learns of a conflict sooner if it reads that state. After many reads it is pinned anyway.
  nonisolated(nonsending) func answer(
    to read: CheckedRead, isPinned: Bool = false
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try requireSettled(read.scope)
    guard let client else {
      return try answer(to: read, from: await ownState(for: read))
    }
    var read = read
    if isPinned || read.conditions.count > Self.fewConditions {
      ticket = ticket ?? client.pinTickets.take()
      read.pin = ticket?.pin(at: read.checkedAt)
    }
    let answer = try await answer(to: read, by: client)
    if read.pin != nil { pinnedIndex = answer.page.index }
    return answer
  }

  /// The state of the earlier reads, unless this one meets an overdue key there. The earlier reads
  /// are then checked in the state after its deletion.
  nonisolated(nonsending) private func ownState(
    for read: CheckedRead
  ) async throws(ClusterError) -> HeldState {
    var held: HeldState
    if read.checkedAt != nil, let state {
      held = state
    } else if let loneStore {
      held = try loneStore.readInPlace { HeldState($0) }
    } else {
      held = try await plane.read(.nothing) { HeldState($0) }
    }
    if !held.snapshot.expiries.isEmpty, let expirer = plane._parts.store?.startedExpirer,
      case let suspects = held.suspects(of: read, by: expirer), !suspects.isEmpty
    {
      try await expirer.deleteOverdue(in: suspects)
      held = try await plane.read(.nothing) { HeldState($0) }
    }
    state = held
    return held
  }

  /// Reads through a client. If the client moves to a restored or new group during the first read,
  /// that read is repeated there. After the first answer, such a move ends the transaction.
  nonisolated(nonsending) private func answer(
    to read: CheckedRead, by client: some ClusterClient
  ) async throws(ClusterError) -> CheckedRead.Answer {
    while true {
      let before = log ?? client.currentLog
      let outcome: Result<CheckedRead.Answer, ClusterError>
      do throws(ClusterError) {
        if read.checkedAt == nil {
          state = try await (cache?.synchronizedCopy()).map(HeldState.init)
        }
        // A cache cannot tell whether a deadline has passed, so a member answers from here on.
        if state?.suspects(of: read, by: nil).isEmpty == false { state = nil }
        if let state {
          outcome = .success(try state.answer(to: read))
        } else {
          outcome = .success(try await send(read, by: client, in: before.era))
        }
      } catch {
        outcome = .failure(error)
      }
      let present = client.currentLog
      guard let refusal = before.refusal(after: present) else {
        log = present
        return try outcome.get()
      }
      guard log == nil else { throw refusal }
    }
  }

  /// Sends a read to a member. If the member still has the pinned state, the earlier reads need no
  /// check, so a long list of conditions is left out. If each request repeated them all, the cost
  /// of a transaction would grow with the square of its reads.
  nonisolated(nonsending) private func send(
    _ read: CheckedRead, by client: some ClusterClient, in era: Era
  ) async throws(ClusterError) -> CheckedRead.Answer {
    if read.conditions.count > Self.fewConditions, pinnedIndex == read.checkedAt, !hasLostPin {
      var unchecked = read
      unchecked.conditions = []
      do throws(ClusterError) {
        let answer = try await client.send(unchecked, in: era)
        if answer.page.index == read.checkedAt { return answer }
      } catch {
        // The member may have lost the pin, and refused by a later state. So ask again below, with
        // the conditions.
        if error.isTemporary || error == .cancelled { throw error }
      }
      hasLostPin = true
    }
    return try await client.send(read, in: era)
  }

  private func answer(
    to read: CheckedRead, from state: HeldState
  ) throws(ClusterError) -> CheckedRead.Answer {
    do { return try state.answer(to: read) } catch {
      // A conflict has no advice to replace, and the transaction behind this one is waiting.
      throw client == nil && !(Refusals.conditionFailed ~= error) ? error.forEmbedder : error
    }
  }

  /// Checks the reads once more before the commit, because a commit that is refused costs a log
  /// entry. With a local state that is cheap, and always done. A client without one needs a
  /// request, and sends it only if a conflict is likely.
  nonisolated(nonsending) func recheck(
    _ reads: CheckedRead, isConflictLikely: Bool
  ) async throws(ClusterError) {
    if state.take() != nil {
      // If nothing was published since the reads, they still hold. That includes the transaction
      // whose turn came before, because its write was published before its turn ended.
      if reads.steps.isEmpty, let feed, let checked = reads.checkedAt, feed.published <= checked {
        return
      }
      _ = try answer(to: reads, from: HeldState(try await plane.snapshot()))
    } else if isConflictLikely, reads.checkedAt != nil {
      _ = try await answer(to: reads)
    }
  }

  /// Checks an attempt that has read the catalog through the control plane, and commits nothing.
  ///
  /// - Parameter index: The log index of the state in which the attempt has read keys; nil if it
  ///   has read none.
  nonisolated(nonsending) func confirm(
    _ versions: VersionPair, at index: LogIndex?
  ) async throws(ClusterError) {
    let present: VersionPair
    if let client {
      present = try await client.presentVersions()
    } else {
      present = try await plane.read(.nothing) { VersionPair(of: $0) }
    }
    guard present == versions,
      max(versions.catalog.index, versions.placement.index) <= index ?? LogIndex(.max)
    else { throw .catalogChanged }
  }

  nonisolated(nonsending) func commit(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    try requireSettled(.transaction)
    guard client == nil else { return try await commitThroughClient(batch) }
    return try await plane.propose(
      batch.hasUnplacedTables ? plane.placingNewTables(of: batch) : batch)
  }

  /// The batch applies only in the log that the transaction has read, and never in a cluster that
  /// was restored or bootstrapped again since.
  @inline(never)
  nonisolated(nonsending) private func commitThroughClient(
    _ batch: CommandBatch
  ) async throws(ClusterError) -> Applied {
    try await LogOfClient.$required.withValue(log) { () -> BatchOutcome in
      do throws(ClusterError) { return .success(try await plane.propose(batch)) } catch {
        return .failure(error)
      }
    }.get()
  }
}
