import AionModel
import AionOutput
import AionPlane
import AionRPC
import ArgumentParser

// The forms in which people write names on the command line.

/// A shard as `table/number` or `table/shard-number`.
struct ShardName: ExpressibleByArgument {
  static let help: ArgumentHelp = "The shard, table/number: shop.orders/7 or shop/16384/7."

  let table: TableName
  let shard: ShardID

  init?(argument: String) {
    guard let slash = argument.lastIndex(of: "/"),
      let table = TableName(argument: String(argument[..<slash]))
    else { return nil }
    var number = argument[argument.index(after: slash)...]
    if number.hasPrefix("shard-") { number = number.dropFirst("shard-".count) }
    guard let shard = UInt32(number) else { return nil }
    self.table = table
    self.shard = ShardID(shard)
  }
}

/// A placement as `node:role`.
struct PlacementName {
  let node: NodeID
  let role: ReplicaRole

  /// - Throws: What is wrong with it.
  init(_ argument: String) throws {
    let colon = argument.lastIndex(of: ":")
    switch colon.map({ argument[argument.index(after: $0)...] }) {
    case "leader": role = .leader
    case "follower": role = .follower
    case "learner": role = .learner
    default: throw ValidationError("write node:leader, node:follower or node:learner")
    }
    node = try NodeID(String(argument[..<(colon ?? argument.endIndex)]))
  }
}

/// A node's address, as `host:port`.
struct NodeEndpoint {
  let text: String

  /// - Throws: What is wrong with it.
  init(_ text: String) throws {
    try NameRule.endpoint.check(text)
    guard text.nodeAddress != nil else { throw ValidationError(NodeDescriptor.addressAdvice) }
    self.text = text
  }
}

extension [ShardPlacement] {
  var words: [String] { map { "\($0.node):\($0.role)" } }
}

/// A client of a group, or the control plane of a directory.
typealias Plane = CommandProposer & ControlPlane & ClusterCatalog

extension CommandProposer where Self: ControlPlane & ClusterCatalog {
  /// An id is returned even if no database has it. It counts as used while it has shards.
  ///
  /// - Throws: `unknownDatabase`, and as `DatabaseArgument.choose`.
  func id(of argument: DatabaseArgument) async throws(ClusterError) -> DatabaseID {
    var named: [DatabaseID] = []
    if let name = argument.name, let found = try await database(named: name) { named = [found.id] }
    var isIDUsed = false
    if let id = argument.id, !named.isEmpty {
      isIDUsed = try await database(id) != nil
      if !isIDUsed { isIDUsed = try await !shards(in: id).isEmpty }
    }
    guard let id = try argument.choose(named: named, isIDUsed: isIDUsed).first else {
      throw .unknownDatabase(.name(argument.name ?? ""))
    }
    return id
  }

  /// - Throws: `unknownDatabase`.
  func id(ofDatabase name: String) async throws(ClusterError) -> DatabaseID {
    guard let database = try await database(named: name) else {
      throw .unknownDatabase(.name(name))
    }
    return database.id
  }
}

extension RemoteControlPlane {
  /// - Throws: `unknownDatabase`, `Refusals.unknownTable`.
  func key(of shard: ShardName) async throws(ClusterError) -> ShardKey {
    ShardKey(table: try await key(of: shard.table), shard: shard.shard)
  }
}
