import AionInspection
import AionLog
import AionNode
import AionRaft
import AionServer
import Foundation

/// One store on a simulated disk, by a clock that only the test moves. It is opened embedded, or as
/// the lone member of a cluster.
final class TogetherStore {
  private(set) var disk = InMemoryDisk()
  /// A restore goes by the machine's clock, which must never pass this one.
  let clock = KeyClock(
    standingAt: WallTime(sinceEpoch: .seconds(WallTime.now.sinceEpoch.components.seconds + 86_400)))
  private let folder: String
  private var files = 0
  private var identity: LogIdentity?
  private var embedded: DurableControlPlane?
  private var member: ReplicatedControlPlane?

  init(in folder: String) {
    self.folder = folder
    disk.mark = 1
  }

  var plane: any ChangeSource & ClusterCatalog {
    if let embedded { return embedded }
    guard let member else { preconditionFailure("the store is closed") }
    return member
  }

  var isMember: Bool { member != nil }
  var state: ClusterSnapshot { embedded?.snapshot() ?? member?.snapshot() ?? ClusterSnapshot() }

  /// A disk's first opening is embedded, because that reads or draws its identity.
  func open(asMember: Bool) async throws {
    guard asMember, let identity else {
      let plane = try await DurableControlPlane.open(on: disk, clock: clock)
      embedded = plane
      self.identity = LogIdentity(
        cluster: plane.status().clusterID, replica: 1, nodeName: DurableConfiguration().nodeID.name)
      return
    }
    let configuration = ReplicaConfiguration(
      identity: identity, beginning: .join, tick: .milliseconds(5))
    let plane = try await ReplicatedControlPlane.open(
      at: "simulated disk", configuration: configuration, delegate: NoPeers(),
      simulated: (disk, clock))
    member = plane
    await untilWritable()
  }

  /// Returns at once while the disk is full.
  func untilWritable() async {
    guard disk.faults.capacity == nil else { return }
    while (try? await plane.propose(CommandBatch([]))) == nil { await Task.yield() }
    await sweep()
  }

  func close() async {
    await embedded.take()?.close()
    await member.take()?.close()
  }

  /// What the leader's timer does.
  func sweep() async { await (embedded?.expirer ?? member?.expirer)?.sweep() }

  func compact() async throws {
    _ = try await embedded?.compact()
    _ = try await member?.compact()
  }

  /// Saves a backup at a path.
  var backup: @Sendable (String) async throws -> Void {
    { [embedded, member] path in
      _ = try await embedded?.backup(to: path)
      _ = try await member?.backup(to: path)
    }
  }

  func newPath() -> String {
    files += 1
    return "\(folder)/\(files)"
  }

  /// The files as they are now, for the inspector.
  func directory() throws -> AionInspection.DataDirectory {
    let path = newPath()
    let image = disk.copy()
    for name in image.paths {
      let file = URL(filePath: path + name)
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
      try Data(image.contents(of: name) ?? []).write(to: file)
    }
    return try .withEntries(at: path)
  }

  // The store must be closed for these.

  func moveToCopy() {
    let mark = (disk.mark?.rawValue ?? 0) + 1
    disk = disk.copy()
    disk.mark = DirectoryMark(rawValue: mark)
  }

  func moveToEmptyDisk() {
    disk = InMemoryDisk()
    disk.mark = 1
    identity = nil
  }

  func move(toDirectory path: String) throws {
    moveToEmptyDisk()
    for name in try FileManager.default.subpathsOfDirectory(atPath: path).sorted() {
      if ["log", "snapshots"].contains(name) {
        _ = try disk.root.directory(name, creating: true)
        try disk.root.sync()
      } else if !name.hasPrefix("mark-") {
        let bytes = try Data(contentsOf: URL(filePath: "\(path)/\(name)"))
        disk.setContents(of: "/" + name, to: Array(bytes))
      }
    }
  }
}

private struct NoPeers: ReplicaDelegate {
  var keepsLastPassword: Bool { false }

  func send(_: [Envelope]) {}
  func leadershipChanged(_: NodeLeadership) {}
  func membershipChanged(_: Membership) {}
  func contactsChanged(_: [GroupRecord.Contact]) {}
  func refused(_: Refused) {}
  func warned(_: LogFault) {}
  func failed(_: NodeFault) {}
  func lostFiles(_: String) {}
  func noted(_: PlaneEvent) {}
  func askLeader(toExpire _: [MetadataRange]) {}
  func vet(_: CommandBatch) {}
  func vetBackup(of _: ClusterSnapshot) {}
  func noteScheduledBackup(at _: WallTime, isNew _: Bool) {}
}
