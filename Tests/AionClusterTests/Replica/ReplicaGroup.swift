import AionCluster
import AionLog
import AionModel
import AionNode
import AionRaft
import Foundation
import Synchronization

/// Several members on real threads and real files. Their network is a function call.
final class ReplicaGroup: Sendable {
  fileprivate struct State {
    var planes: [ReplicaID: ReplicatedControlPlane] = [:]
    var leaderships: [ReplicaID: NodeLeadership] = [:]
    var isolated: Set<ReplicaID> = []
    var withholdsEntries = false
    /// The size of the commands that isolation has lost, for each term.
    var lostCommands: [Term: ByteCount] = [:]
    var faults: [ReplicaID: NodeFault] = [:]
    var waiting: [Watch] = []
  }

  fileprivate struct Watch {
    var without: ReplicaID?
    var continuation: CheckedContinuation<ReplicatedControlPlane, Never>
  }

  private let state = Mutex(State())
  private let folders = Mutex<[ReplicaID: DataFolder]>([:])
  let storage: DurableConfiguration
  let electionTicks: Int
  let commitDelay: Duration

  init(
    storage: DurableConfiguration = .small, electionTicks: Int = 10,
    commitDelay: Duration = .milliseconds(1)
  ) {
    self.storage = storage
    self.electionTicks = electionTicks
    self.commitDelay = commitDelay
  }

  static func founded(
    _ count: UInt64, storage: DurableConfiguration = .small, electionTicks: Int = 10,
    commitDelay: Duration = .milliseconds(1)
  ) async throws -> ReplicaGroup {
    let group = ReplicaGroup(
      storage: storage, electionTicks: electionTicks, commitDelay: commitDelay)
    let ids = (1...count).map { ReplicaID($0) }
    for id in ids { try await group.open(id, .bootstrap(ids)) }
    return group
  }

  /// Starts the members of a stopped group, on copies of their directories.
  static func moved(from directories: [String]) async throws -> ReplicaGroup {
    let group = ReplicaGroup(storage: DurableConfiguration())
    for directory in directories {
      let folder = try DataFolder()
      try FileManager.default.copyItem(atPath: directory, toPath: folder.path)
      guard let identity = try ReplicatedControlPlane.identity(at: folder.path) else { continue }
      var configuration = ReplicaConfiguration(
        identity: identity, beginning: .join, tick: .milliseconds(20))
      configuration.isMoved = true
      let plane = try await ReplicatedControlPlane.open(
        at: folder.path, configuration: configuration,
        delegate: Delegate(of: identity.replica, in: group))
      group.change { $0.planes[identity.replica] = plane }
    }
    return group
  }

  /// - Parameter thread: The thread that the member shares. nil gives members with even numbers a
  ///   shared thread of their own, and the others a thread that does nothing else. The group must
  ///   behave the same.
  @discardableResult
  func open(
    _ id: ReplicaID, _ beginning: NodeBeginning, on thread: (any ReplicaThread)? = nil
  ) async throws -> ReplicatedControlPlane {
    let folder = try folders.withLock { folders in
      if let folder = folders[id] { return folder }
      let folder = try DataFolder()
      folders[id] = folder
      return folder
    }
    let identity = LogIdentity(cluster: 7, replica: id, nodeName: "node-\(id)")
    let plane = try await ReplicatedControlPlane.open(
      at: folder.path,
      configuration: ReplicaConfiguration(
        identity: identity, beginning: beginning, storage: storage, tick: .milliseconds(20),
        electionTicks: electionTicks, commitDelay: commitDelay),
      delegate: Delegate(of: id, in: self),
      on: thread ?? (id.rawValue.isMultiple(of: 2) ? TurnThread() : nil))
    plane.name([1: PeerName(node: "node-1"), 2: PeerName(node: "node-2", address: "b:2")])
    change { $0.planes[id] = plane }
    return plane
  }

  func close(_ id: ReplicaID) async {
    await self[id]?.close()
    change { state in
      state.planes[id] = nil
      state.leaderships[id] = nil
    }
  }

  /// Empties the member's directory before it is opened again.
  func wipe(_ id: ReplicaID) { folders.withLock { $0[id] = nil } }

  func folder(of id: ReplicaID) -> DataFolder? { folders.withLock { $0[id] } }

  func closeAll() async { for id in ids { await close(id) } }

  subscript(id: ReplicaID) -> ReplicatedControlPlane? { state.withLock { $0.planes[id] } }

  var ids: [ReplicaID] { state.withLock { $0.planes.keys.sorted() } }

  /// Isolates a member from the others; nil ends that.
  func isolate(_ isolated: Set<ReplicaID>) { state.withLock { $0.isolated = isolated } }

  /// While this is set, messages with entries are lost. Others arrive, such as the leader's
  /// heartbeats.
  func withholdEntries(_ withholds: Bool) { state.withLock { $0.withholdsEntries = withholds } }

  /// The most bytes of commands that one leader has sent across an isolation.
  var lostCommands: ByteCount { state.withLock { $0.lostCommands.values.max() ?? .zero } }

  /// The leader, as soon as there is one.
  func leader(otherThan old: ReplicaID? = nil) async -> ReplicatedControlPlane {
    await withCheckedContinuation { continuation in
      change { $0.waiting.append(Watch(without: old, continuation: continuation)) }
    }
  }

  /// Writes at the leader, and repeats that until the write is applied.
  func write(_ number: Int) async throws {
    while true {
      do throws(ClusterError) {
        let role = ClusterRoleDescriptor(name: "role-\(number)")
        try await leader().upsertRole(role)
        return
      } catch {
        guard error.isPassing else { throw error }
      }
    }
  }

  private func change(_ body: (inout State) -> Void) {
    let met = state.withLock { state in
      body(&state)
      return state.takeMet()
    }
    for (watch, plane) in met { watch.continuation.resume(returning: plane) }
  }

  // MARK: Notifications of members

  private final class Delegate: PlainDelegate {
    private let id: ReplicaID
    private let group: ReplicaGroup

    init(of id: ReplicaID, in group: ReplicaGroup) {
      self.id = id
      self.group = group
    }

    func send(_ envelopes: [Envelope]) {
      for envelope in envelopes { group.pass(envelope) }
    }

    func leadershipChanged(_ leadership: NodeLeadership) {
      group.change { $0.leaderships[id] = leadership }
    }

    func membershipChanged(_ membership: Membership) {}
    func refused(_ refusal: Refused) {}
    func warned(_ fault: LogFault) {}
    func failed(_ fault: NodeFault) { group.change { $0.faults[id] = fault } }
  }

  private func pass(_ envelope: Envelope) {
    let receiver = state.withLock { state -> ReplicatedControlPlane? in
      let isCut = state.isolated.contains(envelope.from) != state.isolated.contains(envelope.to)
      if isCut, let (term, size) = envelope.commands {
        state.lostCommands[term, default: .zero] += size
      }
      let isWithheld = state.withholdsEntries && envelope.hasEntries
      return isCut || isWithheld ? nil : state.planes[envelope.to]
    }
    receiver?.receive(envelope, size: 100)
  }
}

extension ReplicaGroup.State {
  /// The waiting callers whose condition holds now.
  fileprivate mutating func takeMet() -> [(ReplicaGroup.Watch, ReplicatedControlPlane)] {
    let leading = leaderships.filter { $0.value.role == .leader && planes[$0.key] != nil }
    var met: [(ReplicaGroup.Watch, ReplicatedControlPlane)] = []
    waiting.removeAll { watch in
      let newest = leading.filter { $0.key != watch.without }.max { $0.value.term < $1.value.term }
      guard let plane = newest.flatMap({ planes[$0.key] }) else { return false }
      met.append((watch, plane))
      return true
    }
    return met
  }
}

extension Envelope {
  /// The term of an append, and the size of its commands.
  fileprivate var commands: (term: Term, size: ByteCount)? {
    guard case .raft(let message) = body, case .append(let term, _, let entries, _) = message.body
    else { return nil }
    var size = ByteCount.zero
    for case .command(let bytes) in entries.map(\.payload) { size += ByteCount(bytes.count) }
    return (term, size)
  }

  fileprivate var hasEntries: Bool {
    guard case .raft(let message) = body, case .append(_, _, let entries, _) = message.body else {
      return false
    }
    return !entries.isEmpty
  }
}

extension ClusterError {
  /// Whether another attempt may succeed.
  var isPassing: Bool {
    switch self {
    case .notLeader, .outcomeUnknown, .busy: true
    default: false
    }
  }
}
