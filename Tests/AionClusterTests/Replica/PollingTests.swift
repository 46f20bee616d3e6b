import AionCluster
import AionModel
import Synchronization
import Testing

private typealias IntQueue = SubmissionQueue<Int, Int, Int>

@Suite("The queue of a member on a shared thread", .timeLimit(.minutes(5)))
struct PollingTests {
  private static let forEver = Duration.seconds(3_600)

  /// A queue with a polling consumer, and the number of its wake-ups.
  private final class Polled: Sendable {
    let queue: IntQueue
    private let counter: Counter

    private final class Counter: Sendable {
      let count = Atomic<Int>(0)
    }

    init() {
      let counter = Counter()
      self.counter = counter
      queue = IntQueue(limit: 100) { counter.count.add(1, ordering: .relaxed) }
    }

    var wakes: Int { counter.count.load(ordering: .relaxed) }
  }

  @Test("A resting consumer is woken once when something arrives, an active one is not")
  func wakesOnce() throws {
    let polled = Polled()
    var (contents, rest) = (IntQueue.Contents(), IntQueue.Rest?.none)
    func poll() -> Bool {
      polled.queue.poll(
        into: &contents, waitingAtMost: Self.forEver, groupCommit: .none, rest: &rest)
    }
    try polled.queue.submit(1)
    #expect(polled.wakes == 0, "the consumer is not resting yet")
    #expect(poll() && contents.requests == [1] && rest == nil)
    #expect(poll() && contents.isEmpty && rest != nil)
    try polled.queue.submit(2)
    try polled.queue.submit(3, from: -3)
    #expect(polled.wakes == 1)
    #expect(poll() && contents.requests == [2] && contents.writes == [3] && rest == nil)
    #expect(poll() && rest != nil)
    polled.queue.close()
    #expect(polled.wakes == 2)
    #expect(!poll(), "closed and empty")
  }

  @Test("Too few writes do not wake the consumer; after the commit delay they are taken at once")
  func gathers() throws {
    let polled = Polled()
    var (contents, rest) = (IntQueue.Contents(), IntQueue.Rest?.none)
    func poll(_ delay: Duration) -> Bool {
      polled.queue.poll(
        into: &contents, waitingAtMost: Self.forEver,
        groupCommit: GroupCommit(count: 3, delay: delay), rest: &rest)
    }
    #expect(poll(Self.forEver) && rest != nil)
    for write in 1...2 { try polled.queue.submit(write, from: -write) }
    #expect(polled.wakes == 0)
    #expect(poll(Self.forEver) && contents.isEmpty && rest != nil, "two of three")
    try polled.queue.submit(3, from: -3)
    #expect(polled.wakes == 1)
    #expect(poll(Self.forEver) && contents.writes == [1, 2, 3])

    // Nothing arrives before the timeout.
    #expect(poll(.zero) && rest != nil)
    #expect(poll(.zero) && contents.isEmpty && rest != nil)
    try polled.queue.submit(4, from: -4)
    #expect(polled.wakes == 2)
    #expect(poll(Self.forEver) && contents.writes == [4], "it goes at once")
  }

  @Test("The consumer continues at its timeout, whether or not anything has arrived")
  func timeIsOver() throws {
    let polled = Polled()
    var (contents, rest) = (IntQueue.Contents(), IntQueue.Rest?.none)
    func poll(_ delay: Duration) -> Bool {
      polled.queue.poll(
        into: &contents, waitingAtMost: delay, groupCommit: .none, rest: &rest)
    }
    #expect(poll(.zero) && rest != nil)
    #expect(poll(Self.forEver) && contents.isEmpty && rest == nil)
    #expect(poll(Self.forEver) && rest != nil)
  }

  /// Runs its work when the test says so, delayed work included.
  private final class StepThread: ReplicaThread {
    private let waiting = Mutex<[@Sendable () -> Void]>([])

    func run(_ body: @escaping @Sendable () -> Void) { waiting.withLock { $0.append(body) } }

    func run(after pause: Duration, _ body: @escaping @Sendable () -> Void) { run(body) }

    /// - Returns: The number of work items.
    @discardableResult
    func step() -> Int {
      let due = waiting.withLock { waiting in
        defer { waiting = [] }
        return waiting
      }
      for body in due { body() }
      return due.count
    }

    /// Goes on until `work` is done.
    func run<Value: Sendable>(
      during work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
      let done = Flag()
      let task = Task {
        defer { done.isSet.store(true, ordering: .releasing) }
        return try await work()
      }
      while !done.isSet.load(ordering: .acquiring) {
        // Each iteration that ends in a rest sets one alarm, and each other one a pause. A wake-up
        // and the earlier alarm come in addition.
        #expect(step() < 6)
        await Task.yield()
      }
      return try await task.value
    }

    private final class Flag: Sendable {
      let isSet = Atomic<Bool>(false)
    }
  }

  @Test("A member schedules few calls on its thread at a time, and none after its end")
  func ends() async throws {
    let thread = StepThread()
    let group = ReplicaGroup()
    let plane = try await thread.run(during: {
      try await group.open(1, .bootstrap([1]), on: thread)
    })
    for number in 1...20 { try await thread.run(during: { try await group.write(number) }) }
    try await thread.run(during: { await group.close(1) })
    await #expect(throws: ClusterError.closed) {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "late"))
    }
    await plane.close()
    thread.step()
    #expect(thread.step() == 0)
  }

  @Test("A member that cannot be opened reports the reason, and keeps nothing open")
  func cannotOpen() async throws {
    let group = ReplicaGroup()
    try await group.open(1, .bootstrap([1]), on: TurnThread())
    await #expect(throws: (any Error).self, "another one has the directory") {
      try await group.open(1, .bootstrap([1]), on: TurnThread())
    }
    await group.close(1)
    try await group.open(1, .bootstrap([1]), on: TurnThread())
    try await group.write(1)
    await group.closeAll()
  }
}
