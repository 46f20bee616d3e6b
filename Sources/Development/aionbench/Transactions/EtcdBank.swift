import AionCatalog
import AionCluster
import AionWire
import Dispatch
import Synchronization

/// One client of etcd. The numbers of the fields are those of its rpc.proto.
final class EtcdBank: Bank {
  private let connection: Mutex<GRPCConnection>
  private let thread = DispatchQueue(label: "etcd client")

  init(port: Int) throws { connection = Mutex(try GRPCConnection(to: port)) }

  func open(_ name: String) async throws {
    var request = WireWriter()
    request.bytes(1, Account.all.stored(name).bytes)
    request.bytes(2, try Account(owner: name).json())
    _ = try await blocking { [bytes = request.take()] in try $0.call("/etcdserverpb.KV/Put", bytes)
    }
  }

  func transfer(from source: String, to target: String) async throws {
    try await blocking { etcd in
      while true {
        // As in our client, only the first read is linearizable.
        let reads = [
          try Self.get(source, isLocal: false, from: &etcd),
          try Self.get(target, isLocal: true, from: &etcd),
        ]
        var request = WireWriter()
        for (read, amount) in zip(reads, [-1, 1]) {
          try Self.write(read.account.adding(amount), ifAt: read.revision, into: &request)
        }
        let answer = try etcd.call("/etcdserverpb.KV/Txn", request.take())
        if try WireReader.reading(
          answer, { reader throws(WireError) in try MessageFields(reader).has(2) })
        {
          return
        }
      }
    }
  }

  func account(_ name: String) async throws -> Account {
    try await blocking { try Self.get(name, isLocal: false, from: &$0).account }
  }

  private static func write(
    _ account: Account, ifAt revision: UInt64, into txn: inout WireWriter
  ) throws {
    let (key, json) = (Account.all.stored(account.owner).bytes, try account.json())
    let targetOfModification: UInt64 = 2
    txn.message(1) { comparison in
      comparison.varint(2, targetOfModification)
      comparison.bytes(3, key)
      comparison.varint(6, revision)
    }
    txn.message(2) { operation in
      operation.message(2) { put in
        put.bytes(1, key)
        put.bytes(2, json)
      }
    }
  }

  private static func get(
    _ name: String, isLocal: Bool, from etcd: inout GRPCConnection
  ) throws -> (account: Account, revision: UInt64) {
    var request = WireWriter()
    request.bytes(1, Account.all.stored(name).bytes)
    request.bool(7, isLocal)
    let answer = try etcd.call("/etcdserverpb.KV/Range", request.take())
    let (json, revision) = try WireReader.reading(answer) { reader throws(WireError) in
      let entry = try MessageFields(reader).required(2)
      return (try entry.bytes(5), try entry.number(3))
    }
    return (try .named(name, json: json), revision)
  }

  private func blocking<Answer: Sendable>(
    _ body: @escaping @Sendable (inout GRPCConnection) throws -> Answer
  ) async throws -> Answer {
    try await withCheckedThrowingContinuation { continuation in
      thread.async {
        continuation.resume(with: Result { try self.connection.withLock { try body(&$0) } })
      }
    }
  }
}
