import AionLog
import AionModel
package import AionNode
import AionRaft

/// Everything that decides a run.
public struct Scenario: Hashable, Sendable {
  /// Decides everything that the other properties leave open.
  public let seed: UInt64
  /// The number of members that found the group, and of voters that operators keep at first.
  public var replicas: Int
  /// The number of clients.
  public var clients: Int
  /// How long faults occur. Then the world is healed.
  public var duration: Span
  /// Which faults occur, and how often.
  public var faults: FaultPlan
  /// The length of a tick on a correct clock.
  public var tick: Span
  /// The options of every member.
  package var options: NodeOptions
  /// The mean time that a client waits between two operations.
  public var thinkTime: Span
  /// Whether operators maintain the group: members start with several releases and are upgraded,
  /// find each other by address while their machines move, join by themselves, and are restored
  /// from older copies.
  public var upkeep = false
  package var slowness: LastingSlowness?

  /// - Parameter isLite: Few members, few clients and little time, for a quick run.
  public init(seed: UInt64, isLite: Bool = false) {
    var generator = SplitMix64(seed: seed, concern: 1)
    self.seed = seed
    replicas = generator.one(of: isLite ? [1, 2, 3] : [1, 2, 3, 3, 3, 4, 5, 5, 6, 7])
    clients = generator.number(in: isLite ? 1...2 : 2...8)
    duration = isLite ? .seconds(10) : .seconds(generator.number(in: 15...45))
    tick = .milliseconds(generator.one(of: [20, 50, 100]))
    thinkTime = .milliseconds(generator.one(of: [30, 100, 400]))
    faults = FaultPlan(seed: seed)
    options = NodeOptions(drawnFrom: &generator)
  }
}

extension NodeOptions {
  /// Draws limits that are so small that a run reaches them often.
  init(drawnFrom generator: inout SplitMix64) {
    self.init()
    raft.maximumMessageSize = generator.one(of: [.zero, .kibibytes(1), .kibibytes(64)])
    raft.maximumInflightMessages = generator.one(of: [1, 4, 64])
    raft.maximumInflightSize = .mebibytes(1)
    raft.maximumUncommittedSize = generator.one(of: [.kibibytes(4), .mebibytes(1)])
    raft.maximumApplyingSize = generator.one(of: [ByteCount(1), .kibibytes(1), .mebibytes(1)])
    raft.preVote = generator.below(4) > 0
    raft.checkQuorum = generator.below(4) > 0
    raft.removedLeader = generator.one(of: [.handsOver, .handsOver, .stepsDown])
    log.segmentSize = generator.one(of: [.kibibytes(4), .kibibytes(16), .kibibytes(64)])
    log.preallocation = generator.one(of: [.zero, .kibibytes(4)])
    log.growth = .kibibytes(2)
    log.maximumBatch = .kibibytes(64)
    batchSize = generator.one(of: [.kibibytes(1), .kibibytes(16)])
    snapshotAfter = generator.one(of: [.kibibytes(2), .kibibytes(8), .kibibytes(64)])
    keptEntries = generator.one(of: [1, 20, 200])
    keptSize = .kibibytes(keptEntries == 20 ? 2 : 64)
    residentSize = ByteCount(512)
    replayWindow = .kibibytes(keptEntries == 200 ? 64 : 2)
    snapshotChunk = generator.one(of: [ByteCount(256), .kibibytes(2)])
    snapshotWindow = generator.one(of: [.kibibytes(1), .kibibytes(8)])
  }
}
