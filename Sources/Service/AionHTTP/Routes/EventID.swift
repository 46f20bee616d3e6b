package import AionModel
import AionText

/// What tells a member's log from all others, in the ids of events.
///
/// A cluster that is bootstrapped again from the same list has the same id, and counts its indexes
/// from 1 again. But its members have new random incarnations. So the name of a log is the
/// cluster's id, with the incarnation of one of the first two members mixed into each half. One
/// half is enough to recognise it, because a member gets a new incarnation when it recovers from
/// corruption.
package struct LogName: Sendable {
  private let cluster: ClusterID
  private let incarnations: [Incarnation]

  /// - Parameter incarnations: Of the first members, by ascending ID.
  package init(of cluster: ClusterID, incarnations: [Incarnation]) {
    self.cluster = cluster
    self.incarnations = incarnations
  }

  /// Nil while the member starts or closes.
  var text: String? {
    guard let first = incarnations.first else { return nil }
    let second = incarnations.dropFirst().first ?? first
    let marks = UInt128(first.rawValue) << 64 | UInt128(second.rawValue)
    return "\(ClusterID(cluster.rawValue ^ marks))"
  }

  func matches(_ text: String) -> Bool {
    guard let marks = UInt128(text, radix: 16).map({ $0 ^ cluster.rawValue }) else { return false }
    let halves = [UInt64(marks >> 64), UInt64(truncatingIfNeeded: marks)]
    // Below feature level 8, a member of release 0.9.0 names only the cluster.
    return marks == 0 || incarnations.contains { halves.contains($0.rawValue) }
  }
}

/// The value of the header `Last-Event-ID`, and the position of a long poll.
struct EventID {
  let log: String
  let index: LogIndex

  init(_ log: String, _ index: LogIndex) {
    self.log = log
    self.index = index
  }

  init(_ text: String, complaint: String = "Last-Event-ID must be the id of an event") throws {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, let number = try Form<UInt64>.long.read(.text(String(parts[1]))) else {
      throw Problem.invalid("\(complaint), unchanged")
    }
    self.init(String(parts[0]), LogIndex(number))
  }

  var text: String { "\(log)-\(index.rawValue)" }
  var line: String { "id: \(text)\n" }
}
