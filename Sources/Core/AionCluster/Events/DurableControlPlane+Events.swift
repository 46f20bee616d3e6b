public import AionModel

extension DurableControlPlane {
  /// The events for the application's log: damage that the opening has worked around, a disk that
  /// fills up, the steps and errors of maintenance, and a failure.
  ///
  /// Each stream begins with the events since the opening, and ends when the control plane is
  /// closed. A reader that lags by more than 1,024 events loses the oldest.
  public func events() -> AsyncStream<PlaneEvent> { eventBoard.stream() }

  /// Waits until the storage fails. Returns if the control plane is closed first, or if the task is
  /// cancelled. A full disk is no failure, because writes work again once there is room.
  ///
  /// - Throws: `storageFailed`. Reads and `backup(to:)` still work then. To write again, close the
  ///   control plane and open it.
  public func untilFailed() async throws(ClusterError) {
    for await _ in events() where eventBoard.failure != nil { break }
    if let failure = eventBoard.failure { throw failure }
  }
}
