package import AionModel
import AionRaft

/// Old files that a compaction has not deleted.
package struct KeptFiles: Sendable, CustomStringConvertible {
  enum Reason: String {
    case history = "of history, as its setting says"
    case recentHistory = "of recent history, which gives way when the disk needs the room"
    case smallFallback = "of older files, in case the snapshot gets damaged"
    case onlyFallback = "of older files, because the snapshot has no second copy"
    case inUse = "of older files, because a snapshot is being sent"
    case newer = "of log that has newer entries than the snapshot"
  }

  package let size: ByteCount
  let reason: Reason

  package var description: String { "\(size) \(reason.rawValue)" }
}

// The part of a requested compaction that follows its snapshot (Docs/Reference/LogFormat.md).
extension Log {
  package var review: FileReview<Directory> {
    FileReview(root: root, snapshots: snapshots, spare: spare, index: snapshotIndex)
  }

  /// Deletes the fallback if it is damaged, or if it is large, is no history, and the state has
  /// another copy.
  ///
  /// - Parameters:
  ///   - reviewed: Its snapshot must be intact.
  ///   - hasPeers: Whether other members could repair this one.
  ///   - isSending: Whether another member is receiving a snapshot.
  ///   - isHistoryOver: Whether the last write is older than the history's time.
  package func trim(
    after reviewed: ReviewedFiles, hasPeers: Bool, isSending: Bool, isHistoryOver: Bool = false
  ) throws(LogFault) -> [KeptFiles] {
    try checkNotPoisoned()
    try requireLock()
    if (try? root.damagedRecords())?.isEmpty != true {
      try group?.write(to: root)
      try identity.write(to: root)
      noteReach()
    }
    let fallback = fallback(before: reviewed.index)
    let newer = closed.dropFirst(fallback.segments.count)
    var kept = [KeptFiles(size: size(of: newer), reason: .newer)]
    let history = isHistoryOver ? nil : reason(toKeepAsHistory: fallback, reviewed)
    if let reason = isSending
      ? .inUse : history ?? reason(toKeep: fallback, reviewed, hasPeers: hasPeers)
    {
      kept.append(KeptFiles(size: fallback.size, reason: reason))
    } else {
      try remove(fallback)
    }
    // The review has read these files, so they are intact or deleted.
    if limits.historySize == .zero, !isSending { survivedDamage = [] }
    return kept.filter { $0.size > .zero }
  }

  private func reason(
    toKeepAsHistory fallback: Fallback, _ reviewed: ReviewedFiles
  ) -> KeptFiles.Reason? {
    guard limits.historySize == .zero else { return .history }
    return !reviewed.isFallbackDamaged && isRecentHistory(fallback) ? .recentHistory : nil
  }

  private func reason(
    toKeep fallback: Fallback, _ reviewed: ReviewedFiles, hasPeers: Bool
  ) -> KeptFiles.Reason? {
    guard !reviewed.isFallbackDamaged else { return nil }
    guard reviewed.hasSpare || hasPeers else { return .onlyFallback }
    // An older snapshot of a like state is worth its room.
    return fallback.size < snapshotSize + Self.smallestGain ? .smallFallback : nil
  }

  /// Whoever compacts wants space. So a recent history stays only up to this size, or up to twice
  /// that of the snapshot.
  private static var modestHistory: ByteCount { .mebibytes(64) }

  /// Whether recent changes can be replayed only with these files, and they are worth their room.
  private func isRecentHistory(_ fallback: Fallback) -> Bool {
    guard limits.recentHistory != nil, let allowance = historyAllowance,
      fallback.size <= max(Self.modestHistory, snapshotSize + snapshotSize),
      let time = try? snapshots.read(at: snapshotIndex).description.createdAt,
      !isBeforeRecentHistory(time)
    else { return false }
    return fallback.size <= allowance.size || LogHistory(of: self).size > .zero
  }
}
