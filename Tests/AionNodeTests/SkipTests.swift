import AionCatalog
import AionLog
import AionModel
import AionNode
import Testing

@Suite("The copy of a lone directory skips")
struct SkipTests {
  /// How the copy has replaced the directory, and so which sign shows it.
  enum Sign: CaseIterable { case place, mark, reach }

  private static let noon = WallTime(nanosecondsSince1970: 1_800_000_000_250_000_000)

  private var options: NodeOptions = {
    var options = NodeOptions.small
    options.skipsAsCopy = true
    return options
  }()
  private let copy: InMemoryDisk
  private let original = InMemoryDisk()
  private let copied: ClusterSnapshot
  private let lastOfOriginal: LogIndex

  init() throws {
    func run(
      _ writes: Range<Int>, on disk: InMemoryDisk, _ options: NodeOptions
    ) throws
      -> ClusterSnapshot
    {
      let world = try NodeWorld(on: disk, options: options)
      for number in writes { _ = try world.propose(write(number)).get() }
      world.node.close()
      return world.snapshot
    }
    original.mark = 1
    copied = try run(0..<6, on: original, options)
    copy = original.copy()
    lastOfOriginal = try run(6..<10, on: original, options).applied
  }

  private func putBack(_ sign: Sign) -> InMemoryDisk {
    let disk = (sign == .mark ? original : copy).copy()
    switch sign {
    case .place: disk.mark = 2
    case .mark:
      for path in copy.paths { disk.setContents(of: path, to: copy.contents(of: path) ?? []) }
    case .reach:
      for path in disk.paths where path.hasPrefix("/mark-") || path == "/reach" {
        disk.removeFile(at: path)
      }
      disk.setContents(of: "/reach", to: copy.contents(of: "/reach") ?? [])
    }
    return disk
  }

  private func skip(_ world: NodeWorld, after seconds: Int = 0) throws(ClusterError) {
    let now = seconds == 0 ? Self.noon : Self.noon.later(by: .seconds(seconds))
    try world.node.skip(at: now, wait: { _ in }, effects: &world.effects)
  }

  @Test("It appends nothing before, goes on above the original, once", arguments: Sign.allCases)
  func once(sign: Sign) throws {
    let disk = putBack(sign)
    do {
      let reader = try NodeWorld(on: disk, options: options)
      for _ in 0..<100 { reader.node.tick(effects: &reader.effects) }
      #expect(throws: ClusterError.self) { try reader.propose(write(20)).get() }
      #expect(reader.status.last == copied.applied)
      #expect(reader.snapshot.digest == copied.digest)
      reader.node.close()
    }
    do {
      let world = try NodeWorld(on: disk, options: options)
      var waited: WallTime?
      try world.node.skip(at: Self.noon, wait: { waited = $0 }, effects: &world.effects)
      #expect(waited == WallTime(nanosecondsSince1970: 1_800_000_001_000_000_000))
      #expect(try world.propose(write(20)).get().index > lastOfOriginal)
      #expect(!world.snapshot.applied.isOfRestoredLog)
    }
    disk.crash()
    let isDue = try NodeWorld(on: disk, options: options).node.isSkipDue
    #expect(!isDue)
  }

  @Test(
    "A power loss at any step loses no entry, and never hides the copy", arguments: Sign.allCases,
    [.synced, .everything, .prefix(seed: 1)] as [InMemoryDisk.Survival])
  func powerLoss(sign: Sign, survival: InMemoryDisk.Survival) throws {
    var found: Set<[Bool]> = []
    for operations in 0..<1_000 {
      let disk = putBack(sign)
      disk.faults.operationsBeforeCrash = operations
      var acknowledged: LogIndex?
      if let world = try? NodeWorld(on: disk, options: options) {
        try? skip(world)
        acknowledged = try? world.propose(write(20)).get().index
      }
      disk.crash(survival)
      disk.faults = InMemoryDisk.Faults()
      let world = try NodeWorld(on: disk, options: options)
      found.insert([world.node.isSkipDue, world.snapshot.applied > lastOfOriginal])
      try skip(world, after: 1)
      #expect(Set(world.snapshot.roles()).isSuperset(of: copied.roles()), "after \(operations)")
      let next = try world.propose(write(21)).get().index
      #expect(next > acknowledged ?? lastOfOriginal, "after \(operations) operations")
      if acknowledged != nil { break }
    }
    // Not begun; the snapshot is there, and the signs too; finished.
    #expect(found == [[true, false], [true, true], [false, true]])
  }

  @Test("On a full disk it refuses writes, and skips once there is room")
  func fullDisk() throws {
    let disk = putBack(.place)
    disk.faults.capacity = .zero
    let world = try NodeWorld(on: disk, options: options)
    let refusal = try #require(throws: ClusterError.self) { try skip(world) }
    #expect(refusal.sqlState == "53100")
    #expect(world.propose(write(20)) == .failure(refusal))
    #expect(world.snapshot.digest == copied.digest)
    disk.faults.capacity = nil
    try skip(world)
    #expect(try world.propose(write(20)).get().index > lastOfOriginal)
  }

  @Test("A clock that is behind the last write refuses the skip, and every write")
  func clockBehind() throws {
    let disk = putBack(.place)
    do {
      let world = try NodeWorld(on: disk, options: options)
      try skip(world)
      let later = Self.noon.later(by: .seconds(60))
      world.node.propose(
        [Submission(CommandBatch(write(20)))], from: 0, at: later, effects: &world.effects)
    }
    disk.mark = 3
    let world = try NodeWorld(on: disk, options: options)
    let refusal = Refusals.clockBehindCopy(Self.noon.later(by: .seconds(59)))
    #expect(throws: refusal) { try skip(world, after: 59) }
    #expect(world.propose(write(21)) == .failure(refusal))
    try skip(world, after: 60)
  }

  @Test("A directory that was moved goes on without a gap")
  mutating func moved() throws {
    options.isMoved = true
    let world = try NodeWorld(on: putBack(.place), options: options)
    #expect(try world.propose(write(20)).get().index == copied.applied.next.next)
  }

  @Test("A later skip passes an earlier one, and a restore passes both", arguments: [false, true])
  func order(isRestored: Bool) throws {
    func time(_ seconds: Int) -> WallTime { Self.noon.later(by: .seconds(seconds)) }
    let state = isRestored ? try copied.refounded(at: time(0), savedAt: nil) : copied
    let first = try state.skipped(at: time(1), lastWrite: time(0))
    let second = try state.skipped(at: time(2), lastWrite: time(0))
    #expect(second.applied.rawValue - first.applied.rawValue == 1 << 20)
    #expect(second.applied.isOfRestoredLog == isRestored)
    #expect(second.lastDatabaseID > first.lastDatabaseID)
    #expect(second.lastTxnID > first.lastTxnID)
    #expect(second.catalogVersion > first.catalogVersion)
    #expect(try state.refounded(at: time(3), savedAt: nil).applied > second.applied)
  }
}
