import AionModel
import AionRPC
import ClusterRig
import Synchronization
import Testing

/// A process that records messages, and answers requests as the test specifies.
final class TestHost: Host {
  typealias Service =
    @Sendable (Request, ClientIdentity, ItemStream) async -> Response

  struct Heard: Equatable, Sendable {
    var from: ReplicaID
    var envelope: [UInt8]
  }

  let cluster: ClusterID
  let identity: PeerIdentity
  let foundingMarks: FoundingMarks?
  let settings: SettingDigests = [:]
  private let service: Service
  /// Envelopes in the order in which they came.
  let heard: AsyncStream<Heard>
  private let hear: AsyncStream<Heard>.Continuation
  private let gone = Mutex<[ReplicaID]>([])
  private let doubles = Mutex<[ReplicaTwins]>([])
  private let known = Mutex<[ReplicaID: PeerIdentity]>([:])
  private let hooks = Mutex(Hooks())

  // A closure that is itself the value of a `Mutex` is wrapped again by each `withLock`, until a
  // call of it fills the stack.
  private struct Hooks {
    var begins: Beginning?
    var listens: (@Sendable () -> Void)?
  }

  typealias Beginning = @Sendable (Request, ClientIdentity, PendingAnswer) -> Bool

  /// Whether requests are handled on event loops, and which of them need no task.
  var begins: Beginning? {
    get { hooks.withLock { $0.begins } }
    set { hooks.withLock { $0.begins = newValue } }
  }

  init(
    _ replica: ReplicaID, cluster: ClusterID = 7, address: String = "127.0.0.1:1",
    founding: FoundingMarks? = nil,
    service: @escaping Service = { request, _, _ in .answer(request.payload) }
  ) {
    self.cluster = cluster
    foundingMarks = founding
    identity = PeerIdentity(replica: replica, name: "node-\(replica)", address: address)
    self.service = service
    (heard, hear) = AsyncStream.makeStream()
  }

  var peers: [PeerIdentity] {
    known.withLock { $0.values.sorted { $0.replica < $1.replica } }
  }

  func met(_ peer: ReplicaID, with settings: SettingDigests) {}
  func met(_ peer: PeerIdentity) { known.withLock { $0[peer.replica] = peer } }

  func heard(of peer: PeerIdentity) { met(peer) }

  func met(_ twins: ReplicaTwins) { doubles.withLock { $0.append(twins) } }

  /// The processes that were refused because another one runs as the same member.
  var twins: [ReplicaTwins] { doubles.withLock { $0 } }

  /// Called for each envelope, on the thread where it arrives.
  var listens: (@Sendable () -> Void)? {
    get { hooks.withLock { $0.listens } }
    set { hooks.withLock { $0.listens = newValue } }
  }

  func received(_ envelope: [UInt8], from peer: ReplicaID) {
    listens?()
    hear.yield(Heard(from: peer, envelope: envelope))
  }

  func lost(_ peer: ReplicaID) { gone.withLock { $0.append(peer) } }

  /// The members whose connections have ended, in the order of the notifications.
  var losses: [ReplicaID] { gone.withLock { $0 } }

  func serve(
    _ request: Request, for client: ClientIdentity, through items: ItemStream
  ) async -> Response {
    await service(request, client, items)
  }

  var servesOnEventLoops: Bool { begins != nil }

  func begin(
    _ request: Request, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool { begins?(request, client, answer) ?? false }

  /// The next `count` envelopes.
  func next(_ count: Int) async -> [Heard] {
    var heard: [Heard] = []
    for await one in self.heard {
      heard.append(one)
      if heard.count == count { break }
    }
    return heard
  }
}

extension Address {
  /// An address of loopback that no other test gets. A port that the system chooses may go to
  /// another test's server once this one has stopped, and that server would answer in its place.
  static func ofItsOwn() throws -> Address {
    Address(host: "127.0.0.1", port: try FreePorts.take(1)[0])
  }
}

extension Endpoint {
  /// Listens on loopback, at a port of its own.
  static func start(
    for host: TestHost, _ change: (inout Setup) -> Void = { _ in }
  ) async throws -> Endpoint {
    var setup = Setup(address: try .ofItsOwn(), seed: host.identity.replica.rawValue)
    change(&setup)
    return try await start(setup, for: host)
  }

  /// Waits until there is a connection to `peer`.
  func untilConnected(to peer: ReplicaID) async throws {
    try await until { standings.contains { $0.replica == peer && $0.isConnected } }
  }

  /// Waits until a connection to `peer` was tried and failed, and says why.
  func untilRefused(by peer: ReplicaID) async throws -> ConnectionEnd {
    try await until(found: { standings.first { $0.replica == peer }?.lastEnd })
  }
}
