import AionModel
import AionNode
import AionRaft

/// A group of shipped members with its clients, on one thread and from one seed. Disks, network,
/// clocks and operators are simulated. The members are checked after every event.
public final class World<Load: Workload> {
  typealias Machine = Load.Machine

  public let scenario: Scenario
  var now = Moment.start
  var queue = EventQueue<Event>()
  var phase = Phase.hostile
  var trace: Trace
  var coverage = CoverageMarks()

  // Its parts
  /// By ascending ID. Removed members stay in their places.
  var replicas: [SimulatedMember<Machine>] = []
  var clients: [Client<Load>] = []
  var network: SimulatedNetwork
  var load: Load

  // The checks
  var ledger: Ledger
  var budget = FaultBudget()
  var operations = 0
  /// The encoded commands of the clients; nil unless somebody wants them.
  var writes: [[UInt8]]?
  /// Whether every founder has been introduced. Before that, no disk may lose data.
  var isFounded = false

  // Random generators, one for each concern
  var faultGenerators: [SplitMix64]
  var processGenerator: SplitMix64
  var clientGenerator: SplitMix64
  var clientPathGenerator: SplitMix64
  var operatorGenerator: SplitMix64

  var lastProcess = 0
  var lastSubmission = SubmissionID(0)
  var lastRead = ReadID(0)
  var operators = Operators()
  var upkeep: Upkeep
  var slowProgress: SlowProgress?

  static var cluster: ClusterID { 7 }
  static var mostReplicas: Int { 7 }

  /// The phase of a run.
  enum Phase {
    /// Faults occur.
    case hostile
    /// No more faults occur; the group repairs their damage.
    case healing(since: Moment)
    /// The group is repaired, and clients finish their operations.
    case closing(since: Moment)
    case over
  }

  /// The large cases are indirect, so that the queue moves a few words for each event.
  enum Event {
    case tick(ReplicaID, process: Int)
    case wake(ReplicaID, process: Int)
    indirect case ended(ReplicaID, process: Int, MemberProcess<Machine>.Job)
    case leave(ReplicaID, process: Int, [Envelope])
    indirect case deliver(Envelope)
    case unreachable(ReplicaID, process: Int, ReplicaID)
    case lost(ReplicaID, process: Int, ReplicaID)
    case restart(ReplicaID)
    case request(ClientID, attempt: Int, to: ReplicaID)
    indirect case answer(ClientID, attempt: Int, Client<Load>.Reply)
    case alarm(ClientID, attempt: Int)
    case injectFault(FaultKind)
    case endFault(FaultKind, ReplicaID?)
    case operate
    case heal
    case look
  }

  /// - Parameter listener: Receives a line of text for every event.
  public init(_ scenario: Scenario, listener: ((String) -> Void)? = nil) {
    self.scenario = scenario
    let seed = scenario.seed
    trace = Trace(listener)
    network = SimulatedNetwork(scenario.faults.network, seed: seed)
    var loadSeed = SplitMix64(seed: seed, concern: 20)
    load = Load(seed: loadSeed.next())
    let founders = (1...UInt64(max(1, scenario.replicas))).map { ReplicaID($0) }
    ledger = Ledger(Membership(voters: founders))
    faultGenerators = FaultKind.allCases.map { SplitMix64(seed: seed &+ 1, concern: $0.concern) }
    processGenerator = SplitMix64(seed: seed, concern: 21)
    clientGenerator = SplitMix64(seed: seed, concern: 22)
    clientPathGenerator = SplitMix64(seed: seed, concern: 23)
    operatorGenerator = SplitMix64(seed: seed, concern: 24)
    upkeep = Upkeep(seed: seed)
    for founder in founders { addReplica(founder, .bootstrap(founders)) }
    for number in 1...UInt32(max(1, scenario.clients)) {
      clients.append(Client(ClientID(number)))
    }
  }

  /// Runs until the end, or until the first violation.
  public func run() -> RunReport {
    var violation: Violation?
    do throws(Violation) {
      try begin()
      while let next = queue.next() {
        now = next.time
        try happen(next.event)
        if case .over = phase { break }
      }
    } catch {
      violation = error
      say("violated: \(error)")
    }
    return report(violation)
  }

  private func begin() throws(Violation) {
    operators.target = replicas.count
    try nameFounders()
    for replica in replicas { try open(replica) }
    for client in clients { queue.add(.alarm(client.id, attempt: 0), at: now + scenario.tick * 30) }
    for kind in FaultKind.allCases { scheduleFault(kind) }
    queue.add(.operate, at: now + scenario.tick * 10)
    queue.add(.heal, at: now + scenario.duration)
  }

  private func happen(_ event: Event) throws(Violation) {
    switch event {
    case .tick(let id, let process): try tick(id, process)
    case .wake(let id, let process): try wake(id, process)
    case .ended(let id, let process, let job): try give(.ended(job), to: id, process)
    case .leave(let id, let process, let envelopes): try leave(id, process, envelopes)
    case .deliver(let envelope): try deliver(envelope)
    case .unreachable(let id, let process, let peer): try give(.unreachable(peer), to: id, process)
    case .lost(let id, let process, let peer): try give(.lost(peer), to: id, process)
    case .restart(let id): try restart(id)
    case .request(let client, let attempt, let id): try handleRequest(client, attempt, at: id)
    case .answer(let client, let attempt, let reply): try handleReply(client, attempt, reply)
    case .alarm(let client, let attempt): try handleAlarm(client, attempt)
    case .injectFault(let kind): try injectFault(kind)
    case .endFault(let kind, let id): endFault(kind, id)
    case .operate: try operate()
    case .heal: try heal()
    case .look: try look()
    }
  }

  /// Sends a line to the listener.
  func say(_ line: @autoclosure () -> String) { trace.say(now, line()) }
}

// MARK: - Members

extension World {
  func replica(_ id: ReplicaID) -> SimulatedMember<Machine> { replicas[Int(id.rawValue) - 1] }

  /// The process with this number; nil if it has ended.
  func process(_ id: ReplicaID, _ number: Int) -> MemberProcess<Machine>? {
    guard let process = replica(id).process, process.number == number else { return nil }
    return process
  }

  @discardableResult
  func addReplica(_ id: ReplicaID, _ beginning: NodeBeginning) -> SimulatedMember<Machine> {
    var generator = SplitMix64(seed: scenario.seed, concern: 1_000 + id.rawValue)
    let drift = scenario.faults.drift
    let clock = SimulatedClock(tick: scenario.tick, drift: generator.number(in: -drift...drift))
    let replica = SimulatedMember<Machine>(
      id, SimulatedDisk(seed: generator.next()), beginning, clock)
    if scenario.upkeep { replica.disk.mark = upkeep.nextMark() }
    if case .bootstrap = beginning { replica.hasBeenMember = true }
    replicas.append(replica)
    return replica
  }

  /// The leader of the highest term among the running members.
  var leader: SimulatedMember<Machine>? {
    var best: (replica: SimulatedMember<Machine>, term: Term)?
    for replica in replicas {
      guard let process = replica.process, process.node.fault == nil else { continue }
      let core = process.node.core
      guard core.roleName == .leader, core.term > best?.term ?? .zero else { continue }
      best = (replica, core.term)
    }
    return best?.replica
  }

  /// Every membership that is in force somewhere or may come into force.
  var memberships: [Membership] {
    [ledger.membership] + operators.underWay(from: ledger.membership)
      + replicas.filter { !$0.isRetired }
      .map { $0.process?.node.membership ?? $0.lastMembership }.filter { !$0.voters.isEmpty }
  }
}
