import AionModel
import AionNode
import AionPlane
import AionText

/// The log of an embedded control plane, for its `Expirer`. It leads from its opening to its close.
struct LoneExpiry: ExpiringLog {
  private let catalog: SharedCatalog
  private let queue: MemberQueue
  private let unsettled: UnsettledWrites
  private let board: StatusBoard
  private let events: EventBoard
  private let start: LogIndex
  private let path: String
  private let maximumLevel: FeatureLevel

  init(_ member: OpenMember, maximumLevel: FeatureLevel) {
    self.maximumLevel = maximumLevel
    path = member.path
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
  var allowedLevel: FeatureLevel {
    maximumLevel == .newest ? .newest : max(maximumLevel, catalog.read { $0.featureLevel })
  }

  func read<Answer: Sendable>(_ body: (ClusterSnapshot) -> Answer) -> Answer { catalog.read(body) }

  func clocks(by own: KeyClock) -> VoterClocks { loneClocks(by: own) }

  func expire(_ batch: CommandBatch, in _: LogIndex) async throws(ClusterError) -> Applied {
    do { return try await queue.propose(batch, unsettled: unsettled) } catch {
      throw error.forEmbedder
    }
  }

  func noteFirstSweep(of _: LogIndex, deleted count: Int) {
    guard count > 0 else { return }
    events.post(
      PlaneEvent(overdueKeys: count, in: start...catalog.applied, at: "--directory", path))
  }
}

extension PlaneEvent {
  /// - Parameter option: With `path`, it tells `aionctl` where the log is.
  init(overdueKeys count: Int, in entries: ClosedRange<LogIndex>, at option: String, _ path: String)
  {
    let undo =
      "aionctl metadata undo --change expired --from \(entries.lowerBound) --to "
      + "\(entries.upperBound) \(option) \(shellWord(path))"
    let advice = "if the clock is wrong, set it right, and run, also with each --database: \(undo)"
    self.init(
      .notice, "keys have expired while no leader was running",
      ["keys": "\(count)", "advice": advice])
  }
}
