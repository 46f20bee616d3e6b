import AionMetadata
import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

extension Metadata {
  struct Bounds: ParsableArguments {
    @Argument(help: "Only keys that begin with this.") var prefix = ""
    @Option(help: "Only keys above this one.") var after: String?
    @Option(help: "Only keys below this one.") var before: String?

    func validate() throws { _ = try range(in: .cluster) }

    func range(in database: DatabaseID) throws -> MetadataRange {
      try MetadataRange(under: MetadataKey(database: database, bytes: [UInt8](argument: prefix)))
        .after(Self.position(after)?.key).before(Self.position(before)?.key)
    }

    /// The mark of the listing that this one continues.
    func mark(isReversed: Bool) throws -> ListingMark? {
      try Self.position(isReversed ? before : after)?.mark
    }

    /// A key, or the `next` of a page of the HTTP interface.
    private static func position(_ text: String?) throws -> (key: [UInt8], mark: ListingMark?)? {
      guard let text else { return nil }
      if let (key, mark) = ListingMark.split(text), let bytes = [UInt8](escaped: key) {
        return (bytes, mark)
      }
      return (try [UInt8](argument: text), nil)
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List entries of one state, in the order of their keys or of an index.",
      discussion: "A table shows the beginning of each value, and JSON all of it.")

    @OptionGroup var bounds: Bounds
    @Option(help: "The most entries to list. (default: all)") var limit: UInt32?
    @Flag(help: "Begin with the highest key.") var reversed = false
    @Flag(help: "Leave out the values.") var keysOnly = false
    @OptionGroup var rows: Rows
    @OptionGroup var place: Place
    @OptionGroup var reading: Reading
    @OptionGroup var store: KeyStore

    func validate() throws { _ = try rows.range(within: bounds, at: place) }

    private func entries(on plane: any Plane) async throws -> [MetadataEntry] {
      let limit = limit.map { Int($0) } ?? .max
      if let rows = try rows.range(within: bounds, at: place) {
        return try await plane.entries(of: rows, isReversed: reversed, limit: limit)
      }
      var query = RangeQuery(
        try bounds.range(in: await place.id(on: plane)), isReversed: reversed, limit: limit,
        omitsValues: keysOnly)
      query.mark = try bounds.mark(isReversed: reversed)
      query.overdueRule = .withinLimit
      return try await PageSource(plane, for: query.scope, showing: query.visibleKeys)
        .collect(RangeListing(of: query))
    }

    func run() async throws {
      let sheet = try await store.read(reading) { plane in
        let entries = try await entries(on: plane)
        guard keysOnly else {
          return Metadata.sheet(of: entries, isCut: store.printing.format == .table)
        }
        var sheet = Sheet(
          columns: ["key", "index"],
          rows: entries.map { [.text($0.key.escaped), .number($0.index.rawValue)] })
        if store.printing.format == .json {
          sheet.add(expiriesOf: entries)
        } else {
          sheet.add(deadlinesOf: entries)
        }
        return sheet
      }
      store.printing.print(sheet)
    }
  }

  struct Count: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "count", abstract: "Count keys, without reading them.")

    @OptionGroup var bounds: Bounds
    @OptionGroup var place: Place
    @OptionGroup var reading: Reading
    @OptionGroup var store: KeyStore

    func run() async throws {
      let count = try await store.read(reading) { plane in
        try await plane.ask(CountQuery(of: bounds.range(in: place.id(on: plane))))
      }
      if store.printing.format == .table, StandardOutput.width == nil {
        return StandardOutput.print("\(count)")
      }
      store.printing.print(Sheet(columns: ["keys"], rows: [[.number(UInt64(count))]]))
    }
  }
}

extension Sheet {
  /// For a table; it gets the column only if a key expires.
  mutating func add(deadlinesOf entries: [MetadataEntry]) {
    guard entries.contains(where: { $0.expiry != nil }) else { return }
    add(column: "expires", entries.map { Cell($0.expiry?.briefly) })
  }
}
