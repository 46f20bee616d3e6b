import AionCluster
import AionLog
import AionModel
import AionNode
import AionRPC

extension ServerConfiguration {
  /// Refuses a directory that founded a group alone, if no other member has ever joined and the
  /// flags name other members. The process would lead a group of its own, and report no problem.
  ///
  /// - Parameter own: The address of this process.
  func refuseLoneDirectory(
    of plane: ReplicatedControlPlane, at own: String
  ) throws(ServerFault) {
    let isRefused = GroupFlags(beginning).refusesDirectory(
      of: name.name, at: Address(own), hasAlwaysBeenAlone: plane.hasAlwaysBeenAlone)
    guard isRefused, let option = beginning.option else { return }
    throw .configuration(
      "\(directory) has a control plane of one member, which no other member has ever joined, and "
        + "\(option) names others. Start without \(option) to keep this control plane, and start "
        + "new members with --join \(own). Only if the others have the catalog, move this "
        + "directory aside to be one of them")
  }

  /// The fault of an opening. A directory that only a restore can take gets the server's advice.
  func fault(ofOpening fault: NodeFault) -> ServerFault {
    guard case .log(let cause) = fault, let reason = cause.refusal else { return .directory(fault) }
    return .configuration(
      "\(directory): \(reason). Found a new group from it: start with another, empty --data, and "
        + "--restore \(directory)")
  }

  /// The warning for a directory that was begun with another list of founders, before all of them
  /// have met; nil if there is no reason for it. Founders that were begun with different lists
  /// belong to different clusters, and would wait for ever. If all were begun with the same wrong
  /// list, they meet once it is corrected.
  func warningOfOtherFounding(of plane: ReplicatedControlPlane) -> String? {
    guard case .founding(let members) = beginning, members.cluster() != plane.identity.cluster,
      !plane.status().isIntroduced
    else { return nil }
    return "\(directory) was begun with another --initial-cluster; if the other founders were "
      + "begun with the present one, move it aside (it has no catalog yet), and start again"
  }
}

extension ServerBeginning {
  /// The option that names other members.
  fileprivate var option: String? {
    switch self {
    case .alone: nil
    case .founding: "--initial-cluster"
    case .joining: "--join"
    }
  }
}
