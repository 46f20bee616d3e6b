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
    for event in report.events { log(event) }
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

  func log(_ event: PlaneEvent) {
    log(
      level: Level(rawValue: event.level.rawValue) ?? .warning, "\(event.message)",
      metadata: event.fields.mapValues { .string($0) })
  }
}
