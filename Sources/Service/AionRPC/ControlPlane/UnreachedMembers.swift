import AionModel

/// The members that one call has failed to reach, so that its error can name them all.
struct UnreachedMembers {
  /// More would bury the first.
  private static let limit = 7

  private var reasons: [(address: Address, text: String)] = []

  /// - Returns: The error, with the reasons of the other members after its own.
  mutating func adding(_ error: ClusterError, at address: Address) -> ClusterError {
    guard case .unreachable(let reason) = error else { return error }
    reasons.removeAll { $0.address == address }
    reasons.insert((address, reason), at: 0)
    return .unreachable(reason: reasons.prefix(Self.limit).map(\.text).joined(separator: "; "))
  }
}
