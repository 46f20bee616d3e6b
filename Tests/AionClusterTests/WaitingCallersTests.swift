import AionCatalog
import AionCluster
import AionModel
import AionNode
import Synchronization
import Testing

@Suite("The callers that wait for the member")
struct WaitingCallersTests {
  private func reply(_ id: SubmissionID) -> Reply<Applied> {
    Reply(id: id, outcome: .failure(.unknownTransaction(TxnID(id.rawValue))))
  }

  /// The outcome that an answered caller gets.
  private func answer(of caller: Waiter<Applied>) async -> ClusterError? {
    do throws(ClusterError) {
      _ = try await caller.wait { _ in }
      return nil
    } catch {
      return error
    }
  }

  @Test("Each caller gets the reply with its own ID, in whatever order replies arrive")
  func ownReply() async {
    var callers = WaitingCallers()
    let waiters = (0..<10).map { _ in Waiter<Applied>() }
    #expect(callers.add(Array(waiters[0..<4])) == 0)
    #expect(callers.add(Array(waiters[4...])) == 4)
    callers.answer([7, 0, 3, 9, 1, 2, 8, 4, 6, 5].map(reply))
    for (number, waiter) in waiters.enumerated() {
      #expect(await answer(of: waiter) == .unknownTransaction(TxnID(UInt64(number))))
    }
  }

  @Test("Of many callers, each task gets its own reply, and each callback runs at once")
  func inOneGo() async {
    let count = 2 * WaitingCallers.many
    let called = Mutex<[ClusterError]>([])
    let waiting = (0..<count).map { _ in Waiter<Applied>() }
    let callbacks = (0..<count).map { _ in
      Waiter<Applied> { if case .failure(let error) = $0 { called.withLock { $0.append(error) } } }
    }
    let (begun, begin) = AsyncStream<Void>.makeStream()
    let tasks = waiting.map { waiter in Task { try await waiter.wait { _ in begin.yield() } } }
    for await _ in begun.prefix(count) {}
    tasks[0].cancel()
    var callers = WaitingCallers()
    _ = callers.add(waiting + callbacks)
    let ids = (0..<UInt64(2 * count)).map { SubmissionID($0) }
    callers.answer(ids.map(reply))
    // A task that is answered keeps its answer, even if it has not been resumed yet.
    tasks[count - 1].cancel()
    let errors = ids.map { ClusterError.unknownTransaction(TxnID($0.rawValue)) }
    #expect(called.withLock { $0 } == Array(errors[count...]))
    for (number, task) in tasks.enumerated() {
      await #expect(throws: number == 0 ? .cancelled : errors[number]) { try await task.value }
    }
  }

  @Test("IDs continue after answered callers are removed, and the number of slots stays bounded")
  func bounded() {
    var callers = WaitingCallers()
    var next: SubmissionID = 0
    // One caller is always left waiting, as in a group whose quorum lags.
    for _ in 0..<1_000 {
      let first = callers.add((0..<8).map { _ in Waiter<Applied>() })
      #expect(first == next)
      for offset in 0..<8 as Range<UInt64> where first.rawValue + offset > 0 {
        callers.answer([reply(SubmissionID(first.rawValue + offset - 1))])
      }
      next = SubmissionID(first.rawValue + 8)
      #expect(callers.slotCount <= 32)
    }
  }
}
