import AionModel
import AionNode
import AionPlane
import Synchronization

/// The way into the log for a batch that `concernsLosses`, or `mayRemovePassword`.
///
/// A check of the applied state alone would have a gap. Suppose that the drop of a table is on its
/// way to the disk, and an engine makes sure that the table with this id exists. The creation looks
/// harmless, and then purges the dropped table. So the gate remembers the batches that it has let
/// through until they are answered, and checks and queues each batch in one step.
final class LossGate: Sendable {
  private struct Admitted {
    let batch: CommandBatch
    /// Not the caller, who may stop waiting before the batch is applied.
    let end = Waiter<Void>()
  }

  private let catalog: SharedCatalog
  private let queue: MemberQueue
  /// In the order of the queue.
  private let underWay = Mutex<[Admitted]>([])

  init(of catalog: SharedCatalog, before queue: MemberQueue) {
    self.catalog = catalog
    self.queue = queue
  }

  /// As `MemberQueue.propose`.
  @inline(never)
  func propose(
    _ batch: CommandBatch, keepingLastPassword: Bool = false, unsettled: UnsettledWrites
  ) async throws(ClusterError) -> Applied {
    if Task.isCancelled { throw .cancelled }
    let caller = try admit(batch, keepingLastPassword: keepingLastPassword)
    do throws(ClusterError) { return try await caller.wait() } catch {
      if error == .cancelled, let ticket = unsettled.add(batch) {
        caller.whenAnswered { unsettled.remove(ticket) }
      }
      throw error
    }
  }

  /// Queues the batch, unless a check refuses it.
  func admit(
    _ batch: CommandBatch, keepingLastPassword: Bool = false
  ) throws(ClusterError) -> Waiter<Applied> {
    guard !queue.isClosed else { throw .closed }
    let (submission, caller) = (Submission(batch), Waiter<Applied>())
    try underWay.withLock { underWay throws(ClusterError) in
      // Before the state is read, so that a batch is in at least one of the two.
      underWay.removeAll(where: \.end.isAnswered)
      try inEachState(after: underWay.map(\.batch)) { state throws(ClusterError) in
        try batch.checkForLosses(in: state)
        if keepingLastPassword { try batch.checkForLastPassword(in: state) }
      }
      let admitted = Admitted(batch: batch)
      let answer = Waiter<Applied> { [end = admitted.end] outcome in
        end.resume(.success(()))
        caller.resume(outcome)
      }
      try queue.propose(submission, from: answer)
      // A new table leaves nothing that a later batch could destroy, and is costly to rehearse.
      if !batch.onlyCreatesTables { underWay.append(admitted) }
    }
    return caller
  }

  /// The earlier batches may yet be refused, so a batch must be safe both with and without them.
  private func inEachState(
    after earlier: [CommandBatch], _ check: (ClusterSnapshot) throws(ClusterError) -> Void
  ) throws(ClusterError) {
    var state = ClusterState(catalog.snapshot)
    try check(state.snapshot)
    guard !earlier.isEmpty else { return }
    for other in earlier { state.rehearse(other) }
    try check(state.snapshot)
  }
}

extension CommandBatch {
  fileprivate var onlyCreatesTables: Bool {
    commands.allSatisfy { if case .createTable = $0 { true } else { false } }
  }
}
