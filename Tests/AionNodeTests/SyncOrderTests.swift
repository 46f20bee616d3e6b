import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft
import Synchronization
import Testing

@Suite("A member syncs entries before it applies them")
struct SyncOrderTests {
  /// A member on an observed disk, with one write applied.
  private final class World {
    let disk = InMemoryDisk()
    let observer: ObservedDirectory.Observer
    var node: CatalogNode<ObservedDirectory>
    var effects = CatalogEffects()

    init(options: NodeOptions = NodeOptions()) throws {
      let directory = ObservedDirectory(base: disk.root)
      observer = directory.observer
      node = try Node(opening: directory, as: NodeWorld.identity, options: options, seed: 42)
      node.start(effects: &effects)
      propose([write(0)])
      effects.removeAll()
    }

    func propose(_ commands: [Command]) {
      let submissions = commands.map { Submission(CommandBatch($0)) }
      node.propose(submissions, from: 0, at: .epoch, effects: &effects)
    }

    /// For each reply, whether it is `storageFailed`.
    var failures: [Bool] {
      effects.replies.map { if case .failure(.storageFailed) = $0.outcome { true } else { false } }
    }
  }

  private final class Trace<Element: Sendable>: Sendable {
    private let kept = Mutex<[Element]>([])
    var elements: [Element] { kept.withLock { $0 } }
    func append(_ element: Element) { kept.withLock { $0.append(element) } }
  }

  @Test("Checklist 5: readers see a write only after its sync", arguments: [1, 6])
  func hiddenUntilSynced(count: Int) throws {
    let world = try World()
    let catalog = world.node.catalog
    let seen = Trace<[Int]>()
    world.observer.handler.withLock { handler in
      handler = { event in
        guard event == .sync else { return }
        seen.append([catalog.snapshot.roles().count, catalog.read { $0.roles().count }])
      }
    }
    world.propose((1...count).map(write))
    world.propose((1...count).map { write(100 + $0) })
    #expect(seen.elements == [[1, 1], [1 + count, 1 + count]])
    #expect(catalog.snapshot.roles().count == 1 + 2 * count)
    #expect(world.disk.isSynced)
  }

  @Test("Checklist 5: a failed sync leaves no trace of its writes", arguments: [1, 6])
  func failedSync(count: Int) throws {
    let world = try World()
    let (state, before) = (world.node.catalog.snapshot, world.node.status)
    world.disk.faults.failsSync = true
    world.propose((1...count).map(write))
    #expect(world.failures == Array(repeating: true, count: count))
    #expect(world.effects.changes.isEmpty && world.effects.changeCommands.isEmpty)
    #expect(world.effects.changeTimes.isEmpty)
    #expect(world.node.catalog.snapshot.digest == state.digest)
    #expect(world.node.catalog.snapshot.applied == state.applied)
    #expect(world.node.catalog.versions == (state.catalogVersion, state.placementEpoch))
    let after = world.node.status
    #expect(after.fault != nil)
    #expect([after.committed, after.applied] == [before.committed, before.applied])
    #expect(after.sizeSinceSnapshot == before.sizeSinceSnapshot)
    #expect(after.syncedEntries == before.syncedEntries)
    world.node.core.checkInvariants()
    // A snapshot of the stopped member has its position and its state.
    world.node.requestSnapshot(effects: &world.effects)
    guard case .snapshot(let view, let metadata)? = world.effects.work.first else {
      throw ClusterError.closed
    }
    #expect(view.digest == state.digest && metadata.position.index == before.applied)
  }

  @Test("A failed sync does not affect the log batch before it in the same call")
  func earlierBatchStays() throws {
    let world = try World(options: NodeOptions(batchSize: 1))
    let syncs = Trace<Void>()
    world.observer.handler.withLock { [disk = world.disk] handler in
      handler = { event in
        guard event == .sync else { return }
        disk.faults.failsSync = !syncs.elements.isEmpty
        syncs.append(())
      }
    }
    world.propose((1...3).map(write))
    #expect(world.failures == [false, true, true])
    #expect(world.effects.changes.map(\.index) == [world.node.applied])
    #expect(world.node.catalog.snapshot.roles().map(\.name) == ["role-0", "role-1"])
  }

  @Test("A member whose sync has failed does not campaign when it refuses writes")
  func noCampaign() throws {
    var options = NodeOptions()
    options.raft.preVote = false
    let world = try World(options: options)
    let term = world.node.status.term
    world.disk.faults.failsSync = true
    for number in 1...3 { world.propose([write(number)]) }
    #expect(world.failures == [true, true, true])
    #expect(world.node.status.term == term)
  }

  @Test("No snapshot is taken of entries whose sync fails")
  func noSnapshotOfUnsyncedEntries() throws {
    let world = try World(options: NodeOptions(snapshotAfter: 40))
    #expect(world.node.isWritingSnapshot == false)
    world.disk.faults.failsSync = true
    world.propose((1...4).map(write))
    #expect(world.effects.work.isEmpty)
  }

  private static let applications = Trace<String>()

  /// Reports its commands to `applications`. Like the files of `ObservedDirectory`, it is written
  /// against release 0.2.0, which applied entries early if the state machine allowed it.
  private struct Eager: StateMachine {
    static func mayApplyBeforeSync(_ command: Void) -> Bool { true }
    init() {}
    init(_ view: Void) {}
    var view: Void { () }
    static func decode(_ bytes: [UInt8]) {}
    func apply(_ command: Void, at index: LogIndex) -> Result<Void, ClusterError> {
      .success(applications.append("apply"))
    }
    func advance(to index: LogIndex) {}
    func change(by command: Void, at index: LogIndex, to: Result<Void, ClusterError>) -> Never? {
      nil
    }
    static func summary(of view: Void) -> StateSummary { .init(digest: .init(rawValue: 0)) }
    static func encode(_ view: Void, write: ([UInt8], Int) throws(LogFault) -> Void) {}
    static func decode(at index: LogIndex, next: () throws(NodeFault) -> [UInt8]?) {}
  }

  @Test("A state machine gets each entry after its sync, even if it allows an earlier one")
  func neverEarly() throws {
    let directory = ObservedDirectory(base: InMemoryDisk().root)
    var node = try Node<ObservedDirectory, Eager>(
      opening: directory, as: NodeWorld.identity, seed: 42)
    var effects = Effects<Eager>()
    node.start(effects: &effects)
    directory.observer.handler.withLock { $0 = { Self.applications.append("\($0)") } }
    node.propose([Submission((), encoded: [1])], from: 0, at: .epoch, effects: &effects)
    #expect(Self.applications.elements == ["sync", "apply"])
  }
}
