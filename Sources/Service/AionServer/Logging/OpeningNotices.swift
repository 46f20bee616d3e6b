import AionCluster
import AionLog
import AionModel
import Logging

extension Logger {
  /// Logs whether the member has opened or created its directory, and what was found there.
  func notice(_ report: RecoveryReport, hasBegun: Bool, at path: String, _ status: DurableStatus) {
    notice(
      hasBegun ? "opened the data directory" : "began a new data directory",
      metadata: [
        "directory": "\(path)", "entries": "\(report.entries)", "last": "\(status.lastIndex)",
      ])
    if let torn = report.tornTail {
      notice(
        """
        the log ended in an incomplete batch, which was dropped: a crash interrupted the write, or \
        the file was cut
        """, metadata: ["file": "\(torn.file)", "after": "\(torn.after)"])
    }
    tell(report.damagedRecords, "a small file was damaged; it has been written again")
    tell(report.damagedSnapshots, "a snapshot is damaged; an older one is used")
    tell(report.coveredDamage, "the log is damaged; the newest snapshot has the lost entries")
    tell(report.lost, "log entries are lost; this member recovers them from the other members")
    if let missing = report.missingEnd {
      tell([missing], "this copy of the data directory lacks the end of the log")
    }
    if let root = try? PosixLogDirectory(path: path, creating: false), root.mark(of: "log") == nil {
      warning(
        """
        the file system does not tell when files were created, so an old copy of the data \
        directory is not noticed; never put one back while the group has other members
        """, metadata: ["directory": "\(path)"])
    }
    if let reason = status.recovery {
      warning(
        "this member does not vote until it has recovered from the others",
        metadata: ["reason": "\(reason)"])
    }
  }

  /// Logs the content of the backup from which a new group was founded.
  func notice(_ report: RestoreReport) {
    notice(
      "restored",
      metadata: [
        "from": "\(report.source)", "saved": "\(report.savedAt?.description ?? "unknown")",
        "entry": "\(report.saved)", "databases": "\(report.databases)",
        "nodes": "\(report.nodes)", "shards": "\(report.shards)", "begins": "\(report.begins)",
      ])
    for doubt in report.doubts {
      warning("the restored state may be incomplete", metadata: ["reason": "\(doubt)"])
    }
  }

  private func tell(_ damages: [LogDamage], _ words: String) {
    for damage in damages {
      warning(
        "\(words)",
        metadata: [
          "file": "\(damage.file)", "after": "\(damage.after)", "reason": "\(damage.finding)",
        ])
    }
  }
}
