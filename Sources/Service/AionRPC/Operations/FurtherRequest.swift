import AionCatalog
package import AionLeadership
import AionModel
import AionWire

/// The requests of clients that came after `Operation`, a released enum that gets no new cases.
package enum FurtherRequest: Sendable {
  case maintain(MaintenanceRequest)
  case policies(PolicyRequest)
  case health(ShardHealthRequest)
  case query(QueryRequest)
  case forecast(ForecastRequest)
  case host(HostRequest)
  case elector(ElectorRequest, isTyped: Bool)

  /// Nil for any other request, and for one that cannot be read.
  package init?(_ payload: [UInt8]) {
    let found = try? WireReader.reading(payload) { reader throws(WireError) -> Self? in
      var fields = reader
      while let field = try fields.next() {
        if let request = try Self(number: field.number, from: &reader) { return request }
        try fields.skip(field)
      }
      return nil
    }
    guard let found else { return nil }
    self = found
  }

  private init?(number: UInt32, from reader: inout WireReader) throws(WireError) {
    switch number {
    case MaintenanceRequest.number, MaintenanceRequest.numberWithOptions:
      self = .maintain(try MaintenanceRequest(from: &reader))
    case ShardHealthRequest.number: self = .health(try ShardHealthRequest(from: &reader))
    case QueryRequest.number: self = .query(try QueryRequest(from: &reader))
    case PolicyRequest.number: self = .policies(try PolicyRequest(from: &reader))
    case ForecastRequest.number: self = .forecast(try ForecastRequest(from: &reader))
    case HostRequest.number: self = .host(try HostRequest(from: &reader))
    case ElectorRequest.number:
      let isTyped = try ElectorRequest.readsTypedAnswers(reader)
      self = .elector(try ElectorRequest(from: &reader), isTyped: isTyped)
    default: return nil
    }
  }

  var neededRole: ClientRole {
    switch self {
    case .maintain(let request): request.neededRole
    // Trying commands costs as much as applying them.
    case .query(let request):
      (request.query as? CheckedRead)?.steps.allSatisfy(\.isCondition) == false ? .writer : .reader
    case .policies, .health, .forecast, .elector(.survey, _), .elector(.view, _),
      .elector(.orphans(_, false), _), .elector(.space, _), .elector(.risks, _),
      .elector(.noteBackup, _):
      .reader
    case .host, .elector(.stop, _): .writer
    case .elector(.confirm, _), .elector(.failOver, _), .elector(.orphans(_, true), _): .admin
    }
  }

  /// The nodes for which the client needs the right.
  var nodes: [NodeID] {
    switch self {
    case .host(let request): [request.node]
    case .elector(.stop(let nodes, _, _), _): nodes
    case .maintain, .policies, .health, .query, .forecast, .elector: []
    }
  }

  package var mayBeRepeated: Bool {
    switch self {
    case .maintain(let request): request.mayBeRepeated
    case .policies(let request): request.mayBeRepeated
    case .health(let request): request.mayBeRepeated
    case .query(let request): request.mayBeRepeated
    case .forecast(let request): request.mayBeRepeated
    case .host(let request): request.mayBeRepeated
    case .elector(let request, _): request.mayBeRepeated
    }
  }
}

extension OperationServer {
  func serve(
    _ request: FurtherRequest, for client: ClientIdentity, through items: ItemStream
  ) async -> Response {
    // The requests that name nodes are heartbeats and stops.
    guard client.role >= request.neededRole || client.isNode && !request.nodes.isEmpty else {
      return .failure(.forbidden(needs: request.neededRole, has: client.role))
    }
    if let foreign = request.nodes.first(where: { !client.nodes.covers($0) }) {
      return .failure(.foreignNode(foreign))
    }
    do throws(ClusterError) {
      // Going through many records takes long, and a heartbeat must not wait behind that.
      let executor: any TaskExecutor =
        if case .host = request { globalConcurrentExecutor } else { BulkExecutor.shared }
      return try await withTaskExecutorPreference(executor) {
        () throws(ClusterError) in
        .answer(try await answer(to: request, for: client, through: items).encoded())
      }
    } catch {
      return .answer(OperationAnswer.refused(error).encoded())
    }
  }

  private func answer(
    to request: FurtherRequest, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    switch request {
    case .maintain(let request): try await maintain(request.signed(by: client), through: items)
    case .policies(let request): try await sendReports(request, through: items)
    case .health(let request): try await sendHealth(request, through: items)
    case .forecast(let request): try await sendForecast(request, through: items)
    case .host(let request): return try await answer(host: request, through: items)
    case .elector(let request, let isTyped):
      try await send(request, isTyped: isTyped, of: client, through: items)
    case .query(let request):
      return .read(try request.query.readAnswer(from: await service.snapshot(request.freshness)))
    }
    return .status(await service.status())
  }
}
