import AionLog
import AionModel
import AionRaft
import Testing

@Suite("A damaged snapshot whose entries the log may lack")
struct LostSnapshotTests {
  /// A log of term 1 with the entries 1 to 5, of which 2 are committed, and a damaged snapshot.
  private func opened(
    founders: [ReplicaID], snapshot: LogPosition, isHeaderDamaged: Bool = false
  ) throws -> (log: Log<InMemoryLogDirectory>, recovered: Recovered) {
    var group = GroupRecord(incarnation: 5, founders: founders)
    for replica in founders { _ = group.learn(.init(replica, 5)) }
    group.isIntroduced = true
    let written = InMemoryDisk()
    let log = try Log.open(
      written.root, as: LogWorld.identity, beginning: group, limits: LogWorld.limits
    ).log
    try log.write(LogWorld.entries(1...5), hardState: HardState(term: 2, commit: 2))
    let metadata = SnapshotMetadata(position: snapshot, membership: Membership(voters: founders))
    let writer = try log.snapshots.write(SnapshotDescription(metadata: metadata, catalogVersion: 3))
    try writer.append(records: LogWorld.payload(100), count: 1)
    _ = try writer.finish(digest: SnapshotDigest(rawValue: 1))
    let disk = written.copy()
    let path = try #require(disk.paths.first { $0.hasSuffix(".snap") })
    var bytes = try #require(disk.contents(of: path))
    bytes[isHeaderDamaged ? 30 : bytes.count - 30] ^= 1
    disk.setContents(of: path, to: bytes)
    return try Log.open(
      disk.root, as: LogWorld.identity, beginning: group, successor: 6, limits: LogWorld.limits)
  }

  @Test(
    "A member of several recovers, unless its log is known to have the snapshot's entries",
    arguments: [
      (2, 9, false, true), (2, 4, false, true), (1, 4, true, true), (1, 4, false, false),
      (1, 2, true, false),
    ] as [(Term, LogIndex, Bool, Bool)])
  func inAGroup(term: Term, index: LogIndex, isHeaderDamaged: Bool, isLoss: Bool) throws {
    let (log, recovered) = try opened(
      founders: [1, 2, 3], snapshot: LogPosition(term: term, index: index),
      isHeaderDamaged: isHeaderDamaged)
    #expect((log.group?.recovery != nil) == isLoss)
    #expect(recovered.report.setAside.count == (isLoss ? 1 : 0))
    #expect(recovered.entries.count == 5)
  }

  @Test("A lone member refuses one beyond the end of its log, and passes over another")
  func alone() throws {
    #expect(throws: LogFault.self) {
      try opened(founders: [1], snapshot: LogPosition(term: 1, index: 9))
    }
    let report = try opened(
      founders: [1], snapshot: LogPosition(term: 1, index: 5), isHeaderDamaged: true
    ).recovered.report
    #expect(report.damagedSnapshots.count == 1)
  }
}
