import AionCatalog
public import AionErrors
import AionLog
public import AionModel

/// One loss of power in a `CrashTest`: the operation that it interrupts, and what the disk keeps.
public struct CrashPoint: Sendable, CustomStringConvertible {
  /// Counts from 1. `CrashTest(only:)` takes it.
  public let number: Int
  /// The last log entry that was applied before the crash; zero for a crash during the opening.
  public internal(set) var acknowledged = LogIndex.zero
  /// Whether the program had returned without an error. All its work must then be there.
  public internal(set) var hasProgramReturned = false
  /// Nil if the power failed only after the close.
  var interrupted: FileError?

  let operationsBefore: Int
  let survival: InMemoryDisk.Survival

  init(_ number: Int) {
    let survivals: [InMemoryDisk.Survival] = [.synced, .everything, .sectors(seed: UInt64(number))]
    self.number = number
    operationsBefore = (number - 1) / survivals.count
    survival = survivals[(number - 1) % survivals.count]
  }

  public var description: String {
    let moment = interrupted.map(Self.words) ?? "after the close"
    let kept =
      switch survival {
      case .synced: "no unsynced write"
      case .everything: "all unsynced writes"
      case .prefix, .sectors: "some sectors of unsynced writes"
      }
    return "crash point \(number) (the power failed \(moment), after entry \(acknowledged); the "
      + "disk kept \(kept))"
  }

  /// An open segment is known by the temporary name under which it was created.
  private static func words(of cut: FileError) -> String {
    "at a \(cut.operation) of " + (cut.path.hasPrefix("/log/") ? "the log" : cut.path)
  }

  func requireAcknowledged(in state: ClusterSnapshot) throws(ClusterError) {
    // The opening has added an entry of its own.
    guard state.applied <= acknowledged else { return }
    throw .other(sqlState: "XX001", message: "the control plane has lost entry \(acknowledged)")
  }
}

/// The first crash point of a `CrashTest` at which the check has failed.
public struct CrashTestFailure: DescribedError {
  public let point: CrashPoint
  /// The error of the check.
  public let cause: any Error

  public var description: String {
    "the check failed at \(point). Repeat it with CrashTest(only: \(point.number)). \(cause)"
  }
}
