import Synchronization

/// Direct access to the content of the disk. Changes made here are durable at once.
extension InMemoryDisk {
  /// The paths of all files, sorted.
  package var paths: [String] {
    state.withLock { state in
      state.contents.directories.flatMap { path, node in
        node.names.keys.map { DiskContents.path(of: $0, in: path) }
      }.sorted()
    }
  }

  /// The content of the file at `path`, with changes that are not synced yet; nil if there is no
  /// file.
  package func contents(of path: String) -> [UInt8]? {
    state.withLock { state in
      let (directory, name) = Self.split(path)
      return state.contents.files(in: directory)[name]?.bytes
    }
  }

  /// Replaces the content of a file, or creates it. Its directory must exist.
  package func setContents(of path: String, to bytes: [UInt8]) {
    state.withLock { state in
      let (directory, name) = Self.split(path)
      let file = state.contents.files(in: directory)[name] ?? state.contents.newFile()
      file.replace(by: bytes)
      state.contents.directories[directory]?.set(name, to: file)
    }
  }

  /// Removes a file.
  package func removeFile(at path: String) {
    state.withLock { state in
      let (directory, name) = Self.split(path)
      state.contents.directories[directory]?.set(name, to: nil)
    }
  }

  /// A copy of this disk with the same content, and without pending changes, open files, locks or
  /// faults.
  package func copy() -> InMemoryDisk {
    let copied = InMemoryDisk()
    let image = state.withLock { state in
      var image = state
      image.contents = state.contents.image()
      image.restart()
      return image
    }
    copied.state.withLock { $0 = image }
    return copied
  }

  private static func split(_ path: String) -> (directory: String, name: String) {
    let slash = path.lastIndex(of: "/") ?? path.startIndex
    let directory = String(path[..<slash])
    return (directory.isEmpty ? "/" : directory, String(path[path.index(after: slash)...]))
  }
}
