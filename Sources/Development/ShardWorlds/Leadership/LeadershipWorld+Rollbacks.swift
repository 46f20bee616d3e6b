import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation
import StoreEngine

/// From the start on an old directory until the restore that mends it.
struct LogRollback {
  let old: ClusterSnapshot
  let lost: ClusterSnapshot
}

// The log and disks go back in time, and nodes of another cluster call. The world knows what each
// host has acted on, and so decides by itself whether a rollback could be seen.
extension LeadershipWorld {
  // MARK: The log

  /// Starts the control plane on an old copy of its directory, sometimes before its nodes.
  func putBack() {
    let own = backups.filter { $0.cluster == cluster }
    guard !own.isEmpty else { return }
    let old = random.one(of: own).state
    leader?.end()
    depose()
    rollback = LogRollback(old: old, lost: state.snapshot)
    note("put back", "from \(state.snapshot.applied) to \(old.applied)")
    state = ClusterState(old)
    electLeader()
    // Other clients write before the hosts call.
    state.advance(to: LogIndex(old.applied.rawValue + random.one(of: [2, 20, 2_000])))
    leader?.state = state.snapshot
    for node in random.happens(.percent(50)) ? names : [] {
      restart(node, after: .milliseconds(random.below(1_500)))
    }
    after(.seconds(2)) { [self] in
      restore((state.snapshot, cluster), after: delay())
      rollback = nil
    }
  }

  /// Whether the host has acted on an entry that the log has lost.
  func isWitness(_ process: StoreProcess) -> Bool {
    guard let rollback, let seen = process.actedOn, seen.applied > rollback.old.applied else {
      return false
    }
    return !tables(on: process.node, differingIn: seen, rollback.old).isEmpty
  }

  /// Runs for each answer of a control plane that was put back.
  func checkAnswer(_ answer: HostAnswer?, to node: NodeID, isWitness: Bool) {
    guard let rollback else { return }
    if isWitness, answer != nil || !state.snapshot.cluster.isBehindHosts {
      fail("an old catalog: it goes on, although \(node) has acted on a lost entry")
    }
    guard let answer, answer.version > .zero else { return }
    let deleted = answer.deletions.keys.compactMap { rollback.lost.table($0.table)?.identity }
    for table in tables(on: node, differingIn: state.snapshot, rollback.lost).union(deleted) {
      giveUp(table, before: startOfNextRestore, by: .logRollback)
    }
  }

  private func tables(on node: NodeID, differingIn states: ClusterSnapshot...) -> Set<TableIdentity>
  {
    let keys = states.flatMap { $0.shards().map(\.key) + $0.keptShards().map(\.key) }
    let pairs = keys.map { key in states.map { $0.assignment(of: key, on: node) } }
    return Set(pairs.filter { $0[0] != $0[1] }.joined().compactMap { $0?.table })
  }

  // MARK: Disks

  /// Copies the node's disk now, and later boots the copy: in its place, or beside it.
  func rollBack(_ node: NodeID, isClone: Bool, after span: Span) {
    guard let disk = disks[node], disk.inventory?.mark != nil else { return }
    let image = disk.image(with: store(on: disk))
    after(span) { [self] in
      guard phase == .faults, disks[node] === disk, disk.id == image.id,
        scenario.isReckless || shards.allSatisfy({ hasMajority($0.key, without: node) })
      else { return }
      note(isClone ? "clone" : "rollback", "\(node)")
      if let own = image.inventory?.stamp, own < heardStamps[disk.id] ?? own {
        image.isKnownAsOldInTerm = term
      }
      originals.append(disk)
      disks[node] = image
      allDisks.append(image)
      if isClone { start(node) } else { restart(node, after: delay()) }
    }
  }

  /// As a `ShardHost` does when its disk is refused as an old copy.
  func renewDisk(of process: StoreProcess) {
    guard process.host.lease.registration == nil else { return }
    kill(process)
    guard disks[process.node] === process.disk else { return }
    guard allDisks.count(where: { $0.id == process.disk.id }) > 1 else {
      return fail("a false alarm: the disk of \(process.node) is taken for an old copy")
    }
    note("seen rollback", "\(process.node)")
    process.disk.id = DiskID(random.next() | 1)
    process.disk.isKnownAsOldInTerm = nil
    owners[process.disk.id] = process.node
    start(process.node)
  }

  /// The operator stops a clone that was refused, if its original runs.
  func stopClone(_ clone: StoreProcess) {
    guard clone.host.lease.registration == nil, disks[clone.node] === clone.disk,
      let agent = state.snapshot.host(of: clone.node)?.agent, let original = diskOfAgent[agent],
      processes.contains(where: { $0.disk === original && $0 !== clone })
    else { return }
    note("refused clone", "\(clone.node)")
    kill(clone)
    disks[clone.node] = original
  }

  /// Runs when a host has registered.
  func checkRegistration(of host: HostIdentity) {
    guard let disk = diskOfAgent[host.agent] else { return }
    if disk.isKnownAsOldInTerm == term {
      fail("an old disk: \(host.node) votes with less than it has reported as synced")
    }
    // Only a rollback that was not seen endangers rows, and only in the tables of that disk.
    func isReplaced(_ original: StoreDisk) -> Bool { original.id == host.disk && original !== disk }
    let placed = shards.filter { $0.placement(on: host.node) != nil }.map(\.key)
    for original in originals where isReplaced(original) {
      note("unseen rollback", "\(host.node)")
      for table in Set((placed + original.tables.keys).map(\.table)).sorted() {
        hazards.append(
          Peril(
            table: table, range: nil, since: state.snapshot.applied, excuse: .diskRollback,
            original: original))
      }
    }
    originals.removeAll(where: isReplaced)
  }

  /// The disk that votes for the node. An old copy does not, before it has registered.
  func votingDisk(of node: NodeID) -> StoreDisk? {
    guard let disk = disks[node], disk.id == state.snapshot.host(of: node)?.disk else { return nil }
    return originals.contains { $0.id == disk.id && $0 !== disk } ? nil : disk
  }

  // MARK: Another cluster

  /// A node of a cluster with the same names and ids keeps calling this one.
  func callAsStranger() {
    if strangers == nil { strangers = LeadershipWorld(scenario).requestsOfOtherCluster(&random) }
    guard let strangers, !strangers.isEmpty else { return }
    let request = random.one(of: strangers)
    let end = now + .seconds(3)
    every(.milliseconds(150)) { [self] in
      // Without a family, nothing tells a twin from this cluster.
      guard knowsFounding || !scenario.hasTwin else { return false }
      leader?.ask(.host(request)) { [self] result in
        note(scenario.hasTwin ? "twin" : "stranger", "\(request.node)")
        if case .success = result {
          fail("a stranger: \(request.node) of another cluster is admitted")
        }
      }
      return now < end
    }
  }

  private func requestsOfOtherCluster(_ generator: inout SplitMix64) -> [HostRequest] {
    if !scenario.hasTwin { cluster = ClusterID(1_000_003 << 64 | 1_000_007) }
    foundingNumber *= 2
    // Otherwise its disks have the same numbers, as those of machines from one image do.
    if !scenario.isCurrent || generator.happens(.percent(50)) {
      random = SplitMix64(seed: generator.next())
    }
    state.advance(to: LogIndex(generator.one(of: [1, 30, 100_000])))
    runCalmly(for: .milliseconds(200))
    return names.flatMap { node -> [HostRequest] in
      guard let disk = disks[node], disk.inventory?.mark != nil,
        disk.inventory?.entries.isEmpty == false, let timeToLive = TimeToLive(.seconds(1))
      else { return [] }
      let heartbeat = Heartbeat(
        node: node, rpcEndpoint: "other", agent: AgentID(generator.next()), timeToLive: timeToLive)
      let hello = HostRequest(heartbeat, disk: disk.id, leadership: scenario.leadership)
      let process = StoreProcess(hello, disk: disk, drift: 0, keptEntries: scenario.keptEntries)
      return process.host.takeRequests(at: instant(drift: 0))
    }
  }

  // MARK: The wall clock

  var trueTime: WallTime {
    WallTime.epoch.later(by: .microseconds(now.microseconds) + .seconds(1e9))
  }

  /// The members' clocks are two days ahead for a while.
  func setClockAhead(for span: Span) {
    clockError = .seconds(2 * 86_400)
    after(span) { [self] in clockError = .zero }
  }
}
