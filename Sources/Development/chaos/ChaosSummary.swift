import AionOutput
import ClusterRig
import Foundation
import StoreRig

/// The figures of a run.
struct ChaosSummary: Encodable {
  struct Fault: Encodable {
    var kind: String
    var text: String
    var beganAfterSeconds: Double
    var seconds: Double
    /// The longest time without an acknowledged write during the fault.
    var longestSilenceMilliseconds: Double
  }

  /// Times without an acknowledged write that are longer than a healthy group's.
  struct Outages: Encodable {
    var aboveMilliseconds: Double
    var count: Int
    var longestMilliseconds: Double
    var totalMilliseconds: Double
  }

  var seed: UInt64
  var operations: Int
  var acknowledgedWrites: Int
  var unknown: Int
  /// The errors of those operations, and their counts.
  var complaints: [String: Int]
  var keyClients: [KeyClientReport]
  var faults: [Fault]
  var outages: Outages
  /// Of the machine, apart from the group.
  var longestSyncMilliseconds: Double
  var latestWakeMilliseconds: Double
  /// nil: all checks have passed.
  var violation: String?
  /// 0, or nil when there is a violation: some may be lost.
  var lost: Int?
  var store: StoreTrial.Outcome?

  init(_ report: Chaos.Report, seed: UInt64, outageAbove limit: Duration) {
    self.seed = seed
    operations = report.trial.operations
    acknowledgedWrites = report.trial.writes
    unknown = report.trial.unknown
    complaints = report.trial.complaints
    keyClients = report.trial.keyClients
    faults = report.faults.map { fault in
      Fault(
        kind: fault.kind.rawValue, text: fault.text,
        beganAfterSeconds: fault.time.lowerBound.milliseconds / 1_000,
        seconds: (fault.time.upperBound - fault.time.lowerBound).milliseconds / 1_000,
        longestSilenceMilliseconds: fault.silence.milliseconds)
    }
    let longer = report.trial.outages(above: limit)
    outages = Outages(
      aboveMilliseconds: limit.milliseconds, count: longer.count,
      longestMilliseconds: report.trial.silences.first?.milliseconds ?? 0,
      totalMilliseconds: longer.reduce(.zero, +).milliseconds)
    longestSyncMilliseconds = report.stalls.sync.milliseconds
    latestWakeMilliseconds = report.stalls.wake.milliseconds
    violation = report.trial.violation
    lost = report.trial.violation == nil ? 0 : nil
  }

  func json() throws -> String { try jsonText() }

  /// Printed in place of the figures when a fault did not have its expected result.
  static func json(of failure: any Error, seed: UInt64) throws -> String {
    struct Failed: Encodable {
      var seed: UInt64
      var failure: String
    }
    return try Failed(seed: seed, failure: "\(failure)").jsonText()
  }
}

// MARK: - For people

extension ChaosSummary {
  var text: String {
    let above = Self.text(outages.aboveMilliseconds)
    var lines = ["fault            times  longest without a write"]
    for kind in Set(faults.map(\.kind)).sorted() {
      let those = faults.filter { $0.kind == kind }
      let longest = those.map(\.longestSilenceMilliseconds).max() ?? 0
      lines.append(
        kind.padding(toLength: 16, withPad: " ", startingAt: 0)
          + String(repeating: " ", count: max(1, 6 - "\(those.count)".count))
          + "\(those.count)  \(Self.text(longest))")
    }
    lines += [""] + keyClientLines
    lines += [
      "",
      "operations     \(operations), of them \(acknowledgedWrites) acknowledged writes",
      "unknown        \(unknown)",
    ]
    for (complaint, count) in complaints.sorted(by: { $0.key < $1.key }) {
      lines.append("               \(count) \(complaint)")
    }
    lines += [
      "faults         \(faults.count)",
      "outages        \(outages.count) above \(above), "
        + "\(Self.text(outages.totalMilliseconds)) in all",
      "no write for   \(Self.text(outages.longestMilliseconds)) at most",
      "machine        an fsync took \(Self.text(longestSyncMilliseconds)) at most, and a thread "
        + "woke \(Self.text(latestWakeMilliseconds)) late",
    ]
    if let store { lines.append("store          \(store)") }
    if let violation {
      return (lines + ["FAILED, seed \(seed)", violation]).joined(separator: "\n")
    }
    return (lines + ["lost           0"]).joined(separator: "\n")
  }

  private var keyClientLines: [String] {
    func line(_ kind: String, _ cells: [String]) -> String {
      kind.padding(toLength: 16, withPad: " ", startingAt: 0)
        + cells.map { String(repeating: " ", count: max(1, 14 - $0.count)) + $0 }.joined()
    }
    return [line("client", ["acknowledged", "refused", "unknown", "reads"])]
      + keyClients.map { client in
        let counts = [client.acknowledged, client.refused, client.unknown, client.reads]
        return line(client.kind, counts.map { "\($0)" })
      }
  }

  private static func text(_ milliseconds: Double) -> String {
    "\(Int(milliseconds.rounded())) ms"
  }
}

extension Duration {
  fileprivate var milliseconds: Double { self / .milliseconds(1) }
}
