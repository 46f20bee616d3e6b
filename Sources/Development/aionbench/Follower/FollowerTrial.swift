import ClusterRig
import Synchronization

/// One fault of one follower in a running group, from before its beginning until after its end.
struct FollowerTrial {
  struct Figures {
    var writesBefore: ServiceFigures
    var readsBefore: ServiceFigures
    var writes: ServiceFigures
    var reads: ServiceFigures
    /// The writes right after the end of the fault.
    var writesAfter: ServiceFigures
    /// From the end of the fault until the follower keeps up with the leader.
    var catchingUp: Duration
  }

  private final class Flag: Sendable { let isRaised = Atomic(false) }

  private static let catchingUpLimit = Duration.seconds(120)

  private let service: AiondService
  private let leader: Int
  private let follower: Int
  private let clients: ClientNumbers
  private let seconds: Int

  init(rig: ClusterRig, leader: Int, clients: ClientNumbers, seconds: Int) {
    service = AiondService(rig: rig, record: BenchmarkRecord(), member: leader)
    self.leader = leader
    follower = leader % 3 + 1
    self.clients = clients
    self.seconds = seconds
  }

  /// - Parameter lag: The seconds of writes during the fault.
  func run(_ fault: FollowerFault, lasting lag: Int) async throws -> Figures {
    let before = (writes: try await load(.write), reads: try await load(.read))
    try fault.begin(at: follower, of: service.rig)
    let during = (writes: try await load(.write, for: lag), reads: try await load(.read))
    try fault.end(at: follower, of: service.rig)
    let hasCaughtUp = Flag()
    async let catchingUp = timeToCatchUp(thenRaising: hasCaughtUp)
    let after = try await load(.write)
    while !hasCaughtUp.isRaised.load(ordering: .relaxed) { _ = try await load(.write, for: 1) }
    return Figures(
      writesBefore: before.writes, readsBefore: before.reads, writes: during.writes,
      reads: during.reads, writesAfter: after, catchingUp: try await catchingUp)
  }

  private func load(
    _ request: ServiceRequest, for time: Int? = nil
  ) async throws -> ServiceFigures {
    try await service.run(request, by: clients, for: time ?? seconds)
  }

  private func applied(at number: Int) async throws -> Double {
    guard let index = await service.rig.metric("aion_raft_applied_index", of: number) else {
      throw BenchmarkFailure("aiond shows no metrics")
    }
    return index
  }

  /// Waits until the follower applies an entry within a tenth of a second after the leader.
  private func timeToCatchUp(thenRaising flag: Flag) async throws -> Duration {
    defer { flag.isRaised.store(true, ordering: .relaxed) }
    let start = ContinuousClock.now
    while ContinuousClock.now < start + Self.catchingUpLimit {
      let goal = try await applied(at: leader)
      try await Task.sleep(for: .milliseconds(100))
      // A follower that has just started does not answer yet.
      if let applied = try? await applied(at: follower), applied >= goal {
        return ContinuousClock.now - start
      }
    }
    throw BenchmarkFailure("the follower has not caught up within \(Self.catchingUpLimit)")
  }
}
