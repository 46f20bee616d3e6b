package import AionModel
import AionNode
import Dispatch
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Starts threads for work that blocks. Swift's own threads, which run all tasks, must never wait
/// for a disk.
package enum DedicatedThread {
  /// Runs `body` on a new thread.
  ///
  /// - Returns: false if the system refuses to start a thread; `body` is not run then.
  package static func start(_ body: @escaping @Sendable () -> Void) -> Bool {
    let start = Unmanaged.passRetained(Start(body: body))
    #if canImport(Glibc)
      var thread = pthread_t()
    #else
      var thread: pthread_t?
    #endif
    let status = pthread_create(&thread, nil, runStart, start.toOpaque())
    guard status == 0 else {
      start.release()
      return false
    }
    #if canImport(Glibc)
      pthread_detach(thread)
    #else
      if let thread { pthread_detach(thread) }
    #endif
    return true
  }

  /// Runs `body` on a new thread, and waits for its end.
  static func run<Answer: Sendable>(
    _ body: @escaping @Sendable () throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    let outcome: Result<Answer, ClusterError> = await withCheckedContinuation { done in
      if start({ done.resume(returning: Result(catching: body)) }) { return }
      done.resume(returning: .failure(.other(sqlState: "53000", message: "\(NodeFault.noThread)")))
    }
    return try outcome.get()
  }

  /// Runs `body` on a new thread, and blocks until its end.
  ///
  /// - Returns: Nil if the time is over first. The thread is left to itself then.
  package static func run<Answer: Sendable>(
    within limit: Duration, _ body: @escaping @Sendable () throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer? {
    let outcome = Mutex<Result<Answer, ClusterError>?>(nil)
    let done = DispatchSemaphore(value: 0)
    let isStarted = start {
      let result = Result(catching: body)
      outcome.withLock { $0 = result }
      done.signal()
    }
    if isStarted { _ = done.wait(timeout: .now() + limit / .seconds(1)) }
    return try outcome.withLock { $0 }?.get()
  }

  /// Blocks the calling thread, for less than a second.
  static func pause(milliseconds: Int) {
    var time = timespec(tv_sec: 0, tv_nsec: milliseconds * 1_000_000)
    nanosleep(&time, nil)
  }

  /// Lets other threads go first, until the calling thread ends. It still gets a share of a busy
  /// processor.
  static func lowerPriority() {
    #if os(Linux)
      // On Linux this concerns the thread, not the process.
      _ = nice(10)
    #else
      _ = pthread_set_qos_class_self_np(QOS_CLASS_UTILITY, 0)
    #endif
  }

  /// Lets threads that wait for this processor run. A running thread keeps the processor for
  /// milliseconds, even with a low priority.
  static func yield() { sched_yield() }
}

private final class Start: Sendable {
  let body: @Sendable () -> Void

  init(body: @escaping @Sendable () -> Void) { self.body = body }
}

#if os(Linux)
  private typealias ThreadArgument = UnsafeMutableRawPointer?
#else
  private typealias ThreadArgument = UnsafeMutableRawPointer
#endif

private func runStart(_ argument: ThreadArgument) -> UnsafeMutableRawPointer? {
  #if os(Linux)
    guard let argument else { return nil }
  #endif
  Unmanaged<Start>.fromOpaque(argument).takeRetainedValue().body()
  return nil
}
