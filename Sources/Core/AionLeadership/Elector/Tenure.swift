package import AionModel

/// The group that a leader of the control plane leads, and since when. Hosts are checked against
/// it. An embedded control plane has none of these.
package struct Tenure: Sendable {
  package var cluster: ClusterID?
  /// The first index of this leadership. Without it, there are no timelines.
  package var termStart: LogIndex?
  /// Random for each founding of a group, and the same on its members and on copies of them.
  package var foundingNumber: UInt64?

  package init() {}
}
