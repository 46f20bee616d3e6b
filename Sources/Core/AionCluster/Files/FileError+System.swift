import AionFiles
import AionLog

extension FileError {
  init(system error: SystemError, _ operation: Operation, path: String) {
    let kind: Kind =
      switch error.meaning {
      case .notFound: .notFound
      case .exists: .exists
      case .noSpace: .noSpace
      case .readOnly: .readOnly
      case .permission: .permission
      case .notADirectory: .notADirectory
      case .symbolicLink: .symbolicLink
      case .cancelled: .cancelled
      case .notOffered where operation == .sync: .notOffered
      case .notOffered, .other: .io(error.number)
      }
    self.init(kind, operation, path: path)
  }
}

/// Repeats a call that a signal interrupted (EINTR); throws on any other -1.
func retrying(
  _ operation: FileError.Operation, _ path: String, _ call: () -> Int
) throws(FileError) -> Int {
  do { return try SystemError.retrying(call) } catch {
    throw FileError(system: error, operation, path: path)
  }
}
