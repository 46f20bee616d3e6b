import AionCatalog
import AionLog
import AionModel

/// What clients have seen of the catalog. Later answers are checked against it: an ID is given
/// once, an epoch has one leader, and all clients see the same objects at the same version.
struct CatalogSightings {
  private struct Look: Hashable {
    var query: CatalogQuery
    var catalog: CatalogVersion
    /// Only for answers that depend on the placement: databases and roles do not.
    var placement: PlacementEpoch?
  }

  private struct Lease: Hashable {
    var shard: ShardKey
    var epoch: PlacementEpoch
  }

  /// An answer that can be compared with others.
  private enum Sight: Hashable {
    case database(DatabaseDescriptor?)
    case role(ClusterRoleDescriptor?)
    case node(NodeDescriptor?)
    case shards([ShardDescriptor])
  }

  private var sights: [Look: Sight] = [:]
  private var leaders: [Lease: NodeID] = [:]
  private var created: [DatabaseID: LogIndex] = [:]
  private var createdTables: [TableKey: LogIndex] = [:]
  /// The lowest and the highest log index at which each registration was seen.
  private var registrations: [NodeID: [PlacementEpoch: (first: LogIndex, last: LogIndex)]] = [:]

  /// Checks the outcomes of an applied batch.
  mutating func note(_ applied: Applied) -> Complaint? {
    // A restored database has its old ID. Clients restore only databases without a time of
    // creation.
    for case .created(let database) in applied.outcomes where database.createdAt != .epoch {
      if let before = created.updateValue(applied.index, forKey: database.id),
        before != applied.index
      {
        return Complaint(
          .stateInvariant, "database \(database.id) was created at \(before) and \(applied.index)")
      }
    }
    // Lower ids are those that clients bring.
    for case .createdTable(let key) in applied.outcomes where key.relation >= 16_384 {
      if let before = createdTables.updateValue(applied.index, forKey: key), before != applied.index
      {
        return Complaint(
          .stateInvariant, "table \(key) was created at \(before) and \(applied.index)")
      }
    }
    return nil
  }

  /// Checks an answer.
  mutating func note(_ query: CatalogQuery, _ answer: CatalogAnswer) -> Complaint? {
    var look = Look(query: query, catalog: answer.versions.catalog)
    let sight: Sight
    switch answer.value {
    case .database(let database): sight = .database(database)
    case .role(let role): sight = .role(role)
    case .node(let node): sight = .node(node)
    case .shards(let shards): sight = .shards(shards)
    case .transaction, .everything: return nil
    }
    switch sight {
    case .database, .role: break
    case .node, .shards: look.placement = answer.versions.placement
    }
    if let before = sights.updateValue(sight, forKey: look), before != sight {
      return Complaint(
        .stateInvariant, "\(query) was \(before) and is \(sight), both with \(answer.versions)")
    }
    if case .node(let node?) = answer.value, let registration = node.registration {
      return note(registration, of: node.id, at: answer.versions.index)
    }
    guard case .shards(let shards) = answer.value else { return nil }
    for shard in shards {
      for leader in shard.placements where leader.role == .leader {
        if let complaint = note(leader: leader, of: shard.key) { return complaint }
      }
    }
    return nil
  }

  /// Checks that a later registration of a node has a later epoch, and that an earlier one does not
  /// return.
  private mutating func note(
    _ registration: NodeRegistration, of node: NodeID, at index: LogIndex
  ) -> Complaint? {
    let epoch = registration.epoch
    var all = registrations[node, default: [:]]
    let span = all[epoch] ?? (index, index)
    all[epoch] = (min(span.first, index), max(span.last, index))
    registrations[node] = all
    let other = all.first { other, span in
      other > epoch && span.first < index || other < epoch && span.last > index
    }
    guard let other else { return nil }
    return Complaint(
      .stateInvariant,
      "node \(node) has registration \(epoch) at \(index), and \(other.key) from "
        + "\(other.value.first) to \(other.value.last)")
  }

  private mutating func note(leader: ShardPlacement, of key: ShardKey) -> Complaint? {
    let lease = Lease(shard: key, epoch: leader.leaseEpoch)
    guard let other = leaders.updateValue(leader.node, forKey: lease), other != leader.node else {
      return nil
    }
    return Complaint(
      .stateInvariant,
      "shard \(key) is led by \(other) and by \(leader.node) with lease \(leader.leaseEpoch)")
  }
}
