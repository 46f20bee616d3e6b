import AionLog
import AionModel
import AionNode

/// Opens the data directory of a process, and reads its identity.
enum DataDirectory {
  /// - Parameters:
  ///   - mustExist: Refuses an empty directory.
  ///   - syncs: Records the duration of each file sync; nil: not measured.
  static func open(
    at path: String, mustExist: Bool = false, syncs: SyncHistogram? = nil
  ) throws(NodeFault) -> PosixLogDirectory {
    do throws(FileError) {
      let directory = try PosixLogDirectory(
        path: path, creating: !mustExist, syncs: syncs, reserve: DescriptorReserve())
      let names = mustExist ? try directory.names() : []
      guard !mustExist || names.contains("identity") || names.contains("identity.copy") else {
        throw FileError(.notFound, .open, path: path + "/identity")
      }
      return directory
    } catch {
      throw .log(.file(error))
    }
  }

  /// The identity in a directory; nil when there is none.
  static func identity(at path: String) throws(NodeFault) -> LogIdentity? {
    let directory: PosixLogDirectory
    do throws(FileError) {
      directory = try PosixLogDirectory(path: path, creating: false)
    } catch {
      if error.kind == .notFound { return nil }
      throw .log(.file(error))
    }
    do throws(LogFault) { return try LogIdentity.read(from: directory) } catch {
      throw .log(error)
    }
  }

  /// The identity in the directory, or a new one when it has none.
  static func identity(
    of directory: PosixLogDirectory, for node: NodeID
  ) throws(NodeFault) -> LogIdentity {
    let written: LogIdentity?
    do throws(LogFault) { written = try LogIdentity.read(from: directory) } catch {
      throw .log(error)
    }
    if let written {
      guard written.nodeName == node.name else {
        throw .otherNode(found: written.nodeName, expected: node.name)
      }
      return written
    }
    guard !Restoration.isInterrupted(at: directory.path) else {
      let path = directory.child(Restoration.folderName)
      throw .log(.file(FileError(.exists, .create, path: path)))
    }
    return LogIdentity(
      cluster: ClusterID(.random(in: 1...UInt128.max)), replica: 1, nodeName: node.name)
  }
}
