import AionInspection
import AionModel
import AionOutput
import AionPlane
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
        A key that expires also has "expiry", with its deadline or the TTL of its renewals. The
        sequences come first, whatever the prefix, so that an import can raise them:
          {"sequence":"invoice","next":1025}
        The indexes over its keys follow:
          {"index":"user/","by":"mail","unique":true}

        It leaves out \#(KeyExport.leftOut.map(\.value).joined(separator: ", ")).

        Nothing is printed until all pages are read. Above 4 MiB they wait in a file in TMPDIR.
        """#)

    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    func run() async throws {
      let prefix = try [UInt8](argument: prefix)
      let export = try await store.read { plane in
        try await KeyExport(
          under: MetadataKey(database: try await place.id(on: plane), bytes: prefix), on: plane)
      }
      for warning in export.warnings { Message.print("aionctl: warning: \(warning)") }
      try export.write { StandardOutput.write($0) }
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

        It first raises the sequences that are behind those of the file. Then restart the running \
        programs that draw from them.

        It builds an index of the file if no key has its prefix yet. Otherwise it prints the \
        command that builds it.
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
      let contents: ExportFile
      do { contents = try ExportFile(at: file) } catch { throw ValidationError("\(error)") }
      if contents.lines.isEmpty, contents.sequences.isEmpty, contents.indexes.isEmpty {
        Message.print("aionctl: warning: \(file.shown) has no entries")
      }
      let counts = try await store.write(writing) { plane in
        let plan = try await KeyImport(contents, into: place.id(on: plane), on: plane, options)
        for remark in plan.remarks { Message.print("aionctl: \(remark)") }
        if !writing.raiseLevel, plan.writesExpiries { try await requireExpiries(on: plane) }
        try await Metadata.reportingProgress { try await plan.write(to: plane, progress: $0) }
        return [plan.written, plan.unchanged, plan.overdue]
      }
      store.printing.print(
        Sheet(
          columns: ["written", "unchanged", "overdue"], rows: [counts.map { .number(UInt64($0)) }]))
    }

    private var options: KeyImport.Options {
      var options = KeyImport.Options()
      options.conflict = missing ? .keep : replace ? .replace : .fail
      options.dropsExpiry = dropExpiry
      return options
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

extension Metadata {
  /// Runs a write of several batches. If it stops between them, the exit code says so.
  static func reportingProgress(_ write: (WriteProgress) async throws -> Void) async throws {
    do {
      try await write { Message.print("aionctl: \($0) of \($1) keys") }
    } catch let partial as PartialWrite {
      throw ExitCode.doneInPart(
        "after \(partial.written) of \(partial.total) keys: \(partial.cause.forOperator); run it "
          + "again")
    }
  }
}
