import AionSimulation
import Synchronization

func simulate<MyWorkload: Workload>(_: MyWorkload.Type) -> (SweepReport, Scenario?) {
  let report = MyWorkload.sweep(seeds: 1...20) { Scenario(seed: $0, isLite: true) }
  let smallest = report.failures.first.map { MyWorkload.shrink($0.scenario).scenario }
  return (report, smallest)
}

/// How a sum goes wrong.
protocol SumFlaw: Sendable {
  static func digest(of sum: UInt64) -> UInt128
  static var limit: UInt64 { get }
}

extension SumFlaw {
  static func digest(of sum: UInt64) -> UInt128 { UInt128(sum) }
  static var limit: UInt64 { .max }
}

enum Flawless: SumFlaw {}

enum Hashing: SumFlaw {
  static func digest(of sum: UInt64) -> UInt128 { UInt128(UInt(bitPattern: sum.hashValue)) }
}

/// No flaw: the program sets the salt before it runs the state machine.
enum Configured: SumFlaw {
  static let salt = Mutex<UInt128>(0)
  static func digest(of sum: UInt64) -> UInt128 { UInt128(sum) + salt.withLock { $0 } }
}

enum Overflowing: SumFlaw { static let limit: UInt64 = 3 }

/// Counts its commands.
struct SumMachine<Flaw: SumFlaw>: StateMachine {
  var view: UInt64 = 0

  init() {}
  init(_ view: UInt64) { self.view = view }

  static func decode(_ bytes: [UInt8]) -> UInt64 { 1 }

  mutating func apply(_ command: UInt64, at index: LogIndex) -> Result<UInt64, ClusterError> {
    view += command
    return .success(view)
  }

  func advance(to index: LogIndex) {}

  func change(
    by command: UInt64, at index: LogIndex, to outcome: Result<UInt64, ClusterError>
  ) -> UInt64? { view }

  static func summary(of view: UInt64) -> StateSummary {
    StateSummary(
      digest: SnapshotDigest(rawValue: Flaw.digest(of: view)), counts: [.init("sums", 1)])
  }

  static func encode(
    _ view: UInt64, write: ([UInt8], Int) throws(LogFault) -> Void
  ) throws(LogFault) {
    var writer = WireWriter()
    writer.string(1, "\(view)")
    try write(writer.bytes, 1)
  }

  static func decode(
    at index: LogIndex, next: () throws(NodeFault) -> [UInt8]?
  ) throws(NodeFault) -> UInt64 {
    var sum: UInt64 = 0
    while let chunk = try next() {
      sum = UInt64(String(decoding: chunk.dropFirst(2), as: UTF8.self)) ?? 0
    }
    return sum
  }
}

struct SumWorkload<Flaw: SumFlaw>: Workload {
  typealias Machine = SumMachine<Flaw>

  static var name: String { "sum" }

  init(seed: UInt64) {}

  func next(
    for client: ClientID, at now: WallTime, _ generator: inout SplitMix64
  ) -> Request<UInt64, Void> {
    .write(1, encoded: [8, 1], isRepeatable: false)
  }

  func answer(_ query: Void, from view: UInt64) -> UInt64 { view }
  func note(_ operation: Operation<UInt64, Void>, _ ending: Ending<UInt64, UInt64>) -> Complaint? {
    nil
  }
  func complaint(about view: UInt64) -> String? { view > Flaw.limit ? "\(view) is too much" : nil }
  func finalComplaint(about view: UInt64) -> Complaint? { nil }
}
