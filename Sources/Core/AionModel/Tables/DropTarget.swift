/// A table or a database that is dropped, and kept for a while.
public enum DropTarget: Hashable, Sendable, CustomStringConvertible {
  case table(TableKey)
  case database(DatabaseID)

  public var description: String {
    switch self {
    case .table(let key): "table \(key)"
    case .database(let id): "database \(id)"
    }
  }
}
