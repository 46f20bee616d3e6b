import NIOCore

/// Writes the parts of streams in slices, with pauses in which the thread reads its sockets.
///
/// An event loop looks at its sockets only when no task is due, and 1,000 streams of a busy prefix
/// always have one. `ChunkPacer` is not enough here: each write resumes a task that makes the next
/// part, and those tasks would use up its pause. So this pause begins after they have run.
final class StreamPacer {
  private static let slice = TimeAmount.milliseconds(2)
  private static let pause = TimeAmount.microseconds(100)

  private var writes = CircularBuffer<() -> Void>()
  private var isScheduled = false

  func add(on loop: any EventLoop, _ write: @escaping () -> Void) {
    writes.append(write)
    schedule(on: loop)
  }

  /// The writes hold their connections.
  func removeAll() { writes.removeAll() }

  private func schedule(on loop: any EventLoop) {
    guard !isScheduled, !writes.isEmpty else { return }
    isScheduled = true
    loop.assumeIsolated().scheduleTask(in: Self.pause) { [self] in
      let end = NIODeadline.now() + Self.slice
      repeat { writes.popFirst()?() } while !writes.isEmpty && .now() < end
      loop.assumeIsolated().execute { [self] in
        isScheduled = false
        schedule(on: loop)
      }
    }
  }
}
