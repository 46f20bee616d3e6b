package import AionLog
import Synchronization

/// A directory that is read from the disk and whose changes stay in memory.
///
/// Used to open a data directory without changing it. Segments and snapshots are opened when their
/// names are listed, so that they stay readable when a server removes them.
package final class ScratchDirectory: LogDirectory {
  package typealias File = ScratchFile

  /// The changes in memory need no lock.
  package struct Lock: Sendable {}

  package let path: String
  private let disk: PosixLogDirectory?
  private let contents = Mutex(Contents())

  private struct Contents {
    var files: [String: ScratchFile] = [:]
    var folders: [String: ScratchDirectory] = [:]
    var removed: Set<String> = []
    /// Files that were read to the end. They are not held open again.
    var released: Set<String> = []
  }

  /// Files that are held open at a time: less than half of what a process may open by default.
  private static let mostHeld = 400

  /// - Throws: `notFound`, `notADirectory`, `permission`.
  package convenience init(path: String) throws(FileError) {
    self.init(try PosixLogDirectory(path: path, creating: false), path: path)
  }

  private init(_ disk: PosixLogDirectory?, path: String) {
    self.disk = disk
    self.path = path
  }

  /// The names in the directory, sorted by their bytes.
  package func names() throws(FileError) -> [String] {
    let present = try disk?.names() ?? []
    return contents.withLock { contents in
      var names = Set(contents.files.keys).union(contents.folders.keys)
      for name in present where !contents.removed.contains(name) {
        if contents.files[name] != nil || hold(name, in: &contents) { names.insert(name) }
      }
      return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }
  }

  /// Opens a segment or snapshot, to keep it readable.
  ///
  /// - Returns: False if the file has been removed in the meantime.
  private func hold(_ name: String, in contents: inout Contents) -> Bool {
    guard name.hasSuffix(".log") || name.hasSuffix(".snap"), contents.files.count < Self.mostHeld,
      !contents.released.contains(name), let disk
    else { return true }
    do throws(FileError) {
      contents.files[name] = ScratchFile(try disk.open(name, for: .reading), path: child(name))
    } catch {
      return error.kind != .notFound
    }
    return true
  }

  /// Closes a file that was read to the end.
  package func release(_ name: String) {
    contents.withLock { contents in
      guard contents.files[name]?.isChanged == false else { return }
      contents.files[name] = nil
      contents.released.insert(name)
    }
  }

  package func directory(
    _ name: String, creating: Bool
  ) throws(FileError) -> ScratchDirectory {
    try contents.withLock { (contents) throws(FileError) in
      if let folder = contents.folders[name] { return folder }
      let found: PosixLogDirectory?
      do throws(FileError) {
        found = try disk?.directory(name, creating: false)
      } catch {
        guard error.kind == .notFound, creating else { throw error }
        found = nil
      }
      guard found != nil || creating else { throw FileError(.notFound, .open, path: child(name)) }
      let folder = ScratchDirectory(found, path: child(name))
      contents.folders[name] = folder
      return folder
    }
  }

  package func create(_ name: String) throws(FileError) -> ScratchFile {
    guard try !names().contains(name) else { throw FileError(.exists, .create, path: child(name)) }
    let file = ScratchFile(nil, path: child(name))
    contents.withLock { $0.files[name] = file }
    return file
  }

  package func open(_ name: String, for access: FileAccess) throws(FileError) -> ScratchFile {
    try contents.withLock { (contents) throws(FileError) in
      if let file = contents.files[name] { return file }
      guard let disk, !contents.removed.contains(name) else {
        throw FileError(.notFound, .open, path: child(name))
      }
      let file = ScratchFile(try disk.open(name, for: .reading), path: child(name))
      if access == .updating { contents.files[name] = file }
      return file
    }
  }

  package func rename(_ name: String, to newName: String) throws(FileError) {
    let file = try open(name, for: .updating)
    contents.withLock { contents in
      contents.files[name] = nil
      contents.removed.insert(name)
      contents.files[newName] = file
    }
  }

  package func remove(_ name: String) throws(FileError) {
    guard try names().contains(name) else { throw FileError(.notFound, .remove, path: child(name)) }
    contents.withLock { contents in
      contents.files[name] = nil
      contents.removed.insert(name)
    }
  }

  package func sync() {}

  package func lock(_ name: String) -> Lock { Lock() }

  package func mark(of name: String) -> DirectoryMark? { disk?.mark(of: name) }

  package func birth(of name: String) -> DirectoryMark? { disk?.birth(of: name) }

  private func child(_ name: String) -> String { path + "/" + name }
}
