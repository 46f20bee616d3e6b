import AionModel
import AionNode
import AionPlane
import AionRaft

extension MemberRunner {
  /// Does the work of a tick, if one is due. Ticks that were missed are skipped.
  mutating func beginRound() {
    guard group?.takeTick() == true else { return }
    member.tick(effects: &effects)
    group?.reads.tick()
    if group?.takeDiskCheck() == true { measureDisk() }
    tickTransfer()
    tickRemovals()
    tickAdmissions()
    tickLeaving()
    postReport()
    carryOut()
  }

  mutating func handleGroupRequest(_ request: MemberRequest) {
    switch request {
    case .received(let envelope, let size):
      group?.room.giveBack(size)
      group?.receive(envelope)
    case .snapshotRead(let read):
      member.snapshotRead(read, effects: &effects)
      carryOut()
    case .logRead(let read):
      member.logRead(read, effects: &effects)
      carryOut()
    case .unreachable(let replica): member.peerUnreachable(replica, effects: &effects)
    case .lost(let replica): group?.lost.append(replica)
    case .read(let waiter): group?.reads.add(waiter)
    case .changeMembership(let change, let waiter):
      guard let id = group?.changes.add(waiter) else { return }
      member.changeMembership(change, id, at: .now, effects: &effects)
    case .transferLeadership(let target, let waiter): transfer(to: target, waiter)
    case .name(let names): member.names = names
    case .contacts(let contacts): member.contacts = contacts
    case .admit(let newcomer, let waiter):
      admit(PendingAdmission(newcomer: newcomer, caller: waiter))
    case .add(let contact, let waiter):
      do throws(ClusterError) {
        try member.checkAddition(of: contact)
        handleGroupRequest(.changeMembership(member.addition(of: contact), waiter))
      } catch {
        waiter.resume(.failure(error))
      }
    case .remove(let replica, let waiter): remove(PendingRemoval(replica: replica, caller: waiter))
    case .leave: startLeaving()
    case .compact, .removeHistory, .filesReviewed, .snapshotEnded, .spareEnded, .segmentPrepared,
      .checkFiles, .replayHistory, .historyReplayed, .skip, .useDirectory, .run:
      break
    }
  }

  private mutating func remove(_ removal: PendingRemoval) {
    do throws(ClusterError) {
      if let change = try member.removal(of: removal.replica, askedAgo: removal.ticks) {
        handleGroupRequest(.changeMembership(change, removal.caller))
      } else {
        group?.removals.append(removal)
      }
    } catch {
      removal.caller.resume(.failure(error))
    }
  }

  private mutating func tickRemovals() {
    guard let removals = group?.removals, !removals.isEmpty else { return }
    group?.removals = []
    for var removal in removals {
      removal.ticks += 1
      remove(removal)
    }
  }

  private mutating func admit(_ admission: PendingAdmission) {
    let caller = admission.caller
    do throws(ClusterError) {
      switch try member.admission(of: admission.newcomer, askedAgo: admission.ticks) {
      case .undecided: group?.admissions.append(admission)
      case .present(let replica): caller.resume(.success(replica))
      case .new(let replica, let change):
        for case .remove(let former) in change.steps {
          let fields = [
            "name": admission.newcomer.name, "former": "\(former)", "new": "\(replica)",
          ]
          post(PlaneEvent(.warning, "replacing a member that has lost its data directory", fields))
        }
        let taken = Waiter<Membership> { caller.resume($0.map { _ in replica }) }
        handleGroupRequest(.changeMembership(change, taken))
      }
    } catch {
      caller.resume(.failure(error))
    }
  }

  private mutating func tickAdmissions() {
    guard let admissions = group?.admissions, !admissions.isEmpty else { return }
    group?.admissions = []
    for var admission in admissions {
      admission.ticks += 1
      admit(admission)
    }
  }

  /// Handles all received envelopes with one sync, and starts one round for all waiting reads.
  /// `proposeWrites` decides when a new commit index is sent.
  mutating func handleReceived() {
    if let envelopes = group?.envelopes, !envelopes.isEmpty {
      member.receive(envelopes, writesFollow: true, effects: &effects)
      carryOut()
    }
    group?.envelopes.removeAll(keepingCapacity: true)
    for replica in group?.lost ?? [] { member.peerLost(replica, effects: &effects) }
    group?.lost = []
    if let read = group?.reads.begin() { member.read(read, effects: &effects) }
  }

  mutating func carryOutForGroup() {
    guard let delegate = group?.delegate, let time = group?.time else { return }
    if !effects.envelopes.isEmpty { delegate.send(time.reporting(in: effects.envelopes)) }
    if let reading = member.nextSnapshotReading() { background.start(reading) }
    if let reading = member.nextLogReading() { background.start(reading) }
    for outcome in effects.reads { group?.reads.answer(outcome) }
    if effects.membership != nil { postReport() }
    for refusal in effects.refusals { delegate.refused(refusal) }
    for fault in effects.warnings { delegate.warned(fault) }
    if let index = effects.installed {
      group?.report.installedSnapshots += 1
      post(PlaneEvent(.notice, "installed a snapshot from the leader", ["entry": "\(index)"]))
    }
    if let membership = effects.membership { delegate.membershipChanged(membership) }
    if let contacts = effects.contacts { delegate.contactsChanged(contacts) }
    // A caller may read the status, or ask the process for its peers, as soon as it is answered.
    for reply in effects.membershipReplies { group?.changes.answer(reply) }
    if let leadership = effects.leadership { note(leadership) }
    if let fault = member.fault, group?.hasReportedFault == false {
      group?.hasReportedFault = true
      delegate.failed(fault)
    }
  }

  private mutating func note(_ leadership: NodeLeadership) {
    group?.note(leadership)
    postReport()
    if leadership.role != .leader, let leader = leadership.leader {
      endTransfers(leader: leader, else: .outcomeUnknown)
    }
    group?.delegate.leadershipChanged(leadership)
  }

  /// Publishes the status of a member of a group.
  mutating func postReport() {
    guard var report = group?.report else { return }
    let status = member.status
    report.role = status.role
    report.leader = status.leader
    report.membership = status.membership
    report.progress = member.progress
    report.isIntroduced = status.isIntroduced
    report.refusedEnvelopes = status.refusedEnvelopes
    report.knownReplicas = member.instances.map(\.replica)
    report.firstIncarnations = member.instances.prefix(4).map(\.incarnation)
    report.foundingMarks = FoundingMarks(
      Set(report.firstIncarnations + [member.incarnation]),
      isFormed: status.isIntroduced && !status.membership.members.isEmpty)
    let now = SuspendingClock.now
    let matches = report.progress.map { ($0.replica, $0.match) }
    group?.stalls.note(
      Dictionary(uniqueKeysWithValues: matches), committed: status.committed, at: now)
    report.stalls = group?.stalls.durations(at: now) ?? [:]
    if report.snapshotArrival == nil, let size = member.snapshotArrival?.size {
      post(PlaneEvent(.notice, "receiving a snapshot from the leader", ["size": "\(size)"]))
    }
    report.snapshotArrival = member.snapshotArrival
    report.memberLevels = member.memberLevels
    report.unusedID = member.unusedID
    report.slowness = member.slowness
    report.electionTimeout = member.options.tick * member.electionTicks
    group?.report = report
    board.post(report, at: now)
  }

  /// Fails all callers that still wait: the member is closing.
  mutating func failGroupCallers() {
    group?.reads.failAll(.closed)
    group?.changes.failAll(.outcomeUnknown)
    for removal in group?.removals ?? [] { removal.caller.resume(.failure(.closed)) }
    group?.removals = []
    for admission in group?.admissions ?? [] { admission.caller.resume(.failure(.closed)) }
    group?.admissions = []
    endTransfers(leader: nil, else: .closed)
  }
}

// MARK: - Handing over

extension MemberRunner {
  private mutating func transfer(to named: ReplicaID?, _ waiter: Waiter<Void>) {
    guard let target = named ?? successor else {
      return waiter.resume(.failure(.membershipRefused(.noVoterLeft)))
    }
    guard target != member.identity.replica || member.status.role != .leader else {
      return waiter.resume(.success(()))
    }
    do throws(ClusterError) {
      try member.transferLeadership(to: target, effects: &effects)
      group?.began(transferTo: named, for: waiter, ticks: member.electionTicks * 2)
    } catch {
      waiter.resume(.failure(error))
    }
  }

  /// The voter with the longest log, if possible one that has answered lately. None has at the
  /// beginning of a term, and right after each check for a majority.
  private var successor: ReplicaID? {
    let voters = member.membership.voters
    let others = member.progress.filter {
      $0.replica != member.identity.replica && voters.contains($0.replica)
    }
    let active = others.filter(\.isActive)
    return (active.isEmpty ? others : active)
      .max { ($0.match, $1.replica) < ($1.match, $0.replica) }?.replica
  }

  private mutating func tickTransfer() {
    guard let group, !group.transfers.isEmpty else { return }
    group.transferTicksLeft -= 1
    guard group.transferTicksLeft <= 0 else { return }
    // Once this member has stepped down, the other voter may still be elected.
    let leads = member.status.role == .leader
    endTransfers(leader: nil, else: leads ? .busy(.transferringLeadership) : .outcomeUnknown)
  }

  /// Answers all transfers. Those to the new leader have succeeded; the others get the error.
  private mutating func endTransfers(leader: ReplicaID?, else error: ClusterError) {
    guard let transfers = group?.transfers, !transfers.isEmpty else { return }
    group?.transfers = []
    for (caller, target) in transfers {
      let isMet = leader != nil && (target ?? leader) == leader
      caller.resume(isMet ? .success(()) : .failure(error))
    }
  }
}

// MARK: - Leaving

extension MemberRunner {
  private mutating func startLeaving() {
    group?.beganLeaving()
  }

  private mutating func tickLeaving() {
    switch group?.leaving {
    case .answering(let ticksLeft)?: group?.leaving = .answering(ticksLeft: ticksLeft - 1)
    case .handingOver(let ticksLeft)?: group?.leaving = .handingOver(ticksLeft: ticksLeft - 1)
    default: break
    }
  }

  /// The steps of leaving: answer accepted writes, transfer the leadership, end. Each has a time
  /// limit.
  mutating func endRound(isAnyoneWaiting: Bool) {
    switch group?.leaving {
    case .answering(let ticksLeft)?:
      guard !isAnyoneWaiting || ticksLeft <= 0 else { return }
      guard member.status.role == .leader, let successor else { return end() }
      try? member.transferLeadership(to: successor, effects: &effects)
      group?.beganHandingOver()
      carryOut()
    case .handingOver(let ticksLeft)?:
      if member.status.role != .leader || ticksLeft <= 0 { end() }
    default: break
    }
  }

  private mutating func end() {
    group?.leaving = .gone
    queue.close()
  }
}
