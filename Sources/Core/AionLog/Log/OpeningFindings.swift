package import AionModel
package import AionRaft

/// The file with a line for each loss that a repair has accepted. A line begins with the first lost
/// entry.
package let acceptedLossName = "accepted-loss"

/// Decides whether a directory may be opened; throws to refuse it.
package typealias OpeningCheck = (OpeningFindings) throws(LogFault) -> Void

/// What an opening knows when it has read the log, and has not yet changed any evidence.
package struct OpeningFindings {
  package let group: GroupRecord?
  /// The acknowledged writes that the directory is known to lack, in words.
  package let loss: String?
  let replica: ReplicaID
  /// The entries that the replay has not applied.
  let entries: [Entry]
  package let commit: LogIndex

  /// - Parameter applied: The membership after the entries that the replay has applied.
  package func membership(from applied: Membership, through end: LogIndex? = nil) -> Membership {
    var membership = applied
    for entry in entries where entry.index <= end ?? entry.index {
      guard case .configuration(let change) = entry.payload else { continue }
      if let changed = try? membership.applying(change) { membership = changed }
    }
    return membership
  }

  /// Why a member must not start: it has lost writes that no other one can give back.
  ///
  /// - Parameter hasPeers: False for a process that cannot reach other members.
  package func refusalOfLoss(from applied: Membership, hasPeers: Bool = true) -> String? {
    guard let loss = loss ?? (hasPeers ? nil : unrecoveredLoss) else { return nil }
    guard !hasPeers || group?.isAlone(replica, by: membership(from: applied)) == true else {
      return nil
    }
    return "\(loss), and no other member has them, so it would give out their ids and epochs again"
  }

  /// Whether a copy has no other member to recover from, and no damage to recover.
  package func isAlone(from applied: Membership) -> Bool {
    guard let group, unrecoveredLoss == nil else { return false }
    return [membership(from: applied, through: commit), membership(from: applied)].allSatisfy {
      $0.members == [replica] && group.isAlone(replica, by: $0)
    }
  }

  private var unrecoveredLoss: String? {
    group?.recovery?.isCopy == false ? "damaged entries were set aside" : nil
  }
}

extension GroupRecord {
  /// Whether this member never had others, or all of them were removed.
  ///
  /// The membership alone does not tell, because lost entries may have added members. Those are
  /// among the contacts, which leave out removed members.
  package func isAlone(_ own: ReplicaID, by membership: Membership) -> Bool {
    !hasOthers || (contacts.map(\.replica) == [own] && membership.members == [own])
  }
}

extension LogOpening {
  func findings(of scan: Scan) throws(LogFault) -> OpeningFindings {
    OpeningFindings(
      group: group, loss: try knownLoss(in: scan), replica: identity.replica,
      entries: scan.recovery.entries, commit: scan.sequence.hardState.commit)
  }

  /// A log that has grown past its loss is not reported: a refusal would prevent nothing there.
  private func knownLoss(in scan: Scan) throws(LogFault) -> String? {
    let snapshot = scan.recovery.snapshot?.metadata.position.index ?? .zero
    let last = max(scan.sequence.last.index, snapshot)
    if let lost = try root.acceptedLoss(), last < lost {
      return "a repair has dropped entry \(lost) and all after it"
    }
    guard scan.recovery.report.missingEnd != nil else { return nil }
    if let reach, reach.isClosed, reach.last == last { return nil }
    return "the end of the log is missing, with the entries after \(last)"
  }
}

extension LogDirectory {
  /// The first entry of the newest loss that a repair has accepted.
  package func acceptedLoss() throws(LogFault) -> LogIndex? {
    try acceptedLosses().map(\.first).max()
  }

  /// The lines of the file that begin with an index, each with the word after it.
  package func acceptedLosses() throws(LogFault) -> [(first: LogIndex, time: String)] {
    guard (try? names())?.contains(acceptedLossName) != false else { return [] }
    // We write only ASCII. Other bytes, such as an editor's byte-order mark, must not hide a loss.
    let text = try smallFile(acceptedLossName, limit: 1 << 20)?.filter { (1...127).contains($0) }
    let lines = text?.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") } ?? []
    return lines.compactMap { line in
      let words = line.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) }
      guard let first = words.first.flatMap({ UInt64($0) }) else { return nil }
      return (LogIndex(first), words.dropFirst().first ?? "")
    }
  }
}
