@testable import AionPlane

extension InMemoryControlPlane {
  /// Ends the loops of the examples. Only this file may use a name that is not public.
  func endWatches() { feed.close() }
}
