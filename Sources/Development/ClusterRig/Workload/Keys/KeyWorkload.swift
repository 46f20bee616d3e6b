import AionModel
package import AionPlane
import Synchronization

/// Runs every kind of client of the keys, with two workers each. It needs a store at the newest
/// feature level that no such workload has used before.
package struct KeyWorkload: Sendable {
  package static let workersOfKind = 2

  private let seed: UInt64
  private let timeout: Duration
  private let pause: Duration
  private let mayShiftClocks: Bool

  /// - Parameters:
  ///   - timeout: How long the last check waits for an observer or an expiry.
  ///   - pause: Between two steps of a worker.
  ///   - mayShiftClocks: Whether the wall clock of a member may be wrong during the steps.
  package init(
    seed: UInt64, timeout: Duration, pause: Duration = .milliseconds(250), mayShiftClocks: Bool
  ) {
    self.seed = seed
    self.timeout = timeout
    self.pause = pause
    self.mayShiftClocks = mayShiftClocks
  }

  /// The number of control planes that `run` uses.
  package var workers: Int { makeClients().count * Self.workersOfKind }

  private func makeClients() -> [any KeyClient] {
    [
      TransferClient(), QueueClient(), PickingClient(), AdditionClient(), SequenceClient(),
      CancellingClient(), ListingClient(), ObservingClient(),
      ExpiringClient(mayShiftClocks: mayShiftClocks),
      // The timeout grows with the time of an fsync, and a hold must outlast several of those.
      HoldingClient(ttl: timeout / 30),
    ]
  }

  /// - Parameters:
  ///   - planes: One for each worker. With fewer, workers share them.
  ///   - goesOn: Whether a worker that has made so many steps makes another. When it says no, all
  ///     faults must be lifted.
  /// - Returns: A report for each kind, always in the same order.
  package func run(
    on planes: [any CommandProposer], while goesOn: @escaping @Sendable (_ steps: Int) -> Bool
  ) async -> [KeyClientReport] {
    var seeds = SplitMix64(seed: seed)
    var reports: [KeyWorker.SharedReport] = []
    await withTaskGroup(of: Void.self) { tasks in
      for (place, client) in makeClients().enumerated() {
        let shared = KeyWorker.SharedReport(kind: client.name)
        reports.append(shared)
        let workers = (0..<Self.workersOfKind).map { number in
          let plane = planes[(place * Self.workersOfKind + number) % planes.count]
          return KeyWorker(number, on: plane, seed: seeds.next(), timeout: timeout, into: shared)
        }
        tasks.addTask { await run(client, by: workers, into: shared, while: goesOn) }
      }
    }
    return reports.map { shared in shared.report.withLock { $0 } }
  }

  private func run(
    _ client: any KeyClient, by workers: [KeyWorker], into shared: KeyWorker.SharedReport,
    while goesOn: @escaping @Sendable (Int) -> Bool
  ) async {
    let observers = workers.map { worker in
      Task { await worker.reporting { try await client.observe(as: worker) } }
    }
    await withTaskGroup(of: Void.self) { tasks in
      for worker in workers {
        tasks.addTask { await makeSteps(of: client, as: worker, while: goesOn) }
      }
    }
    let ofSteps = shared.report.withLock { $0 }
    var failure: String?
    do {
      for worker in workers { try await client.finish(as: worker) }
    } catch {
      failure = "at the last check: \(error)"
    }
    for observer in observers { observer.cancel() }
    for observer in observers { await observer.value }
    shared.report.withLock { report in
      let wrongAnswer = report.wrongAnswer ?? failure
      report = ofSteps
      report.wrongAnswer = wrongAnswer
    }
  }

  private func makeSteps(
    of client: any KeyClient, as worker: KeyWorker, while goesOn: (Int) -> Bool
  ) async {
    var steps = 0
    while goesOn(steps), !Task.isCancelled {
      await worker.reporting { [steps] in try await client.step(steps, as: worker) }
      steps += 1
      try? await Task.sleep(for: pause)
    }
  }
}
