import AionCluster
import AionRPC

/// `aiond` through the shipped client. All tasks share that client, as those of an application do.
struct RemoteKeyStore: PlaneKeyStore, ServedKeyStore {
  let server: CallServer
  let plane: RemoteControlPlane
  let records = Keyspace<CallRecord>(CallRecord.prefix)

  init(on server: CallServer) {
    var configuration = RemoteConfiguration(
      addresses: [Address(host: "127.0.0.1", port: server.ownPort)], name: "bench")
    configuration.timeout = .seconds(CallServer.timeoutSeconds)
    self.server = server
    plane = RemoteControlPlane(configuration)
  }

  func getTogether(_ names: [String]) async throws -> [CallRecord?] {
    try await plane.get(names, from: records)
  }

  func reopen() async throws -> OpeningCost { try await server.restart() }

  func close() async {
    await plane.close()
    await server.close()
  }
}
