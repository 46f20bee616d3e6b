import AionCatalog
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

extension Metadata {
  struct Delete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "delete",
      abstract: "Remove a key with its value, or all keys under a prefix.",
      discussion: """
        It says on standard error how many keys it took, and how aionlog export brings them back \
        from a member's log or from a backup.
        """)

    @Argument(help: "The key.") var key: String
    @Flag(help: "Remove all keys that begin with KEY, at once.") var prefix = false
    @Flag(name: .shortAndLong, help: "Do not ask before --prefix.") var yes = false
    @Option(help: "The index that the entry must have.") var expect: UInt64?
    @OptionGroup var conditions: Conditions
    @OptionGroup var fencing: Fencing
    @OptionGroup var place: Place
    @OptionGroup var connection: Connection

    func validate() throws {
      if prefix, expect != nil { throw ValidationError("--expect is for one key; use --if-prefix") }
    }

    func run() async throws {
      let key = try [UInt8](argument: key)
      let options = try connection.repeated() ?? "-s \(ConnectionSettings.local)"
      let report = try await connection.run(in: fencing.cluster()) { plane in
        let database = try await place.id(on: plane)
        try MetadataKey(database: database, bytes: key).check(as: prefix ? "prefix" : "key")
        if prefix, !yes { try await confirmDeletion(under: key, in: database, on: plane) }
        let command: Command =
          prefix
          ? .deleteMetadataPrefix(key, in: database)
          : .deleteMetadata(key, in: database, expecting: expect.map { LogIndex($0) })
        let query = MetadataUsageQuery(prefix: MetadataKey(database: database, bytes: key))
        let before = prefix ? try? await plane.ask(query) : nil
        let batch = try conditions.batch(of: command, in: database)
        let applied = try await fencing.run(on: plane) { try await plane.propose(batch) }
        guard applied.hasChanges else {
          return "there was no key \(prefix ? "under " : "")\(key.escaped)"
        }
        return "deleted \(amount(before, at: applied.index)) at entry \(applied.index). "
          + wayBack(for: key, in: database, to: applied.index.previous, by: options)
      }
      StandardError.print("aionctl: \(report)")
    }

    /// The outcome of the command has no number, so the keys were counted just before.
    private func amount(_ before: MetadataUsageQuery.Answer?, at index: LogIndex) -> String {
      guard let before else { return prefix ? "the keys" : "1 key" }
      // The one entry between the two opens this program's session.
      return (index > before.index.next.next ? "about " : "") + counted(before.keys, "key")
    }

    private func wayBack(
      for key: [UInt8], in database: DatabaseID, to index: LogIndex, by connection: String
    ) -> String {
      let place = database.isCluster ? "" : " --database \(database.rawValue)"
      // A leading dash would be read as an option.
      let word =
        key.first == UInt8(ascii: "-") ? #"\x2d"# + Array(key.dropFirst()).escaped : key.escaped
      return """
        To undo that, with a member's data directory:
          aionlog export DIR \(shellWord(word))\(prefix ? "" : " --exact")\(place) --at \(index) \
        | aionctl metadata import - --missing\(place) \(connection)
        If its log no longer reaches back, name a backup for DIR, without --at.
        """
    }

    private func confirmDeletion(
      under prefix: [UInt8], in database: DatabaseID, on plane: RemoteControlPlane
    ) async throws {
      let page = try await plane.metadata(prefix: prefix, in: database)
      let keys = (page.next == nil ? "" : "over ") + counted(page.entries.count, "key")
      try Question.confirmDrop(of: "\(keys) under \(prefix.escaped)")
    }
  }
}
