package import AionCatalog
package import AionModel
package import AionWire

/// Tells the member that is asked that a backup was saved, for its metrics.
package struct BackupNote: ElectorRequest, Hashable {
  package typealias Answer = Void

  package init() {}

  package var neededRole: ClientRole { .reader }

  package func answer(
    by leader: some LeaderService, for client: ClientIdentity
  ) async throws(ClusterError) {
    guard client.readsPasswords else {
      throw .other(sqlState: "42501", message: "the role \(client.roleName) saves no backups")
    }
    leader.noteBackup()
  }

  package init?(fields: MessageFields) throws(WireError) {
    guard try fields.number(11) != 0 else { return nil }
  }

  package func encodeFields(into writer: inout WireWriter) {
    writer.bool(11, true)
  }
}
