package import AionModel
package import AionSimulation

/// The cluster and the faults of one run of a `LeadershipWorld`, all from its seed.
package struct LeadershipScenario: Sendable {
  enum Fault: String, CaseIterable, Sendable {
    case crash, pause, partition, isolation, lostDisk, secondProcess, engineFailure, stranding
    case lostCopy, damage, rebuild, absentDisk, mistakenDrop
    case hang, objection, forcedLead
    case leaderChange, outage, restore, putBack
    case rollback, clone, stranger, clockJump
    case drain, mark, transfer, place, split, stop
    case create, drop, policy, join, leave, hostlessNode

    /// Whether it changes which tables and nodes there are, or what they need.
    var isWide: Bool { [.create, .drop, .policy, .join, .leave, .hostlessNode].contains(self) }
  }

  /// Faults that stop a shard for seconds hide the races of its elections. So the seeds take turns,
  /// two at a time.
  enum Focus: CaseIterable, Sendable {
    case elections, copies, restores

    func excludedFaults(
      of leadership: LeadershipKind, withBasicHosts hasBasicHosts: Bool
    ) -> [Fault] {
      let losses: [Fault] = [.lostCopy, .damage, .rebuild, .absentDisk, .rollback, .clone]
      var excluded: [Fault] = self == .restores ? [] : [.restore, .putBack]
      // Without inventories, a restored catalog cannot tell which disks and nodes it has missed.
      if self == .restores, hasBasicHosts {
        excluded = losses + [.lostDisk, .secondProcess, .join, .leave, .putBack]
      }
      if leadership != .granted { excluded += losses + [.objection, .forcedLead] }
      if self == .elections { excluded += losses + [.mistakenDrop, .stranger, .clockJump] }
      return excluded
    }

    /// A run that is not wide takes one of these.
    func openings(withBasicHosts hasBasicHosts: Bool, whileSplitting: Bool) -> [Opening?] {
      switch (self, hasBasicHosts) {
      case (.elections, _): [.cutWhileVotersChange] + Array(repeating: nil, count: 5)
      case (.copies, true): [.lossWhileOthersLag]
      case (.copies, false):
        [
          .lossWhileOthersLag, .lossDuringSplit, .lossDuringSplit, .lossOfANewCopy,
          .crashDuringCreation, .drainUnderDrop,
        ]
      case (.restores, true):
        whileSplitting ? [.restoreDuringSplit] : [.restoreDuringCreation, nil]
      case (.restores, false):
        [.forceWithoutLeader, .forceWithoutLeader, .restoreWithStaleDisk, .restoreAfterForce]
          + [
            .restoreWithoutSibling, .restoreAfterMigration, .restoreAfterReuse,
            .restoreWithDeadNode, .restoreUnderClients,
          ] + Array(repeating: nil, count: 4)
      }
    }
  }

  /// A sequence that random faults seldom produce. It runs before them, on a calm cluster.
  enum Opening: Sendable {
    case lossOfANewCopy, lossWhileOthersLag, lossDuringSplit, crashDuringCreation
    case restoreDuringSplit, restoreDuringCreation, forceWithoutLeader
    case restoreWithStaleDisk, restoreAfterForce, restoreDuringPromotion
    case restoreWithoutSibling, cutWhileVotersChange
    case restoreAfterMigration, restoreAfterReuse, restoreWithDeadNode, drainUnderDrop
    case restoreUnderClients
  }

  /// A fault that never ends, of a node that stays alive.
  enum Ailment: CaseIterable, Sendable {
    case cut, lostAnswers, hungDisk, deadlock, brokenEngine, corruptCopy, fullDisk, restartLoop
    case slowEngine, distance, objection
    /// These hit all nodes. The last is an engine that does not keep `acknowledged` current.
    case overload, firewall, staleStatus
    /// The node is drained, and all engines take long for that, and report their progress.
    case longCopy, longHandOver
    /// Its calls hang, and it reports a counter that stands still, or rises for ever.
    case stuckCounter, endlessWork

    var isSlowWork: Bool { [.longCopy, .longHandOver, .stuckCounter, .endlessWork].contains(self) }

    var isCommon: Bool { [.overload, .firewall, .staleStatus].contains(self) }
  }

  /// How an engine that cannot split says so.
  enum SplitRefusal: Sendable { case byHost, byEngine }

  let seed: UInt64
  /// With recorded leadership, the nodes obey the placements that the planners write. With
  /// reported leadership, each shard is a Raft group.
  let leadership: LeadershipKind
  /// A wide run has many tables, changing nodes, and a standstill with faults that last. The others
  /// spend all their faults on a few shards, and so find more races.
  let isWide: Bool
  /// Whether maintenance is on before the healing.
  let maintains: Bool
  let nodes: Int
  let voters: Int
  let shards: Int
  /// The faults of this run; some appear several times, and so happen more often.
  let faults: [Fault]
  let faultInterval: Span
  /// How often a message, a commit or a call of the engine is late, and a message is lost.
  let lateness: Odds
  let loss: Odds
  /// How often a step of a shard is followed by a fault of one of its replicas.
  let aim: Odds
  /// The mean time that messages between nodes take longer than others.
  let peerLag: Span
  /// Whether disks may be lost until a shard has no majority.
  let isReckless: Bool
  /// How many hosts begin as basic ones, which keep no inventory.
  let basicHosts: Odds
  /// How many keep no stamps and no timeline, as a host in another language may.
  let hostsWithoutStamps: Odds
  let keptEntries: UInt64
  let duration = Span.seconds(10)
  /// Each process takes one of these, in seconds.
  let timesToLive: [Int]
  /// Whether the tables are in a database that can be dropped, and that a backup may lack.
  let hasOwnDatabase: Bool
  let opening: Opening?
  /// The faults that may follow a step of a shard.
  let aimedFaults: [Fault]
  let splitRefusal: SplitRefusal?
  /// Whether the operator forces a restore at once, although a silent node still runs.
  let forcesInHaste: Bool
  /// One for each sick node: a minority of the voters. A run with these has no other faults.
  let ailments: [Ailment]
  /// Whether the limits for sick parts are so short that they pass among the random faults.
  let isImpatient: Bool
  /// Whether all hosts keep everything that the shipped one does.
  var isCurrent: Bool {
    basicHosts.perMillion == 0 && hostsWithoutStamps.perMillion == 0
  }
  /// Whether the other cluster is a second founding from the same list, and so has the same id.
  var hasTwin: Bool { isCurrent && seed / 6 % 2 == 1 }
  /// For how long clients and faults go on before a restore is confirmed.
  var operatorPause: Span { seed % 5 == 3 ? .seconds(2) : .zero }
  /// Whether the disks have sizes and the shards grow. Such a run is wide.
  var fillsDisks: Bool { leadership == .granted && seed % 12 == 8 }
  /// Whether the leader treats two shards as too many for one step, as it does with thousands.
  var isCrowded: Bool { seed % 5 == 2 }
  /// Whether engines list some copies as opening when they start.
  var opensSlowly: Bool { leadership == .granted && seed % 7 == 3 }

  package init(seed: UInt64, leadership: LeadershipKind = .granted) {
    var random = SplitMix64(seed: seed, concern: 46)
    self.seed = seed
    self.leadership = leadership
    voters = random.one(of: [3, 3, 3, 5])
    ailments = leadership == .granted ? Self.ailments(of: seed, among: voters, &random) : []
    isImpatient = ailments.isEmpty && random.happens(.percent(50))
    nodes = voters + (ailments == [.corruptCopy] ? 0 : random.number(in: 1...2))
    shards = ailments.isEmpty ? random.number(in: 1...2) : 4
    let isWide = leadership == .reported || leadership == .granted && seed.isMultiple(of: 2)
    self.isWide = isWide
    var chosen = Fault.allCases.filter { isWide || !$0.isWide }.flatMap { fault in
      Array(repeating: fault, count: random.one(of: [0, 0, 1, 1, 4]))
    }
    let focus = leadership == .recorded ? .elections : Focus.allCases[Int(seed / 2 % 3)]
    let restores = focus == .restores
    let hasBasicHosts = focus != .elections && random.happens(.percent(25))
    if focus == .copies { chosen += [.lostCopy, .lostCopy, .absentDisk, .split] }
    if restores { chosen += [.restore, .place, .split] }
    basicHosts = .percent(hasBasicHosts ? random.one(of: [50, 100]) : 0)
    let isSplitting = hasBasicHosts && leadership == .granted && random.happens(.percent(35))
    let excluded = focus.excludedFaults(of: leadership, withBasicHosts: hasBasicHosts)
    chosen.removeAll(where: excluded.contains)
    faults = chosen + [restores ? .restore : .crash]
    faultInterval = .milliseconds(random.one(of: [80, 250, 600]))
    lateness = Odds(perMillion: random.one(of: [0, 5_000, 30_000, 100_000]))
    loss = Odds(perMillion: random.one(of: [0, 0, 10_000, 50_000]))
    isReckless = random.happens(.percent(10))
    keptEntries = random.one(of: [2, 16, 1_024])
    aim = Odds(perMillion: random.one(of: [0, 100_000, 400_000]))
    peerLag = .milliseconds(random.one(of: [0, 0, 10, 30]))
    maintains = !isWide || !ailments.isEmpty || random.happens(.percent(70))
    timesToLive = !ailments.isEmpty ? [3] : isWide ? [1, 1, 2, 3] : [1]
    let losesCopies = leadership == .granted && focus == .copies
    hasOwnDatabase = focus != .elections && random.happens(.percent(50))
    let wideOpenings: [Opening?] =
      leadership == .reported && restores && !hasBasicHosts
      ? [.restoreDuringPromotion, nil] : [nil]
    opening = random.one(
      of: isWide || leadership == .recorded
        ? wideOpenings : focus.openings(withBasicHosts: hasBasicHosts, whileSplitting: isSplitting))
    aimedFaults =
      [.crash, .isolation, .isolation, .engineFailure] + (losesCopies ? [.lostCopy, .damage] : [])
    splitRefusal =
      losesCopies && !hasBasicHosts
        && random.happens(.percent(opening == .lossDuringSplit ? 50 : 10))
      ? random.one(of: [.byHost, .byEngine]) : nil
    forcesInHaste =
      leadership == .granted && restores && !hasBasicHosts && random.happens(.percent(15))
    let lacksStamps = opening == nil && focus != .elections && random.happens(.percent(25))
    hostsWithoutStamps = .percent(lacksStamps ? 50 : 0)
  }

  /// Every twelfth seed has some, and those seeds take the kinds in turn. A fifth has slow work.
  private static func ailments(
    of seed: UInt64, among voters: Int, _ random: inout SplitMix64
  ) -> [Ailment] {
    guard seed % 12 == 6 else { return [] }
    let isSlowWork = seed % 60 == 54
    let kinds = Ailment.allCases.filter { $0.isSlowWork == isSlowWork }
    let first = kinds[Int(seed / (isSlowWork ? 60 : 12) % UInt64(kinds.count))]
    guard voters == 5, !first.isCommon, !first.isSlowWork else { return [first] }
    let other = random.one(of: Ailment.allCases.filter { !$0.isCommon && !$0.isSlowWork })
    return [first, random.one(of: [first, other])]
  }
}

/// The outcome of one run.
package struct LeadershipReport: Sendable {
  package let violation: String?
  package let duration: Span
  /// How often each kind of event happened.
  package let counts: [String: Int]
}
