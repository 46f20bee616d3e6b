package import AionModel

/// A request to a node that executes fragments (aion.v1.FragmentRequest).
package enum FragmentRequest: Hashable, Sendable {
  /// Executes a fragment. Its timeout is that of the `Request` around it.
  case execute(FragmentPlan, FragmentRuntimeOptions)
  case cancel(FragmentName)
}

/// The answer (aion.v1.FragmentAnswer), after the chunks of the result.
package enum FragmentAnswer: Hashable, Sendable {
  /// The fragment was executed; with the length of its result.
  case done(ByteCount)
  case refused(ClusterError)
}

extension Request {
  /// The value that means no timeout.
  static let longestTimeout = Duration.milliseconds(Int64(UInt32.max))
}
