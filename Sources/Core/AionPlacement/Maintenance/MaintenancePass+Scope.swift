package import AionCatalog
package import AionModel

extension MaintenancePass {
  /// The shards that a pass plans for.
  enum Scope: Sendable {
    case database(DatabaseID)
    case slice(Slice)

    var slice: Slice? { if case .slice(let slice) = self { slice } else { nil } }

    func keys(in state: ClusterSnapshot) -> [ShardKey] {
      switch self {
      case .database(let database): state.run(in: database).map(\.key)
      case .slice(let slice): slice.keys
      }
    }

    func contains(_ key: ShardKey) -> Bool {
      switch self {
      case .database(let database): key.database == database
      case .slice(let slice): slice.members.contains(key)
      }
    }
  }

  /// The part of a `MaintenanceRound` for one pass.
  struct Slice: Sendable {
    enum Purpose: Sendable {
      /// It begins no move for balance, because it does not see which shard is best for that.
      case repair([ShardKey: RepairNeed])
      /// It repairs nothing, so that no shard gets past the queue.
      case balance
    }

    /// Ascending.
    let keys: [ShardKey]
    let purpose: Purpose
    /// The shards of the whole cluster that were on their way to a goal when the round began.
    var changing = 0
    fileprivate let members: Set<ShardKey>

    init(keys: [ShardKey], purpose: Purpose) {
      self.keys = keys
      self.purpose = purpose
      members = Set(keys)
    }

    var needs: [ShardKey: RepairNeed]? {
      if case .repair(let needs) = purpose { needs } else { nil }
    }
  }

  package func shards(in state: ClusterSnapshot) -> [ShardDescriptor] {
    scope.keys(in: state).compactMap(state.shard)
  }

  package func topology(in state: ClusterSnapshot) -> Topology {
    switch scope {
    case .database(let database): Topology(of: database, in: state)
    case .slice(let slice): Topology(of: slice, in: state)
    }
  }
}
