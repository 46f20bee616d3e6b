import AionCluster
import AionModel
import Synchronization
import Testing

@Suite("A caller that waits for the log")
struct WaiterTests {
  @Test("A caller gets the answer, whether it comes before the wait or during it")
  func getsAnswer() async throws {
    for number in 0..<200 {
      let waiter = Waiter<Int>()
      Task { waiter.resume(.success(number)) }
      #expect(try await waiter.wait() == number)
    }
  }

  @Test("Only the first answer counts")
  func firstAnswerCounts() async throws {
    let waiter = Waiter<Int>()
    waiter.resume(.success(1))
    waiter.resume(.success(2))
    waiter.resume(.failure(.closed))
    #expect(try await waiter.wait() == 1)
  }

  @Test("A cancelled caller stops waiting, before or after it began")
  func cancels() async {
    let waiting = Task { try await Waiter<Int>().wait() }
    waiting.cancel()
    await #expect(throws: ClusterError.cancelled) { try await waiting.value }
  }

  @Test("Cancelling one caller leaves the others waiting for their own answers")
  func cancellationDisturbsNobody() async throws {
    let first = Waiter<Int>()
    let second = Waiter<Int>()
    let cancelled = Task { try await first.wait() }
    let other = Task { try await second.wait() }
    cancelled.cancel()
    await #expect(throws: ClusterError.cancelled) { try await cancelled.value }
    first.resume(.success(1))
    second.resume(.success(2))
    #expect(try await other.value == 2)
  }

  @Test("The answer to a cancelled caller goes to its callback", arguments: [false, true])
  func late(isAnsweredFirst: Bool) async {
    let waiter = Waiter<Int>()
    let waiting = Task { try await waiter.wait() }
    waiting.cancel()
    _ = await waiting.result
    let calls = Mutex(0)
    if isAnsweredFirst { waiter.resume(.success(1)) }
    waiter.whenAnswered { calls.withLock { $0 += 1 } }
    #expect(calls.withLock { $0 } == (isAnsweredFirst ? 1 : 0))
    waiter.resume(.success(1))
    #expect(calls.withLock { $0 } == 1)
  }

  @Test("A callback is called once, with the first answer")
  func calls() {
    let heard = Mutex<[Waiter<Int>.Answer]>([])
    let waiter = Waiter<Int> { answer in heard.withLock { $0.append(answer) } }
    #expect(!waiter.isAnswered)
    waiter.resume(.success(1))
    waiter.resume(.failure(.closed))
    #expect(waiter.isAnswered)
    #expect(heard.withLock { $0 } == [.success(1)])
  }
}
