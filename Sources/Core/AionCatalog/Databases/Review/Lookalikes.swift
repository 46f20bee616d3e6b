package import AionModel
import AionText

extension [DatabaseDescriptor] {
  /// Nil unless people could not tell the name from another.
  func objection(toName name: String, of id: DatabaseID?) -> ClusterError? {
    guard name.first?.isWhitespace != true, name.last?.isWhitespace != true else {
      return .invalidName(.database, name, .surroundingSpace)
    }
    // Swift compares strings by their characters, the catalog by their bytes.
    return first { $0.name == name && $0.id != id }.map { .databaseExists(name: $0.name) }
  }
}

extension [NodeDescriptor] {
  /// Nil unless the node's name looks like another, or its address is none or taken.
  func objection(to node: NodeDescriptor) -> ClusterError? {
    guard let address = node.rpcEndpoint.nodeAddress else {
      return Refusals.invalidArgument(
        "the address of node \(node.id) cannot be dialled; \(NodeDescriptor.addressAdvice)")
    }
    let others = filter { $0.id != node.id }
    if others.count == count, let twin = others.first(where: { $0.id.name == node.id.name }) {
      return .other(
        sqlState: "42710",
        message: "node \(twin.id) has a name that looks the same; choose another name")
    }
    return others.first { $0.isLive && $0.rpcEndpoint.nodeAddress == address }.map { other in
      .other(
        sqlState: "42710",
        message: "node \(other.id) is reached at \(other.rpcEndpoint); correct the address, or "
          + "mark that node down if it is gone")
    }
  }
}

extension NodeDescriptor {
  package static let addressAdvice = "write host:port, such as 10.0.0.7:5433 or [::1]:5433"

  /// The node at this address. A new address does not undo an operator's mark that it is down.
  package init(_ id: NodeID, at address: String, replacing present: NodeDescriptor?) {
    self.init(id: id, rpcEndpoint: address, isLive: present?.isHeldDown != true)
  }
}

extension String {
  /// In one spelling for all that mean the same; nil if nobody can dial it.
  package var nodeAddress: String? {
    guard let (host, port) = hostAndPort, port > 0,
      !host.contains(where: { $0.isWhitespace || $0 == "/" })
    else { return nil }
    return "\(host.asciiLowercased):\(port)"
  }
}

extension ClusterSnapshot {
  /// `createDatabase` copies nothing from its template. An engine that calls it does that itself,
  /// but a person expects a copy.
  package func objection(toTemplate name: String) -> ClusterError? {
    guard let id = database(named: name)?.id else { return nil }
    guard lengthOfKeys(in: id) > .zero || !tables(in: id).isEmpty || !shards(in: id).isEmpty else {
      return nil
    }
    return .other(
      sqlState: "0A000",  // feature_not_supported
      message: "template \(name.quoted) has keys or tables, which would not be copied; to copy a "
        + "database, save a backup and run aionctl databases restore --as")
  }
}
