import AionLeadership
import AionModel
import AionText

extension ShardingConfiguration {
  /// The current value, as it is written in a file.
  public func value(of key: ShardingKey) -> String {
    switch key {
    case .enabled: "\(isEnabled)"
    case .autoRebalance: "\(autoRebalance)"
    case .replicationFactor: "\(replicationFactor)"
    case .maxLearnersPerShard: "\(maxLearnersPerShard)"
    case .maxLearnersPerNode: "\(maxLearnersPerNode)"
    case .leadershipMaxTransfers: "\(leadershipMaxTransfers)"
    case .leadershipMinLoadDelta: "\(leadershipMinLoadDelta)"
    case .replicaBalance: "\(replicaBalance)"
    case .replicaBalanceMaxMoves: "\(replicaBalanceMaxMoves)"
    case .nodeAttributes: ShardingSettings.nodeAttributes.form.written(nodeAttributes)
    case .requiredAttributes: ShardingSettings.requiredAttributes.form.written(requiredAttributes)
    case .leasePreferences: ShardingSettings.leasePreferences.form.written(leasePreferences)
    case .spreadAttributes: ShardingSettings.spreadAttributes.form.written(spreadAttributes)
    }
  }

  package func value(of key: MaintenanceKey) -> String {
    let time = ShardingSettings.replaceAfter.form.written
    return switch key {
    case .replaceAfter: time(replaceAfter)
    case .settlingTime: time(settlingTime)
    case .learnerTimeout: time(learnerTimeout)
    case .catchUpLag: time(elections.catchUpLag)
    case .catchUpTimeout: time(elections.catchUpTimeout)
    case .handOverTimeout: time(elections.handOverTimeout)
    case .busyTimeout: time(elections.busyTimeout)
    case .replaceFailedAfter: time(elections.replaceFailedAfter)
    case .maxLargeCopies: "\(largeCopies)"
    case .leadershipPaced: "\(pacesLeaders)"
    case .fillMark: "\(marks.fill)"
    case .shedMark: "\(marks.shed)"
    case .repairMark: "\(marks.repair)"
    }
  }

  /// A line for each key, with its current value and the origin, for people.
  public var rendered: String {
    var rows = ShardingKey.allCases.map { key in
      (left: "\(key.fileName) = \"\(value(of: key))\"", origin: origin(of: key))
    }
    rows += MaintenanceKey.allCases.map { key in
      (left: "\(key.fileName) = \"\(value(of: key))\"", origin: origin(of: key))
    }
    let count = NewTableKey.defaultShardCount
    rows.append((left: "\(count.fileName) = \"\(defaultShardCount)\"", origin: origin(of: count)))
    let width = rows.map(\.left.count).filter { $0 <= 72 }.max() ?? 0
    return rows.map { row in
      let padding = String(repeating: " ", count: max(0, width - row.left.count))
      return "\(row.left)\(padding)  # \(row.origin)\n"
    }.joined()
  }
}
