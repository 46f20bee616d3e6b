/// What a client knows of a write that has ended.
package enum WriteResult: Sendable {
  case acknowledged
  /// It has not applied, and never will.
  case refused
  /// It may have applied, and may still apply.
  case unknown
}

/// The range in which the number of applied writes must lie.
///
/// For example, 10 writes were acknowledged before a read began, and 13 were begun before it ended,
/// of which one was refused. The read must then show 10 to 12. With 9 a write was lost or the read
/// is stale. With 13 a write has applied twice, or the refused one has applied.
package struct WriteBounds: Sendable {
  /// So many writes have applied for certain. Take it before a call, as the `floor` of its answer.
  package private(set) var least = 0
  /// The writes that were begun, and not refused.
  package private(set) var most = 0
  private var acknowledged = 0

  package init() {}

  package mutating func begin() { most += 1 }

  package mutating func end(_ result: WriteResult) {
    switch result {
    case .acknowledged:
      acknowledged += 1
      least = max(least, acknowledged)
    case .refused: most -= 1
    case .unknown: break
    }
  }

  /// Checks an answer that shows `count` writes. No later call may see fewer.
  package mutating func check(_ count: Int, floor: Int) throws {
    guard count >= floor else {
      throw WrongAnswer("an answer shows \(count) writes, but \(floor) had applied before")
    }
    guard count <= most else {
      throw WrongAnswer("an answer shows \(count) writes, but at most \(most) can have applied")
    }
    least = max(least, count)
  }
}
