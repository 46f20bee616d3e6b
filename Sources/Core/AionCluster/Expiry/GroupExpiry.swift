import AionCatalog
import AionModel
import AionNode

/// The log of a member of a group, for its `Expirer` and for the reads that wait for that.
struct GroupExpiry: ExpiringLog {
  let time: GroupTime
  private let own: ReplicaID
  private let catalog: SharedCatalog
  private let queue: MemberQueue
  private let unsettled: UnsettledWrites
  private let board: StatusBoard
  private let requestLimit: Int
  private let delegate: any ReplicaDelegate

  private static let pollInterval = Duration.milliseconds(10)

  init(_ member: OpenMember, time: GroupTime, requestLimit: Int, delegate: any ReplicaDelegate) {
    self.time = time
    self.requestLimit = requestLimit
    self.delegate = delegate
    own = member.identity.replica
    catalog = member.catalog
    queue = member.queue
    unsettled = member.unsettled
    board = member.board
  }

  var state: ClusterSnapshot { catalog.snapshot }
  var termStart: LogIndex? { queue.isClosed ? nil : time.termStart }
  var takesWrites: Bool { board.isWritable }
  var voters: [ReplicaID] { Array(board.group.membership.voters) }

  func clocks(by clock: KeyClock) -> VoterClocks {
    var clocks = time.clocks
    let wall = clock.wall
    clocks.note(wall, of: own, at: clock.monotonic)
    return clocks
  }

  func expire(_ batch: CommandBatch, in start: LogIndex) async throws(ClusterError) -> Applied {
    _ = try await confirmedIndex()
    guard termStart == start else { throw .notLeader(leader: nil, address: nil) }
    return try await queue.propose(batch, unsettled: unsettled)
  }

  func noteFirstSweep(of start: LogIndex, deleted count: Int) {
    time.noteSweep(of: start)
    if count > 0 { delegate.noted(PlaneEvent(overdueKeys: count)) }
  }
}

// MARK: Reads

extension GroupExpiry {
  /// Confirms a read, once the leader has deleted the keys that were overdue when it took over.
  func confirmRead(for caller: Waiter<LogIndex>) throws(ClusterError) {
    guard !time.isSwept else { return try ask(for: caller) }
    let term = time.term
    try ask(
      for: Waiter { outcome in
        guard case .success = outcome else { return caller.resume(outcome) }
        guard catalog.read({ $0.expiries.isEmpty }) else {
          Task.detached { caller.resume(await readAfterSweep(for: caller)) }
          return
        }
        // A leader of the previous release reports no sweep.
        time.noteSweep(in: term)
        caller.resume(outcome)
      })
  }

  private func readAfterSweep(for caller: Waiter<LogIndex>) async -> Result<LogIndex, ClusterError>
  {
    do throws(ClusterError) {
      while true {
        let wasSwept = time.isSwept
        // It also ends the wait, if the group has no leader any more.
        let index = try await confirmedIndex()
        if wasSwept || caller.isAnswered { return .success(index) }
        try? await Task.sleep(for: Self.pollInterval)
      }
    } catch {
      return .failure(error)
    }
  }

  private func confirmedIndex() async throws(ClusterError) -> LogIndex {
    let waiter = Waiter<LogIndex>()
    try ask(for: waiter)
    return try await waiter.wait()
  }

  private func ask(for caller: Waiter<LogIndex>) throws(ClusterError) {
    guard !queue.offer(.read(caller), within: requestLimit) else { return }
    throw queue.isClosed ? .closed : .busy(.queueFull(limit: requestLimit))
  }
}
