package import NIOCore

/// Writes the chunks of long answers in turns, with pauses in which the thread reads its sockets.
///
/// An event loop looks at its sockets only when no task is due. With a task for each chunk, many
/// quick readers would keep it from reading a heartbeat for seconds.
package final class ChunkPacer {
  private static let slice = TimeAmount.milliseconds(2)
  private static let pause = TimeAmount.microseconds(100)

  private var writes = CircularBuffer<() -> Void>()
  private var isScheduled = false

  package init() {}

  package func add(on loop: any EventLoop, _ write: @escaping () -> Void) {
    writes.append(write)
    schedule(on: loop)
  }

  /// The writes hold their connections.
  package func removeAll() { writes.removeAll() }

  private func schedule(on loop: any EventLoop) {
    guard !isScheduled, !writes.isEmpty else { return }
    isScheduled = true
    loop.assumeIsolated().scheduleTask(in: Self.pause) { [self] in
      let end = NIODeadline.now() + Self.slice
      repeat { writes.popFirst()?() } while !writes.isEmpty && .now() < end
      isScheduled = false
      schedule(on: loop)
    }
  }
}
