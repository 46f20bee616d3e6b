import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Testing

@Suite("Copies that are put back over their directory")
struct GroupMarkTests {
  enum Tool: CaseIterable { case rsync, cp }

  private let group = Group()
  private let disk: InMemoryDisk

  init() throws {
    group.options.markRenewal = 50
    for id in [1, 2, 3] as [ReplicaID] {
      group.disks[id] = InMemoryDisk()
      group.disks[id]?.mark = DirectoryMark(id.rawValue)
      try group.open(id, .bootstrap([1, 2, 3]))
    }
    group.settle()
    group.lead(by: 1)
    disk = try #require(group.disks[3])
  }

  private func marks(of disk: InMemoryDisk) -> [String] {
    disk.paths.filter { $0.hasPrefix("/mark-") }
  }

  private func acknowledge(_ number: Int) {
    #expect((try? group.propose(write(number))?.get()) != nil)
    group.settle()
  }

  private func putBack(_ copy: InMemoryDisk, by tool: Tool) {
    group.crash(3)
    for path in disk.paths where tool == .rsync {
      if disk.contents(of: path) != copy.contents(of: path) { disk.removeFile(at: path) }
    }
    for path in copy.paths { disk.setContents(of: path, to: copy.contents(of: path) ?? []) }
  }

  /// Whether member 3 recovers when it starts now.
  private func restart(capacity: ByteCount? = nil) throws -> Bool {
    group.crash(3)
    group.disks[3]?.faults.capacity = capacity
    return try group.open(3, .bootstrap([1, 2, 3])).status.recovery != nil
  }

  @Test(
    "A copy from before a start, a stop or a renewal is noticed, and only once",
    arguments: Tool.allCases, ["start", "stop", "renewal"])
  func noticed(tool: Tool, event: String) throws {
    let copy = disk.copy()
    acknowledge(1)
    switch event {
    case "start": #expect(try !restart())
    case "stop": group.with(3) { $0.node.close() }
    default: group.run(ticks: 50)
    }
    // The marks alone must show it.
    copy.removeFile(at: "/reach")
    disk.removeFile(at: "/reach")
    putBack(copy, by: tool)
    #expect(try restart())
    group.settle()
    #expect(group[3].status.recovery == nil && group.digests.count == 1)
    #expect(try !restart())
    #expect(marks(of: disk).count == 1)
  }

  /// Every member writes a snapshot, twice, so that the log before the first one is removed.
  private func compact(from number: Int) throws {
    for first in [number, number + 100] {
      try group.write(first..<(first + 100))
      for id in group.ids { group.with(id) { $0.node.requestSnapshot(effects: &$0.effects) } }
    }
    group.settle()
  }

  @Test("Beside a newer snapshot, an old copy learns the members and addresses in between")
  func mixed() throws {
    func name(_ ids: [ReplicaID], port: Int) {
      let contacts = ids.map { GroupRecord.Contact($0, name: "n\($0)", address: "n\($0):\(port)") }
      group.with(1) { $0.node.contacts = contacts }
      group.settle()
    }
    _ = try group.change(.addLearner(4))?.get()
    try group.open(4, .join)
    name([1, 2, 3, 4], port: 1)
    let copy = disk.copy()
    _ = try group.change(.addLearner(5))?.get()
    try group.open(5, .join)
    name([1, 2, 3, 5], port: 2)
    for step in [.remove(4), .addLearner(6), .remove(6)] as [ConfigurationChange.Step] {
      _ = try group.change(step)?.get()
    }
    group.crash(4)
    try compact(from: 0)
    #expect(try !restart())
    putBack(copy, by: .cp)
    #expect(try restart())
    #expect(group[3].node.snapshotIndex > .zero)
    for _ in 0..<2 {
      group.settle()
      #expect(group[3].status.recovery == nil && group.digests.count == 1)
      #expect(group[3].node.instances == group[1].node.instances)
      #expect(group[3].node.memberContacts == group[1].node.memberContacts)
      #expect(group[3].node.unusedID == 7)
      #expect(try !restart())
    }
  }

  @Test(
    "A copy over all members, of running ones or an old one, costs no snapshot",
    arguments: [true, false])
  func overAll(isCurrent: Bool) throws {
    var copies = group.disks.mapValues { $0.copy() }
    try compact(from: 0)
    if isCurrent { copies = group.disks.mapValues { $0.copy() } }
    let snapshots = group.ids.map { group[$0].node.snapshotIndex }
    for (id, copy) in copies {
      group.with(id) { $0.node.close() }
      group.crash(id)
      for path in copy.paths {
        group.disks[id]?.setContents(of: path, to: copy.contents(of: path) ?? [])
      }
    }
    group.options.isMoved = true
    for id in [1, 2, 3] as [ReplicaID] { try group.open(id, .bootstrap([1, 2, 3])) }
    #expect(group.ids.map { group[$0].node.snapshotIndex } == snapshots)
    guard isCurrent else { return }
    group.settle()
    acknowledge(200)
  }

  @Test("A member that writes nothing keeps its mark, and renews it after its next write")
  func quiet() {
    group.run(ticks: 60)
    let before = marks(of: disk)
    group.run(ticks: 120)
    #expect(before.count == 1 && marks(of: disk) == before)
    acknowledge(1)
    group.run(ticks: 1)
    #expect(marks(of: disk) != before)
  }

  @Test("A power loss at any moment of a start neither hides a copy nor makes one")
  func powerLoss() throws {
    let (copy, unmarked) = (disk.copy(), disk.copy())
    for path in marks(of: unmarked) { unmarked.removeFile(at: path) }
    #expect(try !restart())
    group.crash(3)
    let intact = disk.copy()
    putBack(copy, by: .rsync)
    disk.removeFile(at: "/reach")
    let marked = disk.copy()
    putBack(unmarked, by: .rsync)
    for (source, isCopy) in [(intact, false), (marked, true), (disk.copy(), true)] {
      for survival in [.synced, .everything] as [InMemoryDisk.Survival] {
        for operations in 0..<70 {
          let disk = source.copy()
          group.disks[3] = disk
          disk.faults.operationsBeforeCrash = operations
          _ = try? group.open(3, .bootstrap([1, 2, 3]))
          group.crash(3, survival)
          disk.faults = InMemoryDisk.Faults()
          #expect(try restart() == isCopy, "after \(operations) operations")
          #expect(group[3].node.instance.generation == (isCopy ? 1 : 0))
          group.crash(3)
        }
      }
    }
  }

  @Test("Without a mark the directory is one of an earlier release, and its reach shows a copy")
  func earlierRelease() throws {
    group.crash(3)
    for path in marks(of: disk) { disk.removeFile(at: path) }
    let copy = disk.copy()
    #expect(try !restart())
    #expect(marks(of: disk).count == 1)
    putBack(copy, by: .cp)
    #expect(try restart())
  }

  @Test("A mark from before a move that an earlier release has accepted means nothing")
  func movedByEarlierRelease() throws {
    let old = marks(of: disk)
    disk.mark = 30
    group.options.isMoved = true
    #expect(try !restart())
    group.options.isMoved = false
    group.crash(3)
    for path in marks(of: disk) { disk.removeFile(at: path) }
    for path in old { disk.setContents(of: path, to: []) }
    #expect(try !restart())
  }

  @Test("A copy that is declared a move goes on, also at the next start", arguments: [true, false])
  func moved(isDeclaredAtOnce: Bool) throws {
    let copy = disk.copy()
    #expect(try !restart())
    putBack(copy, by: .rsync)
    if !isDeclaredAtOnce { #expect(try restart()) }
    for isMoved in [true, false] {
      group.options.isMoved = isMoved
      #expect(try !restart())
    }
  }

  @Test("On a full disk a member starts, and a copy does not")
  func fullDisk() throws {
    let copy = disk.copy()
    #expect(try !restart(capacity: .zero))
    #expect(marks(of: disk) != marks(of: copy))
    putBack(copy, by: .rsync)
    #expect(throws: NodeFault.self) { try restart(capacity: .zero) }
    #expect(try restart())
  }

  @Test("A mark that cannot be made is a warning, and the next attempt waits")
  func retried() {
    let before = marks(of: disk)
    disk.faults.lacksDescriptors = true
    acknowledge(1)
    let warnings = group[3].warnings.count
    group.run(ticks: 100)
    #expect(group[3].warnings.count == warnings + 2)
    #expect(marks(of: disk) == before && group[3].status.fault == nil)
    disk.faults.lacksDescriptors = false
    group.run(ticks: 50)
    #expect(marks(of: disk) != before)
  }

  @Test("A lone member has no mark: no other member counts on it")
  func alone() throws {
    let disk = InMemoryDisk()
    disk.mark = 1
    _ = try NodeWorld(on: disk).propose(write(1))
    #expect(marks(of: disk).isEmpty)
  }
}
