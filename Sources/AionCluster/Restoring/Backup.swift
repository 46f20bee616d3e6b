package import AionCatalog
import AionLog
package import AionModel
import AionNode
import AionRaft

/// A state to found a new group with.
struct Backup: Sendable {
  var snapshot: ClusterSnapshot
  var savedAt: WallTime?
  /// Data that may be missing, a sentence each.
  var doubts: [String] = []
}

extension Backup {
  /// Reads a file of `aionctl snapshot save`, the data directory of a member, or a snapshot out of
  /// one.
  init(from source: String) throws(ClusterError) {
    let isDirectory = try ClusterError.naming(source) { () throws(FileError) in
      try PosixLogFile.isDirectory(source)
    }
    if isDirectory {
      self.init(try Survivors(in: [source]))
    } else {
      let file = try CatalogBackup(path: source)
      self.init(snapshot: file.snapshot, savedAt: file.savedAt)
    }
  }

  init(_ survivors: Survivors) {
    snapshot = survivors.snapshot
    savedAt = survivors.time
    doubts = survivors.doubts
  }
}

extension ClusterError {
  /// Runs `body`, and turns its error into a refusal that names the path.
  static func naming<Answer, Failure: Error & CustomStringConvertible>(
    _ path: String, _ body: () throws(Failure) -> Answer
  ) throws(ClusterError) -> Answer {
    do throws(Failure) { return try body() } catch {
      let reason = error.description
      throw .other(
        sqlState: "58030", message: reason.contains(path) ? reason : "\(path): \(reason)")
    }
  }
}

extension CatalogBackup {
  /// Reads a file of `aionctl snapshot save`, or a snapshot out of a data directory.
  package init(path: String) throws(ClusterError) {
    if let snapshot = try CatalogBackup(snapshotAt: path) {
      self = snapshot
      return
    }
    let bytes = try ClusterError.naming(path) { () throws(FileError) in
      try PosixLogFile.contents(of: path)
    }
    do throws(ClusterError) { try self.init(decoding: bytes) } catch {
      throw .unusableBackup("\(path): \(error.message)")
    }
  }

  /// Nil if the file is no snapshot out of a data directory.
  private init?(snapshotAt path: String) throws(ClusterError) {
    let file = try ClusterError.naming(path) { () throws(FileError) in
      try PosixLogFile(reading: path)
    }
    let found = try ClusterError.naming(path) { () throws(LogFault) in
      try SnapshotReader<PosixLogDirectory>(file: file)
    }
    guard let reader = found else { return nil }
    let state = try ClusterError.naming(path) { () throws(NodeFault) in
      try ClusterState.read(reader, decoding: ClusterSnapshot.decodeOnThreads)
    }
    let time = reader.description.createdAt
    self.init(state, savedAt: time == .epoch ? nil : time, cluster: nil)
  }
}
