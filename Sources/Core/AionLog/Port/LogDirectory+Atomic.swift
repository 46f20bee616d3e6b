import AionModel

extension LogDirectory {
  static var temporaryExtension: String { ".tmp" }

  /// Writes a small file atomically: afterwards it is complete and durable, or has not changed.
  package func writeAtomically(
    _ bytes: [UInt8], as name: String, through temporary: String? = nil
  ) throws(LogFault) {
    try writeAtomically(as: name, through: temporary) { _ in bytes }
  }

  /// - Parameter bytes: Returns the content, given the mark that the file will have.
  package func writeAtomically(
    as name: String, through temporary: String? = nil, bytes: (DirectoryMark?) -> [UInt8]
  ) throws(LogFault) {
    try writeChunksAtomically(as: name, through: temporary) { CollectionOfOne(bytes($0)) }
  }

  /// The same for a file of any size.
  package func writeChunksAtomically<Chunks: Sequence<[UInt8]>>(
    as name: String, through temporary: String? = nil, _ chunks: (DirectoryMark?) -> Chunks
  ) throws(LogFault) {
    let temporary = temporary ?? name + Self.temporaryExtension
    do throws(FileError) {
      let file = try create(temporary)
      try file.fill(withChunks: chunks(mark(of: temporary)))
      try rename(temporary, to: name)
      try sync()
    } catch {
      // If the file cannot be removed now, the next opening removes it.
      try? remove(temporary)
      throw LogFault(error)
    }
  }

  static var namesProbe: String { "names" }

  /// Changes the directory and syncs it. An earlier process may have failed to sync the names in
  /// it, and a sync without a change would write nothing.
  func renewNames() throws(FileError) {
    let probe = Self.namesProbe + Self.temporaryExtension
    _ = try create(probe)
    do throws(FileError) { try sync() } catch {
      try? remove(probe)
      throw error
    }
    try remove(probe)
    try sync()
  }

  /// Copies the first bytes of a file into a new one, in constant memory, and syncs the copy.
  func copy(_ source: File, upTo end: ByteCount, as name: String) throws(FileError) {
    let target = try create(name)
    let window = FileWindow(source)
    var position = ByteCount.zero
    while position < end {
      let portion = try window.bytes(at: position, count: min(1 << 20, (end - position).bytes))
      guard !portion.isEmpty else { break }
      do throws(IncompleteWrite) { try target.writeAll(portion, at: position) } catch {
        throw error.cause
      }
      position += ByteCount(portion.count)
    }
    try target.sync()
  }

  /// Reads a file that consists of one header; nil if there is no such file.
  func smallFile(_ name: String) throws(LogFault) -> [UInt8]? {
    try smallFile(name, limit: HeaderFrame.maximumVersionedLength)
  }

  /// Reads at most so many bytes of a file; nil if there is no such file.
  package func smallFile(_ name: String, limit: Int) throws(LogFault) -> [UInt8]? {
    do throws(FileError) {
      let file = try open(name, for: .reading)
      let isShort = limit <= HeaderFrame.maximumVersionedLength
      var bytes = [UInt8](repeating: 0, count: isShort ? limit : min(limit, try file.size().bytes))
      let count = try bytes.withMutableBytes { (buffer) throws(FileError) in
        try file.readFully(into: buffer, at: .zero)
      }
      bytes.removeLast(bytes.count - count.bytes)
      return bytes
    } catch {
      if error.kind == .notFound { return nil }
      throw .file(error)
    }
  }

  /// Removes the temporary files that an interrupted write left behind, and returns their names.
  ///
  /// - Parameter isOurs: whether the log creates temporary files of that name; others are kept.
  func removeLeftovers(where isOurs: (_ name: String) -> Bool) throws(FileError) -> [String] {
    let leftovers = try names().filter { name in
      name.hasSuffix(Self.temporaryExtension)
        && isOurs(String(name.dropLast(Self.temporaryExtension.count)))
    }
    for name in leftovers { try remove(name) }
    return leftovers
  }
}

extension LogFault {
  init(_ error: FileError) {
    self = error.kind == .noSpace ? .diskFull(path: error.path) : .file(error)
  }
}
