// aion.v1.Cluster (Docs/schema/aion/v1/catalog.proto)

package import AionModel
package import AionText
package import AionWire

/// The values that a cluster has once, from feature level 2 on. A state has this record only after
/// one of them has changed.
package struct ClusterRecord: StateRecord {
  /// The highest id that the catalog has given to a table. The first is 16384, as in PostgreSQL.
  package var lastTableID = RelationID(16_383)
  package var isMaintenancePaused = false
  /// Whether the group was restored with hosts, and no operator has confirmed that yet.
  package var awaitsConfirmation = false
}

extension ClusterRecord {
  package static let kind = RecordKind(
    name: "cluster", plural: "clusters", field: 16, level: 2, moves: nil, shown: .compared)
  package static var tree: TreePath<DatabaseID, Digested<Self>> { \.clusterRecords }
  package static var parent: RecordParent<Self> { .cluster }
  package var key: DatabaseID { .cluster }

  package func encode(into writer: inout WireWriter) {
    writer.varint(1, lastTableID.rawValue)
    writer.bool(2, isMaintenancePaused)
    writer.bool(3, awaitsConfirmation)
  }

  package init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    let message = try MessageFields(consuming: &reader)
    self.init(
      lastTableID: RelationID(try message.number(1)),
      isMaintenancePaused: try message.number(2) != 0,
      awaitsConfirmation: try message.number(3) != 0)
    // No restore comes near this, and counting on from here cannot overflow.
    guard lastTableID < RelationID(1 << 63) else { throw reader.missing(1) }
  }

  package var title: String { "cluster" }

  package var words: String {
    "cluster: last table id \(lastTableID)" + (isMaintenancePaused ? ", maintenance paused" : "")
      + (awaitsConfirmation ? ", restore not confirmed" : "")
  }

  package var properties: JSONFields {
    [
      "lastTableID": .identity(lastTableID), "isMaintenancePaused": .flag(isMaintenancePaused),
      "awaitsConfirmation": .flag(awaitsConfirmation),
    ]
  }
}

extension ClusterSnapshot {
  package var cluster: ClusterRecord { clusterRecords[.cluster]?.record ?? ClusterRecord() }

  /// Whether maintenance is paused. Failover goes on meanwhile.
  public var isMaintenancePaused: Bool { cluster.isMaintenancePaused }

  /// Whether the group was restored, and grants and drops no replica until that is confirmed.
  public var awaitsConfirmation: Bool { cluster.awaitsConfirmation }
}
