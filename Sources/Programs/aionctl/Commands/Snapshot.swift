import AionFiles
import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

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
        `aiond restore FILE` bootstraps a cluster from the file. The file is one \
        aion.v1.SnapshotFile (Docs/schema/aion/v1/snapshot.proto), which protoc can read. It \
        contains password hashes, so only its owner can read it.

        If no leader is known, the newest state among the members that answer is saved. It may \
        lack acknowledged writes, so it is marked as unconfirmed, and replaces no file. The same \
        holds for a catalog that is behind its hosts; if that is empty, nothing is saved. A member \
        that was removed, or has received nothing from its group, gives no backup.

        Exit codes: 0 saved; 1 refused, and nothing is saved; 2 no member can be reached; 3 \
        saved, but unconfirmed.
        """)

    @Argument(
      help: "The file, which is replaced atomically; - for standard output.", completion: .file())
    var file: String
    @Flag(help: "Save nothing unless a leader confirms that the state is the newest.")
    var confirmed = false
    @OptionGroup var store: KeyStore

    private var connection: Connection { store.connection }

    func run() async throws {
      let activity = Activity("saving")
      defer { activity.end() }
      let backup = try await backup()
      let snapshot = backup.snapshot
      var length = 0
      let chunks = backup.chunks.lazy.map { chunk in
        length += chunk.count
        return chunk
      }
      if file == "-" {
        for chunk in chunks { StandardOutput.write(chunk) }
      } else {
        try NamedFile.write(chunks: chunks, to: file, isSecret: true)
      }
      activity.end()
      var sheet = Sheet("index", "version", "epoch", "digest", "bytes")
      sheet.add(
        .number(snapshot.applied.rawValue), .number(snapshot.catalogVersion.rawValue),
        .number(snapshot.placementEpoch.rawValue), .text("\(snapshot.digest)"),
        .number(UInt64(length)))
      // Only now, so that monitoring does not count a backup that could not be written.
      if !backup.isUnconfirmed, store.directory == nil,
        let refusal = try? await connection.run({ await $0.announceBackup() })
      {
        Message.print(
          "aionctl: warning: \(refusal.message.shown): this one does not count for the alerts, and "
            + "it fails once a role has a password. Give the job the role reader")
      }
      if file == "-" {
        Message.print(connection.printing.text(of: sheet))
      } else {
        connection.printing.print(sheet)
      }
      if backup.isUnconfirmed { throw ExitCode(3) }
    }

    private enum Source {
      case leader(CatalogBackup)
      case member(Address, ServiceStatus)
    }

    private func backup() async throws -> CatalogBackup {
      if let directory = store.directory { return try await backup(of: directory) }
      switch try await connection.run(source) {
      case .leader(let backup): return try await vetted(backup)
      case .member(let address, let status):
        var connection = connection
        connection.server = [ServerList(address)]
        let snapshot = try await connection.run {
          try await $0.reading(.local(atLeast: status.applied)).snapshot()
        }
        Message.print(
          "aionctl: no leader is known; this is one member's state, up to entry \(snapshot.applied)"
        )
        var backup = CatalogBackup(snapshot, savedAt: .now, cluster: status.cluster)
        backup.isUnconfirmed = true
        return try await vetted(backup)
      }
    }

    private func backup(of directory: String) async throws -> CatalogBackup {
      let backup = try await EmbeddedDirectory(directory).backup()
      guard backup.isUnconfirmed else { return backup }
      let reason = "\(directory.shown) may lack acknowledged writes; see aionlog verify"
      try await EmbeddedDirectory.reportingRefusals {
        guard !confirmed else { throw Self.refusal(reason) }
        try requireNewFile(because: reason)
      }
      Message.print("aionctl: warning: \(reason)")
      return backup
    }

    /// A catalog that its hosts have discredited must not pass for the newest state, nor replace
    /// a good file.
    private func vetted(_ backup: CatalogBackup) async throws -> CatalogBackup {
      try await connection.run { plane in
        let state = backup.snapshot
        var isDiscredited = state.cluster.isBehindHosts
        if !isDiscredited, !backup.isUnconfirmed, try await !plane.status().isFullSoleVoter {
          do throws(ClusterError) {
            isDiscredited =
              try await plane.askLeader(ShardHealthRequest()).health.catalog == .discredited
          } catch {
            // Earlier releases do not know the request.
            if confirmed, error.sqlState != "0A000" { throw error }
          }
        }
        guard isDiscredited else { return backup }
        let reason =
          "nodes have copies that this catalog does not know, so it was emptied or rolled back; "
          + "keep your earlier backups, and see aionctl status"
        guard !confirmed, !state.isEmpty else { throw Self.refusal(reason) }
        try requireNewFile(because: reason)
        Message.print("aionctl: warning: \(reason)")
        var marked = backup
        marked.isUnconfirmed = true
        return marked
      }
    }

    /// The file may be the only copy of writes that an unconfirmed state lacks.
    private func requireNewFile(because reason: String) throws(ClusterError) {
      guard file != "-", NamedFile.isTaken(file) else { return }
      throw Self.refusal("\(reason). To save it anyway, name a new file")
    }

    /// The state that a leader confirms; without a leader, the member with the newest state.
    private func source(of plane: RemoteControlPlane) async throws -> Source {
      let failure: ClusterError
      do throws(ClusterError) {
        let snapshot = try await plane.snapshot()
        let status = try await plane.status()
        try Self.requireKnownLevel(of: status)
        return .leader(CatalogBackup(snapshot, savedAt: .now, cluster: status.cluster))
      } catch {
        failure = error
      }
      let members = await Self.leaderless(plane, after: failure)
      guard !members.isEmpty else { throw failure }
      let fit = members.filter { $0.status.obstacleToBackup == nil }
      guard let newest = fit.max(by: { $0.status.applied < $1.status.applied }) else {
        let reasons = members.map { "\($0.address) \($0.status.obstacleToBackup ?? "")" }
        throw Self.refusal("\(reasons.joined(separator: "; ")); ask another member")
      }
      guard !confirmed else {
        throw Self.refusal(
          "no leader confirms the state; start a majority of the members, or save one member's "
            + "state without --confirmed")
      }
      try Self.requireKnownLevel(of: newest.status)
      try requireNewFile(
        because: "no leader confirms the state, so \(file) may have writes that it lacks")
      return .member(newest.address, newest.status)
    }

    private static func requireKnownLevel(of status: ServiceStatus) throws(ClusterError) {
      guard status.featureLevel > .newest else { return }
      throw refusal(
        "the group is at feature level \(status.featureLevel), and this aionctl would leave "
          + "out its records; install the group's release")
    }

    private static func refusal(_ reason: String) -> ClusterError {
      .other(sqlState: "55000", message: "nothing was saved: \(reason)")
    }

    /// The members that answer, if the error means that no leader is known; otherwise none.
    private static func leaderless(
      _ plane: RemoteControlPlane, after error: ClusterError
    ) async -> [(address: Address, status: ServiceStatus)] {
      let isCertain: Bool
      switch error {
      case .notLeader(leader: nil, _): isCertain = true
      // The last attempt was at a member that does not run; others may run.
      case .unreachable: isCertain = false
      default: return []
      }
      let addresses = plane.addresses
      let members = zip(addresses, await plane.statuses(at: addresses)).compactMap {
        address, answer in
        (try? answer.get()).map { (address: address, status: $0) }
      }
      return isCertain || members.allSatisfy { $0.status.leader == nil } ? members : []
    }
  }
}

extension ServiceStatus {
  /// Why the state of this member is not that of its group; nil if it may be.
  fileprivate var obstacleToBackup: String? {
    guard applied > .zero else { return "has received nothing from its group" }
    let isListed = members.isEmpty || members.contains { $0.peer.replica == replica.replica }
    return isListed && !wasRemoved ? nil : "is not a member of its group, so its state is outdated"
  }
}

extension Snapshot {
  struct Verify: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "verify",
      abstract: "Check that a file from snapshot save can be restored.",
      discussion: """
        Checks what a restore checks: every record, the digest, and that this machine's clock is \
        not behind the backup. Also rejects the empty backup of a member that had received \
        nothing. A file of an earlier release that has no digest is accepted, with the warning \
        that it is unchecked.

        Connects to no server. Exit codes: 0 it can be restored; 1 it cannot; 64 wrong options.
        """)

    @Argument(help: "The file.", completion: .file())
    var file: String
    @Flag(help: "Refuse a backup that is marked as unconfirmed.") var confirmed = false
    @Flag(help: "Check it as for aiond restore --trust-clock.") var trustClock = false

    @OptionGroup var printing: Printing

    func run() throws {
      var keys = 0
      let backup = try CatalogBackup(file: file, keeping: .allButKeys) { keys = $0 }
      if let refusal = refusal(of: backup) {
        Message.print("aionctl: \(file): \(refusal)")
        throw ExitCode(1)
      }
      if backup.isUnconfirmed {
        Message.print("aionctl: \(file): \(backup.unconfirmedWords)")
      }
      let snapshot = backup.snapshot
      var sheet = Sheet(
        "saved", "cluster", "index", "databases", "nodes", "shards", "keys", "digest")
      sheet.add(
        .text(backup.savedAt?.description ?? "unknown"),
        .text(backup.cluster?.description ?? "unknown"), .number(snapshot.applied.rawValue),
        .number(UInt64(snapshot.databases().count)), .number(UInt64(snapshot.nodes().count)),
        .number(UInt64(snapshot.shardCount)), .number(UInt64(keys)), .text("\(snapshot.digest)"))
      // Scripts take the digest from the last column of the table.
      if printing.format == .json {
        sheet.add(column: "unconfirmed", [.flag(backup.isUnconfirmed)])
        sheet.add(column: "checked", [.flag(backup.isChecked)])
      }
      printing.print(sheet)
    }

    private func refusal(of backup: CatalogBackup) -> String? {
      guard !backup.isBlank else {
        return "this is no backup: its member had received nothing from its group; take another one"
      }
      guard !confirmed || !backup.isUnconfirmed else { return backup.unconfirmedWords }
      do throws(ClusterError) {
        _ = try backup.snapshot.refounded(
          at: .now, savedAt: backup.savedAt, trustsClock: trustClock)
        return nil
      } catch {
        return error.message
      }
    }
  }
}

extension CatalogBackup {
  var unconfirmedWords: String {
    "no leader has confirmed this backup: writes after entry \(snapshot.applied) may have been "
      + "acknowledged before it was saved"
  }

  /// Reads a file from `snapshot save`.
  ///
  /// - Parameter noteKeys: Gets the number of keys in the file, kept or not.
  /// - Throws: `ExitCode`, after the reason was printed to standard error.
  init(
    file: String, keeping kept: SnapshotDecoder.Kept = .all, noteKeys: (Int) -> Void = { _ in }
  ) throws {
    let activity = Activity("reading the backup")
    defer { activity.end() }
    var head: ArraySlice<UInt8>?
    do {
      var decoder = BackupDecoder(keeping: kept)
      var refusal: (any Error)?
      try TextFile.forEachChunk(of: file) { chunk in
        head = head ?? chunk
        do { try decoder.read(chunk) } catch { refusal = error }
        return refusal == nil
      }
      if let refusal { throw refusal }
      self = try decoder.finish()
      noteKeys(decoder.keyCount)
      if !isChecked { Message.print("aionctl: \(file): \(Self.uncheckedWords)") }
    } catch TextFileFault.unreadable(_, let number) {
      Message.print("aionctl: \(file): \(OutputFailure(number))")
      throw ExitCode(1)
    } catch {
      let reason =
        Self.isOfDataDirectory(head ?? [])
        ? Self.snapshotAdvice : (error as? ClusterError)?.message ?? "\(error)"
      Message.print("aionctl: \(file): \(reason)")
      throw ExitCode(1)
    }
  }

  /// Whether the bytes begin as a file in `snapshots` does (Docs/Reference/LogFormat.md).
  private static func isOfDataDirectory(_ bytes: ArraySlice<UInt8>) -> Bool {
    bytes.dropFirst(12).starts(with: "SNAP".utf8)
  }

  private static let snapshotAdvice = """
    this is a snapshot out of a data directory, which aionctl does not read. `aionlog snapshot \
    verify DIR` checks it in its directory. `aiond rehearse --stay FILE` runs a group with \
    it; `aionctl snapshot save` then writes a file that aionctl reads
    """
}
