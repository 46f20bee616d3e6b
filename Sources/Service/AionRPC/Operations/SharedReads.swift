import AionCatalog
import AionModel

/// The linearizable reads that an event loop has received in one iteration. They share one call of
/// the service, and one state. The call begins after the last of them has arrived, so the state is
/// new enough for all.
package struct SharedReads {
  fileprivate typealias Read = (query: Query, answer: PendingAnswer)

  /// So many reads may wait for a state. Further ones call the service one by one, and so meet its
  /// own limit.
  package static let limit = 16_384

  /// The reads for the next call.
  fileprivate var next: [Read] = []
  /// Those, and the reads of calls in progress.
  fileprivate var count = 0
}

extension ServingLoop {
  /// Adds a read to the next call of the service.
  ///
  /// - Returns: false if too many reads wait, or if this thread is not the event loop.
  func share(_ query: Query, of service: some ControlPlaneService, answer: PendingAnswer) -> Bool {
    guard isCurrent, reads.count < SharedReads.limit else { return false }
    if reads.next.isEmpty { afterReading { self.requestState(of: service) } }
    reads.next.append((query, answer))
    reads.count += 1
    return true
  }

  private func requestState(of service: some ControlPlaneService) {
    let shared = reads.next
    reads.next = []
    reads.next.reserveCapacity(shared.count)
    let isBegun = service.snapshot(for: shared[0].query, .linearizable) { state in
      self.run(.call { self.answer(shared, from: state) })
    }
    if !isBegun { answer(shared, from: .failure(.closed)) }
  }

  private func answer(
    _ shared: [SharedReads.Read], from state: Result<ClusterSnapshot, ClusterError>
  ) {
    reads.count -= shared.count
    switch state {
    case .success(let state):
      for (query, answer) in shared { answer.finish(with: state.read(query)) }
    case .failure(let error):
      for (_, answer) in shared { answer.finish(with: .refused(error)) }
    }
  }
}

extension ClusterSnapshot {
  /// The answer to a query, or its refusal.
  func read(_ query: Query) -> OperationAnswer {
    do throws(ClusterError) { return .read(try answer(to: query)) } catch { return .refused(error) }
  }
}
