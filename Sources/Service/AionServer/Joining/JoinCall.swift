import AionModel
import AionRPC

/// Asks the leader of a group for admission. Starts with the known addresses, and follows
/// redirects.
struct JoinCall {
  let credentials: MemberCredentials
  let limits: ConnectionLimits
  let name: String

  /// The final answer.
  struct Outcome {
    var response: JoinResponse
    /// The identities of the answering member and of the others, as it reports them.
    var welcome: Welcome
    /// The address at which that member was asked.
    var address: Address
  }

  /// Asks at each address in turn, until a member gives a final answer.
  ///
  /// - Returns: nil if there was none; `complaint` then has the reason.
  func ask(
    _ request: JoinRequest, at addresses: [Address], complaint: inout String
  ) async -> Outcome? {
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
        cluster = connection.welcome.cluster
        defer { connection.close() }
        let response = try await answer(to: request, over: connection)
        guard case .elsewhere(let address) = response else {
          return Outcome(response: response, welcome: connection.welcome, address: address)
        }
        complaint = "no leader is known"
        let others = connection.welcome.peers.compactMap { Address($0.address) }
        open = [address.flatMap { Address($0) }].compactMap { $0 } + open + others
      } catch {
        complaint = "\(address): \(error)"
      }
    }
    return nil
  }

  private func answer(
    to request: JoinRequest, over connection: ClientConnection
  ) async throws -> JoinResponse {
    let payload: [UInt8]
    do throws(RequestFailure) {
      payload = try await connection.call(Request(request.encoded(), timeout: .seconds(10)))
    } catch {
      // This process lacks the right to join, so asking again would not help.
      guard case .forbidden = error else { throw error }
      return .refused(reason: "\(error)")
    }
    return try JoinResponse(decoding: payload)
  }
}
