/// The refusals of the state machine for which `ClusterError` has no case. It is a released public
/// enum and gains none, so each of them is a `ClusterError.other`. Match one by its constant:
///
///     do { … } catch { guard case Refusals.reservedDatabase = error else { throw error } }
///
/// A new refusal is a constant in an extension, in the file of its command. Its SQLSTATE is the
/// next free one of the class ZA (ZA001, ZA002, …), which the SQL standard leaves to products.
///
/// NEVER CHANGE THE TEXT OF A RELEASED REFUSAL, nor how it shows a value. If a write with a session
/// is refused, the session stores code and text in the replicated state, and they go into its
/// digest. Members of two releases that word a refusal differently would no longer have the same
/// state. For better words, add another refusal, and use it only from a new feature level on.
public enum Refusals {
  /// The group has not reached the feature level that a command needs.
  public static let needsFeatureLevel = NamedRefusal(
    "0A000",  // feature_not_supported, which servers also answer to requests that they do not know
    beginning: "this needs feature level "
  ) { (level: (needed: FeatureLevel, current: FeatureLevel)) in
    "\(level.needed), the group is at \(level.current); once every member runs this release, "
      + "raise it with aionctl upgrade --apply"
  }

  /// The ids 0 and 1 have the same meaning in every cluster, so no database is restored under them.
  public static let reservedDatabase = NamedRefusal("42939") { (id: DatabaseID) in
    "database \(id) is another one in each cluster; restore it under a new id"
  }

  /// A stored value is not of the type of its `Keyspace`, or a value has no form in JSON.
  public static let invalidValue = NamedRefusal("22P02", beginning: "invalid value: ") {
    (reason: String) in reason
  }

  /// Whether only the state machine refuses with this code, in this release or a later one. Such a
  /// refusal is the outcome of a log entry.
  package static func isOfStateMachine(_ sqlState: String) -> Bool {
    sqlState.hasPrefix("ZA") || sqlState == reservedDatabase.sqlState
      || sqlState == invalidValue.sqlState
  }
}

/// A kind of `ClusterError.other`: a pattern for `catch` and `switch`, and a function that makes
/// the error from its detail.
public struct NamedRefusal<Detail>: Sendable {
  /// The code that the error has, also for SQL clients.
  public let sqlState: String
  private let beginning: String
  private let ending: String
  private let text: @Sendable (Detail) -> String

  /// - Parameters:
  ///   - beginning: The start of the message. It tells the refusal from others with the same code;
  ///     a refusal with a code of its own needs none.
  ///   - ending: The same for the end of the message.
  package init(
    _ sqlState: String, beginning: String = "", ending: String = "",
    text: @escaping @Sendable (Detail) -> String
  ) {
    self.sqlState = sqlState
    self.beginning = beginning
    self.ending = ending
    self.text = text
  }

  /// The error with this detail in its message.
  public func callAsFunction(_ detail: Detail) -> ClusterError {
    .other(sqlState: sqlState, message: beginning + text(detail) + ending)
  }

  /// Whether the error is this refusal, with any detail.
  public static func ~= (refusal: Self, error: any Error) -> Bool {
    guard case .other(refusal.sqlState, let message)? = error as? ClusterError else { return false }
    return message.hasPrefix(refusal.beginning) && message.hasSuffix(refusal.ending)
  }
}

extension ClusterError {
  /// The group has not reached the feature level that a command needs.
  public static func needsFeatureLevel(
    _ needed: FeatureLevel, current: FeatureLevel
  ) -> ClusterError {
    Refusals.needsFeatureLevel((needed, current))
  }
}
