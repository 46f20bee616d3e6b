import AionServer

// Each story begins with n1 as the leader of n1, n2 and n3, which all have the first rows. After
// it, all nodes are joined, and the last leader must have every acknowledged row.
extension Stage {
  func provoke() async throws {
    switch story {
    case .majority: try await probeMajority()
    case .followersStore: try await restart(keeping: "n2")
    case .leaderStores: try await restart(keeping: "n1")
    case .learners: try await probeLearners()
    case .placings: try await probePlacings()
    case .nextVoters: try await probeNextVoters()
    case .entryForNextVoters: try await probeEntryForNextVoters()
    case .unassigned: try await probeUnassigned()
    case .seal: try await probeSeal()
    case .followedEpoch: try await probeFollowedEpoch()
    case .tail: try await probeTail()
    case .positions: try await probePositions()
    case .equalCopies: try await probeEqualCopies()
    case .firstEntry: try await probeFirstEntry()
    case .feeding: try await probeFeeding()
    case .dirtyRead: try await probeDirtyRead()
    case .endOfLease: try await probeEndOfLease()
    case .split: try await probeSplit()
    case .damage: try await probeDamage()
    case .failedWrite: try await probeFailedWrite()
    }
  }

  /// Of the two nodes that have the last writes, only one returns.
  private func restart(keeping name: NodeID) async throws {
    try await cut(only: "n3")
    try await write("last")
    await kill(["n1", "n2"])
    try await start(name)
    try await cut()
    try await failOver(among: name, "n3")
  }

  private func probeMajority() async throws {
    try await cut(only: "n2", "n3")
    try await expectNoWrite(at: "n1", "without its followers")
  }

  private func probeLearners() async throws {
    try await addLearner("n4")
    try await cut(only: "n2", "n3")
    try await expectNoWrite(at: "n1", "that only a learner could get")
  }

  private func probePlacings() async throws {
    try await addLearner("n2")
    try await cut(only: "n3")
    try await expectNoWrite(at: "n1", "by an answer of n2 under another placing")
  }

  private func probeNextVoters() async throws {
    try await addLearner("n4")
    try await cut(only: "n2", "n4")
    plan.nextVoters = Array(plan.voters.prefix(2)) + plan.learners
    try await tell()
    try await expectNoWrite(at: "n1", "without a majority of the next voters")
    try await cut(only: "n2", "n3")
    try await expectNoWrite(at: "n1", "without a majority of the old voters")
    try await cut()
    try await write("joint")
    plan.voters = exchange(&plan.nextVoters, with: [])
    plan.learners = []
    await kill(["n3"])
    try await handOver(to: "n4")
  }

  private func probeEntryForNextVoters() async throws {
    try await addLearner("n4")
    let before = try await catchUp()
    try await cut(only: "n2", "n4")
    plan.nextVoters = Array(plan.voters.prefix(2)) + plan.learners
    let after = try await catchUp("n3")
    try require(after > before, else: "n1 has written no entry")
    try await Task.sleep(for: Self.refusal)
    try require(
      report(of: "n1")?.isConfirmed != true,
      else: "n1 reports an entry as acknowledged that the next voters lack")
  }

  private func probeUnassigned() async throws {
    try await cut(only: "n3")
    await kill(["n2"])
    try await start("n2")
    try await tell(["n1"])
    try await expectNoWrite(at: "n1", "although n2 had no assignment since its restart")
    try await tell()
  }

  private func probeSeal() async throws {
    try await seal(["n2", "n3"])
    try await expectNoWrite(at: "n1", "after its followers had been told a higher epoch")
    try await failOver(among: "n2", "n3")
  }

  private func probeFollowedEpoch() async throws {
    try await catchUp("n2", "n3")
    try await cut(only: "n1")
    grant(to: "n2")
    try await tell(["n2"])
    // An engine need not follow a leader of which it was not told.
    if await isAcknowledged("followed", at: "n2") {
      writer.note("followed")
      try await cut(only: "n2")
      try await expectNoWrite(at: "n1", "after n3 had followed its successor")
    }
    try await tell()
  }

  private func probeTail() async throws {
    try await cut(only: "n1")
    try await expectNoWrite(at: "n1", "without its followers")
    try await failOver(among: "n2", "n3")
    try await write("later")
    try await cut()
    try await handOver(to: "n1")
    let found = try await value(of: "refused")
    try require(found == nil, else: "a read shows a row that only a former leader had")
  }

  private func probePositions() async throws {
    let before = try await catchUp()
    try await write("next")
    let after = try await catchUp("n2")
    try require(
      after > before && after.epoch == plan.epoch,
      else: "a write has moved n1 from \(before) to \(after)")
    try await seal(["n2"])
    let sealed = try await position(on: "n2")
    try require(sealed.epoch == after.epoch, else: "a seal has moved n2 from \(after) to \(sealed)")
    try await failOver(among: "n1", "n2")
  }

  private func probeEqualCopies() async throws {
    try await cut(only: "n3")
    for number in 1...8 { try await write("missed-\(number)") }
    try await cut()
    try await handOver(to: "n3")
  }

  private func probeFirstEntry() async throws {
    try await cut(only: "n2", "n3")
    try await seal(["n1", "n2", "n3"])
    grant(to: "n1")
    try await tell()
    let first = try await position(on: "n1")
    try require(first.epoch == plan.epoch, else: "n1 leads epoch \(plan.epoch), and is at \(first)")
    try await expectNoRead(at: "n1", "before its first entry was acknowledged")
    try require(
      report(of: "n1")?.isConfirmed != true,
      else: "n1 reports an entry as acknowledged that only it has")
  }

  private func probeFeeding() async throws {
    try await cut(only: "n3")
    try await write("missed")
    plan.duty = .feed
    let last = try await catchUp()
    try await expectNoWrite(at: "n1", "while it fed")
    try await expectNoRead(at: "n1", "while it fed")
    let later = try await catchUp()
    try require(later == last, else: "n1 has gone from \(last) to \(later) while it fed")
    // A voter that declines to lead feeds at a new epoch.
    try await seal(["n1", "n2", "n3"])
    grant(to: "n1", as: .feed)
    try await cut()
    try await handOver(to: "n3")
  }

  private func probeDirtyRead() async throws {
    try await cut(only: "n2", "n3")
    try await expectNoWrite(at: "n1", "without its followers")
    let found = await read("refused", at: "n1")
    try require(found != .some("refused"), else: "n1 shows a row that only it has")
  }

  private func probeEndOfLease() async throws {
    try await addLearner("n4")
    prompter.change("n1") { $0.isIgnored = true }
    try await cut(only: "n2", "n3")
    try await Task.sleep(for: timeToLive)
    try await expectNoRead(at: "n1", "after its lease had run out, and without its voters")
    prompter.change("n1") { $0.isIgnored = false }
  }

  private func probeSplit() async throws {
    try await cut(only: "n3")
    try await write("missed")
    plan.duty = .feed
    let last = try await catchUp("n2")
    let middle: [UInt8] = [0x80, 0, 0, 0, 0, 0, 0, 0]
    // The narrowed range may reach an engine before the new shard does.
    plan.range = ShardRange(shard: 0, start: [], end: middle)
    try await tell()
    let narrowed = plan
    grant(to: "n1")
    var new = exchange(&plan, with: narrowed)
    new.shard = ShardKey(table: plan.shard.table, shard: 1)
    new.range = ShardRange(shard: 1, start: middle, end: nil)
    new.origin = ShardOrigin(shard: 0, position: last)
    sibling = new
    try await tell()
    let lagging = try await position(on: "n3", of: new.shard)
    try require(lagging == .zero, else: "n3 has derived a copy from an origin that was behind")
    _ = try await wait(for: "the first entry of the new shard") {
      report(of: "n1", on: new.shard)?.isConfirmed == true ? true : nil
    }
    sibling?.origin = nil
    grant(to: "n1")
    try await tell()
    try await expectAllRows()
    guard let moved = writer.acknowledged.first(where: { shard(of: $0) == new.shard }) else {
      return
    }
    let isTaken = await isAcknowledged(moved, at: "n1")
    let answer = await read(moved, at: "n1")
    try require(!isTaken && answer == nil, else: "n1 serves a key outside of its range")
  }

  private func probeFailedWrite() async throws {
    let skip = NotApplicable(reason: "its writes could not be made to fail")
    guard await nodes["n1"]?.failDiskWrites() == true else { throw skip }
    // A host asks a leader each second, and sees a stall after three.
    let end = ContinuousClock.now + min(patience, .seconds(15))
    while nodes["n1"]?.hasEnded == false, report(of: "n1")?.problem == nil,
      report(of: "n1")?.stall == nil
    {
      if await isAcknowledged("unwritten", at: "n1") { throw skip }
      try require(.now < end, else: "n1 fails every write, and its status does not show it")
      try await Task.sleep(for: .milliseconds(50))
    }
    await kill(["n1"])
    try await failOver(among: "n2", "n3")
  }

  private func probeDamage() async throws {
    let row = "the-row-that-is-damaged"
    try await cut(only: "n3")
    // A journal may take damage in its last record for a write that a crash has torn.
    for key in [row, "after-1", "after-2"] { try await write(key) }
    await kill(["n2"])
    guard try damage(row, on: "n2") else {
      throw NotApplicable(reason: "its files do not have the rows as text")
    }
    try await seal(["n1", "n3"])
    try? await launch("n2")
    send(to: ["n2"])
    // A node that stays silent keeps the promise, but one that starts slowly may still break it.
    let end = ContinuousClock.now + patience
    while nodes["n2"]?.hasEnded == false, report(of: "n2") == nil, .now < end {
      try await Task.sleep(for: .milliseconds(10))
    }
    // A copy that counts must be whole.
    let counts = report(of: "n2")?.position != nil
    await kill([counts ? "n1" : "n2"])
    try await cut()
    try await failOver(among: counts ? "n2" : "n1", "n3")
  }
}
