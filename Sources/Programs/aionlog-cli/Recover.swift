import AionCluster
import AionInspection
import AionLog
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct Recover: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Restore a cluster from what is left after a majority was lost.",
    discussion: """
      Use this only if a majority of the members is lost for good. Stop the remaining members \
      first, and give the data directories of all of them. aionlog takes the newest history among \
      them, and says which writes may be missing. Directories that are too damaged are left out. \
      None of them is changed, and without --into nothing is written.

      The new directory is a group of one member with a new cluster identity. Start it, let new \
      members join, and give its address to clients and agents. `aiond restore` does the same \
      with a member's settings, and also takes a backup.

      Examples:
        aionlog recover /mnt/a /mnt/b
        aionlog recover /mnt/a /mnt/b --into /var/lib/aion.new

      Exit codes: 0 nothing is missing; 1 writes may be missing, and the directory was made \
      anyway; 2 nothing can be recovered; 64 the command line is wrong.
      """)

  @Argument(help: "The data directories of the remaining members.")
  var directories: [String]

  @Option(help: "The new directory. It must not exist yet, or be empty.")
  var into: String?

  @Option(help: "The name of the new member. Default: that of the member whose history is taken.")
  var name: String?

  @Flag(help: "This machine's clock is right, although it is behind that of the members.")
  var trustClock = false

  @OptionGroup var format: Format

  func validate() throws { try validateNewDirectory(into, name: name, sources: directories) }

  func run() throws {
    try reportingFaults { try recover() }
  }

  private func recover() throws(ClusterError) -> Verdict {
    let plan = try RecoveryPlan(for: directories)
    let survivors = plan.survivors
    for line in format.isJSON ? [plan.fields.description] : plan.lines {
      StandardOutput.print(line)
    }
    let verdict = plan.doubts.isEmpty ? Verdict.clean : .torn
    guard let into else {
      if !format.isJSON {
        StandardOutput.print("nothing was written; --into NEW founds the new group")
      }
      return verdict
    }
    let identity = LogIdentity(
      cluster: ClusterID(.random(in: 1...UInt128.max)), replica: 1,
      nodeName: name ?? survivors.newest.identity.nodeName)
    var restoration = Restoration(path: into, identity: identity)
    restoration.trustsClock = trustClock
    let report = try restoration.run(from: survivors, now: .now)
    guard !format.isJSON else {
      StandardOutput.print(report.fields(into, name: identity.nodeName).description)
      return verdict
    }
    StandardOutput.print(report.words(into))
    for (place, line) in plan.start(of: into, as: identity.nodeName).enumerated() {
      StandardOutput.print((place == 0 ? "next       " : "           ") + line)
    }
    return verdict
  }
}

extension RecoveryPlan {
  fileprivate var lines: [String] {
    var lines = survivors.members.map { member in
      "member     \(member.identity.replica) \(quoted(member.identity.nodeName)) in "
        + "\(member.path): to entry \(member.last.index.words), term \(member.last.term)"
        + (member.isWhole ? "" : ", damaged or incomplete")
    }
    lines += leftOut.map { "left out   \($0.reason)" }
    lines.append("taken      the history of member \(survivors.newest.identity.replica)")
    lines += doubts.map { "missing?   \($0)" }
    if doubts.isEmpty {
      lines.append("missing    nothing that was ever acknowledged, as far as the directories tell")
    }
    return lines
  }
}

extension RestoreReport {
  fileprivate func words(_ path: String) -> String {
    """
    made       \(path): cluster \(cluster), \
    \(counted(databases, "database", "databases")), \
    \(counted(nodes, "node", "nodes")), \(counted(shards, "shard", "shards"))
    """
  }

  fileprivate func fields(_ path: String, name: String) -> JSONValue {
    .object([
      .init("made", .text(path)), .init("cluster", .text(cluster.description)),
      .init("node", .text(name)), .init("databases", .number(Int64(databases))),
      .init("nodes", .number(Int64(nodes))), .init("shards", .number(Int64(shards))),
    ])
  }
}
