import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

struct Snapshot: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract: "Save the complete state to a file, and check such files.",
    subcommands: [Save.self, Verify.self])

  struct Save: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "save",
      abstract: "Write the complete state to a file.",
      discussion: """
        `aiond --restore FILE` founds a new group from the file. The file is one \
        aion.v1.SnapshotFile (Docs/schema/aion/v1/snapshot.proto), which protoc can read. It \
        contains password hashes, so only its owner can read it.

        If no leader is known, the state of the member that answers is saved. It may lack the \
        newest writes; a warning says so.
        """)

    @Argument(
      help: "The file, which is replaced atomically; - for standard output.", completion: .file())
    var file: String
    @OptionGroup var connection: Connection

    func run() async throws {
      let (snapshot, cluster) = try await connection.run { plane in
        (try await Self.state(of: plane), try await plane.status().cluster)
      }
      let backup = CatalogBackup(snapshot, savedAt: .now, cluster: cluster)
      let bytes = backup.encoded()
      var sheet = Sheet("index", "version", "epoch", "digest", "bytes")
      sheet.add(
        .number(snapshot.applied.rawValue), .number(snapshot.catalogVersion.rawValue),
        .number(snapshot.placementEpoch.rawValue), .text("\(snapshot.digest)"),
        .number(UInt64(bytes.count)))
      guard file != "-" else {
        StandardOutput.write(bytes)
        return StandardError.print(connection.printing.text(of: sheet))
      }
      try NamedFile.write(bytes, to: file, isSecret: true)
      connection.printing.print(sheet)
    }

    /// The newest state; if there is no leader, the state of one member.
    private static func state(
      of plane: RemoteControlPlane
    ) async throws(ClusterError) -> ClusterSnapshot {
      do throws(ClusterError) { return try await plane.snapshot() } catch {
        guard await isLeaderless(plane, after: error) else { throw error }
      }
      let snapshot = try await plane.reading(.local(atLeast: .zero)).snapshot()
      StandardError.print(
        "aionctl: no leader is known; this is one member's state, up to entry \(snapshot.applied)")
      return snapshot
    }

    /// Whether members were reached, and none of them knows a leader.
    private static func isLeaderless(
      _ plane: RemoteControlPlane, after error: ClusterError
    ) async -> Bool {
      switch error {
      case .notLeader(leader: nil, _): return true
      case .unreachable:
        // The last attempt was at a member that does not run; others may run.
        let statuses = await plane.statuses(at: plane.addresses).compactMap { try? $0.get() }
        return !statuses.isEmpty && statuses.allSatisfy { $0.leader == nil }
      default: return false
      }
    }
  }
}

extension Snapshot {
  struct Verify: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "verify",
      abstract: "Check that a file from snapshot save can be restored.",
      discussion: """
        Connects to no server. Exit codes: 0 it can be restored; 1 it cannot; 64 wrong options.
        """)

    @Argument(help: "The file.", completion: .file())
    var file: String

    @OptionGroup var printing: Printing

    func run() throws {
      let backup = try CatalogBackup(file: file)
      let snapshot = backup.snapshot
      var sheet = Sheet("saved", "cluster", "index", "databases", "nodes", "shards", "digest")
      sheet.add(
        .text(backup.savedAt?.description ?? "unknown"),
        .text(backup.cluster?.description ?? "unknown"), .number(snapshot.applied.rawValue),
        .number(UInt64(snapshot.databases().count)), .number(UInt64(snapshot.nodes().count)),
        .number(UInt64(snapshot.shardCount)), .text("\(snapshot.digest)"))
      printing.print(sheet)
    }
  }
}

extension CatalogBackup {
  /// Reads a file from `snapshot save`.
  ///
  /// - Throws: `ExitCode`, after the reason was printed to standard error.
  init(file: String) throws {
    var bytes: [UInt8] = []
    do {
      bytes = [UInt8](try Data(contentsOf: URL(filePath: file)))
      self = try CatalogBackup(decoding: bytes)
    } catch {
      let reason =
        Self.isOfDataDirectory(bytes)
        ? Self.snapshotAdvice : (error as? ClusterError)?.message ?? error.reason
      StandardError.print("aionctl: \(file): \(reason)")
      throw ExitCode(1)
    }
  }

  /// Whether the bytes begin as a file in `snapshots` does (Docs/LogFormat.md).
  private static func isOfDataDirectory(_ bytes: [UInt8]) -> Bool {
    bytes.dropFirst(12).starts(with: "SNAP".utf8)
  }

  private static let snapshotAdvice = """
    this is a snapshot out of a data directory, which aionctl does not read. `aionlog snapshot \
    verify DIR` checks it in its directory. `aiond --data NEW --restore FILE` founds a group from \
    it; `aionctl snapshot save` then writes a file that aionctl reads
    """
}

struct Compact: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "compact",
    abstract: "Make every member write a snapshot and delete the log before it.")

  @OptionGroup var connection: Connection

  func run() async throws {
    try await connection.manage { plane in
      _ = try await plane.status()
      var sheet = Sheet("address", "replica", "snapshot")
      for address in plane.addresses {
        let status = try await plane.manage(.compact, at: address)
        sheet.add(
          .text("\(address)"), .number(status.replica.replica.rawValue),
          .number(status.snapshot.rawValue))
      }
      return sheet
    }
  }
}
