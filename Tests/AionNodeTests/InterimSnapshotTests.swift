import AionCatalog
import AionLog
import AionModel
import AionNode
import Testing

@Suite("Snapshots that only shorten a replay")
struct InterimSnapshotTests {
  private let options: NodeOptions = {
    var options = NodeOptions.small
    options.snapshotAfter = .kibibytes(2)
    return options
  }()

  private func takeInterim(in world: NodeWorld) {
    world.node.requestInterimSnapshot(effects: &world.effects)
    world.runBackgroundWork()
  }

  private func names(in folder: String, of world: NodeWorld) throws -> [String] {
    try world.disk.root.directory(folder, creating: false).names()
  }

  private func restart(_ world: NodeWorld) throws -> NodeWorld {
    world.disk.crash(.synced)
    return try NodeWorld(on: world.disk, options: options)
  }

  @Test("A postponed snapshot comes after the larger amount of log")
  func postponed() throws {
    func writesUntilSnapshot(postponedUntil size: ByteCount) throws -> Int {
      let world = try NodeWorld(options: options)
      world.node.postponeSnapshot(until: size)
      var count = 0
      while world.status.snapshot == .zero {
        count += 1
        _ = try world.propose(write(count)).get()
        world.runBackgroundWork()
      }
      return count
    }
    let plain = try writesUntilSnapshot(postponedUntil: .zero)
    #expect(try writesUntilSnapshot(postponedUntil: .kibibytes(1)) == plain)
    #expect(
      (3 * plain...5 * plain).contains(try writesUntilSnapshot(postponedUntil: .kibibytes(8))))
  }

  @Test("The files reach back exactly as far as without them, also across restarts")
  func history() throws {
    var (plain, other) = (try NodeWorld(options: options), try NodeWorld(options: options))
    for number in 1...500 {
      for world in [plain, other] { _ = try world.propose(write(number)).get() }
      if number.isMultiple(of: 7) {
        takeInterim(in: other)
        #expect(other.status.snapshot == other.status.applied)
      }
      if number.isMultiple(of: 45) { (plain, other) = (try restart(plain), try restart(other)) }
      try #require(try names(in: "log", of: other) == names(in: "log", of: plain))
      let ordinary = try names(in: "snapshots", of: plain)
      let all = try names(in: "snapshots", of: other)
      try #require(Array(all.prefix(ordinary.count)) == ordinary, "after write \(number)")
      try #require(all.count <= ordinary.count + 1)
    }
    #expect(try names(in: "log", of: other).first != "00000000000000000001.log")
  }

  @Test(
    "A power cut at any step, and then a damaged newest snapshot, cost no write",
    arguments: [false, true])
  func powerCut(isNextInterim: Bool) throws {
    let start = try NodeWorld(options: options)
    for number in 1...260 {
      _ = try start.propose(write(number)).get()
      if number == 258 { takeInterim(in: start) }
    }
    for operations in 0... {
      let world = try NodeWorld(on: start.disk.copy(), options: options)
      world.disk.faults.operationsBeforeCrash = operations
      if !isNextInterim { world.node.requestSnapshot(effects: &world.effects) }
      takeInterim(in: world)
      let wasCut = world.disk.interruption != nil
      world.disk.crash(.prefix(seed: UInt64(operations)))
      try damageNewestSnapshot(of: world)
      #expect(try restart(world).snapshot.digest == start.snapshot.digest, "after \(operations)")
      guard wasCut else { return }
    }
  }

  @Test("One stays as the fallback if the older files are gone")
  func afterDeletion() throws {
    let world = try NodeWorld()
    for number in 1...100 { _ = try world.propose(write(number)).get() }
    takeInterim(in: world)
    try world.disk.root.directory("log", creating: false).remove("00000000000000000001.log")
    world.disk.crash(.everything)
    let later = try NodeWorld(on: world.disk)
    takeInterim(in: later)
    try damageNewestSnapshot(of: later)
    #expect(try restart(later).snapshot.digest == world.snapshot.digest)
  }

  private func damageNewestSnapshot(of world: NodeWorld) throws {
    let newest = try #require(try names(in: "snapshots", of: world).last { $0.hasSuffix(".snap") })
    let file = try world.disk.root.directory("snapshots", creating: false).open(
      newest, for: .updating)
    try file.truncate(to: 100)
    try file.sync()
  }
}
