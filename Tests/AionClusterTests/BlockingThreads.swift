import AionCluster
import Testing

/// Runs `body` on `count` new threads, which may block, and returns the results.
func onThreads<Value: Sendable>(
  _ count: Int, _ body: @escaping @Sendable (Int) -> Value
) async throws -> [Value] {
  let waiters = (0..<count).map { _ in Waiter<Value>() }
  for (number, waiter) in waiters.enumerated() {
    try #require(DedicatedThread.start { waiter.resume(.success(body(number))) })
  }
  var values: [Value] = []
  for waiter in waiters { values.append(try await waiter.wait()) }
  return values
}

typealias WriteOutcome = Result<Applied, ClusterError>

extension DurableControlPlane {
  /// The result of the blocking call.
  func outcomeBlocking(of batch: CommandBatch) -> WriteOutcome {
    do throws(ClusterError) { return .success(try proposeAndWait(batch)) } catch {
      return .failure(error)
    }
  }

  /// The result of the asynchronous call.
  func outcome(of batch: CommandBatch) async -> WriteOutcome {
    do throws(ClusterError) { return .success(try await propose(batch)) } catch {
      return .failure(error)
    }
  }
}
