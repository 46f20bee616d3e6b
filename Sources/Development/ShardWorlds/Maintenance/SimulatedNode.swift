import AionCatalog
import AionModel
import AionSimulation

/// A node of the database: a disk, a clock, and a process with an engine and an agent.
final class SimulatedNode {
  /// One run of the node's process.
  struct Process {
    let agent: AgentID
    /// Until then the engine opens its logs, and reports no position.
    let opened: Moment
    var lease = AgentLease()
    var counter = ReportCounter()
    /// The version of the catalog that it has read, and its replicas in that version.
    var epoch = PlacementEpoch.zero
    var assignments: [Assignment] = []
  }

  struct Assignment {
    let shard: ShardKey
    let role: ReplicaRole
    let leader: NodeID?
  }

  /// A replica on the disk. Its data is a position: 1 is an empty log.
  struct Replica {
    var position: UInt64 = 1
    var leader: NodeID?
  }

  let id: NodeID
  let zone: String
  let timeToLive: TimeToLive
  /// The positions that a replica copies in one tick.
  var speed: UInt64
  /// How much faster than true time its clock runs, in thousandths.
  private let drift: Int
  var process: Process?
  var replicas: [ShardKey: Replica] = [:]
  var isCutOff = false
  var isDead = false
  /// Whether its learners copy nothing.
  var isStalled = false

  init(_ id: NodeID, zone: String, _ generator: inout SplitMix64) {
    self.id = id
    self.zone = zone
    guard let time = TimeToLive(milliseconds: UInt32(generator.number(in: 2_000...6_000))) else {
      preconditionFailure("a time to live of 2 s or more is refused")
    }
    timeToLive = time
    speed = UInt64(generator.one(of: [10, 30, 200]))
    drift = generator.number(in: -9...9)
  }

  var isServing: Bool { process != nil && !isCutOff }

  /// The time by its own clock.
  func time(at now: Moment) -> Moment {
    Moment(microseconds: now.microseconds + now.microseconds / 1_000 * drift)
  }

  /// Takes a newer catalog: opens replicas, and deletes those that were removed.
  func learn(_ state: ClusterSnapshot) {
    guard let known = process?.epoch, known < state.placementEpoch else { return }
    let assignments = state.shards().compactMap { shard in
      shard.placement(on: id).map {
        Assignment(shard: shard.key, role: $0.role, leader: shard.leader?.node)
      }
    }
    process?.epoch = state.placementEpoch
    process?.assignments = assignments
    replicas = Dictionary(
      uniqueKeysWithValues: assignments.map { ($0.shard, replicas[$0.shard] ?? Replica()) })
  }

  /// One tick of the engine: leaders write, the others copy from the leader that they know.
  func work(at now: Moment, among nodes: [NodeID: SimulatedNode], _ generator: inout SplitMix64) {
    guard isServing, let process, now >= process.opened else { return }
    for own in process.assignments {
      guard var replica = replicas[own.shard], let leader = own.leader.flatMap({ nodes[$0] }) else {
        continue
      }
      if own.role == .leader {
        // Every third shard is never written.
        if !own.shard.shard.rawValue.isMultiple(of: 3) {
          replica.position += UInt64(generator.below(3))
        }
      } else {
        guard leader.isServing, let source = leader.replicas[own.shard], source.leader == leader.id,
          own.role.isVoting || !isStalled
        else { continue }
        // A tail that a new leader lacks is cut off. A leader that has shrunk is not followed.
        if replica.leader != leader.id || replica.position < source.position {
          replica.position = min(source.position, replica.position + speed)
        }
      }
      replica.leader = leader.id
      replicas[own.shard] = replica
    }
  }

  func progress(at now: Moment, withFollowers: Bool) -> NodeProgress {
    guard let process, now >= process.opened else { return NodeProgress() }
    var progress = NodeProgress(shards: replicas.mapValues { ApplyPosition($0.position) })
    guard !withFollowers else { return progress }
    let reported = process.assignments.filter { $0.role != .follower }.map(\.shard)
    progress.shards = progress.shards.filter { reported.contains($0.key) }
    return progress
  }
}
