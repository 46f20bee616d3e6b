import AionLog
import AionModel
import AionRaft
import Testing

@Suite("A disk that has lost some sectors of a segment")
struct BadSectorTests {
  private static let limits = LogLimits(
    segmentSize: .kibibytes(64), preallocation: .zero, growth: .zero,
    maximumBatch: .kibibytes(64))
  private static let count: UInt64 = 160
  private static let page = 4096

  private struct Batch {
    var path: String
    var place: Range<ByteCount>
    var index: UInt64
  }

  private let disk = InMemoryDisk()
  private let batches: [Batch]

  /// Three segments of a founder, an entry in each batch.
  init() throws {
    var group = GroupRecord(incarnation: 5, founders: [1, 2, 3])
    for replica in [1, 2, 3] as [ReplicaID] {
      _ = group.learn(.init(replica, Incarnation(replica.rawValue + 4)))
    }
    group.isIntroduced = true
    let (log, _) = try Log.open(
      disk.root, as: LogWorld.identity, beginning: group, limits: Self.limits)
    let state = HardState(term: 1, vote: 1)
    for index in 1...Self.count {
      try log.write([LogWorld.entry(index, size: 1_000)], hardState: state)
    }
    log.close()
    var (found, path): ([Batch], String) = ([], "")
    var scanner = try LogScanner(disk.root, owner: LogWorld.identity.owner, limits: Self.limits)
    while let event = try scanner.next() {
      if case .segment(let name, _) = event { path = "/" + name }
      guard case .batch(let header, let batch) = event, let entry = batch.entries.first else {
        continue
      }
      found.append(
        Batch(
          path: path, place: header.offset..<(header.offset + header.totalLength),
          index: entry.index.rawValue))
    }
    batches = found
    #expect(Set(found.map(\.path)).count == 3 && found.count == Int(Self.count))
  }

  /// The entries that can be read, and the damaged places.
  private func read(_ disk: InMemoryDisk) throws -> (entries: [UInt64], damages: [LogDamage]) {
    var (entries, damages): ([UInt64], [LogDamage]) = ([], [])
    var scanner = try LogScanner(disk.root, owner: LogWorld.identity.owner, limits: Self.limits)
    while damages.count < 10 {
      do throws(LogFault) {
        guard let event = try scanner.next() else { break }
        if case .batch(_, let batch) = event { entries += batch.entries.map(\.index.rawValue) }
      } catch {
        guard case .damaged(let damage) = error else { throw error }
        damages.append(damage)
        _ = try scanner.passDamage()
      }
    }
    return (entries, damages)
  }

  private func lose(_ pages: Range<Int>, of path: String) -> InMemoryDisk {
    let damaged = disk.copy()
    damaged.faults.badSectors = [
      path: ByteCount(pages.lowerBound * Self.page)..<ByteCount(pages.upperBound * Self.page)
    ]
    return damaged
  }

  @Test("Only the batches in them are lost", arguments: [5..<6, 3..<5, 1..<2])
  func inside(pages: Range<Int>) throws {
    for path in Set(batches.map(\.path)) {
      let damaged = lose(pages, of: path)
      let range = try #require(damaged.faults.badSectors[path])
      let (entries, damages) = try read(damaged)
      let intact = batches.filter { $0.path != path || !$0.place.overlaps(range) }
      #expect(entries == intact.map(\.index), "\(path)")
      #expect(damages.count == 1 && damages.first.map { "/" + $0.file } == path, "\(damages)")
    }
  }

  @Test("Without the header of a segment, the others are read")
  func header() throws {
    for path in Set(batches.map(\.path)) {
      let (entries, damages) = try read(lose(0..<1, of: path))
      #expect(entries == batches.filter { $0.path != path }.map(\.index), "\(path)")
      #expect(damages.count == 1, "\(damages)")
    }
  }

  @Test("A member of a group keeps what lies before them")
  func opening() throws {
    let path = try #require(batches.last?.path)
    let damaged = lose(5..<6, of: path)
    let range = try #require(damaged.faults.badSectors[path])
    let lost = try #require(batches.first { $0.path == path && $0.place.overlaps(range) })
    let (_, recovered) = try Log.open(
      damaged.root, as: LogWorld.identity, successor: 100, limits: Self.limits)
    #expect(recovered.entries.last?.index.rawValue == lost.index - 1)
  }

  /// A copy of the disk with a snapshot through `index`.
  private func withSnapshot(at index: UInt64) throws -> InMemoryDisk {
    let whole = disk.copy()
    let (log, _) = try Log.open(whole.root, as: LogWorld.identity, limits: Self.limits)
    try log.write([], hardState: HardState(term: 1, vote: 1, commit: LogIndex(index)))
    let position = LogPosition(term: 1, index: LogIndex(index))
    let metadata = SnapshotMetadata(position: position, membership: Membership(voters: [1, 2, 3]))
    let writer = try log.snapshots.write(SnapshotDescription(metadata: metadata, catalogVersion: 3))
    try writer.append(records: LogWorld.payload(100), count: 1)
    _ = try writer.finish(digest: SnapshotDigest(rawValue: 1))
    return whole.copy()
  }

  @Test("Nothing is lost with them if a snapshot has what they had")
  func covered() throws {
    let damaged = try withSnapshot(at: 100)
    let path = try #require(batches.first { $0.index == 80 }?.path)
    #expect(path != batches[0].path)
    damaged.faults.badSectors = [path: 20_480..<24_576]
    let (_, recovered) = try Log.open(damaged.root, as: LogWorld.identity, limits: Self.limits)
    #expect(recovered.entries.map(\.index.rawValue) == Array(101...Self.count))
    #expect(recovered.report.coveredDamage.count == 1)
  }

  @Test("A segment that was sealed without them is intact when the disk can read them again")
  func readableAgain() throws {
    let damaged = try withSnapshot(at: Self.count)
    damaged.faults.badSectors = [try #require(batches.last?.path): 4_096..<8_192]
    let (log, first) = try Log.open(damaged.root, as: LogWorld.identity, limits: Self.limits)
    #expect(first.report.coveredDamage.count == 1)
    let later = Array(Self.count + 1...Self.count + 70)
    for index in later { try log.write([LogWorld.entry(index, size: 1_000)]) }
    log.close()

    let healed = damaged.copy()
    healed.faults.badSectors = [:]
    #expect(try read(healed).damages == [])
    let (_, second) = try Log.open(healed.root, as: LogWorld.identity, limits: Self.limits)
    #expect(second.entries.map(\.index.rawValue) == later)
  }
}
