import ArgumentParser
import ClusterRig

/// A fault that keeps a follower from storing entries.
enum FollowerFault: String, CaseIterable, Encodable, ExpressibleByArgument {
  /// The follower answers, and its writes fail.
  case fullDisk = "full-disk"
  /// The follower's writes do not return.
  case stalledDisk = "stalled-disk"
  /// The process is stopped, and its connections stay open.
  case paused
  /// The process is killed, and started again at the end.
  case killed

  func begin(at member: Int, of rig: ClusterRig) throws(RigFailure) {
    switch self {
    case .fullDisk: try rig.setDisk(of: member, to: .full(after: 0))
    case .stalledDisk: try rig.setDisk(of: member, to: .stalled)
    case .paused: try rig.pause(member)
    case .killed: try rig.kill(member)
    }
  }

  func end(at member: Int, of rig: ClusterRig) throws(RigFailure) {
    switch self {
    case .fullDisk, .stalledDisk: try rig.setDisk(of: member, to: .sound)
    case .paused: try rig.resume(member)
    case .killed: try rig.start(member)
    }
  }
}
