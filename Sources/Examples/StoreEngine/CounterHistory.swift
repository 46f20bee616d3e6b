/// Checks a history of rows that clients only read and add 1 to, answer by answer.
///
/// The values order such operations. So the history is linearizable if no sum is answered twice, no
/// answer is behind one that was given before its request, and none counts more than was sent.
public struct CounterHistory: Sendable {
  /// An operation that has been sent.
  public struct Ticket: Sendable {
    fileprivate let key: String
    fileprivate let isWrite: Bool
    fileprivate let floor: Int64
  }

  private struct Row {
    var highest: Int64 = 0
    var sent: Int64 = 0
    var sums: Set<Int64> = []
  }

  private var rows: [String: Row] = [:]
  /// The number of acknowledged writes.
  public private(set) var acknowledged = 0

  public init() {}

  /// The highest value that any answer has shown.
  public func highest(of key: String) -> Int64 { rows[key]?.highest ?? 0 }

  /// Call it before the request is sent.
  public mutating func begin(_ key: String, isWrite: Bool) -> Ticket {
    if isWrite { rows[key, default: Row()].sent += 1 }
    return Ticket(key: key, isWrite: isWrite, floor: highest(of: key))
  }

  /// - Returns: What is wrong with the reply; nil if it fits.
  public mutating func end(_ ticket: Ticket, with reply: RowReply) -> String? {
    let key = ticket.key
    guard case .value(let text) = reply else {
      if reply == .notLeader, ticket.isWrite { rows[key]?.sent -= 1 }
      return nil
    }
    let value = text.flatMap { Int64($0) } ?? 0
    rows[key, default: Row()].highest = max(highest(of: key), value)
    if value > rows[key]?.sent ?? 0 { return "row \(key) is \(value), more than was added" }
    guard ticket.isWrite else {
      return value < ticket.floor
        ? "a stale read: row \(key) is \(value) after \(ticket.floor)" : nil
    }
    acknowledged += 1
    guard rows[key]?.sums.insert(value).inserted == true, value > ticket.floor else {
      return "a lost write: row \(key) becomes \(value) again"
    }
    return nil
  }
}
