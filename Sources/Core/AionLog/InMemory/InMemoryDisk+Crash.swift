import AionModel
import Synchronization

extension InMemoryDisk {
  /// Which unsynced changes survive a power loss.
  public enum Survival: Hashable, Sendable {
    /// None.
    case synced
    /// All, as after a kill of the process.
    case everything
    /// The first changes of every file and directory; the seed decides how many. The next change of
    /// a file is kept in part: by sectors inside the file, and by bytes where the file grew.
    case prefix(seed: UInt64)
    /// Any sectors of every change of a file, and the first changes of every directory; the seed
    /// decides which.
    case sectors(seed: UInt64)
  }

  /// Simulates a power loss and a restart. Locks and faults are gone. Files that are open keep
  /// naming the old bytes.
  public func crash(_ survival: Survival = .synced) {
    state.withLock { $0.crash(survival) }
  }

  static let sector = 512
}

extension InMemoryDisk.State {
  mutating func crash(_ survival: InMemoryDisk.Survival) {
    var generator = SplitMix64(seed: survival.seed)
    for path in directories.keys.sorted() {
      directories[path]?.settle(survival, &generator)
    }
    for number in files.keys.sorted() {
      files[number]?.settle(survival, &generator)
    }
    let named = Set(directories.values.flatMap { $0.names.values })
    files = files.filter { named.contains($0.key) }
    faults = InMemoryDisk.Faults()
    interruption = nil
    locks = [:]
  }
}

extension InMemoryDisk.Survival {
  fileprivate var seed: UInt64 {
    switch self {
    case .synced, .everything: 0
    case .prefix(let seed), .sectors(let seed): seed
    }
  }
}

extension InMemoryDisk.DirectoryNode {
  fileprivate mutating func settle(
    _ survival: InMemoryDisk.Survival, _ generator: inout SplitMix64
  ) {
    let kept: Int =
      switch survival {
      case .synced: 0
      case .everything: pending.count
      case .prefix, .sectors: generator.draw(through: pending.count)
      }
    for change in pending.prefix(kept) { change.apply(to: &durable) }
    pending = []
    names = durable
  }
}

extension InMemoryDisk.NameChange {
  func apply(to names: inout [String: Int]) {
    switch self {
    case .add(let name, let file): names[name] = file
    case .rename(let name, let newName): names[newName] = names.removeValue(forKey: name)
    case .remove(let name): names[name] = nil
    }
  }
}

extension InMemoryDisk.FileNode {
  fileprivate mutating func settle(
    _ survival: InMemoryDisk.Survival, _ generator: inout SplitMix64
  ) {
    switch survival {
    case .synced: break
    case .everything: durable = bytes
    case .prefix:
      let kept = generator.draw(through: pending.count)
      for change in pending.prefix(kept) { change.apply(to: &durable) }
      if kept < pending.count { pending[kept].applyInPart(to: &durable, &generator) }
    case .sectors:
      for change in pending { change.applySomeSectors(to: &durable, &generator) }
    }
    pending = []
    bytes = durable
  }
}

extension InMemoryDisk.FileChange {
  func apply(to bytes: inout [UInt8]) {
    switch self {
    case .write(let offset, let written): bytes.overwrite(at: offset, with: written[...])
    case .truncate(let size): bytes.resize(to: size)
    }
  }

  fileprivate func applyInPart(to bytes: inout [UInt8], _ generator: inout SplitMix64) {
    guard case .write(let offset, let written) = self else { return }
    var end = offset + generator.draw(through: written.count)
    if end < bytes.count { end = max(offset, end / InMemoryDisk.sector * InMemoryDisk.sector) }
    bytes.overwrite(at: offset, with: written.prefix(end - offset))
  }

  fileprivate func applySomeSectors(to bytes: inout [UInt8], _ generator: inout SplitMix64) {
    guard case .write(let offset, let written) = self else {
      if generator.draw(through: 1) == 1 { apply(to: &bytes) }
      return
    }
    var position = offset
    while position < offset + written.count {
      let boundary = (position / InMemoryDisk.sector + 1) * InMemoryDisk.sector
      let end = min(boundary, offset + written.count)
      if generator.draw(through: 1) == 1 {
        bytes.overwrite(at: position, with: written[(position - offset)..<(end - offset)])
      }
      position = end
    }
  }
}

extension SplitMix64 {
  /// A random number from 0 to `bound`. The bias is below 2^-40 for the bounds that tests use.
  fileprivate mutating func draw(through bound: Int) -> Int { Int(next() % UInt64(bound + 1)) }
}
