import AionCatalog
import AionLeadership
import AionModel
import AionRaft
import AionSimulation
import StoreEngine

/// A replica of an engine that elects: a member of the shard's own Raft group, whose id is that of
/// its disk. It runs while it has an assignment. A drop keeps its log and its vote, so that it can
/// return under the same id.
final class RaftCopy {
  var core: RaftCore
  var rows: [String: Int64] = [:]
  var waiting: [LogPosition: (RowReply, ShardAssignment?) -> Void] = [:]
  /// As the host was last told.
  var election: ShardElection?

  /// Nil once it is dropped.
  var start: [UInt8]?

  init(_ core: RaftCore) { self.core = core }

  var position: ReplicaPosition {
    ReplicaPosition(
      epoch: .init(core.lastPosition.term.rawValue), offset: core.lastPosition.index.rawValue)
  }
}

extension StoreDisk {
  var storedGroups: [StoredReplica] {
    groups.compactMap { key, copy in
      copy.start.map { StoredReplica(shard: key, position: copy.position, start: $0) }
    }
  }
}

extension LeadershipWorld {
  func noteFounders() {
    for shard in shards where founders[shard.key] == nil {
      founders[shard.key] = shard.voters.compactMap { state.snapshot.host(of: $0.node)?.disk }
    }
  }

  func performInGroup(_ call: EngineCall, on process: StoreProcess) -> ShardStatus? {
    let key = call.shard
    switch call {
    case .assign(let assignment): process.assigned[key] = assignment
    case .status: break
    case .drop:
      note("drop", "\(key) on \(process.address)")
      process.assigned[key] = nil
      process.disk.groups[key]?.start = nil
      if let copy = process.disk.groups[key] { restart(copy) }
      return nil
    }
    process.disk.groups[key] = process.disk.groups[key] ?? newCopy(of: key, on: process.disk)
    return process.disk.groups[key].map { copy in
      copy.start = process.assigned[key]?.range.start
      return ShardStatus(position: copy.position, election: copy.election)
    }
  }

  private func newCopy(of key: ShardKey, on disk: StoreDisk) -> RaftCopy? {
    var options = RaftOptions()
    options.heartbeatTicks = 3
    options.forwardsProposals = false
    let voters = Membership(voters: (founders[key] ?? []).map(\.member).sorted())
    let start = SnapshotMetadata(
      position: LogPosition(term: .zero, index: .zero), membership: voters)
    do {
      return RaftCopy(
        try RaftCore(id: disk.id.member, options: options, seed: random.next(), snapshot: start))
    } catch {
      fail("the group of \(key) does not start: \(error)")
      return nil
    }
  }

  func restart(_ copy: RaftCopy) {
    let old = copy.core
    copy.waiting = [:]
    copy.election = nil
    do {
      copy.core = try old.restarted(
        hardState: old.hardState, writtenBefore: old.lastPosition.index.next, seed: random.next(),
        isRecovering: false)
    } catch {
      fail("member \(old.id) does not restart: \(error)")
    }
  }

  func tickGroups(of process: StoreProcess) {
    guard process.isRunning, process.pausedUntil <= now else { return }
    for (key, assignment) in process.assigned.sorted(by: { $0.key < $1.key }) {
      run(key, on: process) { copy in
        try copy.core.step(.tick)
        if let input = change(of: copy.core, toward: assignment) { try copy.core.step(input) }
      }
    }
  }

  func write(
    _ row: String, toGroupOf key: ShardKey, on process: StoreProcess,
    done: @escaping (RowReply, ShardAssignment?) -> Void
  ) {
    run(key, on: process) { copy in
      guard process.assigned[key]?.range.contains(Array(row.utf8), by: .hash) == true,
        (try? copy.core.propose([.command(Array(row.utf8))])) != nil
      else {
        return done(.notLeader, nil)
      }
      copy.waiting[copy.core.lastPosition] = done
    }
  }

  /// Gives a member an input, and carries out its output. Its disk takes no time.
  private func run(_ key: ShardKey, on process: StoreProcess, _ input: (RaftCopy) throws -> Void) {
    guard process.assigned[key] != nil, !broken.contains(process.node),
      let copy = process.disk.groups[key]
    else { return }
    // A refused input is like a lost one.
    try? input(copy)
    while copy.core.hasOutput {
      let output = copy.core.takeOutput()
      copy.core.persisted(through: output.receipt)
      for message in output.messages + output.messagesAfterSync {
        send(message, of: key, from: process)
      }
      for entry in output.committed {
        copy.core.applied(through: entry.index)
        guard case .command(let bytes) = entry.payload else { continue }
        let row = String(decoding: bytes, as: UTF8.self)
        copy.rows[row, default: 0] += 1
        copy.waiting.removeValue(forKey: entry.position)?(.value("\(copy.rows[row] ?? 0)"), nil)
      }
    }
    let election = election(in: copy.core)
    guard exchange(&copy.election, with: election) != election else { return }
    note("claim", "\(process.address), \(key): \(election.map { "\($0)" } ?? "none")")
    act(process) { [self] in process.host.refresh(key, at: instant(drift: process.drift)) }
  }

  private func send(_ message: Message, of key: ShardKey, from process: StoreProcess) {
    guard let node = node(of: message.to) else { return }
    send(from: process.node.name, to: node.name, mayRepeat: true) { [self] in
      guard let peer = processes.first(where: { $0.disk.id.member == message.to }) else { return }
      act(peer, onHost: false) { [self] in
        run(key, on: peer) { try $0.core.step(.message(message)) }
      }
    }
  }

  /// Only with an entry of its own term does a leader know which voters are committed.
  private func election(in core: RaftCore) -> ShardElection? {
    guard core.roleName == .leader, core.term(at: core.applied) == core.term else { return nil }
    return ShardElection(term: core.term.rawValue, voters: nodes(of: core.membership.allVoters))
  }

  private func node(of member: ReplicaID) -> NodeID? { owners[DiskID(member.rawValue)] }
  private func nodes(of members: [ReplicaID]) -> [NodeID] { Set(members.compactMap(node)).sorted() }
}

// MARK: - Wishes

extension LeadershipWorld {
  /// The leader's next step: learners first, then voters that have caught up, then the leadership.
  private func change(of core: RaftCore, toward assignment: ShardAssignment) -> Input? {
    let group = core.membership
    guard core.roleName == .leader, core.isReadyForConfigurationChange, !group.isJoint else {
      return nil
    }
    func propose(_ steps: [ConfigurationChange.Step]) -> Input {
      .proposeConfiguration(ConfigurationChange(steps: steps))
    }
    let placed = (assignment.voters + assignment.learners).compactMap { disks[$0.node]?.id.member }
    if let new = placed.first(where: { !group.contains($0) }) { return propose([.addLearner(new)]) }
    if let old = group.learners.first(where: { !placed.contains($0) }) {
      return propose([.remove(old)])
    }
    guard assignment.wish != nil || !group.learners.isEmpty else { return nil }
    var wanted = nodes(of: group.voters)
    var successor: NodeID?
    if case .leader(let node)? = assignment.wish { successor = node }
    if case .placements(let all)? = assignment.wish {
      wanted = all.filter(\.role.isVoting).map(\.node)
      successor = all.first { $0.role == .leader }?.node
    }
    let ready =
      core.status.members.filter { $0.isActive && $0.match >= core.committed }.map(\.replica) + [
        core.id
      ]
    let members = wanted.compactMap { name in
      ready.first { $0 == disks[name]?.id.member } ?? group.voters.first { node(of: $0) == name }
    }
    let next = Set(members + [core.id]).sorted()
    if members.count == wanted.count, next != group.voters.sorted(),
      next.count(where: ready.contains) > next.count / 2
    {
      let added = next.filter { !group.isVoter($0) }.map(ConfigurationChange.Step.addVoter)
      return propose(added + group.voters.filter { !next.contains($0) }.map { .remove($0) })
    }
    let target = ready.first { group.isVoter($0) && $0 != core.id && node(of: $0) == successor }
    return target.map { .transferLeadership(to: $0) }
  }
}

// MARK: - Checks

extension LeadershipWorld {
  /// Whether the catalog has the group's leader, term and voters.
  func agreesWithItsGroup(_ shard: HostedShard) -> Bool {
    disks[shard.leader.node]?.groups[shard.key]?.election
      == ShardElection(term: shard.record.term, voters: shard.voters.map(\.node))
  }

  /// Runs when learners leave the catalog, and so lose their copies.
  func checkEngineIsDone(with learners: [NodeID], of shard: HostedShard) {
    for process in processes
    where process.disk.groups[shard.key]?.election?.term == shard.record.term {
      guard case .placements(let wished)? = process.assigned[shard.key]?.wish,
        let node = wished.first(where: { $0.role.isVoting && learners.contains($0.node) })?.node
      else { continue }
      fail(
        "a lost replica: \(node) drops \(shard.key), and \(process.address) may still promote it")
    }
  }

  /// Whether the group has no leader, and lost disks or a purge before a restore may be the cause.
  func isGroupLost(_ key: ShardKey) -> Bool {
    let copies = disks.values.compactMap { $0.groups[key] }
    let left = disks.values.map(\.id.member)
    let sets = copies.flatMap { [$0.core.membership.voters, $0.core.membership.outgoingVoters] }
    let newest = state.snapshot.shard(key)?.voters.map(\.node) ?? []
    let hasLostDisk = owners.contains { newest.contains($1) && disks[$1]?.id != $0 }
    // Without inventories or entries, force cannot tell which nodes have founded the group.
    let wasGuessed =
      scenario.basicHosts.perMillion > 0 && hazards.contains { $0.table == key.table }
      && copies.allSatisfy { $0.rows.isEmpty }
    return copies.allSatisfy { $0.election == nil }
      && (hasLostDisk || wasGuessed || ledger.hasBreak(in: key.table)
        || sets.contains { !$0.isEmpty && $0.count(where: left.contains) <= $0.count / 2 })
  }
}

extension DiskID {
  fileprivate var member: ReplicaID { ReplicaID(rawValue) }
}
