import AionModel
import AionRPC
import Testing

@Suite("Maintenance that a client asks for", .timeLimit(.minutes(5)))
struct RemoteMaintenanceTests {
  /// A server of a release without this request.
  private func oldServer(_ replica: ReplicaID) async throws -> Endpoint {
    try await Endpoint.start(
      for: TestHost(replica) { _, _, _ in .failure(.notUnderstood("field 1 is missing")) })
  }

  @Test("The leader runs the pass, whichever member is asked; its plans arrive in pages")
  func leader() async throws {
    let shared = SharedPlane()
    let (follower, leader) = (try await shared.serve(2), try await shared.serve(1))
    let plane = RemoteControlPlane(to: follower, leader)
    let planned = try await plane.maintain(7, isDryRun: true)
    #expect(planned.map(\.plan) == (1...1_500).map { "7/1/shard-\($0)" })
    #expect(Set(planned.map(\.status)) == ["planned"])
    #expect(Set(try await plane.maintain(7).map(\.status)) == ["applied at epoch 7"])
    #expect(try await plane.because("ticket 5").maintain(7).first?.status == "ticket 5")
    await plane.close()
    for endpoint in [follower, leader] { await endpoint.close() }
  }

  @Test("A reader may ask for the plans, and only a writer may have them carried out")
  func roles() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1) {
      $0.policy = AccessPolicy(anonymousRole: .reader, requiresReplicaCertificate: false)
    }
    let plane = RemoteControlPlane(to: endpoint)
    #expect(try await plane.maintain(7, isDryRun: true).count == 1_500)
    let refusal = await #expect(throws: ClusterError.self) { try await plane.maintain(7) }
    #expect(refusal?.sqlState == "42501")
    await plane.close()
    await endpoint.close()
  }

  @Test("If a server does not know the request, the client asks another one")
  func mixedGroup() async throws {
    let shared = SharedPlane()
    let (old, new) = (try await oldServer(2), try await shared.serve(1))
    let plane = RemoteControlPlane(to: old, new)
    #expect(try await plane.maintain(7, isDryRun: true).count == 1_500)
    await plane.close()
    for endpoint in [old, new] { await endpoint.close() }
  }

  @Test("If no server knows it, the error names a server to upgrade, at once")
  func oldGroup() async throws {
    let endpoint = try await oldServer(1)
    let plane = RemoteControlPlane(to: endpoint)
    let refusal = await #expect(throws: ClusterError.self) { try await plane.maintain(7) }
    #expect(refusal?.sqlState == "0A000")
    let message = refusal?.message ?? ""
    #expect(message.contains("\(endpoint.address)") && message.contains("upgrade it"), "\(message)")
    await plane.close()
    await endpoint.close()
  }
}
