import Foundation

/// The JSON gateway of etcd. It has keys and values in base64, and leaves out empty fields.
struct EtcdGateway: KeyConnection {
  private struct Revised: Decodable {
    let value: Data
    let revision: String

    private enum CodingKeys: String, CodingKey {
      case value
      case revision = "mod_revision"
    }
  }

  private struct Listed<Element: Decodable>: Decodable {
    let kvs: [Element]?
    let count: String?
  }

  private struct Reads: Decodable { let responses: [[String: Listed<EtcdItem>]] }
  private struct Outcome: Decodable { let succeeded: Bool? }

  private let web: JSONConnection

  init(to server: CallServer) throws { web = try JSONConnection(to: server) }

  func get(_ key: String) throws -> ServedEntry { try first(EtcdItem.self, at: key).entry }

  func get(_ keys: [String]) throws -> [ServedEntry] {
    let reads = keys.map { #"{"request_range":{"key":"\#($0.base64)"}}"# }.joined(separator: ",")
    return try web.ask("POST", "/v3/kv/txn", #"{"success":[\#(reads)]}"#, for: Reads.self).responses
      .compactMap { $0["response_range"]?.kvs?.first?.entry }
  }

  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry] {
    let range = Self.range(page.from, page.before)
    let body = #"{\#(range),"limit":\#(page.limit),"keys_only":\#(!withValues)}"#
    return try web.ask("POST", "/v3/kv/range", body, for: Listed<EtcdItem>.self).kvs?.map(\.entry)
      ?? []
  }

  func count(before key: String) throws -> Int {
    let body = #"{\#(Self.range(CallRecord.prefix, key)),"count_only":true}"#
    return try web.ask("POST", "/v3/kv/range", body, for: Listed<EtcdItem>.self).count.flatMap {
      Int($0)
    } ?? 0
  }

  func forEachEntry(of workload: CallWorkload, _ body: (ServedEntry) throws -> Void) throws {
    try forEachEntry(of: workload, inPagesOf: workload.putsPerTransaction, body)
  }

  func put(_ entry: ServedEntry) throws { try web.send("POST", "/v3/kv/put", Self.put(entry)) }

  func put(_ entries: [ServedEntry]) throws {
    let puts = entries.map { #"{"request_put":\#(Self.put($0))}"# }.joined(separator: ",")
    try web.send("POST", "/v3/kv/txn", #"{"success":[\#(puts)]}"#)
  }

  func swap(_ key: String, _ change: (ServedEntry) throws -> Data) throws -> Bool {
    let old = try first(Revised.self, at: key)
    let new = ServedEntry(key: key, json: try change(ServedEntry(key: key, json: old.value)))
    let check = #"{"target":"MOD","key":"\#(key.base64)","mod_revision":"\#(old.revision)"}"#
    let body = #"{"compare":[\#(check)],"success":[{"request_put":\#(Self.put(new))}]}"#
    return try web.ask("POST", "/v3/kv/txn", body, for: Outcome.self).succeeded == true
  }

  func delete(_ key: String) throws {
    try web.send("POST", "/v3/kv/deleterange", #"{"key":"\#(key.base64)"}"#)
  }

  func deleteAll() throws {
    try web.send(
      "POST", "/v3/kv/deleterange", "{\(Self.range(CallRecord.prefix, KeyPage.endOfPrefix))}")
  }

  private func first<Element: Decodable>(_: Element.Type, at key: String) throws -> Element {
    let body = #"{"key":"\#(key.base64)"}"#
    guard
      let found = try web.ask("POST", "/v3/kv/range", body, for: Listed<Element>.self).kvs?.first
    else { throw BenchmarkFailure("etcd lacks the key \(key)") }
    return found
  }

  private static func range(_ first: String, _ end: String) -> String {
    #""key":"\#(first.base64)","range_end":"\#(end.base64)""#
  }

  private static func put(_ entry: ServedEntry) -> String {
    #"{"key":"\#(entry.key.base64)","value":"\#(entry.json.base64EncodedString())"}"#
  }
}

/// An entry in the JSON of the gateway and of `etcdctl`.
struct EtcdItem: Decodable {
  let key: Data
  let value: Data?

  var entry: ServedEntry {
    ServedEntry(key: String(decoding: key, as: UTF8.self), json: value ?? Data())
  }
}
