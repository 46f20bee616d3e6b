import AionCatalog
import AionModel
import AionNode

/// The log of an embedded control plane, for its `Expirer`. It leads from its opening to its close.
struct LoneExpiry: ExpiringLog {
  private let catalog: SharedCatalog
  private let queue: MemberQueue
  private let unsettled: UnsettledWrites
  private let board: StatusBoard
  private let events: EventBoard
  private let start: LogIndex

  init(_ member: OpenMember) {
    catalog = member.catalog
    queue = member.queue
    unsettled = member.unsettled
    board = member.board
    events = member.events
    start = member.catalog.applied.next
  }

  var state: ClusterSnapshot { catalog.snapshot }
  var termStart: LogIndex? { queue.isClosed ? nil : start }
  var takesWrites: Bool { board.isWritable }
  var voters: [ReplicaID] { [1] }

  func clocks(by own: KeyClock) -> VoterClocks { loneClocks(by: own) }

  func expire(_ batch: CommandBatch, in _: LogIndex) async throws(ClusterError) -> Applied {
    try await queue.propose(batch, unsettled: unsettled)
  }

  func noteFirstSweep(of _: LogIndex, deleted count: Int) {
    if count > 0 { events.post(PlaneEvent(overdueKeys: count)) }
  }
}

extension PlaneEvent {
  init(overdueKeys count: Int) {
    self.init(.notice, "keys have expired while no leader was running", ["keys": "\(count)"])
  }
}
