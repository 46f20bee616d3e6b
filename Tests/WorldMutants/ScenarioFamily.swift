/// A family of scenarios in which mutants are looked for. It decides the faults and how frequent
/// they are; the seed decides everything else.
package enum ScenarioFamily: String, Sendable, CaseIterable {
  /// Members crash and are cut off from one another all the time.
  case stormy
  /// Leaders are cut off, in one direction or both, or pause, and return. Clients send without a
  /// pause.
  case torn
  /// Elections are slow and overlap: messages arrive late and twice, and members crash after they
  /// have voted.
  case electing
  /// Disks rot and are wiped.
  case rotting
  /// Disks rot, and members are cut off: a recovering member needs the others while they need it.
  case mending
  /// Disks rot, and members keep long logs.
  case hoarding
  /// Syncs and writes fail or are slow, and processes crash while their machine runs on.
  case failing
  /// Members are added and removed.
  case changing
  /// Machines move, backups are restored, and processes join at the same time.
  case moving
  /// Nodes with agents come and go, and their shards are maintained (`MaintenanceWorld`).
  case maintaining
  /// A sharded store runs under granted leadership (`LeadershipWorld`).
  case granting
  /// The same with many tables, changing nodes, and faults that last.
  case lasting
  /// The same with a Raft group for each shard.
  case reporting
  /// A few granted shards whose copies vanish, and whose disks go and return.
  case losing
  /// The control plane of a sharded store goes back in time.
  case restoring
  /// Nodes of a sharded store stay alive, and stop working for good.
  case ailing
  /// Shards of a sharded store grow on disks of different sizes.
  case filling
  /// The disks or links of the members are slow for good.
  case slowing
  /// The engines of a sharded store take long, and report their progress.
  case working
  /// The shipped client code calls a group over a faulty network (`ClientWorld`).
  case calling

  /// Runs one seed, with a mutant or without, and returns the violated safety property.
  package func violation(seed: UInt64, mutant: Mutant?) -> String? {
    Mutant.$current.withValue(mutant) {
      if self == .calling { return ClientWorld(seed: seed).run().violation }
      // The remainder of a seed chooses the faults, and even seeds have many tables.
      let offsets: [Self: UInt64] = [
        .granting: 1, .lasting: 6 * seed, .ailing: 6 * seed + 6, .reporting: seed % 6, .losing: 3,
        .restoring: seed.isMultiple(of: 4) ? 4 : 5, .filling: 6 * seed + 8,
        .working: 54 * seed + 54,
      ]
      if let offset = offsets[self] {
        let scenario = LeadershipScenario(
          seed: 6 * seed + offset, leadership: self == .reporting ? .reported : .granted)
        return LeadershipWorld(scenario).run().violation
      }
      return self == .maintaining
        ? MaintenanceWorld(MaintenanceScenario(seed: seed)).run().violation
        : World<CatalogWorkload>(scenario(seed)).run().violation.map { "\($0)" }
    }
  }

  func scenario(_ seed: UInt64) -> Scenario {
    var scenario = Scenario(seed: seed, isLite: true)
    scenario.replicas = seed.isMultiple(of: 2) ? 3 : 5
    scenario.faults = FaultPlan()
    func set(_ intensity: Intensity, _ kinds: FaultKind...) {
      for kind in kinds { scenario.faults[kind] = intensity }
    }
    switch self {
    case .stormy:
      scenario.clients = 4
      set(.heavy, .crash, .partition)
      set(.frequent, .loss, .crashOfAll, .tornWrite, .compaction)
    case .torn:
      scenario.clients = 8
      scenario.tick = .milliseconds(20)
      scenario.thinkTime = .milliseconds(20)
      scenario.options.raft.checkQuorum = false
      set(.heavy, .partition, .oneWayPartition, .transfer, .lostAnswer, .duplication)
      set(.frequent, .loss, .delay, .reordering, .pause)
      set(.rare, .crash)
    case .electing:
      scenario.electOften()
      set(.heavy, .loss, .delay, .duplication, .clockDrift, .compaction)
      set(.frequent, .crash, .partition, .slowSync)
    case .rotting:
      set(.heavy, .bitRot, .misdirectedWrite, .wipe)
      set(.frequent, .crash, .crashOfAll)
    case .mending:
      scenario.replicas = 3
      scenario.duration = .seconds(40)
      set(.heavy, .bitRot, .misdirectedWrite, .partition)
      set(.frequent, .loss, .crash, .crashOfAll)
    case .hoarding:
      scenario.clients = 4
      scenario.options.keptEntries = 1_000
      scenario.options.snapshotAfter = .kibibytes(64)
      set(.heavy, .bitRot, .misdirectedWrite)
      set(.frequent, .crash)
    case .failing:
      scenario.clients = 6
      scenario.thinkTime = .milliseconds(50)
      scenario.options.log.segmentSize = .kibibytes(4)
      scenario.options.snapshotAfter = .kibibytes(2)
      scenario.options.keptEntries = 1
      set(.heavy, .failedSync, .compaction, .tornWrite)
      set(.frequent, .failedWrite, .slowSync, .crash)
      set(.rare, .crashOfAll, .partition)
    case .changing:
      scenario.duration = .seconds(20)
      scenario.clients = 1
      scenario.thinkTime = .seconds(1)
      set(.heavy, .membership, .partition)
      set(.frequent, .crash, .transfer, .compaction)
    case .moving:
      scenario.replicas = 3
      scenario.duration = .seconds(40)
      scenario.clients = 2
      scenario.upkeep = true
      set(.frequent, .membership, .crash)
      set(.rare, .wipe, .partition, .crashOfAll)
    case .slowing: scenario.slowDown()
    case .maintaining, .granting, .lasting, .reporting, .losing, .restoring, .ailing, .filling,
      .working, .calling:
      break
    }
    return scenario
  }
}

extension Scenario {
  /// Makes elections frequent, and messages and files short, so that many fit into one election.
  fileprivate mutating func electOften() {
    duration = .seconds(40)
    clients = 8
    tick = .milliseconds(100)
    options.raft.preVote = false
    options.raft.checkQuorum = false
    options.raft.electionJitterTicks = 2
    options.raft.maximumMessageSize = .zero
    options.raft.maximumInflightMessages = 1
    options.log.segmentSize = .kibibytes(1)
    options.snapshotAfter = .kibibytes(1)
    options.keptEntries = 1
  }
}
