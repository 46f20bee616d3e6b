import AionCatalog
import AionLog
import AionNode
import Dispatch

/// Does a member's slow work on threads of its own: writes snapshots, verifies received ones, and
/// prepares the next log file.
///
/// The member starts one job of each kind at a time, so there are at most three threads.
final class BackgroundWorker: Sendable {
  private let store: SnapshotStore<PosixLogDirectory>
  private let queue: MemberQueue
  private let running = DispatchGroup()

  init(store: SnapshotStore<PosixLogDirectory>, queue: MemberQueue) {
    self.store = store
    self.queue = queue
  }

  /// Writes a snapshot.
  func start(_ work: BackgroundWork<ClusterState>) {
    switch work {
    case .snapshot(let snapshot, let metadata):
      run(isUrgent: false) { [store] in
        .snapshotEnded(
          Result { () throws(LogFault) in
            try ClusterState.write(
              snapshot, metadata, to: store, now: .now, afterChunk: DedicatedThread.yield)
            return metadata
          })
      }
    }
  }

  /// Writes zeros into the next log file.
  func start(_ preparation: SegmentPreparation<PosixLogDirectory>) {
    run { .segmentPrepared(try? preparation.run()) }
  }

  /// Verifies a received snapshot.
  func start(_ reading: SnapshotReading<PosixLogDirectory, ClusterState>) {
    run { .snapshotRead(reading.run()) }
  }

  /// Waits for the running jobs: they must not use the directory once its lock is released.
  func finish() { running.wait() }

  /// - Parameter isUrgent: If not, the threads that serve writes get a processor first.
  private func run(isUrgent: Bool = true, _ work: @escaping @Sendable () -> MemberRequest) {
    running.enter()
    let body: @Sendable () -> Void = { [queue, running] in
      // A closed queue refuses the outcome. The next opening finds the files that were written.
      try? queue.submit(work())
      running.leave()
    }
    let isStarted = DedicatedThread.start {
      if !isUrgent { DedicatedThread.lowerPriority() }
      body()
    }
    if !isStarted { body() }
  }
}
