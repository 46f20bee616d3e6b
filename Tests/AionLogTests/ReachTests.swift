import AionLog
import AionModel
import AionRaft
import Testing

@Suite("A log that ends before it once did")
struct ReachTests {
  private static let limits = LogLimits(
    segmentSize: .kibibytes(1), preallocation: .kibibytes(1), growth: 512,
    maximumBatch: .kibibytes(64))

  /// Some segments with 20 entries, a batch each.
  private func written(isClosed: Bool) throws -> InMemoryDisk {
    let disk = InMemoryDisk()
    disk.mark = 11
    let (log, _) = try LogWorld.open(disk.root, limits: Self.limits)
    for index in UInt64(1)...20 { try log.write([LogWorld.entry(index, size: 60)]) }
    if isClosed { log.close() }
    #expect(segments(disk).count > 3)
    return disk.copy()
  }

  private func segments(_ disk: InMemoryDisk) -> [String] {
    disk.paths.filter { $0.hasSuffix(".log") }.sorted()
  }

  /// Removes what follows the last `count` batches' first byte of the newest segment.
  private func cutLastBatch(of disk: InMemoryDisk) throws {
    let newest = try #require(segments(disk).last)
    var offsets: [Int] = []
    var scanner = try LogScanner(disk.root, owner: LogWorld.identity.owner)
    while let event = try scanner.next() {
      if case .segment = event { offsets = [] }
      if case .batch(let header, _) = event { offsets.append(header.offset.bytes) }
    }
    var bytes = try #require(disk.contents(of: newest))
    let last = try #require(offsets.last)
    for place in last..<bytes.count { bytes[place] = 0 }
    disk.setContents(of: newest, to: bytes)
  }

  private func open(_ disk: InMemoryDisk) throws(LogFault) -> Recovered {
    try LogWorld.open(disk.root, limits: Self.limits).recovered
  }

  private func expectRefusal(_ disk: InMemoryDisk, file: String? = nil) throws {
    let fault = #expect(throws: LogFault.self) { try open(disk) }
    guard case .damaged(let damage) = fault else {
      Issue.record("expected damage, got \(fault.map { "\($0)" } ?? "nothing")")
      return
    }
    if let file { #expect("/" + damage.file == file) }
  }

  @Test("Without its newest segment it is refused where it was written, crash or not")
  func newestSegment() throws {
    for isClosed in [true, false] {
      let disk = try written(isClosed: isClosed)
      disk.removeFile(at: try #require(segments(disk).last))
      try expectRefusal(disk)
    }
  }

  @Test("A note of an entry that no log can reach is a damaged one, which opening passes over")
  func absurdIndex() throws {
    let disk = try written(isClosed: true)
    var forged = ForgedBytes(bytes: try #require(disk.contents(of: "/reach")))
    forged.put(UInt64.max, at: 56)
    forged.resign(at: 0, covered: forged.bytes.count)
    disk.setContents(of: "/reach", to: forged.bytes)
    let findings = try open(disk).report.damagedRecords.map(\.finding)
    #expect(findings == [.indexOutOfRange(LogIndex(.max))])
  }

  @Test("Without any segment, too")
  func emptied() throws {
    let disk = try written(isClosed: false)
    for segment in segments(disk) { disk.removeFile(at: segment) }
    try expectRefusal(disk)
  }

  @Test("One that was closed must have its last batch; after a crash nothing tells of that")
  func lastBatch() throws {
    let closed = try written(isClosed: true)
    try cutLastBatch(of: closed)
    try expectRefusal(closed, file: segments(closed).last)
    let crashed = try written(isClosed: false)
    try cutLastBatch(of: crashed)
    #expect(try open(crashed).entries.count == 19)
  }

  /// As a member does that checks its files after each write.
  ///
  /// - Returns: The number of entries that were synced.
  @discardableResult
  private func writeAndFollow(on disk: InMemoryDisk) -> Int {
    disk.mark = 11
    guard let (log, _) = try? LogWorld.open(disk.root, limits: Self.limits) else { return 0 }
    return (UInt64(1)...8).count { index in
      defer { try? log.advancedReach?.writeAsSecond(in: disk.root) }
      return (try? log.write([LogWorld.entry(index, size: 60)])) != nil
    }
  }

  @Test("Once `reach` has followed, a lost last batch is refused after a crash, too")
  func followed() throws {
    let disk = InMemoryDisk()
    writeAndFollow(on: disk)
    disk.crash()
    try cutLastBatch(of: disk)
    try expectRefusal(disk, file: segments(disk).last)
  }

  @Test("A copy that has `reach` from a later moment than its segment raises no alarm")
  func followedCopy() throws {
    let disk = InMemoryDisk()
    writeAndFollow(on: disk)
    try cutLastBatch(of: disk)
    disk.mark = 12
    #expect(try open(disk).report.missingEnd == nil)
  }

  @Test("It follows only what is synced, and only if that has advanced")
  func followsSynced() throws {
    let (log, _) = try LogWorld.open(InMemoryLogDirectory())
    #expect(log.advancedReach == nil)
    try log.append(entries: LogWorld.entries(1...2))
    #expect(log.advancedReach == nil)
    try log.sync()
    #expect(log.advancedReach?.last == 2)
  }

  @Test("No power cut while it follows causes a refusal or a finding")
  func followedPowerCuts() throws {
    for operations in 0... {
      let seed = UInt64(operations)
      let survivals: [InMemoryDisk.Survival] = [
        .synced, .everything, .prefix(seed: seed), .sectors(seed: seed),
      ]
      for survival in survivals {
        let disk = InMemoryDisk()
        disk.faults.operationsBeforeCrash = operations
        let synced = writeAndFollow(on: disk)
        guard disk.interruption != nil else { return }
        disk.crash(survival)
        let recovered = try open(disk)
        #expect(recovered.entries.count >= synced, "operation \(operations), \(survival)")
        #expect(recovered.report.damagedRecords == [], "operation \(operations), \(survival)")
      }
    }
  }

  @Test("A copy is opened, and says what it lacks; from then on it is as long as it is")
  func copy() throws {
    let disk = try written(isClosed: true)
    disk.removeFile(at: try #require(segments(disk).last))
    disk.mark = 12
    let recovered = try open(disk)
    let missing = try #require(recovered.report.missingEnd)
    #expect(missing.after == recovered.entries.last?.index)
    #expect(try open(disk).report.missingEnd == nil)
    disk.removeFile(at: try #require(segments(disk).last))
    try expectRefusal(disk)
  }

  @Test("A copy that has no entry left is refused")
  func emptyCopy() throws {
    let disk = try written(isClosed: false)
    for segment in segments(disk) { disk.removeFile(at: segment) }
    disk.mark = 12
    try expectRefusal(disk)
  }

  @Test("Names in upper case, as a FAT file system gives them back, are no empty directory")
  func upperCase() throws {
    let disk = try written(isClosed: true)
    for name in ["/identity", "/identity.copy"] {
      let bytes = try #require(disk.contents(of: name))
      disk.removeFile(at: name)
      disk.setContents(of: name.uppercased(), to: bytes)
    }
    let before = disk.paths.filter { $0 != "/LOCK" }
    try expectRefusal(disk, file: "/IDENTITY")
    #expect(disk.paths.filter { $0 != "/LOCK" } == before)
  }

  @Test("What 0.1.0 wrote has no such file, and opens; a damaged one is made anew")
  func withoutOne() throws {
    let disk = try written(isClosed: true)
    disk.removeFile(at: "/reach")
    #expect(try open(disk).report.damagedRecords == [])
    disk.setContents(of: "/reach", to: Array(repeating: 7, count: 72))
    #expect(try open(disk).report.damagedRecords.map(\.file) == ["reach"])
    #expect(try open(disk).report.damagedRecords == [])
  }

  @Test("A bit flipped anywhere in the file keeps nothing shut")
  func everyBit() throws {
    let disk = try written(isClosed: true)
    let bytes = try #require(disk.contents(of: "/reach"))
    #expect(bytes.count == 72)
    for place in 0..<bytes.count * 8 {
      var changed = bytes
      changed[place / 8] ^= 1 << (place % 8)
      disk.setContents(of: "/reach", to: changed)
      #expect(try open(disk).entries.count == 20, "bit \(place)")
      disk.setContents(of: "/reach", to: bytes)
    }
  }
}

@Suite("Damage that a snapshot covers")
struct CoveredDamageTests {
  private static let limits = LogLimits(
    segmentSize: .kibibytes(1), preallocation: .kibibytes(1), growth: 512,
    maximumBatch: .kibibytes(64))

  /// 20 entries, each batch with a hard state, and a snapshot of the first `covered` entries.
  private func written(covered: UInt64) throws -> InMemoryDisk {
    let disk = InMemoryDisk()
    disk.mark = 11
    let (log, _) = try LogWorld.open(disk.root, limits: Self.limits)
    for index in UInt64(1)...20 {
      let state = HardState(term: 1, vote: 1, commit: LogIndex(index - 1))
      try log.write([LogWorld.entry(index, size: 60)], hardState: state)
    }
    let metadata = SnapshotMetadata(
      position: LogPosition(term: 1, index: LogIndex(covered)), membership: Membership(voters: [1]))
    let writer = try log.snapshots.write(
      SnapshotDescription(metadata: metadata, catalogVersion: 3))
    try writer.append(records: LogWorld.payload(100), count: 1)
    _ = try writer.finish(digest: SnapshotDigest(rawValue: 1))
    return disk.copy()
  }

  /// Where each entry's batch stands.
  private func places(_ disk: InMemoryDisk) throws -> [(file: String, offset: Int)] {
    var places: [(String, Int)] = []
    var file = ""
    var scanner = try LogScanner(disk.root, owner: LogWorld.identity.owner)
    while let event = try scanner.next() {
      if case .segment(let name, _) = event { file = "/" + name }
      if case .batch(let header, _) = event { places.append((file, header.offset.bytes)) }
    }
    return places
  }

  @Test("It keeps no directory shut, and damage behind the snapshot does")
  func everyBatch() throws {
    let disk = try written(covered: 12)
    let whole = try LogWorld.open(disk.copy().root, limits: Self.limits).recovered
    #expect(whole.entries.map(\.index) == (13...20).map { LogIndex($0) })
    for (place, batch) in try places(disk).enumerated() {
      let damaged = disk.copy()
      var bytes = try #require(damaged.contents(of: batch.file))
      bytes[batch.offset + 40] ^= 1
      damaged.setContents(of: batch.file, to: bytes)
      let index = place + 1
      if index < 12 {
        let recovered = try LogWorld.open(damaged.root, limits: Self.limits).recovered
        #expect(recovered.entries == whole.entries, "entry \(index)")
        #expect(recovered.hardState == whole.hardState, "entry \(index)")
      } else if index > 12, index < 20 {
        #expect(throws: LogFault.self, "entry \(index)") {
          try LogWorld.open(damaged.root, limits: Self.limits)
        }
      }
    }
  }
}
