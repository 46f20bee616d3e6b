import Foundation

/// The HTTP interface of `aiond`. Values are sent in base64, as to etcd.
struct AiondHTTP: KeyConnection {
  private struct Page: Decodable {
    let items: [AiondItem]
    let next: String?
  }

  private struct Indexed: Decodable {
    let index: String
    let text: String
  }

  private struct Count: Decodable { let count: Int }
  private struct Outcome: Decodable { let sqlState: String? }

  private static let longestPage = 1_000
  private static let changedMeanwhile = "ZA005"

  private let web: JSONConnection

  init(to server: CallServer) throws { web = try JSONConnection(to: server) }

  func get(_ key: String) throws -> ServedEntry {
    try web.ask("GET", "/v1/metadata/\(key)", for: AiondItem.self).entry
  }

  func get(_ keys: [String]) throws -> [ServedEntry] {
    let list = keys.map { #""\#($0)""# }.joined(separator: ",")
    return try web.ask("POST", "/v1/metadata-reads", #"{"keys":[\#(list)]}"#, for: Page.self).items
      .map(\.entry)
  }

  /// The server cuts a page of large values short, so that takes several requests.
  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry] {
    let path = withValues ? "/v1/metadata" : "/v1/metadata-keys"
    var entries: [ServedEntry] = []
    var next: String? = page.after
    while let after = next, entries.count < page.limit {
      let range = "after=\(Self.escaped(after))&before=\(page.before)"
      let part = try web.ask(
        "GET", "\(path)?\(range)&limit=\(page.limit - entries.count)&pin=false", for: Page.self)
      entries += part.items.map(\.entry)
      next = part.next
    }
    return entries
  }

  func count(before key: String) throws -> Int {
    let target = "/v1/metadata-count?prefix=\(CallRecord.prefix)&before=\(key)"
    return try web.ask("GET", target, for: Count.self).count
  }

  func forEachEntry(of _: CallWorkload, _ body: (ServedEntry) throws -> Void) throws {
    let listing = "/v1/metadata?prefix=\(CallRecord.prefix)&limit=\(Self.longestPage)"
    var next: String? = listing
    while let target = next {
      let page = try web.ask("GET", target, for: Page.self)
      for item in page.items { try body(item.entry) }
      next = page.next.map { "\(listing)&after=\(Self.escaped($0))" }
    }
  }

  func put(_ entry: ServedEntry) throws {
    try web.send(
      "PUT", "/v1/metadata/\(entry.key)", #"{"base64":"\#(entry.json.base64EncodedString())"}"#)
  }

  func put(_ entries: [ServedEntry]) throws {
    let commands = entries.map {
      #"{"kind":"putMetadata","key":"\#($0.key)","base64":"\#($0.json.base64EncodedString())"}"#
    }
    try web.send("POST", "/v1/batch", #"{"commands":[\#(commands.joined(separator: ","))]}"#)
  }

  func swap(_ key: String, _ change: (ServedEntry) throws -> Data) throws -> Bool {
    let old = try web.ask("GET", "/v1/metadata/\(key)", for: Indexed.self)
    let new = try change(ServedEntry(key: key, json: Data(old.text.utf8))).base64EncodedString()
    let body = #"{"base64":"\#(new)","expecting":"\#(old.index)"}"#
    let outcome = try web.ask(
      "PUT", "/v1/metadata/\(key)", body, for: Outcome.self, accepting: [200, 409])
    guard let refusal = outcome.sqlState else { return true }
    guard refusal == Self.changedMeanwhile else {
      throw BenchmarkFailure("aiond refuses a put with \(refusal)")
    }
    return false
  }

  func delete(_ key: String) throws { try web.send("DELETE", "/v1/metadata/\(key)") }
  func deleteAll() throws { try web.send("DELETE", "/v1/metadata?prefix=\(CallRecord.prefix)") }

  private static func escaped(_ text: String) -> String {
    text.addingPercentEncoding(withAllowedCharacters: .urlPathAllowed) ?? text
  }
}

/// An entry in the JSON of the HTTP interface and of `aionctl`.
struct AiondItem: Decodable {
  let key: String
  /// Nil in a listing of keys.
  let text: String?

  var entry: ServedEntry { ServedEntry(key: key, json: Data((text ?? "").utf8)) }
}
