/// Whether a shard takes writes and, if something is wrong with it, why, since when, and what to do
/// (Docs/Operating/Monitoring.md).
package struct ShardCondition: Hashable, Sendable, CustomStringConvertible {
  /// The worst first.
  package enum State: String, CaseIterable, Sendable {
    /// It takes no writes.
    case unavailable
    /// It takes writes, and bears fewer failures than it should, or cannot be mended.
    case degraded
    /// It takes writes, but for a moment. This is no problem.
    case changing
    case serving
  }

  package var state = State.serving
  /// Nil if all is well, and for a cause of a later release.
  package var cause: Cause?
  /// The cause in words.
  package var text = ""
  /// For how long the present leader of the control plane has seen the cause; nil if it has no
  /// beginning that the leader watches.
  package var duration: Duration?
  package var remedy: Remedy?

  package static let roomAdvice = "add a node or free some space; aionctl nodes shows the disks"

  package init() {}

  package init(_ cause: Cause, _ text: String, for duration: Duration? = nil, advice: Remedy? = nil)
  {
    state = cause.state
    self.cause = cause
    self.text = text
    self.duration = duration
    remedy = advice
  }

  package var advice: String? { remedy?.description }
  package var seconds: Int? { duration.map { max(0, Int($0.components.seconds)) } }

  /// Such as "unavailable for 25 s".
  package var description: String { state.rawValue + (seconds.map { " for \($0) s" } ?? "") }
}
