import AionCatalog
package import AionCluster
import AionLog
package import AionModel

/// Chooses and reads the state that `aiond restore` begins a new group with. Its calls block.
package struct RestoreChoice {
  package enum Rule {
    /// The newest of the sources. A folder of backups is only listed.
    case sources
    /// The same, and a folder stands for its newest backup.
    case exactly
    /// The newest of the sources and of all that this machine has, unless that would pass over a
    /// backup among the sources.
    case newest
  }

  private let sources: [String]
  private let rule: Rule
  private let say: (String) -> Void
  /// The member's settings; nil if nothing is looked for there.
  package var dataDirectory: String?
  package var backupFolder: String?
  /// How long a folder of backups may take to answer.
  package var timeout = Duration.seconds(5)

  /// - Parameter say: Gets warnings and remarks, a line each.
  package init(among sources: [String], by rule: Rule, say: @escaping (String) -> Void) {
    self.sources = sources
    self.rule = rule
    self.say = say
  }

  /// - Throws: If a source cannot be read, or the histories may differ.
  package func backup() throws(ClusterError) -> Backup {
    let paths = sources.map(relocated)
    let kinds = paths.map(RestoreSearch.kind(of:))
    var search = RestoreSearch(timeout: timeout) { [say] in say("warning: \($0)") }
    if rule == .sources, let place = kinds.firstIndex(of: .folderOfBackups) {
      try search.add(source: paths[place])
      throw refusal(
        "\(paths[place]) is a folder of backups; name one. The newest of each founding:", search)
    }
    var backup: Backup
    let taken: SavedState
    if rule != .newest, kinds == [.file] {
      backup = try Backup(from: paths[0])
      taken = SavedState(backup)
      search.add(taken, from: paths)
    } else if rule != .newest, kinds.allSatisfy({ $0 == .directory }) {
      let plan = try RecoveryPlan(for: paths)
      backup = Backup(plan)
      taken = SavedState(plan.survivors)
      search.add(taken, from: paths)
    } else {
      taken = try newest(among: paths, &search)
      backup = try read(taken, beside: search)
    }
    if rule != .newest {
      lookAround(paths, &search)
      for state in search.histories.missed(by: taken) {
        say("warning: this restore may lack writes of \(state.words)")
      }
    }
    backup.origin = taken.originLines
    return backup
  }

  /// A command that was killed may have set a source aside already.
  private func relocated(_ source: String) -> String {
    guard rule != .sources, let data = dataDirectory, DirectoryContents(at: data)?.hasData == false,
      let folder = SetAside.folders(in: data).last
    else { return source }
    let (own, path) = (RestoreSearch.canonical(data), RestoreSearch.canonical(source))
    let hasMoved = path == own || path.hasPrefix(own + "/snapshots/") || path == own + "/spare.snap"
    return hasMoved ? folder + path.dropFirst(own.count) : source
  }

  private func lookAround(_ paths: [String], _ search: inout RestoreSearch) {
    guard let dataDirectory else { return }
    // The runbook of release 0.6.0 moved the directory there, and a second one into it.
    let places = [dataDirectory, RestoreSearch.canonical(dataDirectory) + ".old"]
    for path in places { search.look(at: path) }
    for path in places + paths { search.look(inside: path) }
    if let backupFolder { search.look(forBackupsIn: backupFolder) }
  }

  private func newest(
    among paths: [String], _ search: inout RestoreSearch
  ) throws(ClusterError) -> SavedState {
    for path in paths { try search.add(source: path) }
    let named = search.states
    if rule == .newest, let dataDirectory {
      if DirectoryContents(at: dataDirectory)?.hasData == true {
        try search.add(source: dataDirectory)
      }
      lookAround(paths, &search)
    }
    guard search.states.contains(where: { $0.index > .zero }) else {
      let reasons = search.damaged.map(\.reason) + ["no intact data was found; name a backup"]
      throw .unusableBackup(reasons.joined(separator: "; "))
    }
    guard let newest = search.histories.newest else {
      if let later = search.histories.newestButForSavedFiles {
        throw refusal(
          "\(later.path) is newer than the backup, but its log no longer shows that it continues "
            + "it. To go back to the backup, add --exactly; for the newest data, name only that, "
            + "and add --exactly:", search)
      }
      throw refusal(
        "these histories may differ, as after a rollback, a second bootstrap or an earlier "
          + "restore. Name the right one, and add --exactly:", search)
    }
    if !named.isEmpty, !named.contains(where: { $0.index == newest.index }) {
      // Who names a backup may want to undo a mistake, which the newer data has.
      guard named.allSatisfy({ $0.member != nil }) else {
        throw refusal(
          "\(newest.path) is newer than the backup that you named. To go back to the backup, add "
            + "--exactly; for the newest data, name that too:", search)
      }
      say("\(newest.path) is newer than what you named; to go back on purpose, add --exactly")
    }
    for state in search.states where state.path != newest.path { say("not newer: \(state.words)") }
    return newest
  }

  /// A directory is read with those of its fellow members, which tell whether writes are missing.
  private func read(
    _ state: SavedState, beside search: RestoreSearch
  ) throws(ClusterError) -> Backup {
    var backup: Backup
    if let piped = search.piped[state.path] {
      backup = piped
    } else if state.member == nil {
      backup = try Backup(from: state.path)
    } else {
      var members = [state]
      // A directory that was set aside earlier may lack what its member has acknowledged since.
      for other in search.states.sorted(by: { $0.index > $1.index }) where other.isNamed {
        guard let replica = other.member?.replica, other.cluster == state.cluster,
          !other.foundings.isDisjoint(with: state.foundings),
          !members.contains(where: { $0.member?.replica == replica })
        else { continue }
        members.append(other)
      }
      let paths = members.map(\.path)
      if let plan = try? RecoveryPlan(for: paths + search.damaged.map(\.path)) {
        return Backup(plan)
      }
      backup = Backup(try RecoveryPlan(for: paths))
    }
    backup.doubts += search.damaged.map {
      "a corrupt directory may have newer writes: \($0.reason)"
    }
    return backup
  }

  private func refusal(_ reason: String, _ search: RestoreSearch) -> ClusterError {
    .unusableBackup(([reason] + search.states.map { "  " + $0.words }).joined(separator: "\n"))
  }
}

extension Backup {
  fileprivate init(_ plan: RecoveryPlan) {
    self.init(plan.survivors)
    doubts += plan.doubts.filter { !doubts.contains($0) }
  }
}
