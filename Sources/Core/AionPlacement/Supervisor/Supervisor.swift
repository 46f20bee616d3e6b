package import AionCatalog
package import AionLeadership
package import AionModel

/// The supervision of nodes and shards by one leader of the control plane: it answers heartbeats,
/// marks silent nodes down, runs elections, reserves stops, confirms a restore, and asks for
/// maintenance passes.
///
/// These decisions need time, and the replicated state has no clock. So they are made here, in the
/// leader's memory, and take effect only as commands in the log. For example, if node n1 has a TTL
/// of 10 s and has been silent that long, a tick proposes its expiry. Nothing fails over until that
/// entry is applied.
///
/// It is not replicated, and gets the time as an argument. Each leadership begins with a new one,
/// which counts every silence from its own start. So the loss of a leader can delay an expiry, and
/// never bring it forward.
///
/// Safety depends on the order in which a leader confirms, answers and proposes, so servers and
/// simulators must share this code. These rules follow:
///
/// - `step` is the only way in. Its drivers only confirm the leadership between the arrival of a
///   request and its step.
/// - Heartbeats must not wait. So only a tick judges shards, 256 at most and unavailable ones
///   first, and work on many shards runs on a copy. A reader finishes the backlog on its copy, so
///   that no unjudged shard looks healthy.
/// - An unchanged shard is checked again at the earliest time limit that its last check has asked
///   about (`hasLasted`), so no rule has a second copy as a timer.
/// - Planners get slices of the `RepairQueue`. The simulators compare this shortcut and the one
///   above with a complete pass. In production, a patrol corrects the queue and warns.
/// - Events come from the catalog, because a proposed step may be outdated.
/// - `ShardSurvey` gives every condition and count, so that no status overlooks an outage.
///
/// Rejected alternatives: Maintenance passes inside this value would hold up heartbeats. Comparing
/// two states misses a replica that has come and gone.
package struct Supervisor: Sendable {
  package typealias Instant = ContinuousClock.Instant

  package struct Settings: Sendable {
    package var rules: MaintenanceRules
    /// The time between two checks for silent nodes.
    package var lookInterval = Duration.milliseconds(250)
    /// The limits for a node that registers.
    package var minimumTimeToLive = Duration.seconds(1)
    package var maximumTimeToLive = Duration.seconds(3_600)
    package var tenure = Tenure()
    /// What this member has seen before it became the leader.
    package var absences: Absences?

    package init(_ rules: MaintenanceRules) { self.rules = rules }

    /// A longer time between two looks is a pause of the process.
    package var longestLook: Duration { lookInterval * 4 }
  }

  /// What a proposal is for.
  enum Purpose: Sendable {
    case steps
    case expiry(SilentNode)
    case lostRegistration(NodeID)
    case request(RequestID)
    case purge
    case routing
  }

  /// The pause after steps have failed, so that a full disk does not make the leader spin.
  private static let retryInterval = Duration.milliseconds(100)
  private static let gathering = Duration.milliseconds(150)

  /// What the leader knows beyond the catalog. Reports and passes work on a copy of it.
  package internal(set) var watch: ClusterWatch
  let settings: Settings
  package private(set) var state = ClusterSnapshot()
  private(set) var now: Instant
  var output: Output

  /// The heartbeats that wait for their registration or goodbye to be applied.
  var admissions: [RequestID: Admission] = [:]
  var held = HeldRequests()
  /// While full entries of steps follow each other, hosts get the changes of many in one answer.
  private(set) var gathersUntil: Instant?
  /// The requests of hosts that need all their assignments.
  var awaitingCensus: [RequestID: HeldRequests.Held] = [:]
  /// When all hosts report at once, their requests are admitted a few in each tick. So a heartbeat
  /// does not queue behind them.
  var reports = ReportQueue()
  var stops: [RequestID: PendingStop] = [:]
  var restores: [RequestID: PendingRestore] = [:]
  /// The answers that wait only for a proposal.
  var promised: [RequestID: Answer] = [:]
  /// Nil if kept tables never expire.
  private(set) var calendar: SteadyClock?
  var nextUpkeep: Instant
  var nextPolicyCheck: Instant
  /// Whether a search for former leaders, or its entry, is under way.
  var isRouting = false
  private var proposals: [ProposalID: (purpose: Purpose, batch: CommandBatch)] = [:]
  private var lastProposal: ProposalID = 0
  /// The earliest time for the next steps of shards; nil while steps are being proposed. One entry
  /// at a time lets the steps of many shards share the next one.
  private var stepsAllowed: Instant?
  private var nextLook: Instant
  private var nextPasses: Instant?
  private var arePassesRunning = false

  /// - Parameters:
  ///   - seed: Differs for each leadership, also of a restored group.
  ///   - start: When the leadership began, or later.
  package init(_ settings: Settings, seed: UInt64, from start: Instant) {
    self.settings = settings
    nextUpkeep = start
    nextPolicyCheck = start
    watch = ClusterWatch(
      settings.rules, settings.tenure, from: start, longestLook: settings.longestLook, term: seed)
    if let absences = settings.absences { watch.inherit(absences) }
    now = start
    output = Output(wake: start)
    stepsAllowed = start
    nextLook = start
    nextPasses = settings.rules.passInterval.map { start + $0 }
  }

  /// - Parameters:
  ///   - newest: The leader's state. An older one than before is ignored, as an earlier time is.
  ///   - wallTime: Without it, no kept table expires.
  package mutating func step(
    _ input: Input, in newest: ClusterSnapshot, at time: Instant, wallTime: WallTime? = nil
  ) -> Output {
    if newest.applied > state.applied || state.applied == .zero { state = newest.withoutKeys }
    now = max(now, time)
    if let wallTime {
      calendar = calendar ?? SteadyClock(wallTime, at: now)
      calendar?.read(wallTime, at: now)
    }
    watch.elector.follow(state, at: now)
    reportElections()
    switch input {
    case .tick: tick()
    case .newState: break
    case .look: watch.look(at: state, now: now)
    case .request(let id, let request, let arrival): begin(request, as: id, arrival)
    case .unconfirmed(let request): noteContact(by: request)
    case .cancel(let id):
      reports.remove(id)
      forget(id)
    case .outcome(let id, let outcome): finish(id, with: outcome)
    case .finished(let id, .obstacles(let found, let others)): reserve(id, found, beside: others)
    case .finished(let id, .leadersLeft(let count, let recorded)):
      finishStop(id, leadersLeft: count, beside: recorded)
    case .finished(let id, .survey(let survey)): continueRestore(id, with: survey)
    case .finished(let id, .review(let review)): answer(id, .success(.review(review)))
    case .finished(_, .census(let census)): note(census)
    case .finished(_, .formerLeaders(let leaders)): route(to: leaders)
    case .planned(let outcomes, let pass): watch.note(outcomes, by: pass, in: state)
    case .passEnded(let pass): watch.space.noteShardsWithoutRoom(in: pass, at: watch.lookedAt)
    case .passesEnded(let round, let failure):
      arePassesRunning = false
      watch.end(round, failure: failure, in: state)
    case .staged(let learners): watch.inherit(staged: learners, in: state)
    case .vouch(let nodes, let database): watch.vouch(for: nodes, in: database)
    }
    if gathersUntil == nil { for node in watch.elector.takeWoken() { release(node) } }
    startJobs()
    askForPasses()
    output.wake = nextWake()
    return exchange(&output, with: Output(wake: now))
  }

  /// Only a tick judges shards, so a request takes time for its own reports alone.
  private mutating func tick() {
    if nextLook <= now { checkNodes() }
    for (id, admission) in reports.beginTurn(limit: settings.rules.elections.workLimit) {
      admit(id, admission)
    }
    watch.elector.workOffBacklog(at: now)
    watch.noteQueuedSizes(in: state)
    if nextUpkeep <= now { keepUp() }
    if let due = nextSteps(), due <= now, let steps = watch.elector.takeSteps(at: now) {
      stepsAllowed = nil
      propose(steps, for: .steps)
    }
    let end = gathersUntil ?? now + Self.gathering
    gathersUntil = end > now && watch.elector.isFlooded ? end : nil
    for node in held.due(at: now) { release(node) }
    for id in stops.keys.sorted() { checkStopIfDue(id) }
  }

  private mutating func startJobs() {
    if let order = watch.elector.takeCensusOrder() {
      output.jobs.append(Job(request: Self.ownRequest) { .census(order.take()) })
    }
  }

  /// - Parameter work: Gets a copy of the elector that has looked at all shards.
  mutating func startJob(for id: RequestID, _ work: @escaping @Sendable (Elector) -> Job.Finding) {
    let job = Job(request: id) { [elector = watch.elector, state, now] in
      work(elector.viewing(state, at: now))
    }
    output.jobs.append(job)
  }

  private mutating func note(_ census: Census) {
    watch.elector.note(census, at: now)
    reportElections()
    for (_, own) in exchange(&awaitingCensus, with: [:]).sorted(by: { $0.key < $1.key }) {
      answer(own)
    }
  }

  private mutating func checkNodes() {
    nextLook = now + settings.lookInterval
    watch.look(at: state, now: now)
    guard settings.rules.getsHeartbeats else { return }
    searchForFormerLeaders()
    for silent in watch.takeSilent(at: now) {
      let command = Command.expireNode(silent.node, registration: silent.registration)
      propose(CommandBatch(command), for: .expiry(silent))
    }
    for (node, command) in watch.takeLostRegistrations() {
      propose(CommandBatch(command), for: .lostRegistration(node))
    }
  }

  private mutating func begin(_ request: Request, as id: RequestID, _ arrival: Arrival) {
    switch request {
    case .heartbeat(let heartbeat): admit(id, Admission(heartbeat: heartbeat, arrival: arrival))
    case .host(let request):
      let admission = Admission(heartbeat: request.heartbeat, host: request, arrival: arrival)
      guard !reports.admitsAtOnce(admission, limit: settings.rules.elections.workLimit),
        watch.admits(request, in: state)
      else { return admit(id, admission) }
      reports.add(id, admission)
      // A host that has just found this leader sends nothing else, and must not expire meanwhile.
      _ = watch.respond(to: request.heartbeat, arrival: arrival, in: state)
    case .stop(let nodes, let limit, let origin): beginStop(id, of: nodes, for: limit, by: origin)
    case .failOver(let key, let node, let origin): failOver(id, of: key, to: node, by: origin)
    case .surveyRestore: beginRestore(id, PendingRestore(confirms: false))
    case .confirmRestore(let force, let origin):
      beginRestore(
        id, PendingRestore(confirms: true, scope: force ? .forced : .all, origin: origin))
    case .orphans(let table, let purges, let origin):
      listOrphans(id, of: table, purging: purges, by: origin)
    case .vet(let batch):
      let verdict = Result { () throws(ClusterError) in try watch.elector.vet(batch, at: now) }
      answer(id, verdict.map { _ in .vetted })
    case .review(let commands):
      startJob(for: id) { [now] in .review($0.review(commands, at: now)) }
    }
  }

  private mutating func failOver(
    _ id: RequestID, of key: ShardKey, to node: NodeID, by origin: ChangeOrigin?
  ) {
    do throws(ClusterError) {
      guard state.shard(key) != nil else { throw .unknownShard(.key(key)) }
      guard let seal = try watch.elector.failOver(key, to: node, at: now) else {
        return answer(id, .success(.sealed))
      }
      var batch = CommandBatch(seal)
      batch.origin = origin
      promised[id] = .sealed
      propose(batch, for: .request(id))
    } catch {
      answer(id, .failure(error))
    }
  }

  private mutating func finish(_ id: ProposalID, with outcome: BatchOutcome) {
    guard let (purpose, batch) = proposals.removeValue(forKey: id) else { return }
    switch (purpose, outcome) {
    case (.request(let request), _):
      continueAdmission(request, after: outcome)
      continueStop(request, after: outcome)
      continueRestore(request, after: outcome)
      if let own = promised[request] { answer(request, outcome.map { _ in own }) }
      return
    case (.steps, .success): stepsAllowed = now
    case (.steps, .failure): stepsAllowed = now + Self.retryInterval
    case (.expiry(let silent), .success(let applied)):
      if applied.hasChanges { output.events.append(.expired(silent.node)) }
      watch.makePassDue()
    case (.expiry(let silent), .failure(let error)):
      // If the expiry may still be applied, the node gets no lease until it registers again.
      if !error.leavesChangeOpen { watch.settle(silent) }
    case (.lostRegistration(let node), .success): output.events.append(.watchedAgain(node))
    case (.routing, .success): isRouting = false
    case (.routing, .failure):
      isRouting = false
      watch.elector.repeatSearchForLeaders()
    case (.lostRegistration, .failure), (.purge, _): break
    }
    if case .failure(let error) = outcome { output.events.append(.failed(batch, error)) }
  }

  private mutating func reportElections() {
    var events = watch.elector.takeEvents()
    for event in events where event.kind == .gaveUp {
      watch.noteSetback(of: event.shard, event.reason, in: state)
    }
    while let kind = events.first?.kind {
      output.events.append(.shards(kind, events.filter { $0.kind == kind }))
      events.removeAll { $0.kind == kind }
    }
  }

  /// Elections come first, and the planners need to know what the elector finds.
  private mutating func mayBeginPasses() -> Bool { !arePassesRunning && !watch.elector.isBehind }

  private mutating func askForPasses() {
    guard mayBeginPasses(), let interval = settings.rules.passInterval, let due = nextPasses,
      watch.takePassDue() || due <= now
    else { return }
    if due <= now {
      nextPasses = now + interval
      watch.prompts.timer += 1
    }
    arePassesRunning = true
    output.wantsPasses = true
  }

  private mutating func nextSteps() -> Instant? {
    guard settings.rules.getsHeartbeats else { return nil }
    guard let stepsAllowed, let due = watch.elector.nextDecision(after: now) else { return nil }
    return max(stepsAllowed, due)
  }

  /// It is mutating, like its helpers, because a getter would copy the supervisor in each step.
  private mutating func nextWake() -> Instant {
    guard !watch.elector.hasBacklog, reports.isEmpty, !watch.space.hasQueuedSizes else {
      return now
    }
    var wake = min(
      gathersUntil ?? nextLook, nextLook, nextSteps() ?? nextLook, held.nextEnd ?? nextLook)
    if mayBeginPasses(), let nextPasses { wake = min(wake, nextPasses) }
    for stop in stops.values { wake = min(wake, stop.nextCheck(after: now) ?? wake) }
    return wake
  }

  mutating func propose(_ batch: CommandBatch, for purpose: Purpose) {
    lastProposal.rawValue += 1
    proposals[lastProposal] = (purpose, batch)
    output.proposals.append((lastProposal, batch))
  }

  mutating func answer(_ id: RequestID, _ answer: Result<Answer, ClusterError>) {
    forget(id)
    if id != Self.ownRequest { output.answers.append((id, answer)) }
  }

  private mutating func forget(_ id: RequestID) {
    admissions[id] = nil
    held.remove(id)
    awaitingCensus[id] = nil
    stops[id] = nil
    restores[id] = nil
    promised[id] = nil
  }

  /// Takes time for all shards, so only tests and simulators call it.
  package func checkInvariants() {
    watch.elector.checkInvariants()
    var steps = 0
    var orphans = Set(admissions.keys)
    for proposal in proposals.values {
      if case .steps = proposal.purpose { steps += 1 }
      if case .request(let id) = proposal.purpose { orphans.remove(id) }
    }
    precondition(steps == (stepsAllowed == nil ? 1 : 0), "\(steps) entries of steps are open")
    precondition(orphans.isEmpty, "the requests \(orphans) wait for no proposal")
  }
}
