import Foundation

/// A way to a server's keys and their bytes, for one thread. Its calls block, its reads are
/// linearizable, and a missing key is an error.
protocol KeyConnection: SendableMetatype {
  init(to server: CallServer) throws

  func get(_ key: String) throws -> ServedEntry
  /// In one request.
  func get(_ keys: [String]) throws -> [ServedEntry]
  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry]
  func count(before key: String) throws -> Int
  /// Lists all entries in the way that suits the interface.
  func forEachEntry(of workload: CallWorkload, _ body: (ServedEntry) throws -> Void) throws

  func put(_ entry: ServedEntry) throws
  /// In one transaction.
  func put(_ entries: [ServedEntry]) throws
  /// Reads a key, and writes it unless it has changed meanwhile.
  ///
  /// - Returns: Whether it has written.
  func swap(_ key: String, _ change: (ServedEntry) throws -> Data) throws -> Bool
  func delete(_ key: String) throws
  func deleteAll() throws
}

extension KeyConnection {
  /// Lists all entries, with a request for each page.
  func forEachEntry(
    of workload: CallWorkload, inPagesOf length: Int, _ body: (ServedEntry) throws -> Void
  ) throws {
    for first in stride(from: 0, to: workload.count, by: length) {
      let page = KeyPage(after: first == 0 ? "" : workload.name(first - 1), length, of: workload)
      try list(page, withValues: true).forEach(body)
    }
  }
}

/// A key with its prefix, and the JSON of its record.
struct ServedEntry {
  let key: String
  let json: Data

  var name: String {
    String(decoding: key.utf8.dropFirst(CallRecord.prefix.utf8.count), as: UTF8.self)
  }

  func record() throws -> CallRecord { try CallRecord.decoder.decode(CallRecord.self, from: json) }
}

/// Consecutive keys. A page has an upper bound as well as a limit, because etcd visits every key of
/// a range, whatever the limit. Without the bound, its pages would get slower as the store grows.
struct KeyPage {
  /// The first key behind all that have the prefix, which ends with a slash.
  static let endOfPrefix = String(CallRecord.prefix.dropLast()) + "0"

  let after: String
  let before: String
  let limit: Int

  /// The lower bound for etcd, which includes it. No key continues another.
  var from: String { after + "!" }

  /// - Parameter name: Empty for the first page.
  init(after name: String, _ limit: Int, of workload: CallWorkload) {
    let end = name.isEmpty ? workload.name(limit) : workload.name(limit + 1, after: name)
    after = CallRecord.prefix + name
    before = CallRecord.prefix + end
    self.limit = limit
  }
}
