package import AionCatalog
package import AionModel
import Synchronization

// No confirmed read and no write sees a key after its deadline. A member never hides a key by its
// own clock, because members would then disagree: the leader judges it, and logs its deletion.

extension Expirer {
  /// A call deletes more keys only while no other call does. Otherwise a hundred listings of one
  /// range would each propose the same deletions.
  private static var fewKeys: Int { 64 }

  /// The ranges of these keys that may have an overdue key. Usually there are none.
  package func suspects(among keys: VisibleKeys, in state: ClusterSnapshot) -> [MetadataRange] {
    guard !keys.isNone, !state.expiries.isEmpty else { return [] }
    return keys.ranges(in: state, dueBy: horizon)
  }

  package var horizon: WallTime { log.horizonOfLeader ?? clock.horizon(leading: log.termStart) }

  /// The same state, or a later one in which those of these keys are deleted that are overdue now.
  ///
  /// - Throws: Why a deletion cannot be logged.
  package func state(
    _ state: ClusterSnapshot, showing keys: VisibleKeys
  ) async throws(ClusterError) -> ClusterSnapshot {
    let ranges = suspects(among: keys, in: state)
    guard !ranges.isEmpty else { return state }
    try await deleteOverdue(in: ranges)
    return log.state
  }

  /// Returns once this member has applied the deletions of the keys that are due in these ranges.
  ///
  /// - Throws: Why a deletion cannot be logged; never `outcomeUnknown`, because the caller's own
  ///   write was not sent.
  package func deleteOverdue(in ranges: [MetadataRange]) async throws(ClusterError) {
    do throws(ClusterError) {
      if log.termStart == nil { try await log.askLeader(toExpire: ranges) }
      guard let start = log.termStart else { return }
      try await sweep(ranges, in: start)
      // The sweep has asked the schedule of this term, which a later leader does not share.
      guard log.termStart == start else { throw .notLeader(leader: nil, address: nil) }
    } catch {
      throw error == .outcomeUnknown ? .notLeader(leader: nil, address: nil) : error
    }
  }

  private func sweep(_ ranges: [MetadataRange], in start: LogIndex) async throws(ClusterError) {
    var step = await nextStep(after: nil, of: ranges, in: start)
    while let (sweep, deletions) = step {
      let isLong = deletions.count > Self.fewKeys
      guard !isLong || !isLongSweepUnderWay.exchange(true, ordering: .acquiring) else {
        guard (try? await Task.sleep(for: .milliseconds(10))) != nil else { throw .cancelled }
        step = await nextStep(after: sweep.repeated, of: ranges, in: start)
        continue
      }
      defer { if isLong { isLongSweepUnderWay.store(false, ordering: .releasing) } }
      _ = try await propose(deletions, in: start)
      step = await nextStep(after: sweep, of: ranges, in: start)
    }
  }
}

// MARK: - Writes

extension Expirer {
  /// Whether the batch must wait for `deleteOverdue(before:)`. A follower refuses it anyway.
  @inline(__always)
  package func mayMeetOverdueKey(_ batch: CommandBatch) -> Bool {
    isStarted && (batch.checksKeys || log.read { !$0.indexedPrefixes.isEmpty })
      && suspects(of: batch)?.isEmpty != true
  }

  /// Deletes the overdue keys that the batch checks, adds to, keeps the expiry of, or deletes.
  @inline(never)
  package func deleteOverdue(before batch: CommandBatch) async throws(ClusterError) {
    if suspects(of: batch) == nil { try await log.catchUp() }
    guard let ranges = suspects(of: batch) else { throw .notLeader(leader: nil, address: nil) }
    if !ranges.isEmpty { try await deleteOverdue(in: ranges) }
  }

  /// The same for a thread that blocks, on a log that always leads.
  package func deleteOverdue(
    before batch: CommandBatch, by write: (CommandBatch) throws(ClusterError) -> Void
  ) throws(ClusterError) {
    guard let start = log.termStart, let ranges = suspects(of: batch) else { return }
    var step = takeStep(after: nil, of: ranges, in: start)
    while let (sweep, deletions) = step {
      try write(CommandBatch(deletions))
      step = takeStep(after: sweep, of: ranges, in: start)
    }
  }

  /// Nil while a new leader has not applied the last entries of the former one.
  @inline(never)
  private func suspects(of batch: CommandBatch) -> [MetadataRange]? {
    guard log.horizonOfLeader == nil else { return [] }
    let start = log.termStart
    let horizon = clock.horizon(leading: start)
    return log.read { state in
      guard state.applied >= start?.previous ?? .zero else { return nil }
      return VisibleKeys.checked(by: batch.commands).ranges(in: state, dueBy: horizon)
    }
  }
}
