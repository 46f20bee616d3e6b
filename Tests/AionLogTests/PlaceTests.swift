import AionLog
import AionModel
import Testing

@Suite("Directories whose inodes change")
struct PlaceTests {
  /// A directory on an overlay, which has other inodes at each mount.
  private struct Overlay: LogDirectory {
    var base: InMemoryLogDirectory
    var mount: UInt64

    var path: String { base.path }

    func names() throws(FileError) -> [String] { try base.names() }
    func directory(_ name: String, creating: Bool) throws(FileError) -> Overlay {
      Overlay(base: try base.directory(name, creating: creating), mount: mount)
    }
    func create(_ name: String) throws(FileError) -> InMemoryLogFile { try base.create(name) }
    func open(_ name: String, for access: FileAccess) throws(FileError) -> InMemoryLogFile {
      try base.open(name, for: access)
    }
    func rename(_ name: String, to newName: String) throws(FileError) {
      try base.rename(name, to: newName)
    }
    func remove(_ name: String) throws(FileError) { try base.remove(name) }
    func sync() throws(FileError) { try base.sync() }
    func lock(_ name: String) throws(FileError) -> InMemoryLock { try base.lock(name) }
    func mark(of name: String) -> DirectoryMark? {
      birth(of: name).map { DirectoryMark($0.rawValue + mount << 8) }
    }
    func birth(of name: String) -> DirectoryMark? { base.mark(of: name) }
  }

  @Test("Other inodes with the same times of birth are no copy; other times are one")
  func overlay() throws {
    var group = GroupRecord(incarnation: 5, founders: [1, 2])
    for replica in [1, 2] as [ReplicaID] { _ = group.learn(.init(replica, 5)) }
    group.isIntroduced = true
    let disk = InMemoryDisk()
    for (mount, mark) in [(1, 1), (2, 1), (3, 1), (4, 2)] as [(UInt64, DirectoryMark)] {
      disk.mark = mark
      let log = try Log.open(
        Overlay(base: disk.root, mount: mount), as: LogWorld.identity, beginning: group,
        limits: LogWorld.limits
      ).log
      try log.noticeCopy(as: 6, isMove: false)
      #expect((log.group?.recovery != nil) == (mark == 2), "mount \(mount)")
    }
  }
}
