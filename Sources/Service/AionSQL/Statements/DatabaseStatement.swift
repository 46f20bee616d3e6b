package enum DatabaseStatement: Hashable, Sendable {
  case create(String, [DatabaseOption])
  case alter(String, [DatabaseOption])
  case rename(String, to: String)
  case drop(String, ifExists: Bool)

  var tag: String {
    switch self {
    case .create: "CREATE DATABASE"
    case .alter, .rename: "ALTER DATABASE"
    case .drop: "DROP DATABASE"
    }
  }
}

package enum DatabaseOption: Hashable, Sendable {
  case owner(String)
  case template(String)
  case encoding(String)
  case collate(String)
  case ctype(String)
  case tablespace(String)
  /// nil means no limit.
  case connectionLimit(UInt32?)
  case allowsConnections(Bool)
  case isTemplate(Bool)
}
