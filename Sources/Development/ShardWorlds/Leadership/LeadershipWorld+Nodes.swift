import AionCatalog
import AionLeadership
import AionModel
import AionSimulation
import StoreEngine

extension LeadershipWorld {
  /// Starts a process on the node's disk, unless one runs there.
  func start(_ node: NodeID) {
    guard !stopped.contains(node) else { return }
    let disk = disks[node] ?? newDisk(for: node)
    guard !processes.contains(where: { $0.disk === disk }),
      let timeToLive = TimeToLive(.seconds(random.one(of: scenario.timesToLive)))
    else { return }
    if disk.inventory == nil, disk.store != nil, phase != .opening, random.happens(.percent(20)) {
      disk.inventory = Inventory()
    }
    // A node mostly keeps its address, so that old messages reach its next process.
    let isTaken = processes.contains { $0.address == node.name }
    let address =
      isTaken || random.happens(.percent(20)) ? "\(node):\(random.below(9_999))" : node.name
    let heartbeat = Heartbeat(
      node: node, rpcEndpoint: address, agent: AgentID(random.next()), timeToLive: timeToLive)
    var hello = HostRequest(heartbeat, disk: disk.id, leadership: scenario.leadership)
    if scenario.splitRefusal == .byHost { hello.splits = false }
    let process = StoreProcess(
      hello, disk: disk, drift: drift(), keptEntries: scenario.keptEntries,
      opening: slowCopies(on: disk))
    if scenario.isImpatient, disk.inventory != nil {
      process.host.stallLimit = .milliseconds(300)
      process.host.statusLimit = .milliseconds(300)
    }
    processes.append(process)
    diskOfAgent[heartbeat.agent] = disk
    note("start", address)
    beginOpening(process)
    for (_, copy) in disk.groups.sorted(by: { $0.key < $1.key }) { restart(copy) }
    every(.milliseconds(50)) { [self] in
      if process.pausedUntil <= now { act(process, onHost: false) { process.store.tick() } }
      if scenario.leadership == .reported { tickGroups(of: process) }
      return process.isRunning
    }
    if scenario.leadership == .recorded { obeyCatalog(process, by: heartbeat) }
    act(process) {}
  }

  private func newDisk(for node: NodeID) -> StoreDisk {
    let disk = StoreDisk(DiskID(random.next() | 1))
    if !random.happens(scenario.basicHosts) { disk.inventory = Inventory() }
    disk.lacksStamps = random.happens(scenario.hostsWithoutStamps)
    disks[node] = disk
    owners[disk.id] = node
    allDisks.append(disk)
    return disk
  }

  func kill(_ process: StoreProcess) {
    process.isRunning = false
    process.waiting = [:]
    process.disk.store = process.store
    processes.removeAll { $0 === process }
  }

  /// Gives a process an input, once it is not paused, and carries out what follows.
  func act(_ process: StoreProcess, onHost: Bool = true, _ input: @escaping () -> Void) {
    guard process.isRunning else { return }
    guard process.pausedUntil <= now else {
      return after(process.pausedUntil - now) { [self] in act(process, onHost: onHost, input) }
    }
    input()
    flush(process)
    if onHost, process.isRunning, scenario.leadership != .recorded { drive(process) }
  }

  func leaseEpoch(of shard: ShardKey, in process: StoreProcess) -> PlacementEpoch? {
    let time = instant(drift: process.drift)
    guard scenario.leadership == .recorded else {
      return process.host.leaseEpoch(of: shard, at: time)
    }
    return process.agent.lease.validFor(at: time) > .zero ? process.assigned[shard]?.epoch : nil
  }

  func submit(
    _ operation: RowOperation, to shard: ShardKey, on process: StoreProcess,
    done: @escaping (RowReply, ShardAssignment?) -> Void
  ) {
    act(process, onHost: false) { [self] in
      guard works(shard, on: process) else { return }
      guard scenario.leadership != .reported else {
        return write(operation.key, toGroupOf: shard, on: process, done: done)
      }
      requests += 1
      process.waiting[requests] = (shard, done)
      let lease = leaseEpoch(of: shard, in: process)
      process.store.submit(operation, to: shard, as: requests) { $0 == lease }
    }
  }

  private func flush(_ process: StoreProcess) {
    let effects = process.store.takeEffects()
    process.disk.records += effects.records
    for (address, message) in effects.messages where works(message.shard, on: process) {
      guard let lag = lag(of: message) else { continue }
      send(from: process.node.name, to: message.to.node.name, mayRepeat: true, after: lag) {
        [self] in
        guard let peer = processes.first(where: { $0.address == address }),
          ailing.isEmpty || works(message.shard, on: peer)
        else { return }
        act(peer, onHost: false) { peer.store.receive(message) }
      }
    }
    for (request, reply) in effects.replies {
      guard let (shard, done) = process.waiting.removeValue(forKey: request) else { continue }
      let grant = process.led[shard]
      after(.microseconds(200)) { done(reply, grant) }
    }
  }

  private func drive(_ process: StoreProcess) {
    let time = instant(drift: process.drift)
    if process.host.needsStoredReplicas {
      let copies = process.store.storedReplicas(opening: process.opening)
      process.host.note(stored: copies + process.disk.storedGroups, at: time)
    }
    for call in process.host.takeCalls(at: time) {
      let span = process.hungUntil > now ? process.hungUntil - now : duration(of: call, on: process)
      after(span) { [self] in act(process) { [self] in perform(call, on: process) } }
    }
    if let change = process.host.takeSave(at: time) { save(change, of: process) }
    for request in process.host.takeRequests(at: time) { transmit(request, of: process) }
    guard let next = process.host.nextWake else { return }
    let wake = now + .microseconds(max(Int((next - time) / .microseconds(1)), 0) + 50)
    guard process.wake.map({ wake < $0 || $0 <= now }) ?? true else { return }
    process.wake = wake
    after(wake - now) { [self] in if process.wake == wake { act(process) {} } }
  }

  private func save(_ change: Inventory.Change, of process: StoreProcess) {
    let actedOn = process.actedOn
    after(delay()) { [self] in
      let fails = process.trouble.map { $0.throws && $0.until > now && phase == .faults } ?? false
      if process.isRunning, !fails {
        process.disk.inventory?.apply(change)
        process.disk.actedOn = actedOn
      }
      after(delay()) { [self] in
        act(process) { [self] in
          process.host.finishSave(
            failure: fails ? "the disk is full" : nil, at: instant(drift: process.drift))
        }
      }
    }
  }

  private func perform(_ call: EngineCall, on process: StoreProcess) {
    guard !hangs(call.shard, on: process) else {
      claimProgress(of: call.shard, on: process)
      return after(.seconds(1)) { [self] in act(process) { [self] in perform(call, on: process) } }
    }
    let trouble = process.trouble.flatMap { $0.until > now && phase == .faults ? $0 : nil }
    var outcome = EngineCall.Outcome.failed("the disk is full")
    let works =
      trouble?.throws != true && !broken.contains(process.node) && !fails(call, on: process)
    if works, scenario.leadership == .reported {
      outcome = .done(performInGroup(call, on: process))
    } else if works {
      switch call {
      case .assign(let assignment): assign(assignment, on: process)
      case .status: break
      case .drop(let shard):
        checkHolders(without: shard, on: process)
        checkDrop(of: shard, by: process)
        note("drop", "\(shard) on \(process.address)")
        process.store.drop(shard)
        process.opening.remove(shard)
        process.assigned[shard] = nil
        process.disk.spoiled[shard] = nil
        if ailing[process.node] == .corruptCopy, shard.shard == 0 { ailing[process.node] = nil }
      }
      flush(process)
      var status = process.store.status(of: call.shard)
      status.objection = trouble.map { _ in "it is warming up" }
      if process.disk.spoiled[call.shard] == .damaged { status.damage = "a checksum has failed" }
      if scenario.splitRefusal == .byEngine { status.splitRefusal = "it has one file" }
      status.size = space.sizes[call.shard].map { ByteCount($0) }
      distort(&status, of: call, on: process)
      outcome = .done(status)
    }
    after(delay()) { [self, outcome] in
      act(process) { [self] in
        process.host.finish(call.shard, outcome, at: instant(drift: process.drift))
      }
    }
  }

  private func assign(_ assignment: ShardAssignment, on process: StoreProcess) {
    if process.opening.contains(assignment.shard) {
      fail("an assignment for a copy that is still opening: \(assignment.shard) on \(process.node)")
    }
    let isNew = process.store.status(of: assignment.shard).position == .zero
    process.store.assign(assignment)
    if assignment.replica.placing > .zero {
      process.disk.tables[assignment.shard] = assignment.table
    }
    if assignment.duty != .follow { process.led[assignment.shard] = assignment }
    let before = process.assigned.updateValue(assignment, forKey: assignment.shard)
    note(
      "assignment",
      "\(process.address) is to \(assignment.duty) \(assignment.shard) at \(assignment.epoch) as "
        + "\(assignment.replica), from \(process.store.status(of: assignment.shard).position)")
    if isNew, process.store.status(of: assignment.shard).position > .zero {
      noteCreation(of: assignment.shard, on: process)
    }
    checkPromises(of: process, under: assignment)
    if assignment.origin != nil { checkVoters(of: assignment.shard) }
    if assignment.duty != .follow, before?.epoch != assignment.epoch {
      checkLog(of: process, leading: assignment)
    }
  }

  private func transmit(_ request: HostRequest, of process: StoreProcess) {
    var request = process.disk.inventory == nil ? request.ofBasicHost : request
    for place in process.disk.lacksStamps ? (request.stored ?? []).indices : 0..<0 {
      request.stored?[place].duty = nil
    }
    let isWitness = isWitness(process)
    let group = cluster
    let name = process.node.name
    let sequence = request.sequence
    after(.milliseconds(request.waits ? 900 : 600)) { [self] in
      act(process) { [self] in
        process.host.fail(request: sequence, at: instant(drift: process.drift))
      }
    }
    send(from: name, to: "", mayRepeat: true) { [self] in
      serve(request, isWitness: isWitness && cluster == group) { [self] result, catalog in
        send(from: "", to: name) { [self] in
          act(process) { [self] in handle(result, from: catalog, to: sequence, in: process) }
        }
      }
    }
  }

  private func handle(
    _ result: Result<HostAnswer, ClusterError>, from catalog: ClusterSnapshot?, to sequence: UInt64,
    in process: StoreProcess
  ) {
    let time = instant(drift: process.drift)
    if case .failure(let error) = result, case Refusals.rolledBackDisk = error {
      renewDisk(of: process)
    }
    if case .failure(let error) = result, case Refusals.clonedDisk = error { stopClone(process) }
    guard var answer = try? result.get() else {
      return process.host.fail(request: sequence, at: time)
    }
    let isSimple = process.disk.inventory == nil || process.disk.lacksStamps
    if isSimple { answer = answer.ofSimpleHost }
    if process.disk.inventory == nil { process.disk.adapt(forBasicHost: &answer) }
    let before = process.host.version
    process.host.handle(answer, request: sequence, at: time)
    if process.host.version > before, !isSimple { process.actedOn = catalog }
    process.host.checkInvariants()
    checkLeases(of: process)
    guard answer.heartbeat.standing.isFinal else { return }
    // It takes a process some time to end.
    after(random.span(around: .milliseconds(500))) { [self] in
      kill(process)
      if disks[process.node] === process.disk { start(process.node) }
    }
  }

  /// A node of a recorded table: it reports its positions, and does what the placements say.
  private func obeyCatalog(_ process: StoreProcess, by heartbeat: Heartbeat) {
    every(.milliseconds(300)) { [self] in
      act(process) { [self] in
        var heartbeat = heartbeat
        heartbeat.registration = process.agent.lease.registration
        for copy in process.store.storedReplicas() {
          heartbeat.progress.shards[copy.shard] = ApplyPosition(copy.position.offset)
        }
        let sent = instant(drift: process.drift)
        send(from: process.node.name, to: "") { [self, heartbeat] in
          serve(heartbeat) { [self] answer, catalog in
            send(from: "", to: process.node.name) { [self] in
              act(process) { [self] in
                obey(catalog, on: process)
                process.agent.lease.handle(answer, sent: sent)
              }
            }
          }
        }
      }
      return process.isRunning
    }
  }

  private func obey(_ catalog: ClusterSnapshot, on process: StoreProcess) {
    guard catalog.applied > process.agent.version else { return }
    process.agent.version = catalog.applied
    for shard in catalog.shards() {
      guard shard.placement(on: process.node) != nil, let leader = shard.leader,
        let range = catalog.table(shard.key.table)?.ranges.range(of: shard.key.shard)
      else {
        process.store.drop(shard.key)
        continue
      }
      func replica(_ node: NodeID) -> ShardReplica { ShardReplica(node: node, placing: .zero) }
      var assignment = ShardAssignment(
        shard: shard.key, routing: .hash, range: range, replica: replica(process.node),
        duty: leader.node == process.node ? .lead : .follow, epoch: leader.leaseEpoch,
        leader: leader.node, voters: shard.voters.map { replica($0.node) })
      assignment.learners = shard.learners.map { replica($0.node) }
      for node in catalog.nodes() { assignment.addresses[node.id] = node.rpcEndpoint }
      assign(assignment, on: process)
    }
  }
}
