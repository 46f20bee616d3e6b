import AionModel
import AionNode
import AionPlane

/// The log of a member of a group, for its `Expirer`.
struct GroupExpiry: ExpiringLog {
  let time: GroupTime
  private let own: ReplicaID
  private let path: String
  private let catalog: SharedCatalog
  private let queue: MemberQueue
  private let unsettled: UnsettledWrites
  private let board: StatusBoard
  private let requestLimit: Int
  private let delegate: any ReplicaDelegate

  init(_ member: OpenMember, time: GroupTime, requestLimit: Int, delegate: any ReplicaDelegate) {
    self.time = time
    self.requestLimit = requestLimit
    self.delegate = delegate
    path = member.path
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
  var horizonOfLeader: WallTime? { time.horizonOfLeader }

  func read<Answer: Sendable>(_ body: (ClusterSnapshot) -> Answer) -> Answer { catalog.read(body) }

  func clocks(by clock: KeyClock) -> VoterClocks {
    var clocks = time.clocks
    let wall = clock.wall
    clocks.note(wall, of: own, at: clock.monotonic)
    return clocks
  }

  func expire(_ batch: CommandBatch, in start: LogIndex) async throws(ClusterError) -> Applied {
    try await catchUp()
    guard termStart == start else { throw .notLeader(leader: nil, address: nil) }
    return try await queue.propose(batch, unsettled: unsettled)
  }

  func noteFirstSweep(of start: LogIndex, deleted count: Int) {
    guard count > 0 else { return }
    delegate.noted(PlaneEvent(overdueKeys: count, in: start...catalog.applied, at: "--log", path))
  }

  func askLeader(toExpire ranges: [MetadataRange]) async throws(ClusterError) {
    guard voters != [own] else {
      // A sole voter leads again with its next write, unless its disk is still full.
      _ = try await queue.propose(CommandBatch([]), unsettled: unsettled)
      try await catchUp()
      guard termStart != nil else { throw .notLeader(leader: nil, address: nil) }
      return
    }
    try await delegate.askLeader(toExpire: ranges)
    try await catchUp()
  }

  func catchUp() async throws(ClusterError) {
    if Task.isCancelled { throw .cancelled }
    let waiter = Waiter<LogIndex>()
    try queue.confirmRead(for: waiter, within: requestLimit)
    _ = try await waiter.wait()
  }
}
