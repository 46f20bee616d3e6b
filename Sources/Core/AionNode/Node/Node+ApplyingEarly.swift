import AionLog
import AionModel
import AionRaft

// A member that is alone commits every entry that it has synced. So it can commit and apply a few
// entries while the disk writes them, if the result stays hidden until the sync has ended
// (Docs/Decisions/0003-one-thread-drains-and-answers.md). All of this happens within one call of
// `advance`: callers get `Effects` afterwards, and readers see the earlier state meanwhile.

/// The member's state before it applied unsynced entries.
struct EarlyApplication {
  /// The most entries that are applied early. Each copies the part of the state that it changes;
  /// for more entries, that takes longer than the disk's write.
  static let limit = 4

  /// The last entry that was durable, committed and applied.
  var last: LogPosition
  var sizeSinceSnapshot: ByteCount
  /// The numbers of replies and of changes in the effects.
  var replies: Int
  var changes: Int
}

extension Node {
  /// Whether these submissions, which the core has just accepted, may be applied before their sync.
  /// They are few, and all entries before them are applied. So the next output has only them, and
  /// applying them writes no file and sends no message.
  @inline(__always)
  func mayApplyEarly(_ batch: Range<Int>, of submissions: [Submission<Machine.Command>]) -> Bool {
    batch.count <= EarlyApplication.limit && raft.isLeadingAlone(with: batch.count)
      && batch.allSatisfy { Machine.mayApplyBeforeSync(submissions[$0].command) }
  }

  /// Lets the disk begin to write, and hides the entries that are applied until `endSync`.
  @inline(__always)
  mutating func beginEarlyApplication(after last: LogPosition, effects: borrowing Effects<Machine>)
  {
    log.beginSync()
    machine.hideChanges()
    early = EarlyApplication(
      last: last, sizeSinceSnapshot: sizeSinceSnapshot, replies: effects.replies.count,
      changes: effects.changes.count)
  }

  /// Syncs, and shows the entries that were applied meanwhile. If the sync fails, they are undone.
  @inline(__always)
  mutating func endSync(_ before: EarlyApplication, effects: inout Effects<Machine>) {
    do throws(LogFault) { try log.sync() } catch {
      return undo(to: before, after: error, effects: &effects)
    }
    machine.showChanges()
    countSync(entries: before.last.index.distance(to: log.last.index))
  }

  private mutating func undo(
    to before: EarlyApplication, after error: LogFault, effects: inout Effects<Machine>
  ) {
    machine.undoChanges()
    (applied, sizeSinceSnapshot) = (before.last.index, before.sizeSinceSnapshot)
    raft = raft.withoutEntries(after: before.last)
    effects.removeChanges(last: effects.changes.count - before.changes)
    let fault = NodeFault.log(error)
    for place in before.replies..<effects.replies.count {
      effects.replies[place].outcome = .failure(.storageFailed(path: path, reason: "\(fault)"))
    }
    fail(fault, effects: &effects)
  }
}

extension Effects {
  fileprivate mutating func removeChanges(last count: Int) {
    changes.removeLast(count)
    changeCommands.removeLast(count)
    changeTimes.removeLast(count)
  }
}
