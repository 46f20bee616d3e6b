import AionModel
import AionRaft
import Testing

@Suite("Entries that are only on the disk")
struct EvictionTests {
  private func mark(_ index: LogIndex) -> SnapshotMetadata {
    SnapshotMetadata(position: LogPosition(term: 1, index: index), membership: .voters(1, 2, 3))
  }

  /// The leader has entries 1 to 7, and has evicted those up to 5. Member 3 has entry 1.
  private func evictingGroup() throws -> TestGroup {
    var group = try TestGroup.led(voters: 3)
    group.isolated = [3]
    try group.propose(1, "a", "b", "c", "d", "e", "f")
    group.settle()
    group[1].core.evict(through: mark(5))
    return group
  }

  private func reconnect(_ group: inout TestGroup) throws {
    group.isolated = []
    try group.tick(1)
    group.settle()
  }

  private func stored(
    after index: LogIndex, through last: LogIndex, in group: TestGroup
  ) -> EntryLog {
    var log = EntryLog(after: index == .zero ? .zero : mark(index).position)
    for entry in group[1].disk.entries where entry.index > index && entry.index <= last {
      log.append(entry)
    }
    return log
  }

  @Test("Evicted entries leave the memory, and are still kept")
  func evicting() throws {
    let core = try evictingGroup()[1].core
    #expect(core.firstIndex == 6)
    #expect(core.firstKeptIndex == 1)
    #expect(core.wantedEntries == nil)
    #expect(core.newestEntries(through: 7, after: 2, within: .kibibytes(1)) == 2)
  }

  @Test("A follower that lacks evicted entries waits for them, and needs no snapshot")
  func reloading() throws {
    var group = try evictingGroup()
    try reconnect(&group)
    #expect(group[1].core.wantedEntries?.after == .zero)
    #expect(group[1].core.wantedEntries?.through == mark(5).position)
    #expect(group[3].core.applied == 1)
    let entries = stored(after: .zero, through: 5, in: group)
    group[1].core.reload(entries)
    group.settle()
    #expect(group[3].appliedCommands == ["a", "b", "c", "d", "e", "f"])
    #expect(group[1].core.snapshot.position == .zero)
    #expect(group[1].core.wantedEntries == nil)
  }

  @Test(
    "A follower gets a snapshot if the disk lacks its entries", arguments: [2, 5] as [LogIndex])
  func missing(upTo index: LogIndex) throws {
    var group = try evictingGroup()
    try reconnect(&group)
    let entries = stored(after: index, through: 5, in: group)
    group[1].core.reload(entries)
    group.settle()
    try reconnect(&group)
    #expect(group[3].disk.snapshot == mark(7))
  }

  @Test("Entries that do not meet those in memory are ignored")
  func stale() throws {
    var group = try evictingGroup()
    try reconnect(&group)
    let before = group[1].core
    let entries = stored(after: .zero, through: 4, in: group)
    group[1].core.reload(entries)
    #expect(group[1].core == before)
  }

  @Test("Nothing is evicted while a follower waits")
  func waiting() throws {
    var group = try evictingGroup()
    try reconnect(&group)
    group[1].core.evict(through: mark(6))
    #expect(group[1].core.firstIndex == 6)
  }

  @Test(
    "Evicted entries are given up like those in memory", arguments: 1...7 as ClosedRange<UInt64>)
  func forgetting(through number: UInt64) throws {
    let index = LogIndex(number)
    var core = try evictingGroup()[1].core
    core.forget(through: mark(index))
    core.checkInvariants()
    #expect(core.firstKeptIndex == index.next)
    #expect(core.firstIndex == max(6, index.next))
  }

  @Test("A follower that lacks older entries than the evicted ones gets a snapshot without a read")
  func tooOld() throws {
    var group = try evictingGroup()
    group[1].takeSnapshot()
    group[1].core.compact(through: 2)
    try reconnect(&group)
    #expect(group[3].disk.snapshot == mark(7))
    #expect(group[1].core.wantedEntries == nil)
  }

  @Test("A snapshot that evicted entries follow is sent once they are read, and not written anew")
  func olderSnapshot() throws {
    var group = try evictingGroup()
    group[1].core.snapshotTaken(mark(3))
    group[1].core.compact(through: 3)
    try reconnect(&group)
    #expect(group[1].core.wantedEntries?.after == 3)
    let entries = stored(after: 3, through: 5, in: group)
    group[1].core.reload(entries)
    group.settle()
    #expect(group[3].disk.snapshot == mark(3))
    #expect(group[3].core.applied == 7)
  }

  @Test("A core that restarts in place keeps its evicted entries")
  func restarting() throws {
    let leader = try evictingGroup()[1]
    let core = try leader.core.restarted(
      hardState: leader.disk.hardState, writtenBefore: 8, seed: 2, isRecovering: false)
    #expect(core.firstKeptIndex == 1)
    #expect(core.firstIndex == 6)
  }
}
