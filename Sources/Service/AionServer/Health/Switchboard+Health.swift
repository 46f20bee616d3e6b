import AionCluster
package import AionNode
import AionPlane
import AionRPC
import Synchronization

extension Switchboard {
  /// The health of this member; nil until the directory is open, and after it was closed.
  var health: MemberHealth? {
    guard let plane else { return nil }
    var health = MemberHealth(plane.status(), identity: identity)
    let book = book
    health.peers = book.peers + book.callersWithoutAddress
    health.standings = endpoint?.standings ?? []
    health.twins = twins
    health.fault = fault
    health.isLeaving = isLeaving
    health.wasRemoved = standing.wasRemoved
    health.unconfirmed = pulse.silence(electionTimeout: plane.electionTimeout)
    health.slowness = plane.slowness
    health.hasCaughtUp = pulse.age != nil
    health.expired = reloads.value.expiry?.problem(at: .now)
    return health
  }

  /// What an operator should mend although the member works.
  var warnings: [String] {
    let storage = plane?.status().storage
    let backups = storage?.backupFailure.map { "its scheduled backups fail: \($0)" }
    let isAlone = awaitsJoins.load(ordering: .relaxed) && plane?.hasAlwaysBeenAlone == true
    let joins = "it was restored, and is still alone; run aiond join for each other member"
    let room = plane.flatMap {
      RoomCheck(disk: storage?.disk).objection(to: $0.snapshot().metadataRoom)
    }
    let isLonely = rejoining == .onlyIfCalled && membership.members.count > 1
    let lonely =
      "its settings name no other member, so after the loss of its disk it might start a second "
      + "cluster; give it the addresses of the others in join (in Swift, the beginning .joining)"
    let corruption = storage?.corruptFiles.map {
      "it has worked around corruption in \($0.joined(separator: ", ")); check its disk, and "
        + "delete the corrupt part with aionctl compact"
    }
    let others = [
      formerCluster.warning, corruption, storage?.lockWarning, storage?.oldData, backups, room,
      isAlone ? joins : nil, isLonely ? lonely : nil,
    ]
    return reloads.warnings(at: .now) + accessWarnings + others.compactMap(\.self)
  }
}

extension NodeFault {
  /// Whether a restart of the process may repair this fault. For other faults the process keeps
  /// running, because a supervisor would restart it again and again.
  package var mayPassWithRestart: Bool {
    switch self {
    // The files are gone, and the process may hold the last copy of the state.
    case .log(.file(let error)) where error.kind == .notFound: false
    case .log, .noThread: true
    case .undecodableCommand, .undecodableSnapshot, .wrongDigest, .otherNode, .otherFounders,
      .notAFounder, .contradictsGroup, .inconsistent:
      false
    }
  }
}
