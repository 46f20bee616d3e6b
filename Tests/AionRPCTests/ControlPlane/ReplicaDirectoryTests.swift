import AionRPC
import Synchronization
import Testing

@Suite("The member that a client asks next")
struct ReplicaDirectoryTests {
  private let first = Address(host: "a", port: 1)
  private let second = Address(host: "b", port: 1)
  private let clock = TestClock()
  private let directory: ReplicaDirectory

  init() {
    var configuration = RemoteConfiguration(addresses: [first, second], name: "test", seed: 1)
    configuration.attemptTimeout = .seconds(1)
    directory = ReplicaDirectory(configuration) { [clock] in clock.now }
  }

  @Test("A member that did not answer is avoided for a while, even if others name it as the leader")
  func othersBelieveInIt() {
    directory.led(first)
    #expect(directory.next == first)
    directory.unanswered(first)
    for _ in 0..<3 {
      #expect(directory.next == second)
      directory.noteLeader(first, from: second)
    }
    clock.advance(by: .milliseconds(999))
    directory.noteLeader(first, from: second)
    #expect(directory.next == second, "its time is not over")
    clock.advance(by: .milliseconds(1))
    directory.noteLeader(first, from: second)
    #expect(directory.next == first)
  }

  @Test("A member that names a leader which is out of reach is asked to relay, until that answers")
  func detour() {
    directory.noteLeader(first, from: second)
    #expect(!directory.isOnDetour)
    directory.unreached(first)
    directory.noteLeader(first, from: second)
    #expect(directory.isOnDetour)
    #expect(directory.next == second)
    directory.endDetour(leader: first)
    #expect(!directory.isOnDetour)
    #expect(directory.next == first)
  }

  @Test("A member that does not relay is left for the leader")
  func noRelay() {
    directory.unreached(first)
    directory.noteLeader(first, from: second)
    directory.noteLeader(first, from: second)
    #expect(directory.next == first)
  }

  @Test("A member is asked again as soon as it has answered")
  func itAnswers() {
    directory.unanswered(first)
    directory.led(first)
    #expect(directory.next == first)
    directory.unanswered(first)
    directory.noteLeader(nil, from: first)
    directory.noteLeader(first, from: second)
    #expect(directory.next == first)
  }

  @Test("If no member has answered, all are asked one after the other")
  func allSilent() {
    directory.unanswered(first)
    directory.unanswered(second)
    #expect(directory.next == first)
    directory.unanswered(first)
    #expect(directory.next == second)
  }

  @Test("A client whose requests are passed on uses only the addresses that it was given")
  func relayed() {
    var configuration = RemoteConfiguration(addresses: [first, second], name: "test", seed: 1)
    configuration.isRelayed = true
    let directory = ReplicaDirectory(configuration)
    let leader = Address(host: "c", port: 1)
    directory.noteLeader(leader, from: first)
    #expect(directory.next == second, "the first one could not pass it on")
    directory.noteLeader(leader, from: second)
    #expect(directory.next == first)
  }
}

/// A clock that the test sets.
private final class TestClock: Sendable {
  private let time = Mutex(ContinuousClock.now)

  var now: ContinuousClock.Instant { time.withLock { $0 } }

  func advance(by duration: Duration) { time.withLock { $0 += duration } }
}
