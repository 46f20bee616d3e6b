import AionLog
import AionModel
import AionNode
import AionPlane
import AionRaft
import Dispatch

typealias MemberQueue = SubmissionQueue<Submission<CommandBatch>, Waiter<Applied>, MemberRequest>

/// Runs a member (`Node`) on the thread that owns it.
///
/// `Node` is synchronous and knows no callers, while callers are tasks on any thread. This type
/// joins the two. Each round takes what is queued, lets the member write and fsync it, and carries
/// out the effects: it publishes the changes to watchers, and then answers the callers. So a caller
/// that has its answer finds its write in every read and watch of this process.
///
/// Nothing slow but the disk runs here. When a snapshot is due, for example, a background worker
/// writes it from an immutable copy of the state, and its result comes back through the queue.
struct MemberRunner: ~Copyable {
  typealias Member = CatalogNode<MemberDirectory>

  var member: Member
  let directory: MemberDirectory
  var path: String { directory.path }
  private(set) var disk: DiskUsage?
  let queue: MemberQueue
  let feed: ChangeFeed
  private let unsettled: UnsettledWrites
  private let clock: KeyClock
  let board: StatusBoard
  let background: BackgroundWorker
  var effects: CatalogEffects
  private var callers = WaitingCallers()
  /// The result of `doQueued`.
  private var returningWriters = 0
  var compaction: Compaction?
  /// When `freeOldHistory` has looked last, and at which entry it has compacted.
  var agingReview: (time: WallTime, compacted: LogIndex?)?
  /// The callers of `compact` that have come since that one began.
  var nextCompaction: [Waiter<Compacted>] = []
  /// Whether one of them wants the history erased.
  var isErasureNext = false
  /// The state that only groups need; nil for a lone member.
  let group: GroupState?
  private var isInGroup: Bool { group != nil }
  /// The contents of the last drain.
  private var contents = MemberQueue.Contents()
  /// On a shared thread only: how long there is nothing to do, unless something is queued.
  private var rest: MemberQueue.Rest?
  /// Deleted files, until the directory is complete again.
  var unrepaired: LostFiles?
  /// Whether the directory was given up, and the state saved as a backup.
  var hasRescuedState = false
  let events: EventBoard
  let spareLimit: ByteCount
  var spareSchedule: SpareSchedule
  var isWritingSpare = false
  /// The event that has said why the spare snapshot is not kept up, until it is again.
  var spareWarning: String?
  /// Whether an attempt to skip has failed. Each check of the files then tries again.
  var hasSkipFailed = false
  private(set) var replayCost: ReplayCost
  private(set) var hasSnapshotLackedRoom = false
  /// The last room for metadata that was compared with the memory and the disk.
  var checkedRoom = Limits.metadataLength
  /// Whether an event has said that the metadata nearly fills its room, until it has shrunk.
  var hasWarnedOfUsage = false
  var earlierChanges: EarlierChanges?
  private var shrinking: ShrinkingState

  init(
    member: consuming Member, in directory: MemberDirectory, effects: CatalogEffects,
    shared: OpenMember, storage: DurableConfiguration, group: GroupState?
  ) {
    background = BackgroundWorker(
      store: member.snapshots, queue: shared.queue, isSimulated: directory.real == nil)
    spareSchedule = SpareSchedule(after: member.spare.statedIndex ?? .zero)
    replayCost = ReplayCost(
      replayed: member.status.sizeSinceSnapshot, through: member.applied,
      snapshotAfter: storage.snapshotAfter)
    shrinking = ShrinkingState(from: member.catalog.snapshot.estimatedSize)
    self.member = member
    self.directory = directory
    self.effects = effects
    spareLimit = storage.spareLimit
    self.group = group
    disk = shared.board.status(queuedWrites: 0).disk
    queue = shared.queue
    feed = shared.feed
    unsettled = shared.unsettled
    clock = shared.clock
    board = shared.board
    events = shared.events
  }

  /// Runs a member of a larger group on its own thread, until the queue is closed and empty.
  /// `LoneMemberRunner` runs a lone member, and `EventLoopRunner` a member on a shared thread.
  mutating func run() {
    while let pause = group?.pause,
      queue.drain(into: &contents, waitingAtMost: pause, groupCommit: groupCommit)
    {
      doRound()
    }
    finish()
  }

  /// Handles everything in the queue of a lone member in one round.
  ///
  /// - Returns: The writes that were answered, and those that were queued before the answers.
  ///   It is 0 if a blocked thread was answered, because threads take too long to return.
  mutating func doQueued() -> Int {
    returningWriters = 0
    queue.takeAll(into: &contents)
    if !contents.isEmpty { doRound() }
    return returningWriters
  }

  /// Runs one round on a shared thread, unless there is nothing to do.
  mutating func runRoundIfDue() -> NextRound {
    guard let pause = group?.pause else {
      preconditionFailure("a lone member has a thread of its own")
    }
    guard
      queue.poll(
        into: &contents, waitingAtMost: pause, groupCommit: groupCommit, rest: &rest)
    else {
      finish()
      return .never
    }
    if let rest { return .later(rest.pause) }
    doRound()
    return .atOnce
  }

  /// When to call `runRoundIfDue` again.
  enum NextRound {
    case atOnce
    /// At this time, or as soon as something is queued.
    case later(DispatchTime)
    /// The queue is closed, and so are the files.
    case never
  }

  private mutating func doRound() {
    if isInGroup { beginRound() }
    for request in contents.requests { handle(request) }
    if isInGroup { handleReceived() }
    // Answers to other callers, and tasks that ran here, may have brought new writes.
    queue.takeWrites(into: &contents, groupCommit: groupCommit)
    proposeWrites()
    if compaction?.stage != nil || !nextCompaction.isEmpty { advanceCompaction() }
    if isInGroup { endRound(isAnyoneWaiting: callers.count > 0 || queue.count > 0) }
  }

  /// The size and delay of the next batch, given the writes in flight.
  private var groupCommit: GroupCommit { group?.groupCommit(underWay: callers.count) ?? .none }

  /// Proposes the drained writes. The new commit index is piggybacked on them; it is sent alone
  /// only when no writes are expected soon.
  private mutating func proposeWrites() {
    if contents.writes.isEmpty, group?.expectsBatch(waiting: queue.count) == true {
      return carryOut()
    }
    if member.isSkipDue, !contents.writes.isEmpty { skip() }
    let underWay = callers.count
    let first = callers.add(contents.callers)
    if !contents.writes.isEmpty || underWay == 0 {
      group?.willPropose(contents.writes.count, from: first, underWay: underWay)
    }
    member.propose(contents.writes, from: first, at: .now, effects: &effects)
    if isInGroup, !contents.writes.isEmpty {
      // The member shares the array until it applies the writes. The next one gets their number as
      // its capacity, and not that of the largest batch.
      let count = contents.writes.count
      contents.writes = []
      contents.writes.reserveCapacity(count)
    }
    // Before the answers, so that callers free on their own threads the memory that they allocated.
    contents.removeAll()
    carryOut()
  }

  private mutating func handle(_ request: MemberRequest) {
    switch request {
    case .compact(let waiter, let erasingHistory):
      nextCompaction.append(waiter)
      if erasingHistory { isErasureNext = true }
    case .removeHistory(let waiter): waiter.resume(.success(removeHistoryForBackup()))
    case .filesReviewed(let reviewed): finishCompaction(after: reviewed)
    case .snapshotEnded(let outcome): finishSnapshot(outcome)
    case .segmentPrepared(let segment):
      member.adopt(segment)
      measureDisk()
    case .spareEnded(let outcome): finishSpare(outcome)
    case .checkFiles:
      checkFiles()
      if hasSkipFailed { skip() }
      if !isInGroup { member.renewMarkIfDue(effects: &effects) }
      if let reach = member.advancedReach { background.record(reach, in: directory) }
      keepRoom()
      freeOldHistory(at: clock.wall)
      checkMetadataRoom()
      checkMetadataUsage()
      if shrinking.hasHalved(at: member.catalog.snapshot.estimatedSize) {
        background.returnMemory()
      }
      if replayCost.isSnapshotDue(for: member.catalog.snapshot) {
        member.requestInterimSnapshot(effects: &effects)
      }
      renewSpare(onlyIfDue: true)
      carryOut()
    case .skip: skip()
    case .replayHistory(let waiter): replayHistory(for: waiter)
    case .historyReplayed(let outcome): endHistoryReplay(with: outcome)
    case .useDirectory(let body): body(directory)
    case .run(let job, let executor): executor.run(job)
    default: handleGroupRequest(request)
    }
  }

  /// Acts on the member's output (`effects`): publishes changes, answers callers, starts background
  /// work and sends messages. Everything in it is synced by now.
  mutating func carryOut() {
    let present = effects.replies.isEmpty ? 0 : callers.count + queue.count
    if let last = effects.replies.last { group?.willAnswer(through: last.id, present: present) }
    publishChanges()
    board.post(member.status, versions: member.catalog.versions, disk: disk)
    if !effects.warnings.isEmpty || member.fault != nil { reportFaults() }
    if !effects.replies.isEmpty {
      returningWriters = callers.answer(effects.replies) ? present : 0
    }
    for work in effects.work {
      replayCost.noteSnapshot(
        at: member.applied, checkedEntryTotal: member.catalog.snapshot.checkedEntryTotal)
      background.start(work)
    }
    if member.isNextSegmentDue, let preparation = member.nextSegmentPreparation() {
      background.start(preparation)
    }
    if isInGroup { carryOutForGroup() }
    effects.removeAll()
  }

  @inline(never)
  private mutating func reportFaults() {
    if member.isDiskFull, !effects.warnings.isEmpty { try? queue.submit(.checkFiles) }
    // The error of a write must not advise a new opening if that would begin an empty store.
    if member.fault != nil, !effects.replies.isEmpty { checkFiles() }
    // The delegate of a group has functions for these.
    guard !isInGroup else { return }
    for fault in effects.warnings {
      post(PlaneEvent(.warning, "a file could not be written", ["reason": "\(fault)"]))
    }
    if let fault = member.fault {
      let doubt = ClusterError.storageFailed(
        path: path,
        reason: "the log failed during a write that could affect this read; close and reopen the "
          + "directory to learn whether that write took effect")
      let commands = member.takeCommandsInDoubt().flatMap(\.commands)
      unsettled.addSuccessor(WriteFootprint(of: commands)) { doubt }
      events.fail(with: .storageFailed(path: path, reason: "\(fault)"))
    }
  }

  func post(_ event: PlaneEvent) {
    if let group { group.delegate.noted(event) } else { events.post(event) }
  }

  /// Measures the disk for the next status.
  mutating func measureDisk() {
    disk = directory.usage
    board.post(oldData: disk.flatMap { SetAside.obstacle(in: path, free: $0.free) })
    board.post(corruptFiles: member.damagedFiles)
    if group != nil { board.post(historyStart: member.historyStart) }
  }

  private mutating func publishChanges() {
    // Changes that an installed snapshot includes are not published.
    if let installed = effects.installed {
      feed.beginAgain(after: installed)
      replayCost.noteSnapshot(at: installed)
    }
    if !effects.changes.isEmpty { clock.noteApplied(through: member.applied) }
    replayCost.count(effects.changes)
    feed.publish(
      effects.changes, encoded: effects.changeCommands, times: effects.changeTimes,
      through: member.applied)
    effects.changes.removeAll(keepingCapacity: true)
    effects.changeCommands.removeAll(keepingCapacity: true)
  }

  private mutating func finishSnapshot(_ outcome: Result<SnapshotMetadata, LogFault>) {
    member.snapshotEnded(outcome, effects: &effects)
    let answer = outcome.map(\.position.index).mapError { [path] in ClusterError($0, at: path) }
    board.post(snapshot: answer)
    hasSnapshotLackedRoom = if case .failure(.diskFull) = outcome { true } else { false }
    keepRoom()
    measureDisk()
    carryOut()
    let isRetried = hasSnapshotLackedRoom && member.isWritingSnapshot
    if case .failure(let error) = answer, !isRetried, compaction?.stage == .snapshot {
      endCompaction(.failure(error))
    }
  }

  /// Answers all callers that still wait, and closes the files.
  mutating func finish() {
    endCompaction(.failure(.closed))
    callers.answerAll(.outcomeUnknown)
    if isInGroup { failGroupCallers() }
    answerHistoryWaiters()
    background.finish()
    checkFilesAtClose()
    renewSpareAtClose()
    leaveInterimSnapshot()
    member.close()
    measureDisk()
    board.post(member.status, versions: member.catalog.versions, disk: disk)
    reportFaults()
    events.close()
    feed.close()
  }
}
