import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

extension Group {
  /// Runs with links on which every envelope takes so many ticks, and crosses the wire.
  fileprivate func run(ticks: Int, delay: Int) throws {
    var underWay = [[Envelope]](repeating: [], count: delay)
    for _ in 0..<ticks {
      tick()
      underWay.append(exchange(&network, with: []))
      for sent in underWay.removeFirst() {
        let envelope = try Envelope(decoding: sent.encoded())
        with(envelope.to) { $0.node.receive(envelope, effects: &$0.effects) }
      }
    }
    network = underWay.joined() + network
  }

  fileprivate func setSyncs(_ milliseconds: Int...) {
    for (id, time) in zip(ids, milliseconds) {
      var clock = Duration.zero
      self[id].node.stopwatch = {
        clock += .milliseconds(time)
        return clock
      }
    }
  }

  fileprivate var timeouts: Set<Int> { Set(ids.map { self[$0].node.electionTicks }) }
}

extension Envelope {
  fileprivate func commits(_ index: LogIndex) -> Bool {
    guard case .raft(let message) = body, case .append(_, _, _, let commit) = message.body else {
      return false
    }
    return commit >= index
  }
}

@Suite("Groups on slow disks and links")
struct GroupSlownessTests {
  private func group(seed: UInt64 = 42, options: NodeOptions = .grouped) throws -> Group {
    let group = try Group.founded(3, seed: seed, options: options)
    group.lead(by: 1)
    return group
  }

  @Test("Round trips of 3 s elect within 45 s, and timeouts shrink afterwards", arguments: 1...8)
  func slowLinks(seed: UInt64) throws {
    let group = try group(seed: seed)
    let before = group[1].status.last
    group.crash(1)
    try group.run(ticks: 450, delay: 15)
    let leader = try #require(group.leader)
    #expect(leader.status.committed > before)
    #expect(leader.node.slowness.roundTrip ?? .zero >= .seconds(3))
    group.run(ticks: 300)
    #expect(group.timeouts == [10])
    #expect(leader.node.slowness == Slowness())
  }

  @Test("Timeouts never grow where reads rest on a lease")
  func lease() throws {
    var options = NodeOptions.grouped
    options.raft.readMode = .lease
    let group = try group(options: options)
    group.setSyncs(5_000, 5_000, 5_000)
    try group.write(1..<5)
    try group.run(ticks: 300, delay: 15)
    #expect(group.timeouts == [10])
  }

  @Test("A member that was cut off for long keeps the usual timeout")
  func cutOff() throws {
    let group = try group()
    group.isolate([3])
    group.run(ticks: 600)
    #expect(group.timeouts == [10])
  }

  @Test("A leader with slow syncs hands over to a fast voter, and says that it is slow")
  func handsOver() throws {
    let group = try group()
    group.setSyncs(700, 600, 2)
    try group.write(1..<4)
    #expect(group[1].status.role == .leader)
    try group.write(4..<20)
    #expect(group[3].status.role == .leader)
    #expect(group[1].node.slowness == Slowness(sync: .milliseconds(700)))
  }

  @Test("If all disks are slow, the leader stays, and the timeout grows up to its cap")
  func allSlow() throws {
    let group = try group()
    let term = group[1].status.term
    group.setSyncs(9_000, 6_000, 3_000)
    try group.write(1..<30)
    #expect(group[1].status.term == term)
    #expect(group.timeouts == [160])
    group.setSyncs(1, 1, 1)
    try group.write(30..<35)
    #expect(group.timeouts == [10])
  }

  @Test("Equal disks whose syncs vary widely keep their leader", arguments: 1...4)
  func uneven(seed: UInt64) throws {
    let group = try group(seed: seed)
    let term = group[1].status.term
    var generator = SplitMix64(seed: seed)
    func sync() -> Int { Int.random(in: 1...2_000, using: &generator) }
    var shortest = Int.max
    for number in 1..<60 {
      group.setSyncs(sync(), sync(), sync())
      try group.write(number..<number + 1)
      if number > 8 { shortest = min(shortest, group.timeouts.min() ?? 0) }
    }
    #expect(group[1].status.term == term)
    #expect(shortest > 10)
  }

  @Test("A leader that saves a new membership on a slow disk keeps its term", arguments: 1...4)
  func membership(seed: UInt64) throws {
    let group = try group(seed: seed)
    let term = group[1].status.term
    group.setSyncs(600, 600, 600)
    try group.write(1..<10)
    let usual = group.timeouts
    _ = try #require(group.change(.addLearner(4))).get()
    // Five syncs, of twice the usual time.
    for _ in 0..<60 {
      for id in [2, 3] as [ReplicaID] { group.with(id) { $0.node.tick(effects: &$0.effects) } }
      group.deliverAll()
    }
    #expect(group[2].status.term == term)
    group.run(ticks: 100)
    #expect(group.timeouts == usual)
  }

  @Test("A leader announces a new membership before it saves it", arguments: [false, true])
  func announcesFirst(writesFollow: Bool) throws {
    let group = try group()
    let (disk, node) = (group[1].disk, group[1].node.sendAtOnce)
    let before = (record: disk.contents(of: "/group"), last: group[1].status.last)
    var recordAtAnnouncement: [UInt8]??
    group[1].node.sendAtOnce = { envelopes in
      node?(envelopes)
      guard recordAtAnnouncement == nil, envelopes.contains(where: { $0.commits(before.last.next) })
      else { return }
      recordAtAnnouncement = disk.contents(of: "/group")
    }
    group.with(1) {
      $0.node.changeMembership(
        ConfigurationChange(steps: [.addLearner(4)]), 1, at: .epoch, effects: &$0.effects)
    }
    while !group.network.isEmpty {
      let envelope = group.network.removeFirst()
      group.with(envelope.to) {
        $0.node.receive([envelope], writesFollow: writesFollow, effects: &$0.effects)
      }
    }
    #expect(disk.contents(of: "/group") != before.record)
    #expect(recordAtAnnouncement == .some(before.record))
  }

  @Test("A snapshot crosses a slow link once, also under writes", arguments: [5, 100])
  func snapshot(ticksForChunk: Int) throws {
    var options = GroupSnapshotTests.options
    options.snapshotTimeout = NodeOptions().snapshotTimeout
    let group = try GroupSnapshotTests.lagging(options: options)
    let leader = try #require(group.leader?.node.identity.replica)
    var link: [(envelope: Envelope, bytes: Int)] = []
    var carried = 0
    var sizes: Set<Int> = []
    group.loses = { envelope in
      guard case .snapshotChunk(let chunk) = envelope.body else { return false }
      link.append((envelope, chunk.bytes.count))
      carried += chunk.bytes.count
      sizes.insert(chunk.file.size.bytes)
      return true
    }
    try group.open(3, .bootstrap([1, 2, 3]))
    for number in 61..<200 where group[3].installed.isEmpty {
      try group.write(number..<number + 1)
      group.with(leader) { _ = $0.node.requestSnapshot(effects: &$0.effects) }
      group.run(ticks: ticksForChunk)
      while !link.isEmpty, case let (envelope, bytes) = link.removeFirst() {
        group.with(3) { $0.node.receive(envelope, effects: &$0.effects) }
        if bytes > 0 { break }
      }
    }
    group.settle()
    #expect(sizes == [carried])
    #expect(group.digests.count == 1)
  }
}
