package import AionModel
import AionPlane
import AionWire

/// Handles requests of clients: decodes the operation, checks the client's role, calls the service,
/// and encodes the result.
///
/// A member has few threads for its clients, and heartbeats share them. Most requests take
/// microseconds, and a task would cost more than they do; a few take seconds. So there are two ways
/// in, with the same check of the role. `begin` takes a put or the read of one key on the
/// connection's event loop, and the member's thread calls back with the answer. It declines
/// everything else, such as a list of all shards. `serve` handles that in a task, and moves long
/// work to another executor.
package struct OperationServer<Service: ControlPlaneService>: Sendable {
  let service: Service
  private let heartbeat: Duration

  /// - Parameter heartbeat: How often a client that follows changes gets the member's position
  ///   while nothing happens.
  package init(_ service: Service, heartbeat: Duration = .seconds(1)) {
    self.service = service
    self.heartbeat = heartbeat
  }

  /// Handles one request. Runs in the request's own task, which may be on an event loop, so long
  /// work is done elsewhere.
  package func serve(
    _ request: Request, for client: ClientIdentity, through items: ItemStream
  ) async -> Response {
    let operation: Operation
    do throws(NoOperation) { operation = try read(request, of: client) } catch {
      guard let asked = request.further else { return .failure(error.failure) }
      return await serve(further: asked, for: client, through: items)
    }
    do throws(ClusterError) {
      if case .manage(.remove(let replica)) = operation,
        (try? ForcedRemoval(decoding: request.payload)) != nil
      {
        try await service.forceRemoval(of: replica)
        return .answer(OperationAnswer.status(await service.status()).encoded())
      }
      // Routers learn of a failover by the changes, which must not wait behind lists.
      if case .changes(let index) = operation {
        let interest = (try? WatchRequest(decoding: request.payload))?.interest ?? .everything
        try await follow(interest, from: index, for: client, through: items)
      }
      guard !operation.isBrief else {
        return .answer(try await answer(to: operation, for: client, through: items).encoded())
      }
      return try await withTaskExecutorPreference(BulkExecutor.shared) {
        () throws(ClusterError) in
        let isRead = if case .read = operation { true } else { false }
        return try await response(isRead: isRead, in: items.share) { () throws(ClusterError) in
          try await answer(to: operation, for: client, through: items)
        }
      }
    } catch {
      return .answer(OperationAnswer.refused(error).encoded())
    }
  }

  /// - Parameter isRead: Whether the answer can be made again, and so can wait for its turn.
  func response(
    isRead: Bool, in share: BudgetShare, _ answer: () async throws(ClusterError) -> OperationAnswer
  ) async throws(ClusterError) -> Response {
    let bytes = try await share.make(length: { isRead ? $0.count : 0 }) {
      () throws(ClusterError) -> [UInt8] in
      try await answer().encoded()
    }
    guard let bytes else { throw .cancelled }
    return .answer(bytes)
  }

  /// Begins to handle a request that needs no task: a write, or a short read.
  ///
  /// - Returns: false if the request needs `serve`.
  package func begin(
    _ request: Request, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool {
    let operation: Operation
    do throws(NoOperation) { operation = try read(request, of: client) } catch {
      if let further = request.further {
        guard let asked = further as? QueryRequest, client.role >= further.neededRole else {
          return false
        }
        return asked.query.isBrief && begin(asked, for: client, answer: answer)
      }
      answer { .failure(error.failure) }
      return true
    }
    guard operation.isBrief, client.readsPasswords || !operation.readsPasswords else {
      return false
    }
    switch operation {
    case .propose(let batch):
      do throws(ClusterError) {
        return service.propose(try batch.signed(by: client)) { answer($0) }
      } catch {
        answer(.failure(error))
        return true
      }
    case .read(let query, let freshness): return begin(query, freshness, answer: answer)
    case .snapshot, .changes, .status, .manage, .heartbeat: return false
    }
  }

  private func begin(_ query: Query, _ freshness: Freshness, answer: PendingAnswer) -> Bool {
    if freshness == .linearizable, service.sharesSnapshot(for: query),
      answer.loop.share(.query(query), of: service, answer: answer)
    {
      return true
    }
    return service.snapshot(for: query, freshness) { state in
      answer {
        switch state {
        case .success(let state): .answer(state.read(query).encoded())
        case .failure(let error): .answer(OperationAnswer.refused(error).encoded())
        }
      }
    }
  }

  private func begin(
    _ request: QueryRequest, for client: ClientIdentity, answer: PendingAnswer
  ) -> Bool {
    var request = request
    request.expirer = service.expirer
    let pins = request.pins(of: service, for: client)
    if let state = request.pinnedState(in: pins) {
      request.reply(from: state, keptIn: pins, to: answer)
      return true
    }
    if request.freshness == .linearizable, service.sharesSnapshot(for: .versions),
      answer.loop.share(.request(request, pins), of: service, answer: answer)
    {
      return true
    }
    return service.snapshot(for: .versions, request.freshness) { [request] state in
      switch state {
      case .success(let state): request.reply(from: state, keptIn: pins, to: answer)
      case .failure(let error): answer(.failure(error))
      }
    }
  }

  /// The operation, if the client's role allows it.
  private func read(
    _ request: Request, of client: ClientIdentity
  ) throws(NoOperation) -> Operation {
    let operation: Operation
    do throws(WireError) { operation = try Operation(decoding: request.payload) } catch {
      throw .undecodable(error)
    }
    guard client.role >= operation.neededRole || client.isNode && operation.isOpenToNodes else {
      throw .refused(.forbidden(needs: operation.neededRole, has: client.role))
    }
    if let foreign = operation.nodes.first(where: { !client.nodes.covers($0) }) {
      throw .refused(.foreignNode(foreign))
    }
    return operation
  }

  private func answer(
    to operation: Operation, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    switch operation {
    case .propose(let batch): .applied(try await service.propose(try batch.signed(by: client)))
    case .read(let query, let freshness):
      .read(try await service.answer(to: query, freshness).shown(to: client))
    case .snapshot(let freshness):
      .snapshot(
        try await send(
          service.snapshot(freshness).shown(to: client), through: items))
    case .changes(let index):
      try await follow(.everything, from: index, for: client, through: items)
    case .status: .status(await service.status())
    case .manage(let management): .status(try await service.manage(management))
    case .heartbeat(let heartbeat): .heartbeat(try await service.heartbeat(heartbeat))
    }
  }

  private func follow(
    _ interest: Interest, from index: LogIndex, for client: ClientIdentity,
    through items: ItemStream
  ) async throws(ClusterError) -> Never {
    try client.requireKnownLevel()
    try await ChangeSender(of: service, to: client, through: items, heartbeat: heartbeat)
      .send(interest, from: index)
  }

  private func send(
    _ snapshot: ClusterSnapshot, through items: ItemStream
  ) async throws(ClusterError) -> SnapshotEnd {
    var encoder = SnapshotEncoder(snapshot)
    // The first chunk is small, so that a small state waits for no turn.
    var length = MemoryBudget.smallLength
    while true {
      try await items.takeTurn(for: length)
      defer { items.share.release() }
      var chunk = WireWriter(reservingCapacity: length * 2)
      guard encoder.fill(&chunk, upTo: length) else { break }
      guard await items.send(chunk.bytes) else { throw .cancelled }
      guard chunk.count >= length else { break }
      length = MemoryBudget.chunkLength
    }
    return SnapshotEnd(index: snapshot.applied, digest: snapshot.digest)
  }
}

extension ClientIdentity {
  /// A client that skips records or commands which it does not know would get a wrong state.
  fileprivate func requireKnownLevel() throws(ClusterError) {
    guard knownLevel < .oldestCaller else { return }
    throw .other(
      sqlState: "0A000",
      message: "a client that fetches the state or follows changes must send a known_level of "
        + "\(FeatureLevel.oldestCaller) or more in its hello; upgrade it")
  }
}

extension ReadAnswer {
  fileprivate func shown(to client: ClientIdentity) -> ReadAnswer {
    var answer = self
    if !client.readsPasswords { answer.roles = roles.map { $0.hidingPassword(at: index) } }
    return answer
  }
}

extension ClusterSnapshot {
  /// The part of the state that the client can decode, and may read.
  ///
  /// - Throws: For `aionctl`, unless that is the whole state. It may be saving a backup, and the
  ///   previous release does not notice that something is missing.
  fileprivate func shown(to client: ClientIdentity) throws(ClusterError) -> ClusterSnapshot {
    try client.requireKnownLevel()
    let known = readable(at: client.knownLevel)
    let shown = client.readsPasswords ? known : known.hidingPasswords()
    guard client.name == "aionctl", !shown.hasSameRecords(as: self) else { return shown }
    guard client.readsPasswords else {
      throw .other(
        sqlState: "42501",
        message: "the role \(client.roleName) may not read the complete state; "
          + "use a reader's certificate")
    }
    throw .other(
      sqlState: "55000",
      message: "the group is at feature level \(featureLevel), and this aionctl would leave out "
        + "some of its records; install aionctl \(Release.version)")
  }
}

extension CommandBatch {
  /// The batch with the client's verified identity as its author. Only its name is its own.
  package func signed(by client: ClientIdentity) throws(ClusterError) -> CommandBatch {
    if let command = commands.first(where: { $0.proposer == .leader }) {
      throw Refusals.invalidArgument(
        "only the leader of the control plane proposes \(command.kind)")
    }
    var signed = self
    signed.origin = client.origin
    guard let origin else { return signed }
    try origin.checkLengths()
    signed.origin = client.origin.adding(claimsOf: origin)
    return signed
  }
}

/// Why a request is not served as an operation.
private enum NoOperation: Error {
  case undecodable(WireError)
  case refused(RequestFailure)

  /// Its text is made only now, because each `FurtherRequest` is undecodable, too.
  var failure: RequestFailure {
    switch self {
    case .undecodable(let error): .notUnderstood("\(error)")
    case .refused(let failure): failure
    }
  }
}
