/// The faults of a simulation, and the actions of its operators that are injected like faults.
public enum FaultKind: String, Hashable, Sendable, CaseIterable {
  // Messages
  case loss, delay, duplication, reordering
  // Paths between members
  case partition
  case oneWayPartition = "one-way-partition"
  case clog
  // Processes and their clocks
  case crash
  case crashOfAll = "crash-of-all"
  case pause
  case clockDrift = "clock-drift"
  case clockJump = "clock-jump"
  // Disks, without loss of data
  case tornWrite = "torn-write"
  case slowSync = "slow-sync"
  case failedSync = "failed-sync"
  case failedWrite = "failed-write"
  case readError = "read-error"
  case fullDisk = "full-disk"
  // Disks that lose synced data: of a minority only
  case bitRot = "bit-rot"
  case misdirectedWrite = "misdirected-write"
  case wipe
  // Operators
  case membership, transfer, compaction
  // Answers to clients
  case lostAnswer = "lost-answer"
  // Connections, also without a crash; last, so that the numbers of the others stay
  case brokenConnection = "broken-connection"

  /// The faults that cut paths.
  static let cutting: [FaultKind] = [.partition, .oneWayPartition]

  /// The mean time between two injections at intensity `rare`; nil for a fault that is a property
  /// of every message, operation or clock.
  var meanPause: Span? {
    switch self {
    case .loss, .delay, .duplication, .reordering, .clockDrift, .tornWrite, .lostAnswer: nil
    case .crash: .seconds(8)
    case .crashOfAll: .seconds(25)
    case .partition, .oneWayPartition, .clog, .pause, .slowSync: .seconds(10)
    case .brokenConnection: .seconds(5)
    case .clockJump, .transfer, .compaction: .seconds(8)
    case .failedSync, .failedWrite, .readError, .fullDisk: .seconds(15)
    case .bitRot, .misdirectedWrite, .wipe: .seconds(20)
    case .membership: .seconds(8)
    }
  }

  /// The number of the fault's random generator. It never changes, so that a seed always gives the
  /// same run.
  var concern: UInt64 { UInt64(Self.allCases.firstIndex(of: self) ?? 0) + 100 }
}

/// How often a fault occurs in a world.
public enum Intensity: Int, Hashable, Sendable, Comparable, CaseIterable {
  case off, rare, frequent, heavy

  public static func < (left: Intensity, right: Intensity) -> Bool {
    left.rawValue < right.rawValue
  }

  /// Chooses one of four values, the mildest first.
  func choose<Value>(_ values: (Value, Value, Value, Value)) -> Value {
    switch self {
    case .off: values.0
    case .rare: values.1
    case .frequent: values.2
    case .heavy: values.3
    }
  }
}
