import AionModel
import AionRPC

/// Asks the leader of a group for admission. Starts with the known addresses, and follows
/// redirects.
struct JoinCall {
  let credentials: MemberCredentials
  let limits: ConnectionLimits
  let name: String

  /// The leader's answer.
  struct Outcome {
    var response: JoinResponse
    /// The identities of the answering member and of the others, as it reports them.
    var welcome: Welcome
    /// The address at which that member was asked.
    var address: Address
  }

  /// What one attempt at all addresses has found.
  struct Attempt {
    /// Nil if no leader has answered.
    var outcome: Outcome?
    /// Whether a running cluster has a member with the name of this process.
    var isExpected = false
    /// Why no leader has answered.
    var complaint = "no address was given"
  }

  /// Asks at each address in turn, until the leader answers.
  func ask(_ request: JoinRequest, at addresses: [Address]) async -> Attempt {
    var attempt = Attempt()
    var leaderless: Address?
    var open = addresses
    var asked: Set<Address> = []
    // Another cluster may have taken over an address that a member names.
    var cluster: ClusterID?
    while let address = open.first {
      open.removeFirst()
      guard asked.insert(address).inserted, asked.count <= 16 else { continue }
      do {
        let connection = try await ClientConnection.open(
          to: address, cluster: cluster, as: name, showing: credentials, limits: limits)
        defer { connection.close() }
        let welcome = connection.welcome
        // Another wiped initial member knows neither the leader nor the present cluster ID.
        guard welcome.founding?.isFormed != false else {
          attempt.complaint = "the member at \(address) has no data yet"
          continue
        }
        cluster = welcome.cluster
        if welcome.peers.contains(where: { $0.name == name }) { attempt.isExpected = true }
        let response = try await answer(to: request, over: connection)
        guard case .elsewhere(let leader) = response else {
          attempt.outcome = Outcome(response: response, welcome: welcome, address: address)
          return attempt
        }
        if leader == nil { leaderless = address }
        let others = welcome.peers.compactMap { Address($0.address) }
        open = [leader.flatMap { Address($0) }].compactMap { $0 } + open + others
      } catch {
        attempt.complaint = "\(address): \(error)"
      }
    }
    if let leaderless {
      attempt.complaint =
        "the member at \(leaderless) knows no leader. Start the other members; if most of them "
        + "have lost their data, restore the cluster (aiond restore)"
    }
    return attempt
  }

  private func answer(
    to request: JoinRequest, over connection: ClientConnection
  ) async throws -> JoinResponse {
    let payload: [UInt8]
    do throws(RequestFailure) {
      payload = try await connection.call(Request(request.encoded(), timeout: .seconds(10)))
    } catch {
      switch error {
      // This process lacks the right to join, so asking again would not help.
      case .forbidden: return .refused(reason: "\(error)")
      default: throw error
      }
    }
    return try JoinResponse(decoding: payload)
  }
}
