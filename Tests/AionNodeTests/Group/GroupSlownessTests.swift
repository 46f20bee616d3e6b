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
    try group.write(30..<32)
    #expect(group.timeouts == [10])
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
