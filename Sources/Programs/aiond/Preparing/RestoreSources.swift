import AionCluster
import AionInspection
import AionModel
import AionOutput
import AionRPC
import AionServer
import AionText
import ArgumentParser

/// What a group is restored from.
struct RestoreSources: ParsableArguments {
  @Argument(
    help: ArgumentHelp(
      "Backups, and the data directories of all members that are left. None is changed.",
      valueName: "source"), completion: .file())
  var paths: [String] = []

  /// - Parameter server: Its settings say where newer data may lie.
  func restore(
    by restoration: Restoration, rule: RestoreChoice.Rule = .sources,
    for server: ServerConfiguration? = nil
  ) throws(ClusterError) -> RestoreReport {
    let all = paths + (rule == .newest ? ["what this machine has"] : [])
    StandardError.print("aiond: reading \(all.joined(separator: ", ").shown)")
    var choice = RestoreChoice(among: paths, by: rule) { StandardError.print("aiond: \($0.shown)") }
    choice.dataDirectory = server?.directory
    choice.backupFolder = server?.storage.backups?.folder
    let activity = Activity("restoring")
    defer { activity.end() }
    var report = try restoration.run(now: .now, reading: choice.backup)
    if let folder = report.setAside {
      // The advice to repair the old data must name its new place.
      report.doubts = report.doubts.map {
        $0.replacing(" \(shellWord(restoration.path)) --", with: " \(shellWord(folder)) --")
      }
    }
    return report
  }
}

extension String {
  /// As `shown`, for a message that lists something.
  var shownInLines: String {
    split(separator: "\n  ").map { String($0).shown }.joined(separator: "\n  ")
  }
}

extension RestoreReport {
  var lines: [String] {
    let counts = [(databases, "database"), (nodes, "node"), (shards, "shard")].map {
      "\($0) \($1)\($0 == 1 ? "" : "s")"
    }
    return [
      "restored  \(source): entry \(saved)" + (savedAt.map { " of \($0)" } ?? "") + ", with "
        + counts.joined(separator: ", "),
      "keys      \(grouped(keys))",
    ] + doubts.map { "missing?  \($0)" }
  }

  var fields: [JSONValue.Member] {
    [
      .init("source", .text(source)), .init("savedAt", savedAt.map { .text("\($0)") } ?? .null),
      .init("index", .unsigned(saved.rawValue)), .init("databases", .number(Int64(databases))),
      .init("nodes", .number(Int64(nodes))), .init("shards", .number(Int64(shards))),
      .init("keys", .number(Int64(keys))), .init("doubts", .list(doubts.map { .text($0) })),
    ]
  }
}
