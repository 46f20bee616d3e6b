import AionMetadata
import AionModel
import AionPlane
import AionRPC
import ArgumentParser

struct Metadata: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "metadata",
    abstract: "Get, put, list, watch and delete keys and values.",
    discussion: """
      In a key, write a backslash as \\\\ and any byte as \\xNN. INDEX is the log index of an \
      entry's last change. With --json, get and list also show the expiry of a key: its deadline \
      and the ttlMillis that it was given, or needsRenewal.

      With --directory, all commands but keep and watch work on the directory of an embedded \
      store. They start no server, and create no store. A read changes no file, works while the \
      store is open, and leaves out keys that are past their deadline. For a write, the store must \
      be closed; the error names the process that has it open. A write deletes no history. It does \
      not raise the feature level without --raise-level, because the store's program may be built \
      with an older release. The directory of a member of a larger cluster is rejected, because it \
      may lack the cluster's newest writes.
      """,
    subcommands: [
      List.self, Count.self, Get.self, Put.self, Add.self, Keep.self, Delete.self, Watch.self,
      Export.self, Import.self, Undo.self, Index.self, Room.self,
    ],
    defaultSubcommand: List.self)

  struct Place: ParsableArguments {
    @Option(
      help: "The database that the entries belong to. (default: the cluster)",
      transform: { DatabaseArgument($0) })
    var database: DatabaseArgument?

    func id(on plane: any Plane) async throws(ClusterError) -> DatabaseID {
      guard let database else { return .cluster }
      return try await plane.id(of: database)
    }
  }

  static func sheet(of entries: [MetadataEntry], isCut: Bool = false) -> Sheet {
    var sheet = Sheet("key", "index", "size", "value")
    for entry in entries {
      let value = entry.value.escaped
      sheet.add(
        .text(entry.key.escaped), .number(entry.index.rawValue),
        .size(ByteCount(entry.value.count)), .text(isCut ? value.cut(to: ByteCount(60)) : value))
    }
    guard !isCut else {
      sheet.add(deadlinesOf: entries)
      return sheet
    }
    sheet.add(plain: entries.map(\.value), text: "text", base64: "base64")
    sheet.add(expiriesOf: entries)
    return sheet
  }

  struct Get: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "get",
      abstract:
        "Print the value of a key, or the entries of several; exit code 1 if one is missing.",
      discussion: """
        \([UInt8].printingHelp)

        Several keys are read from one state. Those that exist are printed as by list, in the \
        order given.
        """)

    @Argument(help: .init("One key or more.", valueName: "key")) var keys: [String]
    @OptionGroup var place: Place
    @OptionGroup var reading: Reading
    @OptionGroup var store: KeyStore

    func run() async throws {
      let keys = try keys.map { try [UInt8](argument: $0) }
      let entries = try await store.read(reading) { plane -> [MetadataEntry] in
        let database = try await place.id(on: plane)
        if keys.count > 1 { return try await plane.entriesOfOneState(at: keys, in: database) }
        return try await plane.metadata(keys[0], in: database).map { [$0] } ?? []
      }
      let printing = store.printing
      if keys.count > 1 {
        printing.print(Metadata.sheet(of: entries, isCut: printing.format == .table))
      } else if let entry = entries.first {
        printing.print(entry.value, orInJSON: Metadata.sheet(of: entries))
      }
      let found = Set(entries.map(\.key))
      let missing = keys.filter { !found.contains($0) }
      for key in missing { Message.print("aionctl: there is no key \(key.escaped)") }
      if !missing.isEmpty { throw ExitCode(1) }
    }
  }

  struct Put: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "put",
      abstract: "Store a value under a key, and print its new index.")

    @Argument(help: "The key.") var key: String
    @Argument(help: "The value, as it is.") var value: String?
    @Option(help: "A file with the value; - for standard input.", completion: .file())
    var file: String?
    @Option(help: "The index that the entry must have; 0 if it must not exist.")
    var expect: UInt64?
    @Option(
      help: .init(
        "Delete the key after this time, such as 90s or 7d. Without it the key stays, also if it "
          + "had a deadline; a key that a program renews is refused.", valueName: "time"),
      transform: { try Duration(ttl: $0) })
    var ttl: Duration?
    @OptionGroup var conditions: Conditions
    @OptionGroup var writing: Writing
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    func validate() throws {
      guard (value == nil) != (file == nil) else {
        throw ValidationError(
          "give a value or --file; put -- before a value that begins with a dash")
      }
    }

    func run() async throws {
      let key = try [UInt8](argument: key)
      let read = try file.map { try [UInt8](file: $0, Limits.metadataValueLength) }
      let index = try await store.write(writing) { plane in
        let database = try await place.id(on: plane)
        let put = Command.put(
          key, value: read ?? Array((value ?? "").utf8), in: database,
          expecting: expect.map { LogIndex($0) }, ttl.map(KeyExpiry.after))
        try MetadataKey(database: database, bytes: key).check(as: "key")
        if ttl == nil, try await isRenewed(key, in: database, on: plane) {
          throw ClusterError.other(
            sqlState: "55000",
            message:
              "a program renews \(key.escaped), and this put would make it stay after that program "
              + "has ended; add --ttl, or delete the key first")
        }
        return try await plane.propose(conditions.batch(of: put, in: database)).index
      }
      store.printing.print(Sheet(columns: ["index"], rows: [[.number(index.rawValue)]]))
    }

    private func isRenewed(
      _ key: [UInt8], in database: DatabaseID, on plane: any Plane
    ) async throws(ClusterError) -> Bool {
      do { return try await plane.metadata(key, in: database)?.expiry?.needsRenewal == true } catch
      {
        // Whoever may not read a key may not write it either, and the put then says that.
        guard error.isForbidden else { throw error }
        return false
      }
    }
  }
}
