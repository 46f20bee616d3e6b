import AionModel
import AionRPC
import Logging

/// The result of joining a group.
struct Admission: Sendable {
  var cluster: ClusterID
  var replica: ReplicaID
  /// The members with their addresses.
  var peers: [PeerIdentity]

  private init(_ replica: ReplicaID, _ outcome: JoinCall.Outcome) {
    self.replica = replica
    let welcome = outcome.welcome
    (cluster, peers) = (welcome.cluster, welcome.peers)
    // A member that does not know its own address was reached at this one.
    if case .replica(var host) = welcome.host, Address(host.address)?.isUnspecified != false {
      host.address = "\(outcome.address)"
      peers.append(host)
    }
  }

  /// Asks the group for admission until it is granted.
  ///
  /// - Throws: `notTakenIn` if the time is over or the group has refused.
  static func ask(
    _ configuration: ServerConfiguration, at addresses: [Address], from own: Address,
    logger: Logger
  ) async throws(ServerFault) -> Admission {
    let call = JoinCall(
      credentials: configuration.credentialsForJoining, limits: configuration.limits,
      name: configuration.name.name)
    let request = JoinRequest(name: configuration.name.name, address: "\(own)")
    let deadline = ContinuousClock.now + configuration.joinTimeout
    var complaint = "no address was given"
    while true {
      if let outcome = await call.ask(request, at: addresses, complaint: &complaint) {
        switch outcome.response {
        case .takenIn(let replica): return Admission(replica, outcome)
        case .refused(let reason): throw .notTakenIn(reason: reason)
        case .later(let reason): complaint = reason
        case .elsewhere: break
        }
      }
      guard ContinuousClock.now < deadline, !Task.isCancelled else {
        throw .notTakenIn(reason: complaint)
      }
      logger.info("no member has admitted this process yet", metadata: ["reason": "\(complaint)"])
      try? await Task.sleep(for: .milliseconds(500))
    }
  }
}
