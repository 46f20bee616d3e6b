// The identity of a restored group begins with the second half of the identity of the group that it
// replaces. So every member knows its origin, whatever its release, and a refused hello tells it.

extension ClusterID {
  /// The identity of a group that is restored from this one.
  ///
  /// - Parameter random: Tells apart groups that are restored from the same one.
  package func restored(random: UInt64) -> ClusterID {
    ClusterID(rawValue << 64 | UInt128(random))
  }

  /// Of a restored group: the second half of its origin's identity; nil if its backup named none.
  package var origin: UInt64? { rawValue >> 64 == 0 ? nil : UInt64(rawValue >> 64) }

  /// Whether this group was restored from a backup or directory of the other one.
  package func wasRestored(from origin: ClusterID) -> Bool {
    self != origin && rawValue >> 64 == UInt128(UInt64(truncatingIfNeeded: origin.rawValue))
  }
}
