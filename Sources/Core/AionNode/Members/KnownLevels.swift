import AionModel

/// What the other members have reported lately: their feature levels, and whether they recover.
struct KnownLevels {
  private struct Report {
    var replica: ReplicaID
    var level: FeatureLevel
    var isRecovering: Bool
    var tick: Int
  }

  private var reports: [Report] = []
  private var now = 0

  mutating func tick() { now += 1 }

  mutating func note(_ level: FeatureLevel, of replica: ReplicaID, isRecovering: Bool) {
    let report = Report(replica: replica, level: level, isRecovering: isRecovering, tick: now)
    if let place = reports.firstIndex(where: { $0.replica == replica }) {
      reports[place] = report
    } else {
      reports.append(report)
    }
  }

  /// Forgets a member that is out of reach: it may return with another release.
  mutating func forget(_ replica: ReplicaID) { reports.removeAll { $0.replica == replica } }

  /// Whether a member said in its last message that it has lost data. It does not vote then.
  func isRecovering(_ replica: ReplicaID) -> Bool {
    reports.contains { $0.replica == replica && $0.isRecovering }
  }

  /// The level that a member has reported within the last `timeout` ticks; nil if there is none.
  func level(of replica: ReplicaID, within timeout: Int) -> FeatureLevel? {
    guard let report = reports.first(where: { $0.replica == replica }), now - report.tick <= timeout
    else { return nil }
    return report.level
  }
}
