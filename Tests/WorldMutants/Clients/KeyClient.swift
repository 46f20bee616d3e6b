import AionModel

/// The control plane of one client. It joins the shipped `SessionProposer` to a `KeyLink`, as
/// `RemoteControlPlane` joins it to sockets. All calls on it are the shipped ones.
final class KeyClient: Sendable {
  let profile: ClientProfile
  let link: KeyLink
  let writes: SessionProposer<KeyLink>
  let pinTickets = PinTickets(after: 0)
  /// The most entries in a page. It stands for the limit on a page's bytes.
  private let pageLength: Int

  init(_ profile: ClientProfile, of group: KeyGroup, on scheduler: TaskScheduler) {
    self.profile = profile
    link = KeyLink(to: group, on: scheduler, rights: profile.rights)
    pageLength = scheduler.one(of: [1, 2, .max])
    let attempts = scheduler.one(of: [1, 3, 6])
    writes = SessionProposer(link) { attempt in
      await scheduler.pause(milliseconds: 1...40)
      return attempt.number < attempts && !Task.isCancelled
    }
  }
}

extension KeyClient: CommandProposer {
  var now: WallTime { link.now }
  var _parts: _PlaneParts { _PlaneParts(.client(self), settler: writes, numbers: writes.numbers) }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    guard let fenced = try fence(batch) else { return try await writes.propose(batch) }
    return try await fenced.propose { batch throws(ClusterError) in try await writes.propose(batch)
    }
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await writes.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await link.snapshot() }
}

// MARK: - Queries

extension KeyClient: ClusterClient {
  var clusterMarks: ClusterMarks { ClusterMarks(id: nil, founding: nil) }

  nonisolated(nonsending) func meetCluster() async {}

  func shortfalls(of _: PlacementPolicy) -> [String] { [] }

  /// The group keeps no pinned state, which a reader must never rely on.
  func renew(_: StatePin, under _: MetadataKey) async {}

  func answer<Asked: StateQuery>(to query: Asked) async throws(ClusterError) -> Asked.Answer {
    let paged = paged(query) as? Asked ?? query
    return try await link.request { [link] () throws(ClusterError) in
      try link.rights?.check(query)
      return try paged.answer(from: link.group.state)
    }
  }

  func answer<Asked: StateQuery>(
    to query: Asked, after settler: any Settler
  ) async throws(ClusterError) -> Asked.Answer {
    try await settler.settle(before: query.scope)
    return try await answer(to: query)
  }

  func appliedPage(
    of interest: Interest, from index: LogIndex
  ) async throws(ClusterError) -> ChangePage {
    try await link.request { [link] () throws(ClusterError) in
      try link.rights?.check(watching: interest)
      return try await ChangeWatch(interest, from: index, in: link.group.feed).available()
    }
  }

  private func paged(_ query: any StateQuery) -> any StateQuery {
    if var range = query as? RangeQuery {
      range.limit = min(range.limit, pageLength)
      return range
    }
    if var read = query as? CheckedRead, case .listing(var range) = read.subject {
      range.limit = min(range.limit, pageLength)
      read.subject = .listing(range)
      return read
    }
    guard let whole = query as? MetadataQuery, !whole.isExact else { return query }
    var page = MetadataQuery(
      prefix: whole.prefix, after: whole.after, limit: min(whole.limit, pageLength))
    page.mark = whole.mark
    return page
  }
}

// MARK: - Transactions

extension KeyClient {
  var connections: ObjectIdentifier { ObjectIdentifier(link) }
  var currentLog: LogOfClient { LogOfClient(cluster: nil, era: era) }

  nonisolated(nonsending) func send(
    _ read: CheckedRead, in _: Era
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await answer(to: read)
  }

  nonisolated(nonsending) func presentVersions() async throws(ClusterError) -> VersionPair {
    VersionPair(of: try await link.snapshot())
  }

  /// With `hasCopy`, its transactions read a local copy.
  var forTransactions: any CommandProposer { profile.hasCopy ? KeyCache(of: self) : self }
}

private final class KeyCache: CommandProposer, ClientCache {
  private let client: KeyClient

  init(of client: KeyClient) { self.client = client }

  var now: WallTime { client.now }
  var feed: ChangeFeed { client.link.group.feed }

  var _parts: _PlaneParts {
    _PlaneParts(
      .client(client, cache: self), settler: client.writes, numbers: client.writes.numbers)
  }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    try await client.propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await client.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await client.snapshot() }

  nonisolated(nonsending) func synchronizedCopy() async throws(ClusterError) -> ClusterSnapshot {
    try await snapshot()
  }
}

// MARK: - Watching

extension KeyClient: ChangeSource {
  private struct Watch: PageReader {
    let watch: ChangeWatch
    let link: KeyLink

    func next() async throws(ClusterError) -> ChangePage {
      try link.rights?.check(watching: watch.interest)
      let page = try await watch.next()
      guard await link.carriesMessage() else { throw .unreachable(reason: "the watch broke") }
      return page
    }
  }

  var era: Era { .first }

  func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await watch(.everything, from: index, in: era).next()
  }

  func watch(_ interest: Interest, from index: LogIndex, in _: Era) -> any PageReader {
    Watch(watch: ChangeWatch(interest, from: index, in: link.group.feed), link: link)
  }
}
