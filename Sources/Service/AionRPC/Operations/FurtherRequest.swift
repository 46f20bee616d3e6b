import AionCatalog
package import AionLeadership
import AionModel

/// The requests of clients that came after `Operation`, a released enum that gets no new cases.
package enum FurtherRequest: Sendable {
  case maintain(MaintenanceRequest)
  case policies(PolicyRequest)
  case health(ShardHealthRequest)
  case query(QueryRequest)
  case forecast(ForecastRequest)
  case host(HostRequest)
  case elector(ElectorRequest)

  package init?(_ payload: [UInt8]) {
    if let request = try? HostRequest(decoding: payload) {
      self = .host(request)
    } else if let request = try? ElectorRequest(decoding: payload) {
      self = .elector(request)
    } else if let request = try? MaintenanceRequest(decoding: payload) {
      self = .maintain(request)
    } else if let request = try? PolicyRequest(decoding: payload) {
      self = .policies(request)
    } else if let request = try? ShardHealthRequest(decoding: payload) {
      self = .health(request)
    } else if let request = try? QueryRequest(decoding: payload) {
      self = .query(request)
    } else if let request = try? ForecastRequest(decoding: payload) {
      self = .forecast(request)
    } else {
      return nil
    }
  }

  var neededRole: ClientRole {
    switch self {
    case .maintain(let request): request.neededRole
    case .policies, .health, .query, .forecast, .elector(.survey), .elector(.view): .reader
    case .host, .elector(.stop): .writer
    case .elector(.confirm): .admin
    }
  }

  /// The nodes for which the client needs the right.
  var nodes: [NodeID] {
    switch self {
    case .host(let request): [request.node]
    case .elector(.stop(let nodes, _)): nodes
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
    case .elector(let request): request.mayBeRepeated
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
    case .elector(let request): try await send(request, of: client, through: items)
    case .query(let request):
      return .read(try request.query.readAnswer(from: await service.snapshot(request.freshness)))
    }
    return .status(await service.status())
  }
}
