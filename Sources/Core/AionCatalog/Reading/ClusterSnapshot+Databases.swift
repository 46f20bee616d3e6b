public import AionModel

// Databases and roles; names are compared ignoring ASCII case.

extension ClusterSnapshot {
  /// All databases, in the order of their ids.
  public func databases() -> [DatabaseDescriptor] { databaseRecords.elements.map(\.value.record) }

  /// The database with this id; nil if there is none.
  public func database(_ id: DatabaseID) -> DatabaseDescriptor? { databaseRecords[id]?.record }

  /// The database with this name; nil if there is none.
  public func database(named name: String) -> DatabaseDescriptor? {
    databaseNames[FoldedName(name)].flatMap { databaseRecords[$0]?.record }
  }

  /// All roles, in the order of their names.
  public func roles() -> [ClusterRoleDescriptor] { roleRecords.elements.map(\.value.record) }

  /// The role with this name; nil if there is none.
  public func role(named name: String) -> ClusterRoleDescriptor? {
    roleRecords[FoldedName(name)]?.record
  }
}
