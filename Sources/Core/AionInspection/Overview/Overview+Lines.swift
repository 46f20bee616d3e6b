import AionCatalog
import AionModel

extension Overview {
  /// The overview on one screen: first the facts, then the advice.
  package var lines: [String] {
    var rows = [
      ("directory", escaped(directory) + (inUseBy.map { ", in use by \($0)" } ?? "")),
      ("cluster", "\(cluster), files of version \(formatVersion)"),
      ("member", memberWords),
    ]
    rows += members.count > 1 ? [("group", groupWords)] : []
    rows.append(("log", logWords))
    rows += timeWords.map { [("written", $0)] } ?? []
    if let history { rows.append(("history", history.words)) }
    for (place, words) in snapshotWords.enumerated() {
      rows.append((place == 0 ? "snapshots" : "", words))
    }
    if let spare { rows.append(("spare", "snapshot \(grouped(spare))")) }
    rows.append(("verdict", verdictWords))
    if isEndUnmarked == true { rows.append(("end of log", DataDirectory.unmarkedEnd)) }
    if isHolderUnknown == true { rows.append(("end of log", DataDirectory.unknownEnd)) }
    for loss in acceptedLosses ?? [] { rows.append(("repaired", loss)) }
    rows += findings.map { (verdict == .damaged ? "damage" : "missing", $0) }
    rows.append(("next start", "\(nextStart.outcome): \(nextStart.words)"))
    for (place, line) in advice.enumerated() { rows.append((place == 0 ? "what to do" : "", line)) }
    return rows.map { name, words in
      name + String(repeating: " ", count: max(1, 12 - name.count)) + words
    }
  }

  private var memberWords: String {
    let name = node.map { " \(quoted($0))" } ?? ", its name is lost"
    return "\(replica)\(name)" + (members.count > 1 ? "" : ", the only one")
  }

  private var groupWords: String {
    members.map { member in
      let name = member.name.map { " \(quoted($0))" } ?? ""
      let address = member.address.map { " at \(escaped($0))" } ?? ""
      return "\(member.replica)\(name)\(address)\(member.votes ? "" : " (learner)")"
    }.joined(separator: ", ")
  }

  private var logWords: String {
    guard log.segments > 0 else { return "none" }
    let files = "\(counted(log.segments, "segment", "segments")), \(ByteCount(log.bytes))"
    guard let first = log.firstIndex, let last = log.lastIndex else { return files }
    guard first <= last else { return "no entry after \(grouped(last)), \(files)" }
    return
      "entries \(grouped(first)) to \(grouped(last)), committed to \(grouped(log.committed ?? 0)), "
      + "term \(log.lastTerm ?? 0), \(files)"
  }

  private var timeWords: String? {
    switch (log.firstTime, log.lastTime) {
    // A repaired directory is newer than the entries in it.
    case (let first?, let last?): first <= last ? "\(first) to \(last)" : "until \(last)"
    case (let first?, nil): "since \(first)"
    case (nil, let last?): "until \(last)"
    case (nil, nil): nil
    }
  }

  /// The newest ones only, because a history can have hundreds.
  private var snapshotWords: [String] {
    guard !snapshots.isEmpty else { return ["none"] }
    let newest = snapshots.reversed().prefix(3).map(\.words)
    let others = snapshots.count - newest.count
    return newest + (others > 0 ? ["and \(counted(others, "older one", "older ones"))"] : [])
  }

  private var verdictWords: String {
    switch verdict {
    case .clean: "clean, as far as the next start reads; aionlog verify proves every byte"
    case .torn: "clean up to its end, which is incomplete: a crash, a cut file, or a copy"
    case .incomplete: "incomplete: a copy without the end of what was copied"
    case .damaged: "damaged"
    }
  }
}

extension Overview.History {
  fileprivate var words: String {
    "from entry \(grouped(firstIndex))" + (since.map { ", since \($0)" } ?? "")
  }
}

extension Overview.Snapshot {
  package var words: String {
    let counts = records.sorted { $0.key < $1.key }.filter { $0.value > 0 }
      .map { "\(grouped($0.value)) \($0.value == 1 ? $0.key.singularRecord : $0.key)" }
    return ["to entry \(grouped(index))", "\(ByteCount(bytes))", createdAt].compactMap(\.self)
      .joined(separator: ", ")
      + (counts.isEmpty ? "" : ": " + counts.joined(separator: ", "))
  }
}

extension String {
  /// The name of one record, for the name of its kind in a snapshot.
  package var singularRecord: String {
    ClusterSnapshot.recordKinds.first { $0.kind.plural == self }?.kind.name ?? self
  }
}
