import AionCatalog
import AionMetadata
import AionModel

extension Console {
  /// A view that goes through more keys than these is not made again and again.
  private static let refreshedKeyLimit = 100_000

  /// The largest prefixes under one, and a page of its keys.
  func keys() throws -> Content {
    let (bytes, named) = (
      try take("prefix", .bytes) ?? [], try take("database", .id) as DatabaseID?
    )
    let prefix = MetadataKey(database: named ?? .cluster, bytes: bytes)
    try state.requireMetadata(in: prefix.database)
    let hidden: HTML =
      named.map { "<input type=\"hidden\" name=\"database\" value=\"\($0)\">" } ?? ""
    let fields: HTML = "\(input("prefix", "Prefix"))\(hidden)<button>Show</button>"
    let form: HTML = "<form>\(fields)</form>\(link(toParentOf: prefix))"
    let title = "Keys of \(owner(of: prefix))"
    let list = PagedList<[UInt8]>(
      noun: "keys", address: "\(address(ofPrefix: prefix))&amp;", key: .bytes,
      rest: { MetadataRange(under: prefix).after($0) })
    let listed = try page(of: list) { $0.keys(under: prefix, after: $1) }
    if target["after"] != nil {
      return Content(title: title, body: "<section>\(form)\(listed)</section>")
    }
    // The first view shows where the room has gone, and so has the prefixes of all databases.
    let shares = PrefixShares(
      of: state, under: bytes, in: bytes.isEmpty ? named : prefix.database, limit: 20)
    let facts = HTML.facts([
      "Keys": "\(shares.total.keys)", "Size": "\(shares.total.size)",
      "All metadata": "\(state.useOfRoom)",
    ])
    // The list of keys has all that a table of single keys would show.
    let isFlat =
      shares.total.keys <= HTML.rowLimit
      && shares.largest.allSatisfy { $0.prefix.database == prefix.database && isKey($0) }
    let largest: HTML = isFlat ? "" : .section("The largest prefixes", table(of: shares))
    let indexes = prefix.database.isCluster ? section(ofIndexesUnder: bytes) : ""
    let sections: [HTML] = [
      "<section>\(form)\(facts)</section>", largest, indexes, .section(title, listed),
    ]
    return Content(
      title: "Keys", body: "\(sections)", isRefreshed: shares.total.keys <= Self.refreshedKeyLimit)
  }

  func key() throws -> Content {
    let key = MetadataKey(
      database: try take("database", .id) ?? .cluster, bytes: try take("key", .bytes) ?? [])
    try state.requireMetadata(in: key.database)
    guard let entry = state.metadata(key.bytes, in: key.database) else {
      throw Problem.missing("key \(key.bytes.escaped)")
    }
    let facts = HTML.facts([
      "Of": "\(owner(of: key))", "Size": "\(ByteCount(entry.value.count))",
      "Index of its last change": "\(entry.index)",
      "Expiry": entry.expiry.map { "It \($0.description)." as HTML },
    ])
    return Content(
      title: "Key \(key.bytes.escaped)",
      body: "<section>\(facts)</section>\(HTML.section("Value", .stored(entry.value)))")
  }

  private func owner(of key: MetadataKey) -> String {
    state.database(key.database).map { "database \($0.name)" } ?? "the cluster"
  }

  private func isKey(_ part: (prefix: MetadataKey, share: PrefixShares.Share)) -> Bool {
    part.share.keys == 1 && state.metadata(part.prefix.bytes, in: part.prefix.database) != nil
  }

  /// The parent ends at the separator before: `tenant/a/` is under `tenant/`.
  private func link(toParentOf prefix: MetadataKey) -> HTML {
    guard !prefix.bytes.isEmpty else { return "" }
    guard let end = prefix.bytes.dropLast().lastIndex(where: "/:".utf8.contains) else {
      let query: HTML = prefix.database == .cluster ? "" : "?database=\(prefix.database)"
      return "<p>Up to <a href=\"/console/keys\(query)\">all keys</a></p>"
    }
    let parent = MetadataKey(database: prefix.database, bytes: Array(prefix.bytes[...end]))
    return "<p>Up to \(link(parent, to: address(ofPrefix: parent)))</p>"
  }

  private func table(of shares: PrefixShares) -> HTML {
    let rows = shares.largest.map { prefix, share -> [HTML] in
      let link: HTML =
        isKey((prefix, share)) ? link(prefix) : link(prefix, to: address(ofPrefix: prefix))
      return [
        link, "\(state.database(prefix.database)?.name ?? "–")", "\(share.keys)", cell(share.size),
      ]
    }
    let others = shares.others
    let rest: [[HTML]] =
      others.keys > 0 ? [["all others", "", "\(others.keys)", cell(others.size)]] : []
    let table = HTML.table(
      ["Prefix", "Database", "Keys", "Size"], rows + rest, else: "There is no key.")
    return "\(table)\(HTML.note("A key counts with its value and 128 bytes, as for the limit."))"
  }

  private func section(ofIndexesUnder prefix: [UInt8]) -> HTML {
    let usages = IndexUsageQuery(under: prefix).answer(from: state)
    guard !usages.isEmpty else { return "" }
    let rows = usages.map { usage -> [HTML] in
      let index = usage.index.definition
      let kind = (index.isUnique ? "unique" : "–") + (usage.index.isBuilt ? "" : ", unfinished")
      return [
        link(index.prefix, to: address(ofPrefix: index.prefix)), "\(index.fieldArgument)",
        "\(kind)",
        "\(usage.rows)", cell(ByteCount(usage.bytes)),
      ]
    }
    let table = HTML.table(["Prefix", "Fields", "Kind", "Rows", "Size"], rows, else: "")
    let warnings: [HTML] = usages.compactMap(\.warning).map { .note("Warning: \($0)") }
    return .section("Indexes", "\(table)\(warnings)")
  }

  private func keys(under prefix: MetadataKey, after: [UInt8]?) -> (table: HTML, next: [UInt8]?) {
    let run = state.metadataRecords.elements(in: MetadataRange(under: prefix).after(after))
    var (rows, length, last) = ([[HTML]](), 0, [UInt8]())
    // The page ends before the table would leave out rows, so that the next one skips none.
    for (key, stored) in run.prefix(HTML.rowLimit) where length < HTML.tableLength * 3 / 4 {
      let entry = stored.record.entry
      let start = HTML.text(of: entry.value, within: 80)
      let row: [HTML] = [
        link(key), "<span class=\"stored\">\(start.text)\(start.isCut ? "…" : "")</span>",
        cell(ByteCount(entry.value.count)), "\(entry.index)",
        "\(state.metadata(key.bytes, in: key.database)?.expiry?.briefly ?? "–")",
      ]
      rows.append(row)
      length += row.reduce(0) { $0 + $1.text.utf8.count }
      last = key.bytes
    }
    let table = HTML.table(
      ["Key", "Value", "Size", "Index", "Expires"], rows, else: "There is no key.")
    return (table, run.count > rows.count ? last : nil)
  }

  /// - Parameter address: By default that of its value.
  private func link(_ key: MetadataKey, to address: HTML? = nil) -> HTML {
    let own: HTML = "/console/key?database=\(key.database)&amp;key=\(query: key.bytes.escaped)"
    let name = key.bytes.isEmpty ? "\"\"" : key.bytes.escaped
    return "<a class=\"stored\" href=\"\(address ?? own)\">\(name)</a>"
  }

  private func cell(_ size: ByteCount) -> HTML { "<span class=\"size\">\(size)</span>" }

  private func address(ofPrefix key: MetadataKey) -> HTML {
    "/console/keys?database=\(key.database)&amp;prefix=\(query: key.bytes.escaped)"
  }
}

extension HTML {
  /// The start of a value: as it is if it is UTF-8, and else with `\xNN`.
  fileprivate static func text(of value: [UInt8], within limit: Int) -> (text: String, isCut: Bool)
  {
    let start = Array(value.prefix(limit))
    // The cut may have divided a character, which has four bytes at most.
    let ends = start.count < value.count ? 0...3 : 0...0
    let whole = ends.lazy.compactMap { String(validating: start.dropLast($0), as: UTF8.self) }.first
    return (whole ?? start.escaped, start.count < value.count)
  }

  fileprivate static func stored(_ value: [UInt8]) -> HTML {
    guard !value.isEmpty else { return note("It is empty.") }
    let (text, isCut) = text(of: value, within: 16 << 10)
    let rest: HTML =
      isCut
      ? note("These are its first 16 KiB. \(command("aionctl metadata get")) prints all.") : ""
    // A browser drops one line break at the start.
    return "<pre>\n\(lines: text)</pre>\(rest)"
  }
}
