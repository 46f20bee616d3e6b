import AionModel

/// The operations that the log needs on a directory. Names are single path components.
///
/// A creation, renaming or removal is durable once `sync` has returned.
package protocol LogDirectory: Sendable {
  associatedtype File: LogFile
  /// Keeps the directory locked while it exists.
  associatedtype Lock: Sendable

  /// The path, for messages.
  var path: String { get }

  /// The names of the files and directories in this directory, in ascending order of their bytes.
  func names() throws(FileError) -> [String]

  /// Opens a directory inside this one. Creates it if it is missing and `creating` is set.
  func directory(_ name: String, creating: Bool) throws(FileError) -> Self

  /// Creates an empty file for reading and writing. Fails with `exists` if the name is taken.
  func create(_ name: String) throws(FileError) -> File

  /// Opens an existing file. Fails with `notFound` if there is none.
  func open(_ name: String, for access: FileAccess) throws(FileError) -> File

  /// Renames a file atomically and replaces the file that had the new name.
  func rename(_ name: String, to newName: String) throws(FileError)

  /// Removes a file.
  func remove(_ name: String) throws(FileError)

  /// Makes the names in this directory durable.
  func sync() throws(FileError)

  /// Takes the lock that the file `name` stands for. Fails with `locked` at once if it is taken.
  ///
  /// The lock is released when its holder ends, also after a crash.
  func lock(_ name: String) throws(FileError) -> Lock

  /// Whether the lock still excludes other processes. On some file systems another process can take
  /// it although it is held; this then returns false.
  func isHeld(_ lock: Lock, _ name: String) -> Bool

  /// The mark of a file or directory in this directory. A copy of it, or a replacement, has another
  /// mark. Renaming does not change the mark. Nil if the system provides none.
  func mark(of name: String) -> DirectoryMark?

  /// Like `mark`, but without the inode where the moment of creation is enough. It stays the same
  /// on file systems that give out other inodes at each mount.
  func birth(of name: String) -> DirectoryMark?

  /// Whether the name still leads to this open file, and not to a copy of it or to nothing. True if
  /// the system does not tell.
  func isSameFile(_ file: File, as name: String) -> Bool
}

extension LogDirectory {
  /// The default, for locks that cannot be lost.
  package func isHeld(_ lock: Lock, _ name: String) -> Bool { true }

  /// The default, for directories that are never copied.
  package func mark(of name: String) -> DirectoryMark? { nil }

  /// The default, for directories that no other program changes.
  package func isSameFile(_ file: File, as name: String) -> Bool { true }

  /// The default, for systems whose inodes do not change.
  package func birth(of name: String) -> DirectoryMark? { mark(of: name) }
}

/// A number made from the inode of a file or directory and the moment of its creation.
@frozen
package struct DirectoryMark: Identity {
  package var rawValue: UInt64

  @inlinable
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// The purpose for which a file is opened.
package enum FileAccess: Hashable, Sendable {
  case reading
  case updating
}
