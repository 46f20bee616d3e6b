import AionCluster
import AionModel
import AionOutput
import CrashRig
import Foundation
import PostgresCapture

/// The steps of the quickstart. Each prints its results at once.
struct Story {
  let narrator: Narrator
  let directory: String
  let tasks: Int
  let seed: UInt64

  func importCapture(at path: String) async throws -> ImportReport {
    narrator.title("1. A real PostgreSQL catalog goes in")
    let capture = try PostgresCapture(directory: path)
    narrator.done(
      "read \(path): \(counted(capture.databaseCount, "database")), "
        + "\(counted(capture.roleCount, "role")), \(counted(capture.tableCount, "table"))")
    let clock = ContinuousClock()
    let start = clock.now
    let plane = try await DurableControlPlane.open(at: directory)
    try await plane.bootstrapDefault(owner: "postgres")
    let importer = PostgresImporter(capture: capture, topology: .threeRegions)
    let summary = try await importer.run(on: plane) { progress in
      if case .shards(let done, let total) = progress {
        narrator.progress("\(grouped(done)) of \(grouped(total)) shards")
      }
    }
    let elapsed = clock.now - start
    let snapshot = plane.snapshot()
    narrator.done(
      "\(summary.nodes) nodes in 3 regions, \(counted(summary.databases, "database")), "
        + "\(counted(summary.roles, "role")) (password hashes kept, never shown)")
    narrator.done(
      "\(counted(summary.tables, "table")) in \(counted(summary.shards, "shard")) with "
        + "\(counted(summary.replicas, "replica")), every write synced, in \(elapsed.rounded)")
    if let note = Build.timingNote { narrator.note(note) }
    if let table = snapshot.tables().first {
      let leader = try snapshot.resolveWriteShard(of: table.key, key: Array("4711".utf8))
      narrator.note(
        "key 4711 of table \(snapshot.name(of: table).shown) is in \(leader.shard), "
          + "which \(leader.node) leads")
    }
    narrator.note(
      "catalog version \(snapshot.catalogVersion), placement epoch \(snapshot.placementEpoch), "
        + "digest \(snapshot.digest)")
    await plane.close()
    return ImportReport(
      summary: summary, catalogVersion: snapshot.catalogVersion.rawValue,
      placementEpoch: snapshot.placementEpoch.rawValue, digest: "\(snapshot.digest)",
      seconds: elapsed / .seconds(1))
  }

  func killWhileWriting() async throws -> CrashReport {
    narrator.title("2. \(tasks) tasks write, and the process is killed with SIGKILL")
    var generator = SplitMix64(seed: seed)
    let killAfter = Int.random(in: 5_000...50_000, using: &generator)
    let round = CrashRound(
      executable: try Self.ownExecutable(),
      childArguments: [
        "write-until-killed", "--directory", directory, "--tasks", String(tasks),
      ],
      directory: directory, tasks: tasks, killAfter: killAfter)
    var ledger = Ledger()
    narrator.progress("killing it after \(grouped(killAfter)) acknowledged writes (seed \(seed))")
    let outcome = try await round.run(ledger: &ledger)
    narrator.done(
      "killed after \(grouped(killAfter)) acknowledged writes "
        + "(seed \(seed)); \(grouped(outcome.acknowledged)) were acknowledged in all")
    narrator.done(
      "reopened\(outcome.tornTailDropped ? ", a torn tail was dropped" : ""): every acknowledged "
        + "write is there, none is half there")
    narrator.note(
      "\(outcome.unacknowledgedFound) of the \(tasks) writes under way had reached the disk")
    narrator.note("catalog version \(outcome.recoveredVersion), never below what was acknowledged")
    narrator.done("a replay of the files gives the same digest, \(outcome.digest)")
    return CrashReport(killedAfter: killAfter, outcome: outcome)
  }

  static func ownExecutable() throws -> String {
    guard let path = Bundle.main.executablePath else { throw StoryError.noExecutable }
    return path
  }
}

enum StoryError: Error, CustomStringConvertible {
  case noDataDirectory(String)
  case noExecutable
  case inspectorComplains

  var description: String {
    switch self {
    case .noDataDirectory(let path): "\(path) is no data directory any more; was it removed?"
    case .inspectorComplains: "aionlog verify did not find the files clean; what it found is above"
    case .noExecutable: "cannot tell where this program is; run it by its path"
    }
  }
}
