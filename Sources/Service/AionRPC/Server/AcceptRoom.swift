/// Decides whether a listener accepts another connection. Those that it does not accept wait with
/// the system, in the listener's backlog.
package struct AcceptRoom: Equatable, Sendable {
  private let limit: Int
  private var open = 0
  /// The listener wanted to accept, and has to wait.
  private var isHeld = false

  package init(limit: Int) { self.limit = limit }

  /// Whether the listener may accept now. If not, `ended` says when.
  package mutating func mayAccept() -> Bool {
    isHeld = open >= limit
    return !isHeld
  }

  package mutating func accepted() { open += 1 }

  /// - Returns: Whether the listener waits and may accept again.
  package mutating func ended() -> Bool {
    open -= 1
    guard isHeld, open < limit else { return false }
    isHeld = false
    return true
  }
}
