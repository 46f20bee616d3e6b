import AionModel
import AionRPC
import Synchronization
import Testing

@Suite("The budget for answers", .timeLimit(.minutes(5)))
struct MemoryBudgetTests {
  private final class World: Sendable {
    let time = Mutex(ContinuousClock.now)
    let closed = Mutex<[String]>([])
  }

  private let mebibyte = 1 << 20
  private let world = World()
  private let budget: MemoryBudget

  init() { budget = MemoryBudget(limit: 2 << 20) { [world] in world.time.withLock { $0 } } }

  private func reader(_ name: String, of bytes: Int, shared: [[UInt8]] = []) -> BudgetShare {
    let share = BudgetShare(of: budget)
    share.hold(bytes, shared: shared) { [world] in world.closed.withLock { $0.append(name) } }
    return share
  }

  /// Returns once it stands in the line.
  private func waiter(
    for bytes: Int, of credential: String = ""
  ) async -> Task<BudgetShare, any Error> {
    let before = budget.meters.waiting
    let task = Task {
      let share = BudgetShare(of: budget, for: credential)
      try await share.take(bytes)
      return share
    }
    while budget.meters.waiting == before, !Task.isCancelled { await Task.yield() }
    return task
  }

  private func closed(after milliseconds: Int) async -> [String] {
    world.time.withLock { $0 += .milliseconds(milliseconds) }
    budget.review()
    // The budget's own timer may have come first.
    while world.closed.withLock({ $0.count }) < budget.meters.closedClients { await Task.yield() }
    return world.closed.withLock { $0 }
  }

  @Test("Large answers take turns in order, also one above the budget; small ones never wait")
  func turns() async throws {
    let first = reader("first", of: 2 * mebibyte)
    let huge = await waiter(for: 9 * mebibyte)
    let cancelled = await waiter(for: mebibyte)
    let last = await waiter(for: mebibyte)
    #expect(BudgetShare(of: budget).takeAtOnce(MemoryBudget.smallLength))
    #expect(!BudgetShare(of: budget).takeAtOnce(MemoryBudget.smallLength + 1))
    cancelled.cancel()
    await #expect(throws: ClusterError.cancelled) { try await cancelled.value }
    first.release()
    #expect(budget.meters == (9 * mebibyte, 1, 0))
    try await huge.value.release()
    try await last.value.release()
    #expect(budget.meters == (0, 0, 0))
  }

  @Test("Another credential does not wait behind all answers of a busy one")
  func credentials() async throws {
    let first = reader("first", of: 2 * mebibyte)
    var lists: [Task<BudgetShare, any Error>] = []
    for _ in 0..<3 { lists.append(await waiter(for: 9 * mebibyte, of: "lister")) }
    let value = await waiter(for: 3 * mebibyte, of: "other")
    first.release()
    try await lists[0].value.release()
    #expect(budget.meters == (3 * mebibyte, 2, 0))
    value.cancel()
    try? await value.value.release()
    for list in lists { try await list.value.release() }
    #expect(budget.meters == (0, 0, 0))
  }

  @Test("An answer that must wait is dropped, and made again")
  func madeAgain() async {
    final class Answer: Sendable {
      let dropped: Latch<Void>
      init(_ dropped: Latch<Void>) { self.dropped = dropped }
      deinit { dropped.open(()) }
    }
    let first = reader("first", of: 2 * mebibyte)
    let dropped = Latch<Void>()
    async let made = BudgetShare(of: budget).make(length: { _ in mebibyte }) { Answer(dropped) }
    await dropped.wait()
    first.release()
    #expect(await made != nil)
  }

  @Test("An encoding that many answers share counts once, until the last has ended")
  func sharing() {
    let bytes = [UInt8](repeating: 1, count: mebibyte)
    var readers = (0..<100).map { reader("\($0)", of: 10, shared: [bytes]) }
    #expect(budget.meters.bytes == mebibyte + 1_000)
    readers.removeFirst(99)
    #expect(budget.meters.bytes == mebibyte + 10)
    readers[0].release()
    #expect(budget.meters.bytes == 0)
  }

  @Test("A stalled reader is closed only while others need its memory")
  func stalled() async throws {
    let stalled = reader("stalled", of: 9 * mebibyte)
    #expect(await closed(after: 60_000) == [])
    let busy = reader("busy", of: mebibyte)
    let next = await waiter(for: mebibyte)
    #expect(await closed(after: 1_000) == ["stalled"])
    stalled.release()
    try await next.value.release()
    busy.release()
  }

  @Test("If the line does not move, the slowest reader is closed")
  func trickling() async {
    let readers = ["slow", "quick"].map { reader($0, of: mebibyte) }
    let next = await waiter(for: mebibyte)
    for reader in readers {
      #expect(await closed(after: 800) == [])
      reader.noteProgress()
    }
    #expect(await closed(after: 800) == ["slow"])
    next.cancel()
    for reader in readers { reader.release() }
  }
}
