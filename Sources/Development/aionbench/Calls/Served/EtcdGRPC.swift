import AionCatalog
import AionWire
import Foundation

/// etcd through a bare client of gRPC. The numbers of the fields are those of etcd's rpc.proto.
final class EtcdGRPC: KeyConnection {
  private var etcd: GRPCConnection

  init(to server: CallServer) throws { etcd = try GRPCConnection(to: server.webPort) }

  func get(_ key: String) throws -> ServedEntry { ServedEntry(try etcd.get(Array(key.utf8))) }

  func get(_ keys: [String]) throws -> [ServedEntry] {
    try etcd.get(all: keys.map { Array($0.utf8) }).map(ServedEntry.init)
  }

  func list(_ page: KeyPage, withValues: Bool) throws -> [ServedEntry] {
    let answer = try call("Range", from: page.from, before: page.before) { request in
      request.varint(3, UInt64(page.limit))
      request.bool(8, !withValues)
    }
    return try WireReader.reading(answer) { reader throws(WireError) in
      try MessageFields(reader).messages(2).map { entry throws(WireError) in
        ServedEntry(try EtcdEntry(MessageFields(entry)))
      }
    }
  }

  func count(before key: String) throws -> Int {
    let answer = try call("Range", from: CallRecord.prefix, before: key) { $0.bool(9, true) }
    return try WireReader.reading(answer) { reader throws(WireError) in
      try MessageFields(reader).count(4)
    }
  }

  func forEachEntry(of workload: CallWorkload, _ body: (ServedEntry) throws -> Void) throws {
    try forEachEntry(of: workload, inPagesOf: workload.putsPerTransaction, body)
  }

  func put(_ entry: ServedEntry) throws {
    try etcd.put(Array(entry.json), at: Array(entry.key.utf8))
  }

  func put(_ entries: [ServedEntry]) throws {
    var request = WireWriter()
    for entry in entries {
      request.message(2) { operation in
        operation.message(2) { put in
          put.string(1, entry.key)
          put.bytes(2, Array(entry.json))
        }
      }
    }
    _ = try etcd.call("/etcdserverpb.KV/Txn", request.take())
  }

  func swap(_ key: String, _ change: (ServedEntry) throws -> Data) throws -> Bool {
    let old = try etcd.get(Array(key.utf8))
    return try etcd.swap([(old, Array(change(ServedEntry(old))))])
  }

  func delete(_ key: String) throws { _ = try call("DeleteRange", from: key, before: "") }

  func deleteAll() throws {
    _ = try call("DeleteRange", from: CallRecord.prefix, before: KeyPage.endOfPrefix)
  }

  /// - Parameter end: Empty for one key.
  private func call(
    _ method: String, from first: String, before end: String,
    _ options: (inout WireWriter) -> Void = { _ in }
  ) throws -> [UInt8] {
    var request = WireWriter()
    request.string(1, first)
    request.string(2, end)
    options(&request)
    return try etcd.call("/etcdserverpb.KV/\(method)", request.take())
  }
}

extension ServedEntry {
  fileprivate init(_ entry: EtcdEntry) {
    self.init(key: String(decoding: entry.key, as: UTF8.self), json: Data(entry.value))
  }
}
