public import AionCluster

extension InMemoryControlPlane {
  /// Ends the loops of a release's examples, which are built outside of the package.
  public func endWatches() { feed.close() }
}
