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

  package init(_ kind: Kind, _ operation: Operation, path: String) {
    self.kind = kind
    self.operation = operation
    self.path = path
  }

  public var description: String {
    if lacksLocks {
      return "cannot lock \(path): its file system offers no locks, so a second process could open "
        + "the directory and corrupt it; use a local disk, or mount this one with locks. If "
        + "something else keeps other processes out, set allow_missing_locks (allowsMissingLocks)"
    }
    if operation == .lock, kind == .readOnly || kind == .permission {
      return
        "cannot lock \(path): \(kind.sentence). Opening a store writes to it; to only read it, "
        + "use DirectoryReader or aionlog"
    }
    guard lacksSync else { return "cannot \(operation.rawValue) \(path): \(kind.sentence)" }
    return "cannot sync \(path): its file system cannot sync folders (or such a file), so a crash "
      + "could lose writes; use a local disk, or a volume of the container"
  }
}

extension FileError {
  /// Whether the file system does not offer the sync. Trying again does not help.
  package var lacksSync: Bool { operation == .sync && kind == .notOffered }

  private var lacksLocks: Bool { operation == .lock && kind == .notOffered }

  /// Whether the medium has lost the bytes (EIO). Otherwise the operating system refused to read
  /// them.
  var isUnreadable: Bool { operation == .read && kind == .deviceFailure }

  /// Whether no file can be opened until others are closed, in this process (EMFILE) or in the
  /// whole system (ENFILE). Nothing was changed, and the disk is sound.
  var lacksDescriptors: Bool { kind == .processFileLimit || kind == .systemFileLimit }
}

extension FileError.Kind {
  /// The caller has cancelled the operation (`ECANCELED`).
  public static let cancelled = FileError.Kind.io(125)

  // The enum is released, and gets no new cases. These have Linux's numbers on every system.
  package static let deviceFailure = FileError.Kind.io(5)
  package static let noMemory = FileError.Kind.io(12)
  package static let notOffered = FileError.Kind.io(22)
  package static let systemFileLimit = FileError.Kind.io(23)
  package static let processFileLimit = FileError.Kind.io(24)
  package static let symbolicLink = FileError.Kind.io(40)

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
    case .deviceFailure: "input/output error"
    case .systemFileLimit: "the system has too many files open; close some, or raise fs.file-max"
    case .processFileLimit:
      "the process has too many files open; close some, or raise its limit (ulimit -n)"
    case .symbolicLink:
      "it is a symbolic link, which is not followed; put the file itself in its place"
    case .noMemory: "there is not enough memory"
    case .cancelled: "it was cancelled"
    case .io(let number): "input/output error \(number)"
    }
  }
}
