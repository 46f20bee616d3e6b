import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Snapshots that a leader sends to followers")
struct GroupSnapshotTests {
  /// So small that a snapshot takes many chunks.
  static var options: NodeOptions {
    var options = NodeOptions.grouped
    options.snapshotChunk = 48
    options.snapshotWindow = 144
    options.snapshotTimeout = 1_000
    return options
  }

  /// A group in which member 3 lags so far that it needs a snapshot.
  static func lagging(
    seed: UInt64 = 42, options: NodeOptions = options
  ) throws -> Group {
    let group = try Group.founded(3, seed: seed, options: options)
    if group.leader?.node.identity.replica == 3 {
      group.with(3) { try? $0.node.transferLeadership(to: 1, effects: &$0.effects) }
      group.run(ticks: 2)
    }
    group.crash(3)
    for number in 1...60 { #expect((try? group.propose(write(number))?.get()) != nil) }
    let leader = try #require(group.leader?.node.identity.replica)
    group.with(leader) { _ = $0.node.requestSnapshot(effects: &$0.effects) }
    group.with(leader) { _ in }
    #expect(group[leader].status.snapshot > .zero)
    return group
  }

  private static func isChunk(_ envelope: Envelope) -> Bool {
    if case .snapshotChunk(let chunk) = envelope.body { return chunk.probe == nil }
    return false
  }

  @Test("A member that lags too far receives a snapshot, and then the log after it")
  func catchesUp() throws {
    let group = try Self.lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    group.settle()
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
    #expect((try? group.propose(write(61))?.get()) != nil)
    group.run(ticks: 3)
    #expect(group.digests.count == 1)
    group.crash(3)
    try group.open(3, .bootstrap([1, 2, 3]))
    group.settle()
    #expect(group[3].installed.isEmpty, "it has it")
    #expect(group.digests.count == 1)
  }

  @Test("A transfer that is interrupted after any chunk continues from there, also after a crash")
  func interrupted() throws {
    let whole = try Self.chunks(losing: nil)
    #expect(whole > 10)
    for chunk in 0..<whole {
      // A record that was interrupted in the middle is sent again from its beginning.
      #expect(try Self.chunks(losing: chunk) < 2 * whole, "interrupted after chunk \(chunk)")
    }
  }

  /// How many chunks reach the follower, which crashes after one of them.
  private static func chunks(losing crashAt: Int?) throws -> Int {
    let group = try lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    var count = 0
    var steps = 0
    while group[3].status.applied < 60, steps < 4_000 {
      steps += 1
      if let next = group.network.first, isChunk(next) {
        if count == crashAt {
          count += 1
          group.crash(3)
          try group.open(3, .bootstrap([1, 2, 3]))
          continue
        }
        count += 1
      }
      if !group.deliverOne() { group.tick() }
    }
    group.settle()
    #expect(group.digests.count == 1, "crash after chunk \(String(describing: crashAt))")
    return count
  }

  @Test(
    "A transfer completes although chunks are lost, changed or duplicated", arguments: 1...8)
  func badNetwork(seed: UInt64) throws {
    let group = try Self.lagging(seed: seed)
    try group.open(3, .bootstrap([1, 2, 3]))
    var generator = SplitMix64(seed: seed)
    for _ in 0..<400 {
      group.tick()
      while !group.network.isEmpty {
        if Self.isChunk(group.network[0]) || generator.next() % 8 == 0 {
          switch generator.next() % 8 {
          case 0:
            group.network.removeFirst()
            continue
          case 1: group.network.append(group.network[0])
          case 2:
            if case .snapshotChunk(var chunk) = group.network[0].body, chunk.probe == nil {
              chunk.bytes[0] ^= 1
              group.network[0].body = .snapshotChunk(chunk)
            }
          default: break
          }
        }
        _ = group.deliverOne()
      }
    }
    group.settle()
    #expect(group.digests.count == 1, "seed \(seed)")
    #expect(group[3].status.applied == group[1].status.applied, "seed \(seed)")
  }

  @Test("A follower with a full disk refuses a snapshot, and takes it once there is room")
  func fullDisk() throws {
    let group = try Self.lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    group.disks[3]?.faults.capacity = .zero
    group.settle()
    #expect(group[3].installed.isEmpty)
    #expect(group[3].status.fault == nil)
    group.disks[3]?.faults.capacity = nil
    group.settle()
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test("A follower with room for a part of a snapshot receives that part once")
  func roomForPart() throws {
    let group = try Self.lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    let disk = try #require(group.disks[3])
    var offsets: [ByteCount] = []
    group.loses = { envelope in
      guard case .snapshotChunk(let chunk) = envelope.body else { return false }
      if offsets.isEmpty {
        let used = disk.paths.reduce(0) { $0 + (disk.contents(of: $1)?.count ?? 0) }
        disk.faults.capacity = ByteCount(used + 5 * 48)
      }
      offsets.append(chunk.offset)
      return false
    }
    group.settle()
    #expect(offsets.count > 30)
    #expect(offsets.suffix(20).min() == ByteCount(5 * 48))
    disk.faults.capacity = nil
    group.settle()
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test(
    "A leader writes its snapshot again if the file is damaged or gone, and keeps its log",
    arguments: [false, true])
  func damagedAtLeader(isGone: Bool) throws {
    let group = try Self.lagging()
    let disk = try #require(group.leader?.disk)
    let path = try #require(disk.paths.first { $0.hasSuffix(".snap") })
    var bytes = try #require(disk.contents(of: path))
    bytes[bytes.count / 2] ^= 1
    if isGone { disk.removeFile(at: path) } else { disk.setContents(of: path, to: bytes) }
    let segments = disk.paths.filter { $0.hasSuffix(".log") }
    try #require(segments.count > 1)
    try group.open(3, .bootstrap([1, 2, 3]))
    group.settle()
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
    #expect(Set(segments).isSubset(of: disk.paths))
  }

  @Test(
    "A later snapshot replaces a damaged one; the one before and its log stay as the fallback",
    arguments: [false, true])
  func fallback(isBeingWritten: Bool) throws {
    let group = try Self.lagging()
    let leader = try #require(group.leader)
    let id = leader.node.identity.replica
    func snapshots() -> [String] { leader.disk.paths.filter { $0.hasSuffix(".snap") }.sorted() }
    func damageNewest() throws {
      let path = try #require(snapshots().last)
      var bytes = try #require(leader.disk.contents(of: path))
      bytes[bytes.count / 2] ^= 1
      leader.disk.setContents(of: path, to: bytes)
    }
    try group.write(61..<160)
    group.with(id) { $0.node.requestSnapshot(effects: &$0.effects) }
    try group.write(160..<161)
    try damageNewest()
    group.writesSnapshots = !isBeingWritten
    if isBeingWritten { group.with(id) { $0.node.requestSnapshot(effects: &$0.effects) } }
    try group.reopen(3, of: 3)
    if isBeingWritten {
      group.run(ticks: 10)
      try #require(!group[3].warnings.isEmpty && leader.node.isWritingSnapshot)
      group.writesSnapshots = true
    }
    group.settle()
    try #require(group[3].installed == [leader.status.applied])
    try damageNewest()
    group.crash(id)
    try group.reopen(id, of: 3)
    #expect(!group.isRecovering(id))
    #expect(group[id].snapshot.role(named: "role-159") != nil)
  }

  @Test("A leader replaces its snapshot only once for a follower that can verify none")
  func replacesOnce() throws {
    var options = Self.options
    options.snapshotTimeout = 10
    let group = try Self.lagging(options: options)
    let leader = try #require(group.leader)
    try group.open(3, .bootstrap([1, 2, 3])).readsSnapshots = false
    var snapshots: Set = [leader.status.snapshot]
    for number in 61..<90 {
      try group.write(number..<number + 1)
      for path in group[3].disk.paths where path.hasSuffix(".part") {
        group[3].disk.setContents(of: path, to: [])
      }
      group.with(3) { $0.read() }
      snapshots.insert(leader.status.snapshot)
    }
    #expect(group[3].warnings.count > 10)
    #expect(snapshots.count == 2)
  }

  @Test("A read waits at a follower that receives a snapshot, however long that takes")
  func readDuringTransfer() throws {
    let group = try Self.lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    var chunks: [Envelope] = []
    group.loses = { envelope in
      guard case .snapshotChunk = envelope.body else { return false }
      if !chunks.contains(envelope) { chunks.append(envelope) }
      return true
    }
    group.run(ticks: 5)
    group.with(3) { $0.node.read(1, effects: &$0.effects) }
    for place in 0..<4 {
      group.run(ticks: 400)
      group.with(3) { $0.node.receive(chunks[place], effects: &$0.effects) }
    }
    group.heal()
    group.settle()
    #expect(group[3].reads == [.ready(1, index: group[3].status.applied)])
  }

  @Test("A follower whose disk becomes full while it installs a snapshot keeps its old state")
  func fullDiskAtTheEnd() throws {
    var options = Self.options
    options.log.preallocation = .zero
    let group = try Self.lagging(options: options)
    try group.open(3, .bootstrap([1, 2, 3]))
    let disk = try #require(group.disks[3])
    var steps = 0
    while !group[3].status.isDiskFull, steps < 4_000 {
      steps += 1
      if let next = group.network.first, case .snapshotChunk(let chunk) = next.body {
        // Room for the chunks, and for nothing after them.
        let used = disk.paths.reduce(0) { $0 + (disk.contents(of: $1)?.count ?? 0) }
        disk.faults.capacity = ByteCount(used + chunk.bytes.count)
      }
      if !group.deliverOne() { group.tick() }
    }
    #expect(group[3].status.isDiskFull)
    #expect(group[3].status.fault == nil)
    #expect(group[3].status.applied < 60)
    disk.faults.capacity = nil
    group.settle()
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test("If the leader changes during a transfer, the next leader sends its own snapshot")
  func leaderChanges() throws {
    let group = try Self.lagging()
    let old = try #require(group.leader?.node.identity.replica)
    let next: ReplicaID = old == 1 ? 2 : 1
    group.with(next) { _ = $0.node.requestSnapshot(effects: &$0.effects) }
    group.with(next) { _ in }
    try group.open(3, .bootstrap([1, 2, 3]))
    var count = 0
    while count < 3 {
      if let envelope = group.network.first, Self.isChunk(envelope) { count += 1 }
      if !group.deliverOne() { group.tick() }
    }
    group.with(old) { try? $0.node.transferLeadership(to: next, effects: &$0.effects) }
    group.settle()
    #expect(group.leader?.node.identity.replica == next)
    #expect(group[3].installed.count == 1)
    #expect(group.digests.count == 1)
  }

  @Test("A follower can vote while it reads a snapshot, and drops it if a new leader is elected")
  func readingAside() throws {
    let group = try Self.lagging()
    let old = try #require(group.leader?.node.identity.replica)
    let next: ReplicaID = old == 1 ? 2 : 1
    try group.open(3, .bootstrap([1, 2, 3]))
    group[3].readsSnapshots = false
    group.run(ticks: 30)
    #expect(group[3].reading != nil)
    #expect(group[old].node.progress.contains { $0.replica == 3 && $0.isActive }, "it answers")
    group.crash(old)
    group.settle()
    #expect(group.leader?.node.identity.replica == next, "it voted")
    group.with(3) { $0.read() }
    #expect(group[3].installed.isEmpty, "its sender does not lead any more")
    try group.open(old, .bootstrap([1, 2, 3]))
    group[3].readsSnapshots = true
    group.settle()
    #expect((try? group.propose(write(61))?.get()) != nil)
    group.settle()
    #expect(group.digests.count == 1)
  }

  @Test("The result of reading a snapshot that was replaced meanwhile has no effect")
  func staleReading() throws {
    let group = try Self.lagging()
    let leader = try #require(group.leader?.node.identity.replica)
    try group.open(3, .bootstrap([1, 2, 3]))
    group[3].readsSnapshots = false
    group.run(ticks: 30)
    let stale = try #require(group[3].reading).run()
    for number in 61...120 { _ = group.propose(write(number)) }
    group.with(leader) { _ = $0.node.requestSnapshot(effects: &$0.effects) }
    // Ends the transfer, so that the newer snapshot is offered.
    group.with(leader) { $0.node.peerUnreachable(3, effects: &$0.effects) }
    group.run(ticks: 30)
    group.with(3) { $0.node.snapshotRead(stale, effects: &$0.effects) }
    #expect(group[3].reading?.run().file != stale.file, "it reads another one")
    #expect(group[3].installed.isEmpty)
    group[3].readsSnapshots = true
    group.with(3) { $0.read() }
    group.settle()
    #expect(group.digests.count == 1)
  }

  @Test("A state that was read for one offer is not used for another offer of the same file")
  func otherOffer() throws {
    let group = try Self.lagging()
    try group.open(3, .bootstrap([1, 2, 3]))
    group[3].readsSnapshots = false
    var offered: Envelope?
    for _ in 0..<30 {
      group.tick()
      while let next = group.network.first {
        if case .snapshotOffer = next.body { offered = next }
        _ = group.deliverOne()
      }
    }
    let read = try #require(group[3].reading).run()
    var other = try #require(offered)
    guard case .snapshotOffer(var offer) = other.body else { return }
    offer.metadata.membership = Membership(voters: [1, 2, 3], learners: [9])
    other.body = .snapshotOffer(offer)
    group.network.append(other)
    group.deliverAll()
    group.with(3) { $0.node.snapshotRead(read, effects: &$0.effects) }
    #expect(group[3].installed.isEmpty)
    // The new offer's metadata does not match the file, either.
    group.with(3) { $0.read() }
    #expect(group[3].installed.isEmpty)
    group[3].readsSnapshots = true
    group.settle()
    #expect(group[3].node.membership == Membership(voters: [1, 2, 3]))
    #expect(group.digests.count == 1)
  }

  @Test("A snapshot that is being sent keeps its file, and the log after it stays in memory")
  func pins() throws {
    let group = try Self.lagging()
    let leader = try #require(group.leader?.node.identity.replica)
    let first = group[leader].status.snapshot
    try group.open(3, .bootstrap([1, 2, 3]))
    group.loses = Self.isChunk
    group.run(ticks: 4)
    for number in 61...160 {
      _ = group.propose(write(number))
      if number.isMultiple(of: 30) {
        group.with(leader) { _ = $0.node.requestSnapshot(effects: &$0.effects) }
        group.with(leader) { _ in }
      }
      if number == 100 { group.heal() }
    }
    group.settle()
    #expect(group.digests.count == 1)
    #expect(group[3].installed == [first], "one was enough")
  }
}
