import AionCluster

/// The accounts in etcd, for one client.
struct EtcdBank: Bank {
  private let client: EtcdClient

  init(port: Int) throws { client = try EtcdClient(port: port) }

  func open(_ name: String) async throws {
    try await client.run { try $0.put(Account(owner: name).json(), at: Self.key(name)) }
  }

  func transfer(from source: String, to target: String) async throws {
    try await client.run { etcd in
      while true {
        let entries = try etcd.get(all: [Self.key(source), Self.key(target)])
        let (first, second) = (entries[0], entries[1])
        let debited = try Account.named(source, json: first.value).adding(-1)
        let credited = try Account.named(target, json: second.value).adding(1)
        if try etcd.swap([(first, debited.json()), (second, credited.json())]) { return }
      }
    }
  }

  func account(_ name: String) async throws -> Account {
    try await client.run { try .named(name, json: $0.get(Self.key(name)).value) }
  }

  private static func key(_ name: String) -> [UInt8] { Account.all.stored(name).bytes }
}
