import AionInspection
import AionLog
import AionServer
import Foundation

// What happens to the stored data, and what the tools do with it.
extension TogetherRun {
  var dataSteps: [TogetherStep] {
    [
      .init("an undo", 16, undoOne), .init("an undo of many", 3, undoMany),
      .init("an undo of money that was passed on", 3, undoPassedOn),
      .init("20 overlapping undos", 3, undoOverlapping),
      .init("an undo beside writers", 4, undoBesideWriters),
      .init("the history", 2, readHistory), .init("a watch", 5, watch),
      .init("a restart", 4, restart), .init("a crash", 4, crash), .init("a full disk", 4, fillDisk),
      .init("a compaction", 2, compact), .init("a backup", 3, { _ = try await self.backUp() }),
      .init("a restore", 1, restore), .init("a copy", 1, copy), .init("a move", 2, move),
    ]
  }

  // MARK: Undo

  private func undoOne() async throws {
    guard !model.changes.isEmpty else { return }
    try await undo(changeAt: model.changes.count - 1 - below(min(model.changes.count, 8)))
  }

  /// The account in the middle has its old balance again, and was still written since.
  private func undoPassedOn() async throws {
    let middle = below(4)
    try await transfer(from: (middle + 3) % 4, to: middle)
    try await transfer(from: middle, to: (middle + 1) % 4)
    try await undo(changeAt: model.changes.count - 2)
  }

  private func undo(changeAt place: Int) async throws {
    let change = model.changes[place]
    var undone = model
    undone.undo(changeAt: place, now: now)
    do {
      try await undo(change.index...change.index, under: change.prefix)
      model = undone
    } catch Refusals.duplicate {
      try require(undone.hasJobsOfOneRank, equals: true, "whether the undo makes a duplicate")
    }
    try await compare()
  }

  /// The model does not predict which transactions go back, but none may be split.
  private func undoMany() async throws {
    let prefix = pick(["account/", "fs/"])
    let indexes = model.changes.filter { $0.prefix == prefix }.map(\.index)
    guard !indexes.isEmpty else { return }
    let ends = [pick(indexes), pick(indexes)].sorted()
    try await undo(ends[0]...ends[1], under: prefix)
    try await adoptKeys(under: prefix)
    try await undo(ends[0]...ends[1], under: prefix)
    try await compare()
    model.forgetChanges()
  }

  /// Each selects some transactions, and some of the undos before it.
  private func undoOverlapping() async throws {
    let prefix = pick(["account/", "account/", "fs/"])
    var indexes: [LogIndex] = []
    for _ in 0..<2 + below(2) {
      if prefix == "fs/" { try await createFile() } else { try await transfer() }
      indexes.append(store.state.applied)
    }
    for _ in 0..<20 {
      let ends = [pick(indexes), pick(indexes)].sorted()
      try await undo(ends[0]...ends[1], under: prefix)
      if store.state.applied > indexes[indexes.count - 1] { indexes.append(store.state.applied) }
      try await adoptKeys(under: prefix)
    }
    model.forgetChanges()
  }

  /// Between the plan and its commit, others add to the counter, and one may also put it.
  private func undoBesideWriters() async throws {
    try await createFile()
    let place = model.changes.count - 1
    let index = model.changes[place].index
    let plan = try await plan(of: index...index, under: "fs/")
    let isPut = below(2) == 0
    try await createFile()
    if isPut {
      let count = model.entries[TogetherModel.fileCount]?.value ?? 0
      try await plane.put(count, at: TogetherModel.fileCount, in: Self.everything)
    }
    let failure = await failure { try await plan.write(to: plane) }
    try require(failure != nil, equals: isPut, "whether the undo fails (\(failure as Any))")
    if isPut { model.forgetChanges() } else { model.undo(changeAt: place, now: now) }
    try await compare()
  }

  private func adoptKeys(under prefix: String) async throws {
    let stored = try await storedEntries()
    model.entries = model.entries.filter { !$0.key.hasPrefix(prefix) }
      .merging(stored.filter { $0.key.hasPrefix(prefix) }) { $1 }
    try checkInvariants()
  }

  private func undo(_ entries: ClosedRange<LogIndex>, under prefix: String) async throws {
    let plan = try await plan(of: entries, under: prefix)
    guard plan.partial.isEmpty else { return }
    try await plan.write(to: plane, because: below(2) == 0 ? nil : "a ticket")
  }

  private func plan(
    of entries: ClosedRange<LogIndex>, under prefix: String
  ) async throws -> UndoPlan {
    let selection = ChangeSelection(
      from: .index(entries.lowerBound), through: .index(entries.upperBound))
    let changes = try SelectedChanges(
      of: range(under: prefix), in: store.directory(), selection, now: now)
    let plan = try await UndoPlan(of: changes, on: plane)
    note(
      "\(entries) under \(prefix), splitting \(plan.partial), skipping \(plan.skips.map(\.reason))")
    return plan
  }

  private func range(under prefix: String) -> MetadataRange {
    MetadataRange(under: MetadataKey(database: .cluster, bytes: Array(prefix.utf8)))
  }

  /// The changes, applied to the oldest state, must give the present keys.
  private func readHistory() async throws {
    try await compare()
    var options = KeyHistory.Options()
    options.includesUndecided = true
    var history = try KeyHistory(
      of: [range(under: "")], in: store.directory(), ChangeSelection(), options)
    var values = Dictionary(
      uniqueKeysWithValues: history.state.metadata(prefix: []).entries.map { ($0.key, $0.value) })
    while let step = try history.next() {
      for edit in step.edits {
        try require(edit.old?.value, equals: values[edit.key.bytes], "the old value in the history")
        values[edit.key.bytes] = edit.new?.value
      }
    }
    let present = store.state.metadata(prefix: []).entries.map { ($0.key, $0.value) }
    try require(values, equals: Dictionary(uniqueKeysWithValues: present), "the history's end")
  }

  private func watch() async throws {
    let listing = try await plane.metadata(prefix: []).entries.map {
      (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
    }
    let index = try await plane.put(0, at: "watched", in: Self.everything)
    var own = watcher.take() ?? TogetherWatcher(on: plane)
    var wanted = Dictionary(uniqueKeysWithValues: listing)
    wanted["watched"] = "0"
    try require(await own.values(through: index), equals: wanted, "the watcher's copy")
    watcher = own
  }

  // MARK: Faults

  private func reopen(after change: () async throws -> Void) async throws {
    noteKinds()
    watcher = nil
    await store.close()
    try await change()
    try await store.open(asMember: below(2) == 0)
  }

  private func restart() async throws {
    try await reopen { store.clock.advance(by: .seconds(below(10))) }
  }

  /// The power fails during a transfer, which may or may not survive.
  private func crash() async throws {
    store.disk.crashInSync(after: store.disk.operationCount)
    let failure = await self.failure(of: transfer)
    try await reopen { store.disk.crash(.sectors(seed: random.next())) }
    guard failure != nil else { return }
    let stored = try await storedEntries().filter { $0.key.hasPrefix("account/") }
    let changed = stored.filter { model.entries[$0.key] != $0.value }
    guard !changed.isEmpty else { return }
    try require(changed.count, equals: 2, "the number of accounts that a crash has changed")
    model.entries.merge(changed) { $1 }
    model.forgetChanges()
  }

  private func failure(of call: () async throws -> Void) async -> (any Error)? {
    do { try await call() } catch { return error }
    return nil
  }

  /// Only a call that meets an overdue key may fail, and none may show one.
  private func fillDisk() async throws {
    // The store deletes old files to make room.
    model.forgetChanges()
    store.disk.faults.capacity = .zero
    while (try? await plane.put(0, at: "filler", in: Self.everything)) != nil {}
    if below(2) == 0 { try await reopen {} }
    store.clock.advance(by: .seconds(below(10)))
    if below(2) == 0 { await store.sweep() }
    let before = model.entries
    model.expire(at: now)
    for key in before.keys.sorted() {
      let value = try? await [
        key.hasPrefix("job/")
          ? plane.get(key, from: Keyspace<Job>(""))?.rank : plane.get(key, from: Self.everything)
      ]
      if value == nil, model.entries[key] == nil { continue }
      try require(value, equals: [model.entries[key]?.value], "\(key) on a full disk")
    }
    _ = try await backUp()
    _ = try await export()
    store.disk.faults.capacity = nil
    await store.untilWritable()
  }

  private func compact() async throws {
    try await store.compact()
    model.forgetChanges()
  }

  // MARK: Copies

  /// Reads it as a restore, `snapshot verify` and the schedule of backups do.
  private func backUp() async throws -> String {
    let (path, digest) = (store.newPath(), store.state.digest)
    try await store.backup(path)
    for kept in [SnapshotDecoder.Kept.all, .allButKeys, .nothing] {
      let read = try CatalogBackup(path: path, keeping: kept).snapshot.digest
      try require(read, equals: digest, "the digest of a backup")
    }
    return path
  }

  /// The ids that are drawn after the backup must not come again.
  private func restore() async throws {
    // An export cannot list a sequence that the backup lacks.
    issued.insert(try await plane.next(NumberSequence("file")))
    let (backup, directory) = (try await backUp(), store.newPath())
    for _ in 0..<40 { issued.insert(try await plane.next(NumberSequence("file"))) }
    try await reopen {
      try await DurableControlPlane.restore(backup, into: directory, trustsClock: true)
      try store.move(toDirectory: directory)
    }
    model.forgetChanges()
  }

  private func copy() async throws {
    try await reopen { store.moveToCopy() }
    model.forgetChanges()
  }

  private func export() async throws -> String {
    var export: [UInt8] = []
    try await KeyExport(under: MetadataKey(database: .cluster, bytes: []), on: plane)
      .write { export += $0 }
    let path = store.newPath()
    try Data(export).write(to: URL(filePath: path))
    return path
  }

  /// Into an empty store, by export and import.
  private func move() async throws {
    let file = try ExportFile(at: await export())
    try await reopen { store.moveToEmptyDisk() }
    try await KeyImport(file, into: .cluster, on: plane).write(to: plane)
    try require(store.state.indexRecords.count, equals: 2, "the indexes of an export")
    model.shop = nil
    model.forgetChanges()
  }
}
