import AionServer
import AionText
import ClusterRig

/// The status of a group's members, as a table.
enum StatusTable {
  private static let header = [
    "node", "role", "replica", "leader", "term", "committed", "applied", "last", "members", "ready",
  ]

  static func text(of rig: ClusterRig) async -> String {
    var table = TextTable(header.map { ($0, .left) })
    for number in rig.numbers { table.add(await row(number, of: rig)) }
    return table.text() + "\n"
  }

  private static func row(_ number: Int, of rig: ClusterRig) async -> [String] {
    guard let page = await rig.status(of: number) else {
      let word = rig.running.contains(number) ? "silent" : "down"
      return ["n\(number)", word] + [String](repeating: "-", count: header.count - 2)
    }
    let voters = page.members.count { $0.isVoter }
    let learners = page.members.count - voters
    return [
      "n\(number)", page.role, "\(page.replica)", page.leader.map { "\($0)" } ?? "none",
      "\(page.term)", "\(page.committed)", "\(page.applied)", "\(page.last)",
      learners == 0 ? "\(voters)" : "\(voters)+\(learners)", page.isReady ? "yes" : "no",
    ]
  }
}
