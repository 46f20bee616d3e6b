package import AionModel
import Synchronization

/// What a member of any cluster has said in its hello.
package struct MemberCall: Hashable, Sendable {
  package let caller: PeerIdentity
  package let cluster: ClusterID?
  /// The member that it expects at this address.
  package let addressee: ReplicaID
}

extension ReservedAddress {
  /// Listens for a while, and admits nobody. The address stays reserved.
  ///
  /// - Returns: One call of each member that has called.
  package func callsOfMembers(
    within time: Duration, security: TransportSecurity, policy: AccessPolicy,
    limits: ConnectionLimits
  ) async throws(ListenFault) -> [MemberCall] {
    let host = SilentHost()
    let listener = try await Listener.start(
      Listener.Setup(
        address: address, reserved: try duplicate(), security: security, policy: policy,
        limits: limits, threads: 1), for: host)
    try? await Task.sleep(for: time)
    await listener.close()
    stopListening()
    return host.calls.withLock(\.self)
  }
}

private final class SilentHost: RequestHost {
  /// No cluster has more members.
  private static let mostCalls = 64

  let calls = Mutex<[MemberCall]>([])

  var cluster: ClusterID { ClusterID(0) }
  var introduction: HostIdentity { .replica(PeerIdentity(replica: 0, name: "", address: "")) }
  var answersCallers: Bool { false }

  func called(_ call: MemberCall) {
    calls.withLock { if $0.count < Self.mostCalls, !$0.contains(call) { $0.append(call) } }
  }

  func serve(_: Request, for _: ClientIdentity, through _: ItemStream) -> Response {
    preconditionFailure("a host that answers nobody has got a request")
  }
}
