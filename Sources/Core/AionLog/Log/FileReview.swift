package import AionModel
import AionRaft

/// The task of reading what a compaction would keep, so that it keeps no damage. It may run in
/// another thread while the log is written.
package struct FileReview<Directory: LogDirectory>: Sendable {
  let root: Directory
  let snapshots: SnapshotStore<Directory>
  let spare: SpareSnapshot<Directory>
  /// Of the newest snapshot.
  let index: LogIndex

  package func run() -> ReviewedFiles {
    let older = ((try? snapshots.indexes()) ?? []).filter { $0 < index }
    // A history of a set size stays in any case, and can be long.
    let isOlderPartDamaged =
      snapshots.limits.historySize == .zero && (older.contains(where: isDamaged) || isLogDamaged)
    return ReviewedFiles(
      index: index, isSnapshotIntact: (try? snapshots.verify(at: index)) != nil,
      hasSpare: spare.verifiedIndex() ?? .zero >= index, isFallbackDamaged: isOlderPartDamaged)
  }

  private func isDamaged(snapshot index: LogIndex) -> Bool {
    do throws(LogFault) { _ = try snapshots.verify(at: index) } catch { return error.loss != nil }
    return false
  }

  private var isLogDamaged: Bool {
    do throws(LogFault) {
      var scanner = try LogScanner(root, owner: snapshots.owner, limits: snapshots.limits)
      scanner.leavesOutCommands = true
      while let event = try scanner.next() {
        // The last segment is being written.
        if case .segment = event, scanner.waiting.isEmpty { break }
      }
      return false
    } catch {
      return error.loss != nil
    }
  }
}

/// The findings of a `FileReview`.
package struct ReviewedFiles: Sendable {
  /// Of the snapshot that was the newest.
  package let index: LogIndex
  package let isSnapshotIntact: Bool
  /// Whether the spare snapshot is intact, and at least as new.
  let hasSpare: Bool
  let isFallbackDamaged: Bool
}
