import AionCluster
import Testing

@Suite("Writers that are expected to write again")
struct ExpectedWritersTests {
  private let now = SuspendingClock.now
  private let many = ExpectedWriters.many + 8

  @Test("The estimate is the highest number of concurrent writes until a smaller batch")
  func counts() {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willAnswer(through: 99, present: many, at: now)
    writers.willAnswer(through: 99, present: 8, at: now)
    #expect(writers.count == many && writers.areMany)
    writers.willPropose(4, from: 0, underWay: 5, at: now)
    #expect(writers.count == 9 && !writers.areMany)
    writers.willPropose(0, from: 0, underWay: 1, at: now)
    #expect(writers.count == 1)
  }

  @Test("Many answered writers are expected during the commit delay, few for a moment")
  func expects() {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willAnswer(through: 99, present: ExpectedWriters.many - 1, at: now)
    #expect(writers.timeLeft(at: now) == ExpectedWriters.commitWait)
    #expect(!writers.areMany)
    writers.willAnswer(through: 99, present: ExpectedWriters.many, at: now)
    #expect(writers.timeLeft(at: now) == .seconds(1))
    #expect(writers.timeLeft(at: now + .milliseconds(600)) == .milliseconds(400))
    #expect(writers.timeLeft(at: now + .seconds(1)) == nil)
  }

  @Test("A commit index that has waited gets its round, although the thread looks too late")
  func lateThread() {
    var writers = ExpectedWriters(delay: .seconds(1))
    let late = now + ExpectedWriters.commitWait * 2
    writers.willAnswer(through: 99, present: 1, at: now)
    let waits = writers.letCommitWait(at: now)
    #expect(waits)
    #expect(writers.timeLeft(at: late) == .zero)
    let waitsOn = writers.letCommitWait(at: late)
    #expect(!waitsOn)
    #expect(writers.timeLeft(at: late) == nil)
  }

  @Test("After a batch is proposed, no writers are waited for until the next answer")
  func batchEndsIt() {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willAnswer(through: 99, present: many, at: now)
    writers.willPropose(many, from: 0, underWay: 0, at: now)
    #expect(writers.timeLeft(at: now) == nil && writers.areMany)
    writers.willAnswer(through: 99, present: 3, at: now)
    #expect(writers.timeLeft(at: now) == .seconds(1))
  }

  /// The state after a batch with this number of writes and this duration.
  private func delay(after count: Int, taking span: Duration) -> Duration {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willPropose(count, from: 0, underWay: 0, at: now)
    writers.willAnswer(through: 99, present: many, at: now + span)
    #expect(writers.timeLeft(at: now + span) == writers.delay)
    return writers.delay
  }

  @Test("The delay is longer after large, slow batches, and not after small or fast ones")
  func waitsLonger() {
    let large = ExpectedWriters.many
    #expect(delay(after: large, taking: .milliseconds(499)) == .seconds(1))
    #expect(delay(after: large, taking: .seconds(2)) == .seconds(4))
    #expect(delay(after: large, taking: .seconds(60)) == .seconds(ExpectedWriters.longest))
    #expect(delay(after: large - 1, taking: .seconds(60)) == .seconds(1))
  }

  @Test("Few writers never wait longer than the configured delay, and with a delay of 0 none waits")
  func fewDoNot() {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willPropose(many * 2, from: 0, underWay: 0, at: now)
    writers.willAnswer(through: 99, present: many * 2, at: now + .seconds(3))
    #expect(writers.delay == .seconds(5))
    writers.willPropose(3, from: 0, underWay: 0, at: now + .seconds(4))
    #expect(writers.delay == .seconds(1))

    var immediate = ExpectedWriters(delay: .zero)
    immediate.willPropose(many * 2, from: 0, underWay: 0, at: now)
    immediate.willAnswer(through: 99, present: many * 2, at: now + .seconds(3))
    #expect(immediate.delay == .zero && immediate.timeLeft(at: now + .seconds(3)) == nil)
  }

  @Test("One batch in flight is timed, from its proposal to its own first answer")
  func overlapping() {
    var writers = ExpectedWriters(delay: .seconds(1))
    let size = many * 2
    writers.willPropose(size, from: 0, underWay: 0, at: now)
    writers.willPropose(size, from: 100, underWay: size, at: now + .seconds(1))
    writers.willAnswer(through: 99, present: size * 2, at: now + .seconds(2))
    #expect(writers.delay == .seconds(4))
    // While the second batch is still in flight.
    writers.willPropose(size, from: 200, underWay: size, at: now + .seconds(2))
    writers.willAnswer(through: 199, present: size * 2, at: now + .milliseconds(2_100))
    #expect(writers.delay == .seconds(4), "that was not its answer")
    writers.willAnswer(through: 299, present: size, at: now + .milliseconds(3_500))
    #expect(writers.delay == .seconds(3))
  }

  @Test("A batch in flight when the leadership is lost does not count for the duration of batches")
  func deposed() {
    var writers = ExpectedWriters(delay: .seconds(1))
    writers.willPropose(many, from: 0, underWay: 0, at: now)
    writers.forgetBatch()
    writers.willAnswer(through: 99, present: many, at: now + .seconds(60))
    #expect(writers.delay == .seconds(1))
  }
}
