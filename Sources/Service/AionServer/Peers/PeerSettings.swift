import AionCatalog
import AionModel
import AionPlacement
import AionRPC
import AionRaft
import Logging
import Synchronization

/// The settings of placement of this member and of the others. The leader's are in force, so if
/// they differ, the plans change with the leader.
final class PeerSettings: Sendable {
  let own: SettingDigests
  /// By member: the names of the settings that differ.
  private let differences = Mutex<[ReplicaID: [String]]>([:])

  init(_ configuration: ServerConfiguration) {
    let sharding = configuration.sharding
    var values = [
      "maintenance.interval": configuration.maintenanceInterval.map { "\($0)" } ?? "",
      // Members may reach the primary in different ways.
      "postgres_primary": "\(configuration.standbys != nil)",
    ]
    for setting in ShardingSetting.all where setting.scope == .maintenance {
      values[setting.key] = setting.written(sharding)
    }
    // The previous release sends these two, and must not seem to differ during an upgrade.
    values[ShardingKey.enabled.rawValue] = "\(sharding.isEnabled)"
    values["enabled is set"] = sharding.isEnabled ? nil : "\(sharding.enabled != nil)"
    // The order of these attributes has no meaning.
    values[ShardingKey.requiredAttributes.rawValue] = "\(sharding.requiredAttributes.sorted())"
    values[ShardingKey.nodeAttributes.rawValue] =
      sharding.nodeAttributes.sorted { $0.key < $1.key }
      .map { "\($0.key):\($0.value.sorted())" }.joined(separator: ",")
    own = values.mapValues { fnv1a($0.utf8) }
  }

  /// - Returns: The names of the settings that differ, if they are others than before.
  func note(_ settings: SettingDigests, of peer: ReplicaID) -> [String]? {
    let names = own.filter { settings[$0.key] ?? $0.value != $0.value }.keys.sorted()
    let before = differences.withLock { all in
      defer { all[peer] = names.isEmpty ? nil : names }
      return all[peer] ?? []
    }
    return names == before ? nil : names
  }

  func names(differingOn peer: ReplicaID) -> [String]? { differences.withLock { $0[peer] } }
}

extension Switchboard {
  var settings: SettingDigests { peerSettings.own }

  func met(_ peer: ReplicaID, with settings: SettingDigests) {
    guard let names = peerSettings.note(settings, of: peer), !names.isEmpty else { return }
    watch.logger.warning(
      "a member has other settings of placement, so the plans change with the leader",
      metadata: ["replica": "\(peer)", "settings": "\(names.joined(separator: ", "))"])
  }

  /// The members with other settings, and the names of these settings; nil if there is none.
  var differingSettings: String? {
    let differences = membership.members.compactMap { peer in
      peerSettings.names(differingOn: peer).map { names in
        "\(book[peer]?.name ?? "member \(peer)") (\(names.joined(separator: ", ")))"
      }
    }
    guard !differences.isEmpty else { return nil }
    return
      "its settings of placement differ from those of \(differences.joined(separator: " and "))"
      + ", so the plans change with the leader"
  }
}
