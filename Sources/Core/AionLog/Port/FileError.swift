/// An error of a file operation, independent of the platform.
public struct FileError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The reason for the error.
  public enum Kind: Hashable, Sendable {
    case notFound
    case exists
    /// The device has no space left, or a quota is reached.
    case noSpace
    /// The file system is mounted read-only.
    case readOnly
    /// The process lacks the permission.
    case permission
    /// The path, or a part of it, is not a directory.
    case notADirectory
    /// The directory belongs to another user than the one that the process runs as.
    case foreignOwner(owner: UInt32, process: UInt32)
    /// Another process has the lock; `holder` is what that process wrote about itself, if readable.
    case locked(holder: String?)
    /// Any other reason, by the error number of the operating system.
    case io(Int32)
  }

  /// The operation that failed.
  public enum Operation: String, Hashable, Sendable {
    case list, create, open, read, write, sync, truncate, rename, remove, lock, size
  }

  public var kind: Kind
  public var operation: Operation
  public var path: String

  public init(_ kind: Kind, _ operation: Operation, path: String) {
    self.kind = kind
    self.operation = operation
    self.path = path
  }

  public var description: String { "cannot \(operation.rawValue) \(path): \(kind.sentence)" }
}

extension FileError {
  /// Whether the medium has lost the bytes (EIO). Otherwise the operating system refused to read
  /// them.
  var isUnreadable: Bool { operation == .read && kind == .io(5) }

  /// Whether no file can be opened until others are closed, in this process (EMFILE) or in the
  /// whole system (ENFILE). Nothing was changed, and the disk is sound.
  var lacksDescriptors: Bool { kind == .io(24) || kind == .io(23) }
}

extension FileError.Kind {
  /// The caller has cancelled the operation (`ECANCELED`).
  public static let cancelled = FileError.Kind.io(125)

  fileprivate var sentence: String {
    switch self {
    case .notFound: "there is no such file or directory"
    case .exists: "it exists already"
    case .noSpace: "no space is left"
    case .readOnly: "the file system is read-only"
    case .permission: "permission denied"
    case .notADirectory: "it is not a directory"
    case .foreignOwner(let owner, let process):
      "it belongs to user \(owner), but this process runs as user \(process)"
    case .locked(let holder): "it is in use by \(holder ?? "another process")"
    case .io(5): "input/output error"
    case .io(23): "the system has too many files open; close some, or raise fs.file-max"
    case .io(24): "the process has too many files open; close some, or raise its limit (ulimit -n)"
    case .io(40): "it is a symbolic link, which is not followed; put the file itself in its place"
    case .cancelled: "it was cancelled"
    case .io(let number): "input/output error \(number)"
    }
  }
}
