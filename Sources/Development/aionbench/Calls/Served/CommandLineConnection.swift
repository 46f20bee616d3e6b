import Foundation

/// A program that runs once for each call. Transactions go through a connection of their own, so
/// that the loading is fast; the table of these programs has no row for them.
protocol CommandLineConnection: KeyConnection {
  associatedtype Direct: KeyConnection

  var direct: Direct { get }
}

extension CommandLineConnection {
  func put(_ entries: [ServedEntry]) throws { try direct.put(entries) }

  func swap(_ key: String, _ change: (ServedEntry) throws -> Data) throws -> Bool {
    try direct.swap(key, change)
  }

  /// The lines of an output that are not empty.
  func lines(of output: Data) -> [Data] {
    output.withUnsafeBytes { bytes in
      bytes.split(separator: UInt8(ascii: "\n")).map { Data(UnsafeRawBufferPointer(rebasing: $0)) }
    }
  }
}

struct Aionctl: CommandLineConnection {
  let direct: AiondHTTP
  private let program: ControlProgram

  init(to server: CallServer) throws {
    direct = try AiondHTTP(to: server)
    program = server.control
  }

  func get(_ key: String) throws -> ServedEntry {
    ServedEntry(key: key, json: try program.run(["metadata", "get", key]))
  }

  func get(_ keys: [String]) throws -> [ServedEntry] {
    try ask(["get"] + keys, for: [AiondItem].self).map(\.entry)
  }

  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry] {
    let range = ["--after", page.after, "--before", page.before, "--limit", "\(page.limit)"]
    return try ask(["list"] + range + (withValues ? [] : ["--keys-only"]), for: [AiondItem].self)
      .map(\.entry)
  }

  func count(before key: String) throws -> Int {
    try ask(["count", CallRecord.prefix, "--before", key], for: [[String: Int]].self).first?["keys"]
      ?? 0
  }

  func forEachEntry(of _: CallWorkload, _ body: (ServedEntry) throws -> Void) throws {
    for line in lines(of: try program.run(["metadata", "export", CallRecord.prefix])) {
      try body(CallRecord.decoder.decode(AiondItem.self, from: line).entry)
    }
  }

  func put(_ entry: ServedEntry) throws {
    try program.run(["metadata", "put", entry.key, "--file", "-"], input: entry.json)
  }

  func delete(_ key: String) throws { try program.run(["metadata", "delete", key]) }

  func deleteAll() throws {
    try program.run(["metadata", "delete", CallRecord.prefix, "--prefix", "--yes"])
  }

  private func ask<Answer: Decodable>(_ words: [String], for _: Answer.Type) throws -> Answer {
    try CallRecord.decoder.decode(Answer.self, from: program.run(["metadata"] + words + ["--json"]))
  }
}

/// A listing has JSON, as that of `aionctl`, because a value could contain a line break.
struct Etcdctl: CommandLineConnection {
  private struct Listed: Decodable {
    let kvs: [EtcdItem]?
    let count: Int?
  }

  /// One run reads its range in one answer, which must stay well below gRPC's limit of 2 GiB.
  private static let pagesPerRun = 100

  let direct: EtcdGRPC
  private let program: ControlProgram

  init(to server: CallServer) throws {
    direct = try EtcdGRPC(to: server)
    program = server.control
  }

  func get(_ key: String) throws -> ServedEntry {
    ServedEntry(key: key, json: try program.run(["get", key, "--print-value-only"]))
  }

  /// A transaction has three parts, each of which ends with an empty line. Its output is "SUCCESS",
  /// and then a line for each key and for each value. Its JSON differs between releases.
  func get(_ keys: [String]) throws -> [ServedEntry] {
    let input = "\n" + keys.map { "get \($0)\n" }.joined() + "\n\n"
    let lines = lines(of: try program.run(["txn"], input: Data(input.utf8)))
    return stride(from: 2, to: lines.count, by: 2).map {
      ServedEntry(key: String(decoding: lines[$0 - 1], as: UTF8.self), json: lines[$0])
    }
  }

  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry] {
    try range(page.from, page.before, limit: page.limit, withValues: withValues).kvs?.map(\.entry)
      ?? []
  }

  /// etcdctl 3.4 has no `--count-only`, but each answer has the count of the whole range.
  func count(before key: String) throws -> Int {
    try range(CallRecord.prefix, key, limit: 1, withValues: false).count ?? 0
  }

  func forEachEntry(of workload: CallWorkload, _ body: (ServedEntry) throws -> Void) throws {
    try forEachEntry(of: workload, inPagesOf: Self.pagesPerRun * workload.putsPerTransaction, body)
  }

  func put(_ entry: ServedEntry) throws { try program.run(["put", entry.key], input: entry.json) }
  func delete(_ key: String) throws { try program.run(["del", key]) }
  func deleteAll() throws { try program.run(["del", CallRecord.prefix, "--prefix"]) }

  private func range(_ first: String, _ end: String, limit: Int, withValues: Bool) throws -> Listed
  {
    let options = ["--limit", "\(limit)", "-w", "json"] + (withValues ? [] : ["--keys-only"])
    return try CallRecord.decoder.decode(
      Listed.self, from: program.run(["get", first, end] + options))
  }
}
