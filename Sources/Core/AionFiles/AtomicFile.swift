#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A file that is written in one step. After a crash or an error it is complete, or as it was.
package struct AtomicFile: Sendable {
  /// Without a sync of its folder, a crash can bring the former file back.
  package enum Durability: Sendable {
    case required
    /// Not if the file system cannot sync folders, or the process may not read this one.
    case ifPossible
    /// For a file whose former content would do.
    case unneeded
  }

  private let path: String
  private let folder: String
  private let temporary: String
  private let mode: Int?
  private let durability: Durability

  /// - Parameters:
  ///   - mode: As for chmod(1), before the umask. Nil keeps the permissions of the former file, and
  ///     its owner if this user may give files away.
  ///   - temporary: The path of the unfinished file, if no other writer can use it. The next write
  ///     then removes what a crash has left.
  package init(
    _ path: String, mode: Int? = nil, durability: Durability, temporary: String? = nil
  ) {
    let slash = path.utf8.lastIndex(of: UInt8(ascii: "/"))
    let folder = slash.map { String(decoding: path.utf8[...$0], as: UTF8.self) } ?? "./"
    self.path = path
    self.folder = folder
    self.temporary = temporary ?? "\(folder).aion-\(UInt64.random(in: 0...UInt64.max)).tmp"
    self.mode = mode
    self.durability = durability
  }

  /// - Returns: Why the folder was not synced, with `ifPossible`.
  @discardableResult
  package func replace(by bytes: [UInt8]) throws(SystemError) -> SystemError? {
    try replace(byChunks: CollectionOfOne(bytes))
  }

  @discardableResult
  package func replace(byChunks chunks: some Sequence<[UInt8]>) throws(SystemError) -> SystemError?
  {
    try write(chunks) { rename(temporary, path) == 0 }
    return try syncFolder()
  }

  /// Fails if the file exists, even if another process creates it at the same moment.
  @discardableResult
  package func create(holding bytes: [UInt8]) throws(SystemError) -> SystemError? {
    // Some file systems have no hard links.
    try write(CollectionOfOne(bytes)) {
      link(temporary, path) == 0 || (errno != EEXIST && rename(temporary, path) == 0)
    }
    do throws(SystemError) { return try syncFolder() } catch {
      unlink(path)
      throw error
    }
  }

  /// - Parameter publish: Gives the finished file its name; sets `errno` if it returns false.
  private func write(_ chunks: some Sequence<[UInt8]>, publish: () -> Bool) throws(SystemError) {
    var former = stat()
    let inherits = mode == nil && stat(path, &former) == 0
    unlink(temporary)
    defer { unlink(temporary) }
    try SystemFile.with(
      temporary, flags: O_WRONLY | O_CREAT | O_EXCL, mode: mode ?? (inherits ? 0o600 : 0o666)
    ) { file throws(SystemError) in
      if inherits {
        _ = fchown(file.descriptor, former.st_uid, former.st_gid)
        _ = fchmod(file.descriptor, former.st_mode & 0o777)
      }
      for chunk in chunks { try file.writeAll(chunk) }
      try file.syncAll()
    }
    guard publish() else { throw .last }
  }

  private func syncFolder() throws(SystemError) -> SystemError? {
    guard durability != .unneeded else { return nil }
    do throws(SystemError) { try SystemFile.syncFolder(at: folder) } catch {
      guard durability == .ifPossible, [.notOffered, .permission].contains(error.meaning) else {
        throw error
      }
      return error
    }
    return nil
  }
}
