import AionCluster
import AionInspection
import AionModel
import AionOutput
import AionRPC
import AionText
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// What a group is restored from.
struct RestoreSources: ParsableArguments {
  @Argument(
    help: ArgumentHelp(
      "A backup, or the data directories of all members that are left. None is changed.",
      valueName: "source"), completion: .file())
  var paths: [String]

  /// Of several directories, it takes the newest history.
  func restore(by restoration: Restoration) async throws(ClusterError) -> RestoreReport {
    StandardError.print("aiond: reading \(paths.joined(separator: ", ").shown)")
    let listings = paths.map { try? FileManager.default.contentsOfDirectory(atPath: $0) }
    if paths.count == 1, listings[0] == nil { return try await restoration.run(from: paths[0]) }
    for (path, names) in zip(paths, listings) { try Self.check(path, holding: names) }
    let plan = try RecoveryPlan(for: paths)
    var report = try restoration.run(from: plan.survivors, now: .now)
    report.doubts += plan.doubts.filter { !report.doubts.contains($0) }
    return report
  }

  private static func check(_ path: String, holding names: [String]?) throws(ClusterError) {
    guard let names else {
      throw .unusableBackup(
        "\(path) is no readable directory; give one backup, or only directories")
    }
    // It may be of another cluster that shares the folder, so the operator has to choose.
    guard let newest = names.compactMap(BackupFile.init(name:)).max(by: { $0.time < $1.time })
    else { return }
    throw .unusableBackup("\(path) is a folder of backups; name one. The newest is \(newest.name)")
  }
}

extension RestoreReport {
  var lines: [String] {
    let counts = [(databases, "database"), (nodes, "node"), (shards, "shard")].map {
      "\($0) \($1)\($0 == 1 ? "" : "s")"
    }
    return [
      "restored  \(source): entry \(saved)" + (savedAt.map { " of \($0)" } ?? "") + ", with "
        + counts.joined(separator: ", ")
    ] + doubts.map { "missing?  \($0)" }
  }

  var fields: [JSONValue.Member] {
    [
      .init("source", .text(source)), .init("savedAt", savedAt.map { .text("\($0)") } ?? .null),
      .init("index", .unsigned(saved.rawValue)), .init("databases", .number(Int64(databases))),
      .init("nodes", .number(Int64(nodes))), .init("shards", .number(Int64(shards))),
      .init("doubts", .list(doubts.map { .text($0) })),
    ]
  }
}
