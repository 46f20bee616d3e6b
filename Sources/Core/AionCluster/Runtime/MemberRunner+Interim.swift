import AionLog
import AionModel
import AionNode
import AionPlane
import AionRaft

// An embedded store opens as fast after `close` as after `compact`, and its watchers lose nothing
// by that (Docs/Reference/LogFormat.md, "The interim snapshot").

extension MemberRunner {
  /// Copies the spare snapshot, so call it after `renewSpareAtClose`.
  mutating func leaveInterimSnapshot() {
    guard group == nil, member.spareWork != nil,
      replayCost.isSnapshotDueAtClose(for: member.catalog.snapshot, segment: member.segmentSize),
      member.spare.verifiedIndex() == member.applied
    else { return }
    member.closeSegment()
    member.requestInterimSnapshot(effects: &effects)
    for case .snapshot(_, let metadata) in exchange(&effects.work, with: []) {
      do throws(FileError) {
        try member.spare.copy(to: member.snapshots, at: metadata.position.index)
        member.snapshotEnded(.success(metadata), effects: &effects)
      } catch {
        member.snapshotEnded(.failure(.file(error)), effects: &effects)
      }
    }
  }

  /// Lets the feed ask for the changes before the snapshot with which the store has opened.
  mutating func offerEarlierChanges(through opened: LogIndex, limit: Int) {
    guard group == nil, !member.isSkipDue, opened == member.snapshotIndex,
      let (base, reading) = member.interimEntries
    else { return }
    earlierChanges = .unread(
      HistoryReplay(base: base, snapshots: member.snapshots, reading: reading, limit: limit))
    feed.offerEarlierChanges(from: base.next) { [weak queue] () throws(ClusterError) in
      guard let queue else { throw .closed }
      try await queue.ask { .replayHistory($0) }
    }
  }

  mutating func replayHistory(for waiter: Waiter<Void>) {
    switch earlierChanges {
    case nil: waiter.resume(.success(()))
    case .replaying(let waiters): earlierChanges = .replaying(for: waiters + [waiter])
    case .unread(let replay):
      earlierChanges = .replaying(for: [waiter])
      background.start(replay)
    }
  }

  mutating func endHistoryReplay(with outcome: HistoryReplay.Outcome) {
    if case .failure(let fault) = outcome {
      post(
        PlaneEvent(
          .warning, "the history cannot be read, so watchers must list again; run compact()",
          ["reason": "\(fault)"]))
    }
    feed.addEarlierChanges(try? outcome.get())
    answerHistoryWaiters()
  }

  /// At a close, call only this. The feed keeps its offer then, so that a late watcher gets
  /// `closed` from the queue, and not `compacted` for changes that the next opening still has.
  mutating func answerHistoryWaiters() {
    guard case .replaying(let waiters)? = earlierChanges.take() else { return }
    for waiter in waiters { waiter.resume(queue.isClosed ? .failure(.closed) : .success(())) }
  }
}

/// The changes before the interim snapshot with which a store has opened.
enum EarlierChanges {
  case unread(HistoryReplay)
  case replaying(for: [Waiter<Void>])
}

/// Rebuilds the history for watchers from the last ordinary snapshot and the log after it. It runs
/// in another thread, and only once a watcher asks for such a change.
struct HistoryReplay: Sendable {
  let base: LogIndex
  let snapshots: SnapshotStore<MemberDirectory>
  let reading: LogReading<MemberDirectory>
  /// The commands to keep.
  let limit: Int

  /// The history is nil if it is out of reach, as after a compaction that has deleted its files.
  typealias Outcome = Result<ChangeHistory?, NodeFault>

  func run() throws(NodeFault) -> ChangeHistory? {
    let read = reading.run()
    if let fault = read.fault { throw .log(fault) }
    let entries = read.entries
    guard entries.base.index <= base,
      base == .zero || (try? snapshots.indexes().contains(base)) == true
    else { return nil }
    let start = base == .zero ? ClusterState().view : try ClusterState.read(base, from: snapshots)
    var state = ClusterState(consume start)
    var history = ChangeHistory(after: base, limit: limit)
    for number in base.next.rawValue...entries.last.index.rawValue {
      let entry = entries[LogIndex(number)]
      guard case .command(let encoded) = entry.payload else {
        state.advance(to: entry.index)
        continue
      }
      guard let batch = try? ClusterState.decode(encoded) else { return nil }
      let outcome = state.apply(batch, at: entry.index)
      guard let change = state.change(by: batch, at: entry.index, to: outcome) else { continue }
      withUnsafePointer(to: change) {
        history.append($0, as: encoded, proposedAt: entry.proposedAt)
      }
    }
    return history
  }
}
