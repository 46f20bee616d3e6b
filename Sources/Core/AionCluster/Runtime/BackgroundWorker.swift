import AionFiles
import AionLog
import AionNode
import AionPlane
import AionRaft
import Dispatch
import Synchronization

/// Does a member's slow work on threads of its own: writes snapshots, verifies received ones,
/// reads old entries, prepares the next log file, and records how far the log is synced. It also
/// has the member check its files every second.
///
/// One job of each kind runs at a time. On a simulated disk there are no threads and no checks, so
/// that a run can be repeated.
final class BackgroundWorker: Sendable {
  private let store: SnapshotStore<MemberDirectory>
  private let queue: MemberQueue
  private let isSimulated: Bool
  private let running = DispatchGroup()
  private let unreportedSnapshot = Mutex<Result<SnapshotMetadata, LogFault>?>(nil)
  private let recordedReach = Mutex<LogReach?>(nil)
  private let isRecordingReach = Atomic(false)

  init(store: SnapshotStore<MemberDirectory>, queue: MemberQueue, isSimulated: Bool) {
    self.isSimulated = isSimulated
    self.store = store
    self.queue = queue
    if !isSimulated { Self.scheduleCheck(on: queue) }
  }

  /// The checks end when the queue is closed.
  private static func scheduleCheck(on queue: MemberQueue) {
    DispatchQueue.global().asyncAfter(deadline: .now() + 1) { [weak queue] in
      guard let queue, (try? queue.submit(.checkFiles)) != nil else { return }
      scheduleCheck(on: queue)
    }
  }

  /// Writes a snapshot.
  func start(_ work: BackgroundWork<ClusterState>) {
    run(isUrgent: false) { .snapshotEnded(self.perform(work)) }
  }

  func start(_ work: BackgroundWork<ClusterState>, as spare: SpareSnapshot<MemberDirectory>) {
    run(isUrgent: false) { .spareEnded(self.perform(work, into: spare.store)) }
  }

  /// Writes a snapshot on the calling thread.
  func perform(
    _ work: BackgroundWork<ClusterState>, into other: SnapshotStore<MemberDirectory>? = nil
  ) -> Result<SnapshotMetadata, LogFault> {
    switch work {
    case .snapshot(let snapshot, let metadata):
      Result { () throws(LogFault) in
        try ClusterState.write(
          snapshot, metadata, to: other ?? store, now: .now, afterChunk: DedicatedThread.yield)
        return metadata
      }
    }
  }

  /// The outcome of a snapshot that ended after the queue was closed.
  func takeUnreportedSnapshot() -> Result<SnapshotMetadata, LogFault>? {
    unreportedSnapshot.withLock { $0.take() }
  }

  /// Writes zeros into the next log file.
  func start(_ preparation: SegmentPreparation<MemberDirectory>) {
    run { .segmentPrepared(try? preparation.run()) }
  }

  /// Verifies a received snapshot.
  func start(_ reading: SnapshotReading<MemberDirectory, ClusterState>) {
    run { .snapshotRead(reading.run()) }
  }

  /// Reads entries for a follower that lags.
  func start(_ reading: LogReading<MemberDirectory>) {
    run { .logRead(reading.run()) }
  }

  func start(_ review: FileReview<MemberDirectory>) {
    run(isUrgent: false) { .filesReviewed(review.run()) }
  }

  func start(_ replay: HistoryReplay) { run { .historyReplayed(Result(catching: replay.run)) } }

  func returnMemory() {
    run {
      returnFreeMemory()
      return nil
    }
  }

  /// Does nothing if the file has this record already. After a failure, the next call tries again.
  func record(_ reach: LogReach, in directory: MemberDirectory) {
    guard recordedReach.withLock({ $0 != reach }),
      !isRecordingReach.exchange(true, ordering: .acquiring)
    else { return }
    run { [self] in
      if (try? reach.writeAsSecond(in: directory)) != nil { recordedReach.withLock { $0 = reach } }
      isRecordingReach.store(false, ordering: .releasing)
      return nil
    }
  }

  /// Waits for the running jobs: they must not use the directory once its lock is released.
  func finish() { running.wait() }

  /// - Parameter isUrgent: If not, the threads that serve writes get a processor first.
  private func run(isUrgent: Bool = true, _ work: @escaping @Sendable () -> MemberRequest?) {
    running.enter()
    let job = Job { [self] in
      // A closed queue refuses the outcome. The next opening finds the files that were written.
      if let request = work(), (try? queue.submit(request)) == nil,
        case .snapshotEnded(let outcome) = request
      {
        unreportedSnapshot.withLock { $0 = outcome }
      }
    }
    let body: @Sendable () -> Void = { [running] in
      job.runAndRelease()
      running.leave()
    }
    if isSimulated { return body() }
    let isStarted = DedicatedThread.start {
      if !isUrgent { DedicatedThread.lowerPriority() }
      body()
    }
    if !isStarted { body() }
  }

  /// A thread keeps its closure until it ends, which may be after `finish`. The open files that a
  /// job refers to must be released before that.
  private final class Job: Sendable {
    private let body: Mutex<(@Sendable () -> Void)?>

    init(_ body: @escaping @Sendable () -> Void) { self.body = Mutex(body) }

    @inline(never)
    func runAndRelease() { body.withLock { $0.take() }?() }
  }
}
