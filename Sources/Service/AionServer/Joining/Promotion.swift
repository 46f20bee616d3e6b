import AionCluster
import AionModel
import AionRPC
import AionRaft
import Logging

/// Requests the promotion of this member from learner to voter until that has succeeded. A learner
/// that is started again does so, too, whatever its flags say.
struct Promotion {
  let configuration: ServerConfiguration
  let switchboard: Switchboard
  let logger: Logger

  /// Returns once this member votes.
  func run() async {
    var group: RemoteControlPlane?
    while !Task.isCancelled, let membership = switchboard.plane?.status().membership {
      let own = switchboard.identity.replica
      if membership.voters.contains(own) { break }
      if membership.learners.contains(own) {
        if group == nil { group = switchboard.client(configuration) }
        do throws(ClusterError) {
          guard let group else { throw .unreachable(reason: "no address of a member is known") }
          try await group.manage(.promote(own))
          logger.info("this member is a voter now", metadata: ["replica": "\(own)"])
          break
        } catch {
          logger.debug("this member is not a voter yet", metadata: ["reason": "\(error.message)"])
          switch error {
          case .unreachable, .other:
            // The members may have moved, and `PeerSearch` finds them. Or the token was refused,
            // and has been renewed since.
            await group?.close()
            group = nil
          default: break
          }
        }
      }
      try? await Task.sleep(for: .milliseconds(500))
    }
    await group?.close()
  }
}

extension Switchboard {
  /// A client of the members whose addresses are known now; nil if there is none.
  func client(_ configuration: ServerConfiguration) -> RemoteControlPlane? {
    let named: [Address] =
      if case .joining(let addresses) = configuration.beginning { addresses } else { [] }
    let addresses = book.searched(after: named)
    guard !addresses.isEmpty else { return nil }
    let credentials = relay.credentials
    var remote = RemoteConfiguration(
      addresses: addresses, name: configuration.name.name)
    remote.cluster = cluster
    // The log has the refusals of the members' own connections.
    remote.notice = { _ in }
    remote.security = credentials.security
    remote.token = credentials.tokens.first ?? configuration.joinToken
    remote.limits = configuration.limits
    return RemoteControlPlane(remote)
  }
}
