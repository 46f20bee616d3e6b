import AionServer

/// A client whose cluster is a control plane in memory. A test says how it answers queries.
protocol FakeClient: ChangeSource, ClusterClient {
  var cluster: InMemoryControlPlane { get }
}

extension FakeClient {
  var _parts: _PlaneParts { _PlaneParts(.client(self)) }
  var now: WallTime { cluster.now }
  var connections: ObjectIdentifier { ObjectIdentifier(self) }
  var currentLog: LogOfClient { LogOfClient(cluster: nil, era: .first) }
  var clusterMarks: ClusterMarks { ClusterMarks(id: nil, founding: nil) }
  var pinTickets: PinTickets { PinTickets(after: 0) }

  func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied { try cluster.propose(batch) }
  func snapshot() -> ClusterSnapshot { cluster.snapshot() }
  func renew(_ pin: StatePin, under prefix: MetadataKey) {}
  func shortfalls(of policy: PlacementPolicy) -> [String] { [] }
  func meetCluster() {}
  func presentVersions() -> VersionPair { VersionPair(of: snapshot()) }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try cluster.read(body)
  }

  func send(_ read: CheckedRead, in era: Era) throws(ClusterError) -> CheckedRead.Answer {
    try read.answer(from: cluster.log.readInPlace { $0 })
  }

  func answer<Asked: StateQuery>(
    to query: Asked, after settler: any Settler
  ) async throws(ClusterError) -> Asked.Answer {
    try await answer(to: query)
  }

  func watch(_ interest: Interest, from index: LogIndex, in era: Era) -> any PageReader {
    ChangeWatch(interest, from: index, in: cluster.feed, era: era)
  }

  func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await cluster.changePage(from: index)
  }

  func appliedPage(
    of interest: Interest, from index: LogIndex
  ) async throws(ClusterError) -> ChangePage {
    try await watch(interest, from: index, in: .first).next()
  }
}

/// A watch that has ended.
struct FailedWatch: PageReader {
  let error: ClusterError

  func next() async throws(ClusterError) -> ChangePage { throw error }
}
