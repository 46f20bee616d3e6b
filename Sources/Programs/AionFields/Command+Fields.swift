package import AionCatalog
import AionModel
package import AionText

extension Command {
  /// The command for programs: its `kind`, and its fields by name.
  ///
  ///     {"kind":"transferLeadership","shard":"1/16384/shard-7","to":"node-b"}
  package var fields: JSONValue {
    .object([.init("kind", .text(kind.rawValue))] + (frequentMembers ?? reflectedMembers))
  }

  /// The fields, found by reflection.
  package var reflectedMembers: [JSONValue.Member] {
    Mirror(reflecting: self).children.first.map { JSONValue.payload($0.value) } ?? []
  }

  /// The same fields for commands of which a log has millions, because reflection takes many times
  /// as long. Nil for other commands.
  private var frequentMembers: [JSONValue.Member]? {
    switch self {
    case .upsertRole(let role): role.members
    case .upsertNode(let node) where node.registration == nil:
      [
        .init("node", .text(node.id.name)), .init("rpcEndpoint", .text(node.rpcEndpoint)),
        .init("isLive", .flag(node.isLive)), .init("isDraining", .flag(node.isDraining)),
      ]
    case .markNode(let node, let isLive):
      [.init("node", .text(node.name)), .init("live", .flag(isLive))]
    case .expireNode(let node, let registration):
      [
        .init("node", .text(node.name)), .init("registration", .unsigned(registration.rawValue)),
      ]
    case .upsertShard(let shard):
      [
        .init("shard", .text(shard.key.description)), .init("placements", shard.placements.value),
      ]
    case .updatePlacement(let key, let placements, let expected):
      [.init("shard", .text(key.description)), .init("to", placements.value)]
        + (expected.map { [.init("expecting", $0.value)] } ?? [])
    case .transferLeadership(let key, let node):
      [.init("shard", .text(key.description)), .init("to", .text(node.name))]
    case .decideTxn(let txn, let decision):
      [
        .init("txn", .unsigned(txn.rawValue)), .init("decision", .text(decision.description)),
      ]
    case .forgetTxn(let txn): [.init("txn", .unsigned(txn.rawValue))]
    case .closeSession(let session): [.init("session", .unsigned(session.rawValue))]
    default: nil
    }
  }
}

extension ClusterRoleDescriptor {
  fileprivate var members: [JSONValue.Member] {
    var members: [JSONValue.Member] = [
      .init("name", .text(name)), .init("canLogin", .flag(canLogin)),
      .init("isSuperuser", .flag(isSuperuser)),
      .init("canCreateDatabase", .flag(canCreateDatabase)),
      .init("canCreateRole", .flag(canCreateRole)),
      .init("inheritsPrivileges", .flag(inheritsPrivileges)),
    ]
    if let connectionLimit {
      members.append(.init("connectionLimit", .number(Int64(connectionLimit))))
    }
    if let validUntil { members.append(.init("validUntil", .text(validUntil.description))) }
    if let passwordHash { members.append(.init("passwordHash", .text(passwordHash.description))) }
    return members
  }
}

extension [ShardPlacement] {
  fileprivate var value: JSONValue {
    .list(map { .text($0.node.name + ":" + $0.role.description) })
  }
}
