public import AionModel
import AionText

// Likely mistakes that the state machine must accept, because released logs may have them.
// `aionctl` refuses them. Every other door has released calls that must succeed, and warns.

extension ClusterSnapshot {
  /// What the author of a command may not have meant, in words: a name that looks like another, an
  /// address that is taken, a policy that no nodes satisfy, a drop that is final, and more. Show
  /// them before you propose a command that a person has typed.
  ///
  /// - Parameter settings: Only their attributes of nodes count.
  public func cautions(
    about command: Command, settings: ReplicaPlacementPolicy = ReplicaPlacementPolicy()
  ) -> [String] {
    let objections = objection(to: command, settings).map { [$0.message] } ?? []
    return objections + (CautionQuery(command)?.answer(from: self) ?? [])
  }

  private func objection(to command: Command, _ settings: ReplicaPlacementPolicy) -> ClusterError? {
    if let (name, id) = command.newDatabaseName {
      return databases().objection(toName: name, of: id)
    }
    if case .upsertNode(let node) = command { return nodes().objection(to: node) }
    guard case .setPolicy(let policy) = command else { return nil }
    let missing = settings.overridden(by: policy, in: self).shortfalls(on: nodes())
    return missing.isEmpty ? nil : Refusals.policyUnsatisfiable((policy.name, missing))
  }
}

extension Command {
  /// False if no state has cautions about it, so that a door need not read one.
  package var mayHaveCautions: Bool {
    if case .upsertNode = self { return true }
    if case .setPolicy = self { return true }
    // The catalog itself refuses a second name of the same plain letters.
    return newDatabaseName?.name.contains { !$0.isASCII || $0.isWhitespace }
      ?? (CautionQuery(self) != nil)
  }

  fileprivate var newDatabaseName: (name: String, of: DatabaseID?)? {
    if case .createDatabase(let request, _) = self { return (request.name, nil) }
    if case .undrop(.database(let id), let name?) = self { return (name, id) }
    return if case .renameDatabase(let id, let name) = self { (name, id) } else { nil }
  }
}

extension [DatabaseDescriptor] {
  /// Nil unless people could not tell the name from another.
  package func objection(toName name: String, of id: DatabaseID?) -> ClusterError? {
    guard name.first?.isWhitespace != true, name.last?.isWhitespace != true else {
      return .invalidName(.database, name, .surroundingSpace)
    }
    // Swift compares strings by their characters, the catalog by their bytes.
    return first { $0.name == name && $0.id != id }.map { .databaseExists(name: $0.name) }
  }
}

extension [NodeDescriptor] {
  /// Nil unless the node's name looks like another, or its address is none or taken.
  package func objection(to node: NodeDescriptor) -> ClusterError? {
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
