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
        A key that expires also has "expiry", with its deadline or the TTL of its renewals.

        Nothing is printed until all pages are read. Above 4 MiB they wait in a file in TMPDIR.
        """#)

    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    func run() async throws {
      let prefix = try [UInt8](argument: prefix)
      let (spool, changes) = try await store.read { plane in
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

        A key gets the expiry that its line has. Keys whose deadline has passed by this machine's \
        clock are skipped, and counted as overdue.
        """)

    @Argument(help: "The file; - for standard input.", completion: .file()) var file: String
    @Flag(help: "Write only the keys that do not exist.") var missing = false
    @Flag(help: "Also write keys that have another value or expiry.") var replace = false
    @Flag(help: "Write all keys without an expiry, also the overdue ones.") var dropExpiry = false
    @OptionGroup var writing: Writing
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    func validate() throws {
      if missing, replace { throw ValidationError("give --missing or --replace, not both") }
    }

    func run() async throws {
      let all = try MetadataLine.all(in: file)
      if all.isEmpty { StandardError.print("aionctl: warning: \(file.shown) has no entries") }
      let lines = current(among: all)
      let total = try await store.write(writing) { plane in
        let database = try await place.id(on: plane)
        let present = try await plane.entries(at: lines.map(\.key), in: database)
        let changed = try chosen(among: lines, beside: present)
        if !writing.raiseLevel, changed.contains(where: { lines[$0].expiry != nil }) {
          try await requireExpiries(on: plane)
        }
        let writes = KeyWrites(count: changed.count, in: database) { number in
          let place = changed[number]
          return KeyWrites.Write(key: lines[place].key, line: lines[place], over: present[place])
        }
        try await writes.propose(to: plane)
        return changed.count
      }
      let counts = [total, lines.count - total, all.count - lines.count]
      store.printing.print(
        Sheet(
          columns: ["written", "unchanged", "overdue"], rows: [counts.map { .number(UInt64($0)) }]))
    }

    /// The lines that are not overdue.
    private func current(among lines: [MetadataLine]) -> [MetadataLine] {
      if dropExpiry { return lines.map { MetadataLine(key: $0.key, value: $0.value, expiry: nil) } }
      let now = WallTime.now
      func isOverdue(_ line: MetadataLine) -> Bool {
        line.expiry?.deadline.map { $0 <= now } == true
      }
      guard let first = lines.first(where: isOverdue) else { return lines }
      StandardError.print(
        "aionctl: leaving out \(counted(lines.count(where: isOverdue), "overdue key")), such as "
          + "\(first.key.escaped); --drop-expiry writes all keys without an expiry")
      return lines.filter { !isOverdue($0) }
    }

    /// A hold that came back would have no holder, and one that was replaced would end its job.
    ///
    /// - Returns: The places of the lines to write.
    private func chosen(
      among lines: [MetadataLine], beside present: [Int: MetadataEntry]
    ) throws(ClusterError) -> [Int] {
      var (chosen, holds, others) = ([Int](), [[UInt8]](), [[UInt8]]())
      for (place, line) in lines.enumerated() {
        let entry = present[place]
        let value = entry?.value
        // Expiries are compared as a line has them, which is to the millisecond.
        if value == line.value, !replace || entry?.expiry?.forCopy.json == line.expiry?.json {
          continue
        }
        if HoldOwner.isStored(as: line.value) || value.map(HoldOwner.isStored) == true {
          holds.append(line.key)
        } else if value == nil || replace {
          chosen.append(place)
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

    /// Otherwise a long import would stop halfway, at its first key with an expiry.
    private func requireExpiries(on plane: any Plane) async throws(ClusterError) {
      // Unlike the status, this read is open to the role keys.
      let level = try await plane.ask(CheckedRead()).level
      guard level < .expiresKeys else { return }
      var refusal = ClusterError.needsFeatureLevel(.expiresKeys, current: level)
      if store.directory != nil { refusal = refusal.forEmbedder }
      throw .other(
        sqlState: refusal.sqlState,
        message:
          "the file has keys that expire, so nothing was written: \(refusal.message); or add "
          + "--drop-expiry to write them without an expiry")
    }
  }
}
