import AionLog
import AionModel
import AionNode
import AionPlane
import AionRaft
import Synchronization

/// An open member, as the other threads of the process see it.
struct OpenMember: Sendable {
  var path: String
  var identity: LogIdentity
  var incarnation: Incarnation
  /// A copy of the directory has another one.
  var place: DirectoryMark?
  var recoveryReport: RecoveryReport
  var catalog: SharedCatalog
  var queue: MemberQueue
  var feed: ChangeFeed
  var board: StatusBoard
  var events: EventBoard
  var closeLatch: CloseLatch
  var savedBackups: SavedBackups
  let clock: KeyClock
  let unsettled = UnsettledWrites()
  /// Runs a lone member for callers that block; nil for a member of a larger group.
  var runner: LoneMemberRunner?
}

/// How to open a data directory and run its member.
struct MemberSetup: Sendable {
  var path: String
  var storage: DurableConfiguration
  var options: NodeOptions
  /// The expected identity; may be read from the directory.
  var identity: @Sendable (MemberDirectory) throws(NodeFault) -> LogIdentity
  var beginning: NodeBeginning?
  var syncs: SyncHistogram?
  /// Makes the state that only groups need; nil for a lone member.
  var group: (@Sendable () -> GroupState)?
  /// The thread that runs the member; with nil, the member gets its own.
  var thread: (any ReplicaThread)?
  var progress: (@Sendable (OpeningStage) -> Void)?
  /// The clock by which keys expire.
  var clock = KeyClock()
  /// The disk of a crash test, in place of `path`.
  var simulated: InMemoryDisk?
  /// Requested when the task that opens the directory is cancelled.
  let cancellation = Cancellation()

  mutating func simulate(on disk: InMemoryDisk) {
    simulated = disk
    // Writes that share a sync here may not share one on a real disk.
    options.batchSize = .zero
    // A fault that is meant for the first write must not hit the entry of an election.
    options.electsAtFirstWrite = false
    // Mebibytes of zeros would only make each run slower.
    options.log.growth = .kibibytes(4)
    options.log.preallocation = min(storage.preallocation, .kibibytes(4))
  }

  fileprivate func openDirectory() throws(NodeFault) -> MemberDirectory {
    if let simulated { return .simulated(simulated.root) }
    if !storage.mustExist, !storage.mayBeginBesideBackups, beginning != .join {
      try storage.backups?.refuseEmptyDirectory(at: path)
    }
    var directory = try DataDirectory.open(at: path, mustExist: storage.mustExist, syncs: syncs)
    directory.requiresLocks = !storage.allowsMissingLocks
    do throws(LogFault) { try DirectoryContents.refuseHalfMoved(at: path) } catch {
      throw .log(error)
    }
    if storage.refusesCopies, !options.isMoved { try DataDirectory.refuseCopy(directory) }
    return .real(directory)
  }

  /// Reports the progress of the opening, and ends it once it is cancelled.
  fileprivate var observer: OpeningObserver {
    { [cancellation, progress] stage in
      progress?(stage)
      return !cancellation.isRequested
    }
  }
}

/// A flag that any thread may set and the opening thread reads.
final class Cancellation: Sendable {
  private let flag = Atomic<Bool>(false)

  var isRequested: Bool { flag.load(ordering: .relaxed) }

  func request() { flag.store(true, ordering: .relaxed) }
}

extension OpenMember {
  /// Opens the directory on the thread that will own it. That thread then runs the member until its
  /// queue is closed.
  static func start(_ setup: MemberSetup) async throws(NodeFault) -> OpenMember {
    let outcome = await withTaskCancellationHandler {
      let earlier = CloseLatch.allAbandoned
      let outcome = await open(setup)
      guard case .failure(.log(.file(let error))) = outcome, case .locked = error.kind,
        case let closing = earlier + CloseLatch.allAbandoned, !closing.isEmpty
      else { return outcome }
      // The holder may be a control plane of this process that has gone out of scope.
      for closeLatch in closing { await closeLatch.wait() }
      return await open(setup)
    } onCancel: {
      setup.cancellation.request()
    }
    return try outcome.get()
  }

  private static func open(_ setup: MemberSetup) async -> Result<OpenMember, NodeFault> {
    await withCheckedContinuation { continuation in
      if let thread = setup.thread {
        return thread.run {
          EventLoopRunner(on: thread).open(setup) { continuation.resume(returning: $0) }
        }
      }
      let isStarted = DedicatedThread.start {
        let opened: @Sendable (MemberRunner.Opened) -> Void = { continuation.resume(returning: $0) }
        if setup.group == nil {
          LoneMemberRunner().openAndRun(setup, opened: opened)
        } else {
          MemberRunner.openAndRun(setup, opened: opened)
        }
      }
      if !isStarted { continuation.resume(returning: .failure(.noThread)) }
    }
  }
}

extension MemberRunner {
  typealias Opened = Result<OpenMember, NodeFault>

  fileprivate static func openAndRun(_ setup: MemberSetup, opened: @Sendable (Opened) -> Void) {
    let closeLatch = CloseLatch()
    do throws(NodeFault) {
      var runner = try MemberRunner(
        opening: setup, closeLatch: closeLatch, wakeUp: nil, opened: opened)
      runner.run()
    } catch {
      opened(.failure(error))
    }
    // The member has been released, and the directory's lock with it.
    closeLatch.reach()
  }

  /// - Parameters:
  ///   - wakeUp: Wakes a shared thread; nil for a thread of its own.
  ///   - opened: Called once the directory is open. Its argument must not be kept here: a control
  ///     plane closes itself when its last reference is released.
  init(
    opening setup: MemberSetup, closeLatch: CloseLatch, wakeUp: (@Sendable () -> Void)?,
    opened: @Sendable (Opened) -> Void
  ) throws(NodeFault) {
    let directory = try setup.openDirectory()
    let identity = try setup.identity(directory)
    var generator = SystemRandomNumberGenerator()
    var member = try Member(
      opening: directory, as: identity, beginning: setup.beginning, options: setup.options,
      seed: generator.next(), now: .now, observer: setup.observer,
      decoding: ClusterSnapshot.decodeOnThreads)
    let group = setup.group?()
    if let delegate = group?.delegate, let time = group?.time {
      member.sendAtOnce = { delegate.send(time.reporting(in: $0)) }
      member.stopwatch = { [start = SuspendingClock.now] in .now - start }
    }
    var effects = CatalogEffects()
    let start = member.applied
    let last = member.status.last
    member.start(effects: &effects)
    if let fault = member.fault { throw fault }
    // The delegate gets the members at the start, and not only at the next change.
    if group != nil, effects.membership == nil, !member.membership.members.isEmpty {
      effects.membership = member.membership
    }
    let queue = MemberQueue(limit: setup.storage.maximumQueuedWrites, wakeUp: wakeUp)
    let feed = ChangeFeed(after: start, limit: setup.storage.keptChanges)
    let board = StatusBoard(DurableStatus(of: member, at: setup.path, disk: directory.usage))
    let replica = OpenMember(
      path: setup.path, identity: identity, incarnation: member.incarnation,
      place: directory.mark(of: logDirectoryName),
      recoveryReport: member.recoveryReport, catalog: member.catalog, queue: queue, feed: feed,
      board: board, events: EventBoard(member.recoveryReport.events), closeLatch: closeLatch,
      savedBackups: SavedBackups(of: member, in: directory, openedAt: last), clock: setup.clock)
    self.init(
      member: member, in: directory, effects: effects, shared: replica,
      storage: setup.storage, group: group)
    if let warning = board.status(queuedWrites: 0).lockWarning {
      post(PlaneEvent(.warning, "the data directory is not locked", ["reason": warning]))
    }
    for warning in self.member.catalog.snapshot.warningsOfIndexes {
      post(PlaneEvent(.warning, "an index has misplaced rows", ["reason": warning]))
    }
    keepRoom()
    self.member.markStateOfCopy()
    if group != nil {
      skip()
    } else if self.member.isSkipDue {
      feed.atNextWatch { [weak queue] in try? queue?.submit(.skip) }
    }
    offerEarlierChanges(through: start, limit: setup.storage.keptChanges)
    postReport()
    opened(.success(replica))
    carryOut()
  }
}
