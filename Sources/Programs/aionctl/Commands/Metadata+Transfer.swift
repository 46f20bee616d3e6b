import AionCatalog
import AionMetadata
import AionModel
import AionOutput
import AionRPC
import AionText
import ArgumentParser

extension Metadata {
  struct Export: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "export",
      abstract: "Print the entries under a prefix as JSON lines, all from one state.",
      discussion: #"""
        A line has the key, and the value as text or else in base64:
          {"key":"plan/gold","text":"{\"seats\":5}"}

        Nothing is printed until all pages are read. Above 4 MiB they wait in a file in TMPDIR.
        """#)

    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @OptionGroup var place: Place
    @OptionGroup var connection: Connection

    func run() async throws {
      let prefix = try [UInt8](argument: prefix)
      let (spool, changes) = try await connection.run { plane in
        let prefix = MetadataKey(database: try await place.id(on: plane), bytes: prefix)
        var follower = MetadataFollower(of: MetadataQuery(prefix: prefix), on: plane)
        let listed = try await follower.list(into: { ExportSpool() }) {
          spool, entries throws(ClusterError) in try spool.add(entries)
        }
        if let omission = try? await plane.ask(MetadataUsageQuery(prefix: prefix)).omission {
          StandardError.print("aionctl: warning: \(omission)")
        }
        return listed
      }
      try spool.print(with: changes)
    }
  }

  struct Import: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "import",
      abstract: "Store a file that metadata export or aionlog export has written.",
      discussion: """
        The whole file is checked first, and so is the room for it. Keys that have their value \
        already are skipped, and so are holds; other keys stay. Up to 4 MiB are one change. If a \
        longer import stops halfway, the exit code is 5; run it again.
        """)

    @Argument(help: "The file; - for standard input.", completion: .file()) var file: String
    @Flag(help: "Write only the keys that do not exist.") var missing = false
    @Flag(help: "Also write keys that have another value.") var replace = false
    @OptionGroup var fencing: Fencing
    @OptionGroup var place: Place
    @OptionGroup var connection: Connection

    /// Of keys and values, with 128 bytes for each entry.
    private static let batchLength = 4 << 20

    func validate() throws {
      if missing, replace { throw ValidationError("give --missing or --replace, not both") }
    }

    func run() async throws {
      let lines = try MetadataLine.all(in: file)
      if lines.isEmpty { StandardError.print("aionctl: warning: \(file.shown) has no entries") }
      try await connection.show(in: fencing.cluster()) { plane in
        let batches = try await batches(for: lines, in: place.id(on: plane), on: plane)
        let total = batches.reduce(0) { $0 + $1.count }
        var written = 0
        for batch in batches {
          do {
            _ = try await fencing.run(on: plane) { try await plane.propose(CommandBatch(batch)) }
          } catch {
            guard written > 0 else { throw error }
            let reason = (error as? ClusterError)?.forOperator ?? "\(error)"
            throw ExitCode.doneInPart("after \(written) of \(total) keys: \(reason); run it again")
          }
          written += batch.count
          if written < total { StandardError.print("aionctl: \(written) of \(total) keys") }
        }
        return Sheet(
          columns: ["written", "unchanged"],
          rows: [[.number(UInt64(total)), .number(UInt64(lines.count - total))]])
      }
    }

    /// Each write expects the index that was seen, so it never replaces a value unnoticed.
    private func batches(
      for lines: [MetadataLine], in database: DatabaseID, on plane: RemoteControlPlane
    ) async throws -> [[Command]] {
      let present = try await plane.entries(at: lines.map(\.key), in: database)
      var batches: [[Command]] = []
      var room = 0
      func growth(by line: MetadataLine) -> Int {
        present[line.key].map { line.value.count - $0.value.count } ?? line.length
      }
      let changed = try chosen(among: lines, beside: present)
      // Values that shrink go first, so that no step needs more room than the result.
      for line in changed.filter({ growth(by: $0) < 0 }) + changed.filter({ growth(by: $0) >= 0 }) {
        let index = present[line.key]?.index
        if room < line.length {
          batches.append([])
          room = Self.batchLength
        }
        room -= line.length
        batches[batches.count - 1].append(
          .putMetadata(line.key, value: line.value, in: database, expecting: index ?? .zero))
      }
      // A single batch is refused as a whole.
      if batches.count > 1 {
        try await requireRoom(for: changed.map(growth).reduce(0, +), on: plane)
      }
      return batches
    }

    /// A hold that came back would have no holder, and one that was replaced would end its job.
    private func chosen(
      among lines: [MetadataLine], beside present: [[UInt8]: MetadataEntry]
    ) throws(ClusterError) -> [MetadataLine] {
      var (chosen, holds, others) = ([MetadataLine](), [[UInt8]](), [[UInt8]]())
      for line in lines {
        let value = present[line.key]?.value
        if value == line.value { continue }
        if HoldOwner.isStored(as: line.value) || value.map(HoldOwner.isStored) == true {
          holds.append(line.key)
        } else if value == nil || replace {
          chosen.append(line)
        } else {
          others.append(line.key)
        }
      }
      if let key = others.first, !missing {
        throw Refusals.invalidArgument(
          "the key \(key.escaped) has another value, so nothing was written; add --missing to keep "
            + "such values, or --replace to overwrite them")
      }
      for (keys, kind) in [(holds, "of holds"), (others, "with another value")] {
        guard let key = keys.first else { continue }
        StandardError.print(
          "aionctl: leaving out \(counted(keys.count, "key")) \(kind), such as \(key.escaped)")
      }
      return chosen
    }

    private func requireRoom(for growth: Int, on plane: RemoteControlPlane) async throws {
      let usage: MetadataUsageQuery.Answer
      do {
        usage = try await plane.ask(
          MetadataUsageQuery(prefix: .init(database: .cluster, bytes: [])))
      } catch  where error.isForbidden {
        // The role keys may not know how much others take. It learns of a full store by a write.
        return
      }
      try require(usage.length.bytes + growth, atMost: usage.room.bytes, "bytes of all metadata")
    }
  }
}
