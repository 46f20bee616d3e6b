import AionCluster
import AionModel
import Synchronization
import Testing

private typealias IntQueue = SubmissionQueue<Int, Int, Int>

@Suite("A caller that does the work of a sleeping consumer")
struct StandingInTests {
  /// A queue, the number of its consumer's wake-ups, and the consumer itself.
  private final class Watched: Sendable {
    let queue: IntQueue
    private let counter: Counter

    private final class Counter: Sendable {
      let count = Atomic<Int>(0)
    }

    init(limit: Int = 100) {
      let counter = Counter()
      self.counter = counter
      queue = IntQueue(limit: limit) { counter.count.add(1, ordering: .relaxed) }
    }

    var wakes: Int { counter.count.load(ordering: .relaxed) }

    /// The contents that the consumer gets. If there are none, it sleeps. nil when the queue has
    /// ended.
    func poll() -> IntQueue.Contents? {
      var (contents, rest) = (IntQueue.Contents(), IntQueue.Rest?.none)
      let isOpen = queue.poll(
        into: &contents, waitingAtMost: .seconds(3_600), groupCommit: .none, rest: &rest)
      return isOpen ? contents : nil
    }
  }

  @Test(
    "One caller does the work of a sleeping consumer, which is not woken if nothing else came")
  func standsIn() throws {
    let watched = Watched()
    var contents = IntQueue.Contents()
    #expect(watched.poll()?.isEmpty == true)
    for write in 1...3 {
      #expect(try watched.queue.submitStandingIn(write, from: -write))
      watched.queue.takeAll(into: &contents)
      #expect(contents.writes == [write] && contents.callers == [-write])
      watched.queue.handBack()
    }
    #expect(watched.wakes == 0)
    try watched.queue.submit(4, from: -4)
    #expect(watched.wakes == 1, "an asynchronous caller wakes it as ever")
    #expect(watched.poll()?.writes == [4])
  }

  @Test("Writes that arrive meanwhile wake no thread; the consumer is woken once at the end")
  func handsOver() throws {
    let watched = Watched()
    var contents = IntQueue.Contents()
    #expect(watched.poll()?.isEmpty == true)
    #expect(try watched.queue.submitStandingIn(1, from: -1))
    watched.queue.takeAll(into: &contents)
    #expect(try !watched.queue.submitStandingIn(2, from: -2), "the place is taken")
    try watched.queue.submit(3, from: -3)
    try watched.queue.submit(7)
    #expect(watched.wakes == 0)
    watched.queue.handBack()
    #expect(watched.wakes == 1)
    #expect(try !watched.queue.submitStandingIn(4, from: -4), "the consumer is on its way")
    let next = try #require(watched.poll())
    #expect(next.writes == [2, 3, 4] && next.callers == [-2, -3, -4] && next.requests == [7])
    #expect(watched.wakes == 1)
  }

  @Test("A caller that stands in gets writes only; requests, such as tasks, wait for the consumer")
  func writesOnly() throws {
    let watched = Watched()
    var contents = IntQueue.Contents()
    #expect(watched.poll()?.isEmpty == true)
    #expect(try watched.queue.submitStandingIn(1, from: -1))
    try watched.queue.submit(7)
    try watched.queue.submit(2, from: -2)
    watched.queue.takeAll(into: &contents)
    #expect(contents.writes == [1, 2] && contents.callers == [-1, -2] && contents.requests == [])
    watched.queue.handBack()
    #expect(watched.wakes == 1)
    watched.queue.takeAll(into: &contents)
    #expect(contents.writes == [] && contents.requests == [7])
  }

  @Test("No caller takes the place of a consumer that is awake")
  func isAwake() throws {
    let watched = Watched()
    #expect(try !watched.queue.submitStandingIn(1, from: -1))
    #expect(watched.poll()?.writes == [1])
    #expect(try !watched.queue.submitStandingIn(2, from: -2))
    #expect(watched.wakes == 0, "it looks again before it sleeps")
  }

  @Test("If the queue is closed meanwhile, the consumer is woken at the end and finishes")
  func closes() throws {
    let watched = Watched()
    var contents = IntQueue.Contents()
    #expect(watched.poll()?.isEmpty == true)
    #expect(try watched.queue.submitStandingIn(1, from: -1))
    watched.queue.takeAll(into: &contents)
    watched.queue.close()
    #expect(watched.wakes == 0, "the files are in use")
    #expect(throws: ClusterError.closed) { try watched.queue.submitStandingIn(2, from: -2) }
    watched.queue.handBack()
    #expect(watched.wakes == 1)
    #expect(watched.poll() == nil)
  }

  @Test("A full queue refuses writes while a caller does the consumer's work")
  func isFull() throws {
    let watched = Watched(limit: 1)
    var contents = IntQueue.Contents()
    #expect(watched.poll()?.isEmpty == true)
    #expect(try watched.queue.submitStandingIn(1, from: -1))
    watched.queue.takeAll(into: &contents)
    try watched.queue.submit(2, from: -2)
    #expect(throws: ClusterError.busy(.queueFull(limit: 1))) {
      try watched.queue.submitStandingIn(3, from: -3)
    }
  }

  @Test("A blocking thread gets its answer, whether it arrives before or after the thread blocks")
  func blocks() throws {
    let early = Waiter<Int>()
    early.resume(.success(1))
    #expect(try early.block() == 1)
    let late = Waiter<Int>()
    #expect(DedicatedThread.start { late.resume(.success(2)) })
    #expect(try late.block() == 2)
    let refused = Waiter<Int>()
    #expect(DedicatedThread.start { refused.resume(.failure(.closed)) })
    #expect(throws: ClusterError.closed) { try refused.block() }
  }
}
