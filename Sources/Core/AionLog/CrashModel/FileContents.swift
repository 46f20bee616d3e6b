package import AionModel

/// The content of a file: what programs see, and what a loss of power would leave.
// Only its disk changes it, and only one thread at a time uses a disk.
package final class FileContents: @unchecked Sendable {
  package private(set) var bytes: [UInt8] = []
  package private(set) var durable: [UInt8] = []
  private var journal = ChangeJournal<FileChange>()
  /// Stands for the inode and the moment of creation. No other file of the disk has had it.
  package let number: UInt64

  package init(_ bytes: [UInt8] = [], number: UInt64) {
    self.bytes = bytes
    durable = bytes
    self.number = number
  }

  package enum FileChange: Sendable {
    case write(at: Int, [UInt8])
    case truncate(to: Int)
  }

  package var isSynced: Bool { journal.isEmpty }

  /// Copies what programs see, synced or not.
  package func read(into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount) -> ByteCount {
    let count = min(buffer.count, bytes.count - offset.bytes)
    guard count > 0 else { return .zero }
    bytes.withUnsafeBytes { source in
      buffer.copyMemory(from: .init(rebasing: source[offset.bytes..<(offset.bytes + count)]))
    }
    return ByteCount(count)
  }

  package func perform(_ change: FileChange, at time: DiskTime) {
    change.apply(to: &bytes)
    journal.note(change, at: time)
  }

  package func sync(begun: DiskTime, done: DiskTime, present: DiskTime) {
    settle(by: present)
    journal.noteSync(begun: begun, done: done)
  }

  /// Handles a failed sync: any change since the last sync may never reach the disk.
  package func forgetSome(_ generator: inout SplitMix64) { journal.forgetSome(&generator) }

  /// Applies the changes that completed syncs have made durable.
  func settle(by now: DiskTime) {
    for change in journal.takeDurable(by: now) { change.apply(to: &durable) }
  }

  /// Handles a crash. `survival` decides which unsynced changes remain.
  func crash(at now: DiskTime, _ survival: CrashSurvival, _ generator: inout SplitMix64) {
    settle(by: now)
    let unsynced = journal.takeUnsynced(by: now)
    switch survival {
    case .synced: break
    case .everything: for change in unsynced { change.apply(to: &durable) }
    case .prefix:
      let kept = generator.draw(below: unsynced.count + 1)
      for change in unsynced.prefix(kept) { change.apply(to: &durable) }
      if kept < unsynced.count { unsynced[kept].applyInPart(to: &durable, &generator) }
    case .sectors: for change in unsynced { change.applySomeSectors(to: &durable, &generator) }
    }
    bytes = durable
  }

  /// Changes bytes on the disk without a write.
  package func damage(_ change: (inout [UInt8]) -> Void) {
    change(&durable)
    bytes = durable
  }

  /// Gives it another content, durably.
  func replace(by content: [UInt8]) {
    journal = ChangeJournal()
    damage { $0 = content }
  }
}

/// Which unsynced changes remain after a crash.
package enum CrashSurvival: String, CaseIterable, Sendable {
  /// None.
  case synced
  /// All, as after the process alone was killed.
  case everything
  /// For each file and directory, the first changes; the last of them in part.
  case prefix
  /// For each change to a file, any of its sectors; for each directory, the first changes.
  case sectors
}

extension FileContents.FileChange {
  package static let sector = 512

  func apply(to bytes: inout [UInt8]) {
    switch self {
    case .write(let offset, let written): bytes.overwrite(at: offset, with: written[...])
    case .truncate(let size): bytes.resize(to: size)
    }
  }

  /// Writes whole sectors inside the file, and any number of bytes where the file grows.
  fileprivate func applyInPart(to bytes: inout [UInt8], _ generator: inout SplitMix64) {
    guard case .write(let offset, let written) = self else { return }
    var end = offset + generator.draw(below: written.count + 1)
    if end < bytes.count { end = max(offset, end / Self.sector * Self.sector) }
    bytes.overwrite(at: offset, with: written.prefix(end - offset))
  }

  fileprivate func applySomeSectors(to bytes: inout [UInt8], _ generator: inout SplitMix64) {
    guard case .write(let offset, let written) = self else {
      if generator.draw(below: 2) == 0 { apply(to: &bytes) }
      return
    }
    var position = offset
    while position < offset + written.count {
      let end = min((position / Self.sector + 1) * Self.sector, offset + written.count)
      if generator.draw(below: 2) == 0 {
        bytes.overwrite(at: position, with: written[(position - offset)..<(end - offset)])
      }
      position = end
    }
  }
}
