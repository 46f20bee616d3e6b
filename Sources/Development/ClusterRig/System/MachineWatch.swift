import Foundation
import Synchronization

/// Measures what the machine does to every process, so that an outage can be told from a stall of
/// the disk or the processors.
package final class MachineWatch: Sendable {
  package struct Stalls: Equatable, Sendable {
    /// The longest fsync of a few bytes.
    package var sync = Duration.zero
    /// The longest time by which a sleeping thread woke late.
    package var wake = Duration.zero
  }

  private static let pause = Duration.milliseconds(100)
  private let longest = Mutex(Stalls())
  private let isOver = Atomic(false)

  /// - Parameter folder: An existing one, on the members' disk.
  package init(in folder: String) throws(RigFailure) {
    let file = open("\(folder)/stalls", O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw .system("cannot write in \(folder)") }
    Thread.detachNewThread { [self] in
      defer { close(file) }
      while !isOver.load(ordering: .relaxed) { measure(file) }
    }
  }

  package func end() -> Stalls {
    isOver.store(true, ordering: .relaxed)
    return longest.withLock { $0 }
  }

  private func measure(_ file: Int32) {
    let clock = ContinuousClock()
    let sync = clock.measure { if write(file, "x", 1) == 1 { fsync(file) } }
    let wake = clock.measure { Thread.sleep(forTimeInterval: Self.pause / .seconds(1)) }
    longest.withLock {
      $0 = Stalls(sync: max($0.sync, sync), wake: max($0.wake, wake - Self.pause))
    }
  }
}
