package import AionModel

/// The model of a disk that crashes: its files, and what a power cut or a failed sync leaves of
/// them. `InMemoryDisk` and the simulator's disk add only their faults and their time.
package struct DiskContents: Sendable {
  /// By their paths. A directory itself is durable at once; the names in it are not.
  package var directories: [String: DirectoryContents] = ["/": DirectoryContents()]
  /// A ticket tells a lock from one that was taken after a crash.
  private var locks: [String: Int] = [:]
  private var lastTicket = 0
  private var lastFile: UInt64 = 0

  package init() {}

  package static func path(of name: String, in directory: String) -> String {
    directory == "/" ? "/" + name : directory + "/" + name
  }

  package func files(in path: String) -> [String: FileContents] { directories[path]?.names ?? [:] }

  /// Of the files and directories, sorted.
  package func names(in path: String) -> [String] {
    let prefix = Self.path(of: "", in: path)
    let inside = directories.keys.filter { $0 != "/" && $0.hasPrefix(prefix) }
      .map { String($0.dropFirst(prefix.count)) }.filter { !$0.contains("/") }
    return (inside + Array(files(in: path).keys)).sorted()
  }

  /// The bytes of all files that have a name.
  package var used: Int {
    directories.values.reduce(0) { sum, directory in
      directory.names.values.reduce(sum) { $0 + $1.bytes.count }
    }
  }

  /// The mark of the disk; for a file, combined with the file's number.
  package func mark(of name: String, in path: String, on disk: DirectoryMark?) -> DirectoryMark? {
    disk.map { DirectoryMark($0.rawValue ^ (files(in: path)[name]?.number ?? 0) << 32) }
  }
}

// MARK: - Names

extension DiskContents {
  package mutating func newFile(_ bytes: [UInt8] = []) -> FileContents {
    lastFile += 1
    return FileContents(bytes, number: lastFile)
  }

  package func file(
    _ name: String, in path: String, to operation: FileError.Operation = .open
  ) throws(FileError) -> FileContents {
    if let file = files(in: path)[name] { return file }
    throw FileError(.notFound, operation, path: Self.path(of: name, in: path))
  }

  package mutating func openDirectory(
    _ name: String, in path: String, creating: Bool
  )
    throws(FileError)
  {
    let inner = Self.path(of: name, in: path)
    guard directories[inner] == nil else { return }
    guard files(in: path)[name] == nil else { throw FileError(.notADirectory, .open, path: inner) }
    guard creating else { throw FileError(.notFound, .open, path: inner) }
    directories[inner] = DirectoryContents()
  }

  package mutating func create(
    _ name: String, in path: String, at time: DiskTime
  ) throws(FileError) -> FileContents {
    guard files(in: path)[name] == nil else {
      throw FileError(.exists, .create, path: Self.path(of: name, in: path))
    }
    let file = newFile()
    directories[path]?.perform(.add(name, file), at: time)
    return file
  }

  package mutating func rename(
    _ name: String, to newName: String, in path: String, at time: DiskTime
  ) throws(FileError) {
    let renamed = try file(name, in: path, to: .rename)
    directories[path]?.perform(.rename(name, to: newName, renamed), at: time)
  }

  package mutating func remove(_ name: String, in path: String, at time: DiskTime) throws(FileError)
  {
    _ = try file(name, in: path, to: .remove)
    directories[path]?.perform(.remove(name), at: time)
  }

  /// - Returns: The ticket for `unlock`.
  package mutating func lock(_ place: String) throws(FileError) -> Int {
    guard locks[place] == nil else {
      throw FileError(.locked(holder: "another opener of this disk"), .lock, path: place)
    }
    lastTicket += 1
    locks[place] = lastTicket
    return lastTicket
  }

  package mutating func unlock(_ place: String, ticket: Int) {
    if locks[place] == ticket { locks[place] = nil }
  }
}

// MARK: - Crashes

extension DiskContents {
  /// Handles a loss of power.
  package mutating func crash(
    at now: DiskTime, _ survival: CrashSurvival, _ generator: inout SplitMix64
  ) {
    for path in directories.keys.sorted() {
      // Includes files under names that programs see and under names that are durable.
      var all = files(in: path)
      directories[path]?.crash(at: now) { count in
        switch survival {
        case .synced: 0
        case .everything: count
        case .prefix, .sectors: generator.draw(below: count + 1)
        }
      }
      all.merge(files(in: path)) { _, durable in durable }
      for name in all.keys.sorted() { all[name]?.crash(at: now, survival, &generator) }
    }
    loseProcess()
  }

  /// Handles the end of the process alone. Everything that was written can still be read, synced or
  /// not. Changes that a failed sync has lost are still never written.
  package mutating func loseProcess() { locks = [:] }

  /// Applies the changes that completed syncs have made durable.
  package mutating func settle(by now: DiskTime) {
    for path in directories.keys.sorted() {
      directories[path]?.settle(by: now)
      for file in files(in: path).values { file.settle(by: now) }
    }
  }

  /// Has what programs see, durably, and shares no file with this disk.
  func image() -> DiskContents {
    var image = self
    image.loseProcess()
    image.directories = directories.mapValues { directory in
      DirectoryContents(directory.names.mapValues { FileContents($0.bytes, number: $0.number) })
    }
    return image
  }
}
