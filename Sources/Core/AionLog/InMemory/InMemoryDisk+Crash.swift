import AionModel
import Synchronization

extension InMemoryDisk {
  /// Which unsynced changes survive a power loss.
  package enum Survival: Hashable, Sendable {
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

  /// Lets the power fail in the next sync, once `operationCount` has reached this number.
  package func crashInSync(after operations: Int) {
    state.withLock { state in
      state.faults.operationsBeforeCrash = max(0, operations - state.operationCount)
      state.faults.crashesOnlyInSync = true
    }
  }

  /// Simulates a power loss and a restart. Locks and faults are gone. Files that are open keep
  /// naming the old bytes.
  package func crash(_ survival: Survival = .synced) {
    let rule: (kind: CrashSurvival, seed: UInt64) =
      switch survival {
      case .synced: (.synced, 0)
      case .everything: (.everything, 0)
      case .prefix(let seed): (.prefix, seed)
      case .sectors(let seed): (.sectors, seed)
      }
    state.withLock { state in
      var generator = SplitMix64(seed: rule.seed)
      state.contents.crash(at: .zero, rule.kind, &generator)
      state.restart()
    }
  }
}

extension InMemoryDisk.State {
  mutating func restart() {
    faults = InMemoryDisk.Faults()
    interruption = nil
  }
}
