import AionCluster
import Foundation
import Testing

@Suite("A sync polls for the disk's write while that is quick")
struct WritebackPollingTests {
  /// Runs one sync on a clock that advances by 1 µs with each poll.
  ///
  /// - Parameter microseconds: How long the disk writes; nil if the system does not tell.
  /// - Returns: The number of polls.
  private func polls(_ polling: inout WritebackPolling, writing microseconds: Int?) -> Int {
    let start = SuspendingClock().systemEpoch
    var polls = 0
    polling.poll {
      polls += 1
      return microseconds.map { polls < $0 }
    } now: {
      start + .microseconds(polls)
    }
    return polls
  }

  @Test("It ends with the write, and after 50 µs at the latest")
  func limit() {
    var polling = WritebackPolling()
    #expect([1, 30, 50, 5_000].map { polls(&polling, writing: $0) } == [1, 30, 50, 50])
  }

  @Test("One slow write causes no pause")
  func oneSlowWrite() {
    var polling = WritebackPolling()
    #expect([500, 30, 500, 30].map { polls(&polling, writing: $0) } == [50, 30, 50, 30])
  }

  @Test("A system that does not tell is asked once")
  func unsupported() {
    var polling = WritebackPolling()
    #expect((0..<5_000).reduce(0) { sum, _ in sum + polls(&polling, writing: nil) } == 1)
  }

  @Test("With a slow disk one sync in 1,024 polls, until the disk becomes quick")
  func pauses() {
    var polling = WritebackPolling()
    for _ in 0..<2_048 { _ = polls(&polling, writing: 500) }
    #expect((0..<10_240).count { _ in polls(&polling, writing: 500) > 0 } == 10)
    for _ in 0..<1_024 { _ = polls(&polling, writing: 30) }
    #expect((0..<100).allSatisfy { _ in polls(&polling, writing: 30) == 30 })
  }

  #if os(Linux)
    @Test(
      "Only a status that says so counts as free of a filter of system calls",
      arguments: [
        ("Name:\tx\nSeccomp:\t0\nSeccomp_filters:\t0\n", false),
        ("Seccomp:\t2\nSeccomp_filters:\t1\n", true), ("Name:\tSeccomp:\t0\n", true), ("", true),
      ])
    func filter(status: String, isPresent: Bool) {
      #expect(SystemCallFilter.isPresent(inStatus: Array(status.utf8)) == isPresent)
    }

    @Test("The filter of this process is found if it has one, and only then")
    func ownFilter() throws {
      let status = try #require(try FileHandle(forReadingAtPath: "/proc/self/status")?.readToEnd())
      let isFree = String(decoding: status, as: UTF8.self).contains("\nSeccomp:\t0\n")
      #expect(SystemCallFilter.isPresent != isFree)
    }
  #endif
}
