/// Why a group of processes cannot run, or does not behave as expected.
public enum RigFailure: Error, Hashable, Sendable, CustomStringConvertible {
  case noPort
  case noSuchNode(Int)
  /// A process ended unexpectedly; with the end of its log.
  case ended(node: Int, status: Int32, log: String)
  /// Something did not happen in time; with the last observed state.
  case impatient(String, seen: String)
  case refused(String)
  /// The group did not behave as expected.
  case unexpected(String)
  case system(String)

  public var description: String {
    switch self {
    case .noPort: "the system gives no free port on loopback"
    case .noSuchNode(let number): "there is no node \(number)"
    case .ended(let node, let status, let log): "node \(node) ended with \(status):\n\(log)"
    case .impatient(let what, let seen): "\(what) did not happen in time; seen last: \(seen)"
    case .refused(let reason): "refused: \(reason)"
    case .unexpected(let what): what
    case .system(let reason): reason
    }
  }
}
