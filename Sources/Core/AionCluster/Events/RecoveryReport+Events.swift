import AionLog
import AionModel

extension RecoveryReport {
  /// What the opening has worked around; empty if the directory was as it should be.
  package var events: [PlaneEvent] {
    var events: [PlaneEvent] = []
    func warn(of damages: [LogDamage], _ message: String) {
      events += damages.map {
        PlaneEvent(
          .warning, message, ["file": $0.file, "after": "\($0.after)", "reason": "\($0.finding)"])
      }
    }
    if let tornTail {
      events.append(
        PlaneEvent(
          .notice,
          "the log ended in an incomplete batch, which was dropped: a crash interrupted the write, "
            + "or the file was cut", ["file": tornTail.file, "after": "\(tornTail.after)"]))
    }
    warn(of: damagedRecords, "a small file was damaged; it has been written again")
    let other = usedSpare == nil ? "an older" : "the spare"
    warn(of: damagedSnapshots, "a snapshot is damaged; \(other) one is used")
    warn(of: coveredDamage, "the log is damaged; the newest snapshot has the lost entries")
    warn(of: lost, "log entries are lost; this member recovers them from the other members")
    if let missingEnd {
      warn(of: [missingEnd], "this copy of the data directory lacks the end of the log")
    }
    if let usedSpare {
      events.append(
        PlaneEvent(
          .warning, "the state was read from the spare snapshot; check the disk",
          ["entry": "\(usedSpare)"]))
    }
    if isCopy {
      events.append(
        PlaneEvent(.notice, "the data directory is a copy, and lacks what its original wrote since")
      )
    }
    return events
  }
}
