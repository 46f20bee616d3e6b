import AionFiles

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A folder that a program makes for its files and may remove. A file that the program writes first
/// marks it.
package final class WorkFolder {
  package let path: String
  /// Locked while the folder is in use.
  private let mark: Int32

  /// Makes the folder, empty except for its mark. Removes what an earlier run of the program left.
  ///
  /// - Parameters:
  ///   - isOwn: Whether everything at this path belongs to the program, marked or not.
  /// - Throws: `WorkFolderFault`; then nothing has changed.
  package init(at path: String, of program: String, isOwn: Bool = false) throws {
    self.path = path
    let files = FileManager.default
    try files.createDirectory(atPath: path, withIntermediateDirectories: true)
    let name = ".made-by-\(program)"
    let found = try files.contentsOfDirectory(atPath: path)
    guard isOwn || found.isEmpty || found.contains(name) else {
      throw WorkFolderFault.foreign(path: path, program: program)
    }
    guard !Self.isInUse(path) else { throw WorkFolderFault.inUse(path: path) }
    mark = try Self.lock(path + "/" + name)
    for other in found where other != name { try files.removeItem(atPath: path + "/" + other) }
  }

  deinit { close(mark) }

  /// Removes the folder and its content.
  package func remove() { try? FileManager.default.removeItem(atPath: path) }

  private static func lock(_ file: String) throws -> Int32 {
    let descriptor = open(file, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw WorkFolderFault.system(path: file, OutputFailure(errno)) }
    guard (try? SystemFile(descriptor).lock()) != .heldByAnother else {
      close(descriptor)
      throw WorkFolderFault.inUse(path: file)
    }
    return descriptor
  }

  /// Whether a process holds the lock of a file in the folder, as with an open data directory; true
  /// if that cannot be found out.
  private static func isInUse(_ path: String) -> Bool {
    guard let names = try? FileManager.default.subpathsOfDirectory(atPath: path) else {
      return true
    }
    for name in names {
      let descriptor = open(path + "/" + name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
      guard descriptor >= 0 else { continue }
      defer { close(descriptor) }
      if let locking = try? SystemFile(descriptor).lock(), locking == .heldByAnother { return true }
    }
    return false
  }
}

/// The reason why a program does not use a folder.
package enum WorkFolderFault: Error, Equatable, CustomStringConvertible {
  case foreign(path: String, program: String)
  case inUse(path: String)
  case system(path: String, OutputFailure)

  package var description: String {
    switch self {
    case .foreign(let path, let program):
      "\(path) holds files that \(program) did not make, and they are not removed; name another "
        + "folder with --directory"
    case .inUse(let path):
      "\(path) is in use by another process; end that one, or name another folder with --directory"
    case .system(let path, let failure): "cannot write \(path): \(failure)"
    }
  }
}
