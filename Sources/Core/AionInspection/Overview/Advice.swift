import AionLog
import AionModel
import AionRaft

/// The safe next steps for a damaged directory, or for one that a repair has made.
package struct Advice: Sendable {
  package var lines: [String] = []

  package init(for start: NextStart, of data: DataDirectory) {
    let path = shellWord(data.path)
    var others = Set(
      (data.group?.founders ?? []) + (data.group?.lives.map(\.replica) ?? [])
        + Array(data.peers.keys) + start.membership.members
    ).subtracting([data.owner.replica])
    if let renaming = data.renaming {
      lines = [renaming + "; then look again"]
      return
    }
    switch (start.outcome, start.damage?.finding) {
    case (.opens, _) where start.missing != nil, (.refuses, _) where start.missing != nil:
      lines = [
        "copy the newest files of log/ again, if the original is still there",
        "else restore a new group from it, which goes on without what is missing: "
          + "aiond restore --data NEW \(path)",
      ]
    case (.refuses, _) where start.needsRestore: lines = [Self.restoring(path)]
    case (.recovers, _) where data.hasNoOthersLeft: lines = Self.alone(path)
    case (.recovers, _):
      lines = [
        "start it: it gets what is lost from the other members by itself", Self.withoutOthers(path),
      ]
    case (.opens, _):
      lines = ["start it: nothing that it needs is lost"]
    case (_, .futureVersion):
      lines = ["open it with the newer release that wrote it"]
    case (_, .foreignCluster), (_, .foreignReplica), (_, .misnamed), (_, .strayRecord):
      let file = start.damage?.file ?? "the file"
      lines = ["move \(file) out of the directory: it does not belong here; then look again"]
    default:
      if data.group == nil, let voters = try? Self.voters(among: others, in: data) {
        others = voters
      }
      if data.group != nil, !data.isAlone, data.hasNoOthersLeft { others = [] }
      lines = others.isEmpty ? Self.alone(path) : Self.inAGroup(data, others.count)
      if others.isEmpty, start.damage?.finding == .groupMissing {
        lines.append("or " + Self.restoring(path))
      }
    }
  }

  /// Leaves out the learners and the former members. The file `peers` has them, too, although they
  /// may never have run.
  private static func voters(
    among known: Set<ReplicaID>, in data: DataDirectory
  ) throws(LogFault) -> Set<ReplicaID> {
    var (voters, start) = (known, LogIndex.zero)
    if let store = try data.snapshots(), let index = try store.indexes().last {
      let membership = try store.read(at: index).description.metadata.membership
      (voters, start) = (Set(membership.voters + membership.outgoingVoters), index)
    }
    var entries = try CommittedEntries(of: data, after: start)
    while let entry = try entries.next() {
      guard entry.index > start, case .configuration(let change) = entry.payload else { continue }
      for step in change.steps {
        if case .addVoter(let member) = step { voters.insert(member) }
        if case .addLearner(let member) = step { voters.remove(member) }
        if case .remove(let member) = step { voters.remove(member) }
      }
    }
    return voters.intersection(known)
  }

  /// No other member has the data.
  private static func alone(_ path: String) -> [String] {
    [
      "no other member is known to have this data: delete nothing",
      "copy the directory away before anything else: cp -a \(path) \(path).copy",
      "put the missing or damaged file back from a backup, or see what can be saved: "
        + "aionlog repair \(path)",
    ]
  }

  private static func inAGroup(_ data: DataDirectory, _ others: Int) -> [String] {
    let own = data.owner.replica
    let peers = data.peers.sorted { $0.key < $1.key }
    // The address is given because aionctl would otherwise ask this member, which does not run.
    let other = peers.first { $0.key != own }?.value.address ?? "HOST:PORT"
    return [
      "\(counted(others, "other member has", "other members have")) this data, if a majority runs: "
        + "aionctl members -s \(other)",
      "then replace this member, and keep its directory: aionctl members remove \(own) -s \(other)",
      "aiond --data NEW --name \(data.nodeName.map(shellWord) ?? "NAME") "
        + "--listen \(data.peers[own]?.address ?? "HOST:PORT") --join \(other)",
      withoutOthers(shellWord(data.path)),
    ]
  }

  private static func withoutOthers(_ path: String) -> String {
    "if a majority is lost for good, restore a new group from all directories that are left: "
      + "aionlog recover \(path) OTHERS"
  }

  /// The steps that put a repaired directory into service.
  package init(after repair: RepairPlan, of damaged: DataDirectory, into path: String) {
    let path = shellWord(path)
    let replace =
      "keep \(shellWord(damaged.path)), and start the member with --data \(path)"
    switch (repair.isAlone, repair.firstLost) {
    case (true, nil): lines = [replace]
    // An epoch is the index of an entry, and nodes refuse one that is older than theirs.
    case (true, _):
      lines = [
        Self.restoring(path),
        "aiond refuses \(path) itself: it would give out ids and epochs again that the lost "
          + "entries have given out",
      ]
    case (false, nil): lines = [replace, Self.withoutOthers(path)]
    case (false, _):
      lines = [
        replace + ": it gets what is lost from the other members", Self.withoutOthers(path),
      ]
    }
    lines.insert(Self.owner(of: path), at: 1)
  }

  static func leavingFileSystem(_ path: String) -> String {
    "copy it to a file system that syncs folders, and look again there: "
      + "cp -a \(shellWord(path)) NEW"
  }

  static func restoring(_ path: String) -> String {
    "restore a new group from it: aiond restore --data NEW \(path)"
  }

  /// A repair often runs as root, so the new directory may have the wrong owner.
  static func owner(of path: String) -> String {
    "\(path) must belong to the user that aiond runs as; with the package: chown -R aiond: \(path)"
  }
}
